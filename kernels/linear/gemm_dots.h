// The way for a deep product with very few columns, which would leave most lanes of a tile empty. Each element of C is
// the dot product of a row of A and a row of B's transpose. Like vec.h it belongs to one pass.
#pragma once

#include "kernels/linear/gemm_pack.h"
#include "kernels/linear/gemv_rows.h"

namespace kernels::KERNEL_ISA {
namespace {

// The sums of four rows and this many columns fit into the registers.
constexpr size dot_columns = is_wasm_simd ? 2 : 3;
constexpr size dot_columns_max = 24, dot_depth = 2048;
static_assert(dot_columns_max * (dot_depth + 16) <= GemmSweep::block + GemmSweep::depth * GemmBlock::padding);

// Computes `columns` columns of up to four rows. B is transposed.
template <size columns>
KERNEL_INLINE void dot_tile(const float* a, size a_stride, size rows, const float* b, size b_stride, size depth,
                            float* c, size c_row, size c_column, float alpha, float beta) {
  const float *left[4], *right[columns];
  KERNEL_UNROLL for (size i = 0; i < 4; ++i) left[i] = a + smaller(i, rows - 1) * a_stride;
  KERNEL_UNROLL for (size j = 0; j < columns; ++j) right[j] = b + j * b_stride;
  vec<float> total[columns][4];
  add_up_products(left, right, depth, total);
  KERNEL_UNROLL for (size j = 0; j < columns; ++j)
      store_four_sums(c + j * c_column, c_row, rows, total[j], alpha, beta);
}

// A isn't transposed, and B has at most `dot_columns_max` columns. An element of C is `c_column` floats from the next
// one in its row, so C may be stored transposed.
KERNEL_NOINLINE void by_dot_products(const Gemm& g, size c_column, float* workspace) {
  const size depth_step = even_block(g.k, g.transpose_b && g.n <= dot_columns ? g.k : dot_depth, 16);
  for (size p = 0; p < g.k; p += depth_step) {
    const size depth = smaller(depth_step, g.k - p), b_stride = g.transpose_b ? g.b_stride : depth_step + 16;
    if (!g.transpose_b) transpose(g.b + p * g.b_stride, g.b_stride, depth, g.n, workspace, b_stride);
    const float* const first_column = g.transpose_b ? g.b + p : workspace;
    const float beta = p == 0 ? g.beta : 1;
    for (size i = 0; i < g.m; i += 4) {
      const size rows = smaller(4, g.m - i);
      const float* const a = g.a + i * g.a_stride + p;
      for (size j = 0; j < g.n;) {
        const float* const b = first_column + j * b_stride;
        float* const c = g.c + i * g.c_stride + j * c_column;
        const size left = g.n - j;
        // Two tiles of two columns are quicker than one of three and one of one.
        if (dot_columns == 3 && left >= 3 && left != 4) {
          dot_tile<3>(a, g.a_stride, rows, b, b_stride, depth, c, g.c_stride, c_column, g.alpha, beta);
          j += 3;
        } else if (left >= 2) {
          dot_tile<2>(a, g.a_stride, rows, b, b_stride, depth, c, g.c_stride, c_column, g.alpha, beta);
          j += 2;
        } else {
          dot_tile<1>(a, g.a_stride, rows, b, b_stride, depth, c, g.c_stride, c_column, g.alpha, beta);
          j += 1;
        }
      }
    }
  }
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
