// The way for products with few rows, few columns or a small depth, which take little arithmetic for each element. A
// tile's rows sweep from left to right over a block of B, so the large matrix is read or written in order, and only
// once. Like vec.h it belongs to one pass.
#pragma once

#include "kernels/linear/gemm_pack.h"

namespace kernels::KERNEL_ISA {
namespace {

// This many floats stay in the first-level cache.
constexpr size near_floats = 6144;
// Fewer rows than this don't pay for a copy of B.
constexpr size rows_for_copy = 32;
// A large B is read in place, this many rows side by side. The processor can't follow many more.
constexpr size rows_side_by_side = KERNEL_PREFETCHES ? 32 : 16;

enum class PlaceOfB { cache, memory, panels };

PlaceOfB place_of_b(const Gemm& g) {
  const bool is_near = g.k * g.n <= near_floats;
  if (g.transpose_b || (!is_near && g.m >= rows_for_copy)) return PlaceOfB::panels;
  return g.k * g.n <= GemmSweep::block || g.n <= wide ? PlaceOfB::cache : PlaceOfB::memory;
}

// In place, each step through a transposed A needs another cache line.
bool copies_a(const Gemm& g) {
  if (!g.transpose_a) return g.m > 8 && g.a_stride % aliasing_stride == 0;
  return !reads_transposed_a || (g.k > 32 && (g.m * g.k > GemmSweep::block || g.a_stride % (aliasing_stride / 8) == 0));
}

size swept_depth(const Gemm& g, PlaceOfB place) {
  const bool is_wide = g.n > 8 * wide;  // Shorter rows follow each other closely enough.
  if (place == PlaceOfB::memory) return even_block(g.k, is_wide ? rows_side_by_side : 4 * rows_side_by_side, 1);
  if (g.k <= GemmSweep::depth) return g.k;
  if (g.transpose_a || copies_a(g)) return even_block(g.k, GemmSweep::depth, 1);
  // If B is narrow, long parts of A's rows come from memory more quickly.
  const size fitting = smaller(GemmSweep::block / round_up(g.n, wide), GemmBlock::panel_depth);
  return even_block(g.k, fitting < GemmSweep::depth ? GemmSweep::depth : fitting, 1);
}

// The whole strips of a block of B, and the narrower one after them.
struct Strips {
  const float* first;
  size count, step, row;
  const float* last;
  size last_width, last_row;
};

// Copies what has to be copied of `depth` rows and `n` columns, from row p and column j on.
Strips strips_of_b(const Gemm& g, PlaceOfB place, size p, size j, size depth, size n, float* panels) {
  const size count = n / wide, rest = n % wide, whole = n - rest;
  if (place == PlaceOfB::panels) {
    pack_panels(g, p, j, depth, n, panels);
    return {panels, count, wide * depth, wide, panels + whole * depth, rest, wide};
  }
  const float* const b = g.b + p * g.b_stride + j;
  if (rest % lanes<float> == 0) return {b, count, wide, g.b_stride, b + whole, rest, g.b_stride};
  pack_panel(g, p, j + whole, depth, rest, panels);  // A tile reads whole vectors.
  return {b, count, wide, g.b_stride, panels, rest, wide};
}

#ifdef KERNEL_PASS_simd128
// V8's tiles are low, and have no runs, so several go down each strip.
void rows_of_tiles(Operands& o, const Strips& b, size m, size depth) {
  constexpr size height = 8;
  for (size i = 0; i < m; i += height, o.a += height * o.a_row, o.c += height * o.c_row - b.count * wide) {
    o.b = b.first;
    for (size x = 0; x < b.count; ++x, o.b += b.step, o.c += wide)
      column<shape.vectors>(o, smaller(height, m - i), depth, wide);
  }
}
#else
void rows_of_tiles(Operands& o, const Strips& b, size m, size depth) {
  const size tiles = (m + shape.rows - 1) / shape.rows, fewest = m / tiles, higher = m - tiles * fewest;
  const TileRun run = {b.count, 0, b.step, wide};
  for (size t = 0; t < tiles; ++t) {
    const size rows = fewest + (t < higher);
    tile_of<shape.vectors>(o.read, rows, depth, wide)(o, depth, wide, run);
    o.a += rows * o.a_row;
    o.c += rows * o.c_row;
  }
}
#endif

// Computes m rows over all strips. It changes the operands' pointers.
void sweep(Operands& o, const Strips& b, size m, size depth) {
  const float* const a = o.a;
  float* const c = o.c;
  o.b = b.first;
  o.b_depth = b.row;
  if (b.count == 1) {
    column<shape.vectors>(o, m, depth, wide);
  } else if (b.count > 1) {
    rows_of_tiles(o, b, m, depth);
  }
  if (b.last_width == 0) return;
  o.a = a;
  o.b = b.last;
  o.b_depth = b.last_row;
  o.c = c + b.count * wide;
  column<shape.vectors>(o, m, depth, b.last_width);
}

// The depth is at least 1, and beta is 0 or 1.
KERNEL_NOINLINE void swept(const Gemm& g, float* workspace) {
  const PlaceOfB place = place_of_b(g);
  const bool has_copy_of_a = copies_a(g);
  const size depth_step = swept_depth(g, place);
  const size columns_max = depth_step * g.n <= GemmSweep::block ? g.n : round_up(GemmSweep::block / depth_step, wide);
  const size column_step = even_block(g.n, columns_max, wide);
  // The last strip has to find its rows of A and C in the cache.
  const bool has_short_rows = depth_step <= 64 && g.n < 256;
  const size row_step = has_copy_of_a || has_short_rows ? GemmSweep::rows : GemmSweep::rows / 4;
  float* const copy_of_a = workspace + depth_step * column_step;
  const Read read = place == PlaceOfB::memory ? Read::beside : Read::near;
  for (size j = 0; j < g.n; j += column_step) {
    for (size p = 0; p < g.k; p += depth_step) {
      const size depth = smaller(depth_step, g.k - p);
      const Strips b = strips_of_b(g, place, p, j, depth, smaller(column_step, g.n - j), workspace);
      for (size i = 0; i < g.m; i += row_step) {
        const size m = smaller(row_step, g.m - i);
        float* const c = g.c + i * g.c_stride + j;
        Operands o = {copy_of_a, 1, nullptr, 0, c, g.c_stride, g.alpha, p == 0 ? g.beta : 1, read};
        if (has_copy_of_a) {
          o.a_row = pack_rows(g, i, p, m, depth, copy_of_a);
        } else {
          (g.transpose_a ? o.a_depth : o.a_row) = g.a_stride;
          o.a = g.a + i * o.a_row + p * o.a_depth;
        }
        sweep(o, b, m, depth);
      }
    }
  }
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
