// The way for large and deep products, and for a packed B. A panel of B meets all rows of a block of A, which is read
// in place. The first tile that reads a part of B copies it into the panel. Like vec.h it belongs to one pass.
#pragma once

#include "kernels/linear/gemm_pack.h"

namespace kernels::KERNEL_ISA {
namespace {

// A panel of B, as deep as a block and as wide as a tile, leaves room for rows of A in the first-level cache; where C
// is larger than this many floats, half a MiB, and nothing asks for it ahead of time, the block is as deep as can be.
#ifdef KERNEL_PASS_simd128
constexpr size depth_limit = 344, large_c = 131072;
#else
constexpr size depth_limit = GemmBlock::depth, large_c = 0;
#endif
// A processor that adds two vectors of 16 a cycle reads a panel of B so often that its rows must come from the
// second-level cache rarely: a higher block. Deep panels come from there, too.
#if defined(KERNEL_PASS_avx512) || defined(__EMSCRIPTEN__)
constexpr size row_limit = GemmBlock::rows / 2;
#else
constexpr size row_limit = GemmBlock::rows / 4;
#endif
// A shallow product, such as an update of weights, mostly moves C. With AVX2 it takes few rows at a time, which the
// processor follows by itself, and asks for nothing ahead of time.
constexpr size shallow_rows = 24;
bool is_shallow(const Gemm& g) { return lanes<float> == 8 && g.k <= 64 && g.m > row_limit; }
static_assert(shape.rows <= GemmBlock::padding && GemmBlock::padding % wide == 0);
// What gemm_workspace_floats() reckons with: row_block() takes up to twice the limit.
static_assert(2 * row_limit <= GemmBlock::rows && depth_limit <= GemmBlock::depth);
// Few rows read B in blocks of whole rows, about this many floats (256 KiB): the next one comes to the second-level
// cache while this one is multiplied.
constexpr size stretch = 65536;
bool reads_rows_in_place(const Gemm& g) { return !g.transpose_a && (g.m == 1 || g.a_stride % aliasing_stride != 0); }

// m rows of up to `wide` columns, in strips.
template <size vectors>
void strips(Operands& o, size m, size depth, size width) {
  constexpr size strip = vectors * lanes<float>;
  const float* const b = o.b;
  float* const c = o.c;
  for (; width > strip; width -= strip, o.b += strip, o.c += strip) column<vectors>(o, m, depth, strip);
  column<vectors>(o, m, depth, width);
  o.b = b;
  o.c = c;
}
void columns(Operands& o, size m, size depth, size width) {
  if (is_few(m)) {
    strips<few_vectors>(o, m, depth, width);
  } else {
    column<shape.vectors>(o, m, depth, width);
  }
}

// Few rows: strips as wide as a narrow tile walk down a block of B. Down all of B they would touch so little of each
// page of memory that the processor could not see what comes next. From the last block up, because what changed B
// before went from the first on and left its end in the caches.
void few_in_place(const Gemm& g, float* workspace) {
  constexpr size strip = few_vectors * lanes<float>;
  const size limit = smaller(stretch / g.n, GemmBlock::panel_depth);
  const size depth_step = even_block(g.k, limit < 64 ? 64 : limit, 1);
  for (size p = round_up(g.k, depth_step); p > 0;) {
    p -= depth_step;
    const size depth = smaller(depth_step, g.k - p);
    Operands o = {g.a + p, g.a_stride, g.b + p * g.b_stride, g.b_stride, g.c, g.c_stride, g.alpha, 1, Read::near};
    if (p + depth == g.k) o.beta = g.beta;
    const float* next = p > 0 ? o.b - depth_step * g.b_stride : nullptr;
    if (p > 0) o.read = Read::ahead;
    // A single tile asks for every other line; the processor fetches lines in pairs.
    o.next_row = g.m <= rows_of(few_vectors) ? strip : lanes<float>;
    for (size j = 0; j < g.n; j += strip, o.b += strip, o.c += strip) {
      const size width = smaller(strip, g.n - j);
      if (width % lanes<float> != 0) {
        pack_panel(g, p, j, depth, width, workspace);
        o.b = workspace;
        o.b_depth = wide;
      }
      if (p > 0) o.next = next + j * depth;
      column<few_vectors>(o, g.m, depth, width);
    }
  }
}

// Where B's packed panels lie: those of one block of the depth side by side, the blocks after each other.
size packed_depth(const Gemm& g) { return even_block(g.k, depth_limit, 1); }
size depth_block(const Gemm& g) {
  return g.packed || g.m * g.n <= large_c ? packed_depth(g) : even_block(g.k, GemmBlock::depth, 1);
}

// Rows of a block. Up to twice the limit they are one, if it is deep and has no more than 1 MiB: the panels of B are
// then used up one after the other and share one place, which stays in the caches. A shallow block of A better fits the
// first level.
size row_block(const Gemm& g, size depth) {
  if (is_shallow(g)) return shallow_rows;
  constexpr size deep = 128, whole = 262144;
  const bool is_one = g.m <= 2 * row_limit && g.k >= deep && g.m * depth <= whole;
  return is_one ? round_up(g.m, shape.rows) : even_block(g.m, row_limit, shape.rows);
}

// Rows i to i + m of C, columns j to j + n, summed over p to p + depth.
struct Block {
  size i, j, p, m, n, depth;
};

// Has the tiles of a column ask for the panel that the next one reads. From rows of B that share few sets of the
// second-level cache it would be lost before it is read.
void ask_for_panel(Operands& o, const Block& s, const float* panel, size row) {
  if (!KERNEL_PREFETCHES || row % (aliasing_stride / 4) == 0) return;
  o.next = panel;
  o.next_row = row;
  o.next_rows = (s.depth + s.m / 2) / s.m;
  if (o.next_rows > 0) o.read = Read::asking;
}

// The panels of a block, `panel_step` apart, are packed when the first rows meet them.
void block(const Gemm& g, const Block& s, Operands& o, const float* panels, float* packed, size panel_step) {
  const bool copies = !g.packed && s.i == 0;
  const float* b = g.b + s.p * g.b_stride + s.j;
  for (size x = 0; x < s.n; x += wide) {
    const size width = smaller(wide, s.n - x), next = x + wide;
    o.b = panels + x / wide * panel_step;
    o.b_depth = wide;
    o.c = g.c + s.i * g.c_stride + s.j + x;
    o.read = Read::far;
    o.next_rows = 0;
    if (is_shallow(g)) {
      o.read = Read::near;
    } else if (next >= s.n) {
      if (s.i + s.m < g.m) ask_for_panel(o, s, panels, wide);
    } else if (!copies) {
      ask_for_panel(o, s, panels + next / wide * panel_step, wide);
    } else if (!g.transpose_b) {
      ask_for_panel(o, s, b + next, g.b_stride);
    }
    float* panel = packed + x / wide * panel_step;
    if (copies && first_tile_copies && width == wide && !g.transpose_b) {
      o.read = Read::copying;
      o.b = b + x;
      o.b_depth = g.b_stride;
      o.panel = panel;
      column<shape.vectors>(o, s.m, s.depth, width);
      continue;
    }
    if (copies) pack_panel(g, s.p, s.j + x, s.depth, width, panel);
    columns(o, s.m, s.depth, width);
  }
}

void blocked(const Gemm& g, float* workspace) {
  const size depth_step = depth_block(g), row_step = row_block(g, depth_step);
  const size column_step = even_block(g.n, GemmBlock::columns, wide);
  const bool rows_in_place = reads_rows_in_place(g), one_place = !g.packed && g.m <= row_step;
  float* packed_a = workspace + depth_step * smaller(column_step, round_up(g.n, wide));
  for (size j = 0; j < g.n; j += column_step) {
    const size n = smaller(column_step, g.n - j);
    for (size p = 0; p < g.k; p += depth_step) {
      const size depth = smaller(depth_step, g.k - p);
      const float* panels = workspace;
      if (g.packed) panels = g.packed->data() + p * round_up(g.packed->n(), wide) + (g.packed_column + j) * depth;
      for (size i = 0; i < g.m; i += row_step) {
        const size m = smaller(row_step, g.m - i);
        Operands o = {g.a + i * g.a_stride + p, g.a_stride, nullptr, wide, nullptr, g.c_stride, g.alpha, 1, Read::far};
        if (p == 0) o.beta = g.beta;
        if (!rows_in_place) {
          o.a_row = pack_rows(g, i, p, m, depth, packed_a);
          o.a = packed_a;
        }
        block(g, {i, j, p, m, n, depth}, o, panels, workspace, one_place ? 0 : wide * depth);
      }
    }
  }
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
