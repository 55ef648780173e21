// Copies a matrix so that its rows become columns. Like vec.h it belongs to one pass.
#pragma once

#include "kernels/isa/vec.h"

namespace kernels::KERNEL_ISA {
namespace {

constexpr size smaller(size a, size b) { return a < b ? a : b; }

#ifdef KERNEL_ARCH
using FourFloats = float __attribute__((vector_size(16)));
using EightFloats = float __attribute__((vector_size(32)));

// Returns four floats of a row and, in the upper half of a wider vector, those that lie four rows below.
template <class Vector>
KERNEL_INLINE Vector load_fours(const float* from, size stride) {
  FourFloats upper;
  __builtin_memcpy(&upper, from, sizeof upper);
  if constexpr (sizeof(Vector) == sizeof(FourFloats)) {
    return upper;
  } else {
    FourFloats lower;
    __builtin_memcpy(&lower, from + 4 * stride, sizeof lower);
    return __builtin_shufflevector(upper, lower, 0, 1, 2, 3, 4, 5, 6, 7);
  }
}

// Takes the four floats in each half of both vectors as a square's two rows. Returns the even columns, or the odd ones.
template <int odd, class Vector, int... lane>
KERNEL_INLINE Vector alternate_columns(Vector a, Vector b, Lanes<lane...>) {
  return __builtin_shufflevector(a, b, (lane / 4 * 4 + lane % 2 * 2 + lane % 4 / 2 * int(sizeof...(lane)) + odd)...);
}

// Transposes strips that are as high as a vector is long, four columns at a time. Shuffles within the halves of a
// vector are the quickest. The last strip and the last columns overlap the ones before them.
template <class Vector>
void transpose_strips(const float* from, size from_stride, size m, size n, float* to, size to_stride) {
  constexpr size height = sizeof(Vector) / sizeof(float);
  constexpr LanesUpTo<int(height)> all;
  for (size next_i = 0; next_i < m; next_i += height) {
    const size i = smaller(next_i, m - height);
    for (size next_j = 0; next_j < n; next_j += 4) {
      const size j = smaller(next_j, n - 4);
      const float* const at = from + i * from_stride + j;
      Vector x[4];
      KERNEL_UNROLL for (size y = 0; y < 4; ++y) x[y] = load_fours<Vector>(at + y * from_stride, from_stride);
      KERNEL_UNROLL for (size round = 0; round < 2; ++round) {
        const Vector mixed[] = {alternate_columns<0>(x[0], x[1], all), alternate_columns<0>(x[2], x[3], all),
                                alternate_columns<1>(x[0], x[1], all), alternate_columns<1>(x[2], x[3], all)};
        KERNEL_UNROLL for (size y = 0; y < 4; ++y) x[y] = mixed[y];
      }
      KERNEL_UNROLL for (size y = 0; y < 4; ++y) __builtin_memcpy(to + (j + y) * to_stride + i, &x[y], sizeof(Vector));
    }
  }
}
#endif

// Writes the transpose of `from`, which is m x n. Strides are the floats between rows.
[[maybe_unused]] KERNEL_NOINLINE void transpose(const float* from, size from_stride, size m, size n, float* to,
                                                size to_stride) {
#ifdef __AVX2__
  if (m >= 8 && n >= 4) return transpose_strips<EightFloats>(from, from_stride, m, n, to, to_stride);
#endif
#ifdef KERNEL_ARCH
  if (m >= 4 && n >= 4) return transpose_strips<FourFloats>(from, from_stride, m, n, to, to_stride);
#endif
  // The inner loop takes the longer side.
  const bool is_tall = m > n;
  const size lines = is_tall ? n : m, length = is_tall ? m : n;
  const size from_line = is_tall ? 1 : from_stride, from_step = is_tall ? from_stride : 1;
  const size to_line = is_tall ? to_stride : 1, to_step = is_tall ? 1 : to_stride;
  for (size line = 0; line < lines; ++line, from += from_line, to += to_line) {
    KERNEL_NO_VECTORS KERNEL_UNROLL_TWICE for (size i = 0; i < length; ++i) to[i * to_step] = from[i * from_step];
  }
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
