// One pass over memory; what is left of a row after whole vectors is one partial load and store.
#include "kernels/neural/activation.h"

#include "kernels/isa/check.h"
#include "kernels/neural/vec_math.h"

namespace kernels::KERNEL_ISA {
namespace {

// y[i] = f(a[i], b[i]), several vectors at a time.
template <class F>
KERNEL_INLINE void map_two(const float* a, const float* b, float* y, size n, F f) {
  constexpr size step = lanes<float>, together = is_wasm_simd ? 8 : 4;
  size i = 0;
  for (; i + together * step <= n; i += together * step) {
    vec<float> v[together];
    KERNEL_UNROLL for (size k = 0; k < together; ++k) {
      const auto at = unrolled_index(i, k * step);
      v[k] = f(load(a + at), load(b + at));
      if (is_wasm_simd) store(y + at, v[k]);  // Otherwise Node 20 puts all loads first, which takes longer.
    }
    if (is_wasm_simd) continue;
    KERNEL_UNROLL for (size k = 0; k < together; ++k) store(y + i + k * step, v[k]);
  }
  for (; i + step <= n; i += step) store(y + i, f(load(a + i), load(b + i)));
  if (i < n) store_some(y + i, f(load_some(a + i, n - i), load_some(b + i, n - i)), n - i);
}

struct Biased {
  const float *x, *bias;
  KERNEL_INLINE vec<float> whole(size i) const { return load(x + i) + load(bias + i); }
  KERNEL_INLINE vec<float> part(size i, size count) const {
    return load_some(x + i, count) + load_some(bias + i, count);
  }
};

// Sums `vectors` vectors of columns side by side.
template <size vectors>
void sum_down(const float* x, float* sums, size rows, size stride) {
  constexpr size step = lanes<float>;
  vec<float> total[vectors];
  KERNEL_UNROLL for (size v = 0; v < vectors; ++v) total[v] = vec<float>(0.0f);
  for (size r = 0; r < rows; ++r, x += stride) {
    KERNEL_UNROLL for (size v = 0; v < vectors; ++v) total[v] += load(x + v * step);
  }
  KERNEL_UNROLL for (size v = 0; v < vectors; ++v) store(sums + v * step, total[v]);
}

}  // namespace

void bias_activation(const float* x, const float* bias, float* y, std::size_t rows, std::size_t columns,
                     std::size_t stride, Activation activation) {
  KERNEL_CHECK(columns <= stride || rows <= 1, "bias_activation: the rows are longer than the stride");
  const auto each_row = [=](auto f) KERNEL_INLINE_LAMBDA {
    for (size r = 0; r < rows; ++r) map<vectors_together>(Biased{x + r * stride, bias}, y + r * stride, columns, f);
  };
  switch (activation) {
    case Activation::identity:
      return each_row([](auto&) {});
    case Activation::relu:
      return each_row([](auto& v) KERNEL_INLINE_LAMBDA { relu_of(v); });
    case Activation::sigmoid:
      return each_row([](auto& v) KERNEL_INLINE_LAMBDA { sigmoid_of(v); });
    case Activation::tanh:
      return each_row([](auto& v) KERNEL_INLINE_LAMBDA { tanh_of(v); });
  }
}

void activation_gradient(const float* y, float* gradient, std::size_t n, Activation activation) {
  using V = vec<float>;
  switch (activation) {
    case Activation::identity:
      return;
    case Activation::relu:
      return map_two(y, gradient, gradient, n, [](V v, V g) { return where_positive(v, g); });
    case Activation::sigmoid:
      return map_two(y, gradient, gradient, n, [](V v, V g) { return g * (v * (constant(1.0f) - v)); });
    case Activation::tanh:
      return map_two(y, gradient, gradient, n,
                     [](V v, V g) { return g * ((constant(1.0f) - v) * (constant(1.0f) + v)); });
  }
}

void column_sums(const float* x, float* sums, std::size_t rows, std::size_t columns, std::size_t stride) {
  KERNEL_CHECK(columns <= stride || rows <= 1, "column_sums: the rows are longer than the stride");
  // Rows whose length is a power of two push each other out of the cache, so as much of a row as possible is read at
  // once.
  constexpr size step = lanes<float>, together = 8;
  size c = 0;
  for (; c + together * step <= columns; c += together * step) sum_down<together>(x + c, sums + c, rows, stride);
  for (; c + step <= columns; c += step) sum_down<1>(x + c, sums + c, rows, stride);
  if (c == columns) return;
  // Summing some columns twice is faster than loading a part of a vector from each row.
  if (c > 0 && sums != x) return sum_down<1>(x + columns - step, sums + columns - step, rows, stride);
  vec<float> total(0.0f);
  for (size r = 0; r < rows; ++r) total += load_some(x + r * stride + c, columns - c);
  store_some(sums + c, total, columns - c);
}

}  // namespace kernels::KERNEL_ISA

KERNEL_EXPORT(bias_activation)
KERNEL_EXPORT(activation_gradient)
KERNEL_EXPORT(column_sums)
