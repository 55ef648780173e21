// The product of a matrix and a vector, with eight sums at a time along the rows: two additions a cycle, each four
// cycles long. Like vec.h it belongs to one pass.
#pragma once

#include "kernels/linear/gemv_transposed.h"

namespace kernels::KERNEL_ISA {
namespace {

// Adding up the lanes of four rows together takes half as many shuffles, which matters for short rows.
#ifdef KERNEL_ARCH
using FourSums = float __attribute__((vector_size(16)));

// Adds neighbouring lanes. Each four lanes of the result have two sums of `a`, and then two of `b`.
template <int... lane>
KERNEL_INLINE Register add_pairs(Register a, Register b, Lanes<lane...>) {
  constexpr int count = sizeof...(lane);
  return __builtin_shufflevector(a, b, (lane / 4 * 4 + lane % 2 * 2 + lane % 4 / 2 * count)...) +
         __builtin_shufflevector(a, b, (lane / 4 * 4 + lane % 2 * 2 + lane % 4 / 2 * count + 1)...);
}

template <class Vector>
KERNEL_INLINE FourSums add_groups_of_four(Vector x) {
  if constexpr (sizeof x == 64) {
    return add_groups_of_four(__builtin_shufflevector(x, x, 0, 1, 2, 3, 4, 5, 6, 7) +
                              __builtin_shufflevector(x, x, 8, 9, 10, 11, 12, 13, 14, 15));
  } else if constexpr (sizeof x == 32) {
    return __builtin_shufflevector(x, x, 0, 1, 2, 3) + __builtin_shufflevector(x, x, 4, 5, 6, 7);
  } else {
    return x;
  }
}

// A single row is added up in the same order, so that equal rows have equal results.
template <size rows>
KERNEL_INLINE void store_sums(float* y, const vec<float> (&total)[rows], float alpha, float beta) {
  constexpr LanesUpTo<int(lanes<float>)> all;
  constexpr size bytes = rows == 1 ? sizeof(float) : sizeof(FourSums);
  KERNEL_UNROLL for (size r = 0; r < rows; r += 4) {
    const Register first = add_pairs(total[r], total[(r + 1) % rows], all);
    const Register second = add_pairs(total[(r + 2) % rows], total[(r + 3) % rows], all);
    FourSums result = alpha * add_groups_of_four(add_pairs(first, second, all)), before = {};
    if (beta != 0) {
      __builtin_memcpy(&before, y + r, bytes);
      result += beta * before;
    }
    __builtin_memcpy(y + r, &result, bytes);
  }
}
#else
template <size rows>
KERNEL_INLINE void store_sums(float* y, const vec<float> (&total)[rows], float alpha, float beta) {
  KERNEL_UNROLL for (size r = 0; r < rows; ++r) y[r] =
      beta == 0 ? alpha * sum(total[r]) : beta * y[r] + alpha * sum(total[r]);
}
#endif

// y[0..rows) of A x: `rows` rows from `a` on.
template <size rows>
void along(const Gemv& g, const float* a, float* y) {
  constexpr size step = lanes<float>;
  vec<float> total[rows];
  KERNEL_UNROLL for (size r = 0; r < rows; ++r) total[r] = vec<float>(0.0f);
  const size a_stride = g.a_stride, n = g.n;
  const float* const g_x = g.x;
  size j = 0;
  for (; j + step <= n; j += step) {
    const vec<float> x = load(g_x + j);
    KERNEL_UNROLL for (size r = 0; r < rows; ++r) total[r] = fma(load(a + r * a_stride + j), x, total[r]);
  }
  if (j < n) {
    const vec<float> x = load_some(g_x + j, n - j);
    KERNEL_UNROLL for (size r = 0; r < rows; ++r) {
      total[r] = fma(load_some(a + r * a_stride + j, n - j), x, total[r]);
    }
  }
  store_sums(y, total, g.alpha, g.beta);
}

KERNEL_NOINLINE void matrix_times_vector(const Gemv& g) {
  constexpr size together = is_wasm_simd ? 4 : 8;  // Node 20 loads all rows first, and has no registers for eight.
  if (g.transpose) return transposed(g);
  size i = 0;
  for (; i + together <= g.m; i += together) along<together>(g, g.a + i * g.a_stride, g.y + i);
  for (; i < g.m; ++i) along<1>(g, g.a + i * g.a_stride, g.y + i);
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
