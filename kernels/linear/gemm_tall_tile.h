// The tile of a matrix product with relaxed SIMD: four rows and two vectors, with a pointer for each row. A fused
// multiply-add is so quick that the instructions around it set the pace, above all the branch that ends each block
// (gemm_tile_v8.h). Eight sums and six loads fit V8's 15 registers, so a step is one block. Five rows need two, which
// costs a Cascade Lake a tenth of its speed. We accept that an EPYC of family 26 trains about 5 % faster with five;
// on family 25, four are 1 to 2 % faster.
#pragma once

#include <cstdint>

#include "kernels/isa/vec.h"
#include "kernels/linear/gemm_operands.h"
#include "kernels/linear/gemm_tile_v8.h"

namespace kernels::KERNEL_ISA {
namespace {

constexpr size tall_rows = 4, tall_vectors = 2;

// The pointers begin one step before their matrices, which only integers may do.
KERNEL_INLINE const float* floats_at(std::uintptr_t address) {
  return reinterpret_cast<const float*>(address);  // NOLINT(performance-no-int-to-ptr)
}

// Computes the tile that begins at `first_column`. The depth is at least 1. If the rows of B are known to be `b_row`
// floats apart, their distance becomes part of each load, which saves an addition in each step.
template <size b_row>
KERNEL_NOINLINE void tall_tile(const Operands& o, size depth, size first_column) {
  constexpr size unrolled = 8;
  constexpr std::uintptr_t a_step = unrolled * sizeof(float), highest = std::uintptr_t(-65536);
  vec<float> total[tall_rows][tall_vectors];
  std::uintptr_t at_a[tall_rows];
  KERNEL_UNROLL for (size i = 0; i < tall_rows; ++i) {
    KERNEL_UNROLL for (size j = 0; j < tall_vectors; ++j) total[i][j] = vec<float>(0.0f);
    at_a[i] = reinterpret_cast<std::uintptr_t>(o.a + i * o.a_row) - a_step;
  }
  const std::uintptr_t b_step = (b_row > 0 ? unrolled * b_row : o.b_depth) * sizeof(float);
  std::uintptr_t at_b = reinterpret_cast<std::uintptr_t>(o.b + first_column) - b_step;
  size steps_left = depth + unrolled;
  // Adds one row of B, and returns whether there is another. Most pointers only move in the first of eight steps.
  const auto step_on = [&](size offset) KERNEL_INLINE_LAMBDA {
    KERNEL_UNROLL for (size i = 0; i < tall_rows && offset == 0; ++i) {
      at_a[i] += a_step;
      KERNEL_OPAQUE(at_a[i]);
    }
    if (offset == 0) steps_left -= unrolled;
    if (offset == 0 || b_row == 0) at_b += b_step;
    KERNEL_OPAQUE(at_b);
    KERNEL_OPAQUE(steps_left);
    // A distance can only be part of a load if adding it can't overflow.
    if (at_b >= highest) __builtin_unreachable();
    const std::uintptr_t b = at_b + offset * b_row * sizeof(float);
    const vec<float> right[] = {load(floats_at(b)), load(floats_at(b + sizeof(vec<float>)))};
    KERNEL_UNROLL for (size i = 0; i < tall_rows; ++i) {
      const vec<float> left(floats_at(at_a[i])[offset]);
      KERNEL_UNROLL for (size j = 0; j < tall_vectors; ++j) total[i][j] = fma(left, right[j], total[i][j]);
    }
    return steps_left != offset + 1;
  };
  const auto four_steps = [&](size first) KERNEL_INLINE_LAMBDA {
    return step_on(first) && step_on(first + 1) && step_on(first + 2) && step_on(first + 3);
  };
  KERNEL_NO_UNROLL while (four_steps(0) && four_steps(4)) {}
  store_sums(o, o.c + first_column, total);
}

// Computes most rows of a column, whose width is a multiple of a tile's, in tall tiles, and moves the operands past
// them. Returns the number of rows that are left.
template <size width>
KERNEL_INLINE size tall_tiles(Operands& o, size m, size depth) {
  const bool is_packed = o.b_depth == width;
  for (; m >= tall_rows; m -= tall_rows) {
    for (size j = 0; j < width; j += tall_vectors * lanes<float>)
      is_packed ? tall_tile<width>(o, depth, j) : tall_tile<0>(o, depth, j);
    o.a += tall_rows * o.a_row;
    o.c += tall_rows * o.c_row;
  }
  return m;
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
