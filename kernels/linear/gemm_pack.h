// The part of the matrix product that copies operands into the order in which a tile reads them. Like vec.h it belongs
// to one pass.
#pragma once

#include "kernels/linear/gemm.h"
#include "kernels/linear/gemm_tile.h"
#include "kernels/linear/transpose.h"

namespace kernels::KERNEL_ISA {
namespace {

// Rows a multiple of this many floats apart share so few sets of the first-level cache that a tile's rows evict each
// other: then a block of A is copied.
constexpr size aliasing_stride = 1024;

constexpr size round_up(size x, size step) { return (x + step - 1) / step * step; }
// The size of equal blocks, multiples of `step`, that cover `total` with at most `limit` each.
constexpr size even_block(size total, size limit, size step) {
  if (total <= limit) return round_up(total, step);  // Small products can't afford the divisions.
  const size blocks = (total + limit - 1) / limit;
  return round_up((total + blocks - 1) / blocks, step);
}

// Copies a panel of op(B), `width` columns from row p on, the rest of its last vector zero.
KERNEL_NOINLINE void pack_panel(const Gemm& g, size p, size j, size depth, size width, float* panel) {
  const size padded = (width + lanes<float> - 1) / lanes<float> * lanes<float>;
  if (g.transpose_b) {
    for (size y = 0; y < depth && width < padded; ++y)
      store(panel + y * wide + padded - lanes<float>, vec<float>(0.0f));
    return transpose(g.b + j * g.b_stride + p, g.b_stride, width, depth, panel, wide);
  }
  const float* from = g.b + p * g.b_stride + j;
  if (width == wide) {
    for (size d = 0; d < depth; ++d, panel += wide, from += g.b_stride) {
      KERNEL_UNROLL for (size x = 0; x < wide; x += lanes<float>) store(panel + x, load(from + x));
    }
    return;
  }
  const size whole = width / lanes<float> * lanes<float>;
  for (size d = 0; d < depth; ++d, panel += wide, from += g.b_stride) {
    for (size x = 0; x < whole; x += lanes<float>) store(panel + x, load(from + x));
    if (whole < width) store(panel + whole, load_some(from + whole, width - whole));
  }
}

// Copies `n` columns into panels that follow each other. A few whole rows at a time keep the reads in order.
void pack_panels(const Gemm& g, size p, size j, size depth, size n, float* panels) {
  const size rows = g.transpose_b || n <= wide ? depth : 16;
  for (size d = 0; d < depth; d += rows) {
    for (size x = 0; x < n; x += wide)
      pack_panel(g, p + d, j + x, smaller(rows, depth - d), smaller(wide, n - x), panels + x * depth + d * wide);
  }
}

// Copies rows i to i + m of op(A), `depth` long from column p on; returns the distance between the copied rows, an odd
// number of cache lines.
KERNEL_NOINLINE size pack_rows(const Gemm& g, size i, size p, size m, size depth, float* to) {
  const size stride = (depth / 16 | 1) * 16 + 16 * (depth / 16 % 2 ? 2 : 0);
  if (g.transpose_a) {
    transpose(g.a + p * g.a_stride + i, g.a_stride, depth, m, to, stride);
    return stride;
  }
  for (size y = 0; y < m; ++y) {
    const float* from = g.a + (i + y) * g.a_stride + p;
    size d = 0;
    for (; d + lanes<float> <= depth; d += lanes<float>) store(to + y * stride + d, load(from + d));
    for (; d < depth; ++d) to[y * stride + d] = from[d];
  }
  return stride;
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
