// The product of a matrix and a vector, with eight sums at a time along the rows: two additions a cycle, each four
// cycles long. Like vec.h it belongs to one pass.
#pragma once

#include "kernels/linear/gemv_transposed.h"
#include "kernels/linear/transpose.h"

namespace kernels::KERNEL_ISA {
namespace {

// g++ would otherwise load the vector again for each multiplication.
KERNEL_INLINE vec<float> in_register(vec<float> x) {
#ifdef __AVX2__
  asm("" : "+v"(x.data));
#endif
  return x;
}

// Adding up the lanes of four rows together takes half as many shuffles, which matters for short rows.
#ifdef KERNEL_ARCH
// Adds neighbouring lanes. Each four lanes of the result have two sums of `a`, and then two of `b`.
KERNEL_INLINE Register add_pairs(Register a, Register b) {
  constexpr LanesUpTo<int(lanes<float>)> all;
  return alternate_columns<0>(a, b, all) + alternate_columns<1>(a, b, all);
}

template <class Vector>
KERNEL_INLINE FourFloats add_groups_of_four(Vector x) {
  if constexpr (sizeof x == 64) {
    return add_groups_of_four(__builtin_shufflevector(x, x, 0, 1, 2, 3, 4, 5, 6, 7) +
                              __builtin_shufflevector(x, x, 8, 9, 10, 11, 12, 13, 14, 15));
  } else if constexpr (sizeof x == 32) {
    return __builtin_shufflevector(x, x, 0, 1, 2, 3) + __builtin_shufflevector(x, x, 4, 5, 6, 7);
  } else {
    return x;
  }
}

// Sets the first `rows` elements of y, which are `step` floats apart, to alpha * sum + beta * y.
KERNEL_INLINE void store_four_sums(float* y, size step, size rows, const vec<float>* total, float alpha, float beta) {
  FourFloats result =
      alpha * add_groups_of_four(add_pairs(add_pairs(total[0], total[1]), add_pairs(total[2], total[3])));
  if (step == 1 && rows == 4) {
    if (beta != 0) result += beta * load_fours<FourFloats>(y, 0);
    __builtin_memcpy(y, &result, sizeof result);
    return;
  }
  KERNEL_UNROLL for (size r = 0; r < 4; ++r) {
    if (r < rows) y[r * step] = beta == 0 ? result[r] : result[r] + beta * y[r * step];
  }
}
#else
KERNEL_INLINE void store_four_sums(float* y, size step, size rows, const vec<float>* total, float alpha, float beta) {
  for (size r = 0; r < rows; ++r, y += step) *y = beta == 0 ? alpha * sum(total[r]) : beta * *y + alpha * sum(total[r]);
}
#endif

// Multiplies each left row by each right one, and leaves the sums in the lanes of `total`.
template <size rows, size others>
KERNEL_INLINE void add_up_products(const float* const (&left)[rows], const float* const (&right)[others], size length,
                                   vec<float> (&total)[others][rows]) {
  constexpr size step = lanes<float>;
  KERNEL_UNROLL for (size j = 0; j < others; ++j) {
    KERNEL_UNROLL for (size i = 0; i < rows; ++i) total[j][i] = vec<float>(0.0f);
  }
  const auto add = [&](auto read) KERNEL_INLINE_LAMBDA {
    vec<float> y[others];
    KERNEL_UNROLL for (size j = 0; j < others; ++j) y[j] = read(right[j]);
    KERNEL_UNROLL for (size i = 0; i < rows; ++i) {
      const vec<float> x = others > 1 ? in_register(read(left[i])) : read(left[i]);
      KERNEL_UNROLL for (size j = 0; j < others; ++j) total[j][i] = fma(x, y[j], total[j][i]);
    }
  };
  size p = 0;
  for (; p + step <= length; p += step) add([p](const float* row) KERNEL_INLINE_LAMBDA { return load(row + p); });
  if (p < length) add([=](const float* row) KERNEL_INLINE_LAMBDA { return load_some(row + p, length - p); });
}

// Computes `count` elements of A x, from row i on. If there are fewer than `rows`, the last one is computed several
// times, which costs less than waiting for its own additions.
template <size rows>
KERNEL_INLINE void along(const Gemv& g, size i, size count) {
  const float *left[rows], *const right[] = {g.x};
  KERNEL_UNROLL for (size r = 0; r < rows; ++r) left[r] = g.a + (i + smaller(r, count - 1)) * g.a_stride;
  vec<float> total[1][rows];
  add_up_products(left, right, g.n, total);
  KERNEL_UNROLL for (size r = 0; r < rows; r += 4)
      store_four_sums(g.y + i + r, 1, smaller(4, count - r), total[0] + r, g.alpha, g.beta);
}

KERNEL_NOINLINE void matrix_times_vector(const Gemv& g) {
  constexpr size together = is_wasm_simd ? 4 : 8;  // Node 20 loads all rows first, and has no registers for eight.
  if (g.transpose) return transposed(g);
  size i = 0;
  for (; i + together <= g.m; i += together) along<together>(g, i, together);
  for (; i < g.m; i += 4) along<4>(g, i, smaller(4, g.m - i));
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
