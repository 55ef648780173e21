// The tile of a matrix product with relaxed SIMD: four rows and two vectors, with a pointer for each row. A fused
// multiply-add is so quick that the instructions around it set the pace, above all the branch that ends each block
// (gemm_tile_v8.h). Eight sums and six loads fit V8's 15 registers, so a step is one block. Five rows need two, which
// costs a Cascade Lake a tenth of its speed.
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

// Computes the tile that begins at `first_column`. The depth is at least 1.
inline KERNEL_NOINLINE void tall_tile(const Operands& o, size depth, size first_column) {
  constexpr size step = lanes<float>;
  constexpr std::uintptr_t a_step = 8 * sizeof(float);
  vec<float> total[tall_rows][tall_vectors];
  std::uintptr_t at_a[tall_rows];
  KERNEL_UNROLL for (size i = 0; i < tall_rows; ++i) {
    KERNEL_UNROLL for (size j = 0; j < tall_vectors; ++j) total[i][j] = vec<float>(0.0f);
    at_a[i] = reinterpret_cast<std::uintptr_t>(o.a + i * o.a_row) - a_step;
  }
  const std::uintptr_t b_step = o.b_depth * sizeof(float);
  std::uintptr_t at_b = reinterpret_cast<std::uintptr_t>(o.b + first_column) - b_step, last_b = at_b + depth * b_step;
  KERNEL_OPAQUE(last_b);
  // Adds one row of B, and returns whether there is another. The pointers to A only move in the first of eight steps.
  const auto step_on = [&](size offset) KERNEL_INLINE_LAMBDA {
    KERNEL_UNROLL for (size i = 0; i < tall_rows && offset == 0; ++i) {
      at_a[i] += a_step;
      KERNEL_OPAQUE(at_a[i]);
    }
    at_b += b_step;
    KERNEL_OPAQUE(at_b);
    const float* b = floats_at(at_b);
    const vec<float> right[] = {load(b), load(b + step)};
    KERNEL_UNROLL for (size i = 0; i < tall_rows; ++i) {
      const vec<float> left(floats_at(at_a[i])[offset]);
      KERNEL_UNROLL for (size j = 0; j < tall_vectors; ++j) total[i][j] = fma(left, right[j], total[i][j]);
    }
    return at_b != last_b;
  };
  const auto four_steps = [&](size first) KERNEL_INLINE_LAMBDA {
    return step_on(first) && step_on(first + 1) && step_on(first + 2) && step_on(first + 3);
  };
  KERNEL_NO_UNROLL while (four_steps(0) && four_steps(4)) {}
  store_sums(o, o.c + first_column, total);
}

// Computes most rows of a column, whose width is a multiple of a tile's, in tall tiles, and moves the operands past
// them. Returns the number of rows that are left.
KERNEL_INLINE size tall_tiles(Operands& o, size m, size depth, size width) {
  for (; m >= tall_rows; m -= tall_rows) {
    for (size j = 0; j < width; j += tall_vectors * lanes<float>) tall_tile(o, depth, j);
    o.a += tall_rows * o.a_row;
    o.c += tall_rows * o.c_row;
  }
  return m;
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
