// Chooses the way to compute a product. One row or one column is a vector (gemv_rows.h, gemm_row.h). A large and deep
// product goes in blocks (gemm_blocked.h). For all others, an estimate of the cycles chooses between tiles
// (gemm_swept.h) and dot products (gemm_dots.h), for the product as it is, or for its transpose.
#include "kernels/linear/gemm.h"

#include "kernels/linear/gemm_blocked.h"
#include "kernels/linear/gemm_dots.h"
#include "kernels/linear/gemm_row.h"
#include "kernels/linear/gemm_swept.h"

namespace kernels::KERNEL_ISA {
namespace {

// A single row or column without gaps is the same in memory whether it's transposed or not.
Gemm without_needless_transposes(Gemm g) {
  if (g.transpose_a && (g.k == 1 || (g.m == 1 && g.a_stride == 1))) {
    g.transpose_a = false;
    g.a_stride = g.k;
  }
  if (g.transpose_b && (g.n == 1 || (g.k == 1 && g.b_stride == 1))) {
    g.transpose_b = false;
    g.b_stride = g.n;
  }
  return g;
}

// A panel of so few columns would be mostly padding, so such a matrix is packed as its plain transpose.
bool is_too_narrow_for_panels(size n) { return n <= 4 || n <= lanes<float> / 2; }

Gemm without_narrow_packing(Gemm g) {
  if (!g.packed || !is_too_narrow_for_panels(g.packed->n())) return g;
  g.b = g.packed->data();
  g.b_stride = g.k;
  g.transpose_b = true;
  g.packed = nullptr;
  return g;
}

bool is_matrix_times_vector(const Gemm& g) {
  return g.n == 1 && !g.packed && g.b_stride == 1 && (g.c_stride == 1 || g.m == 1);
}

// A tile knows the factors 0 and 1.
void scale(const Gemm& g) {
  const float beta = g.beta;
  for (size i = 0; i < g.m; ++i) {
    for (size j = 0; j < g.n; ++j) g.c[i * g.c_stride + j] = beta * g.c[i * g.c_stride + j];
  }
}

// Choosing a way would take longer than these few multiplications.
bool is_tiny(const Gemm& g) {
  constexpr size most = 48;
  return !g.packed && (g.m | g.n | g.k) < 16 && g.m * g.n * (g.k + 1) <= most;
}

void element_by_element(const Gemm& g) {
  const size a_row = g.transpose_a ? 1 : g.a_stride, a_depth = g.transpose_a ? g.a_stride : 1;
  const size b_column = g.transpose_b ? g.b_stride : 1, b_depth = g.transpose_b ? 1 : g.b_stride;
  const float alpha = g.alpha, beta = g.beta;
  for (size i = 0; i < g.m; ++i) {
    float* const c = g.c + i * g.c_stride;
    KERNEL_NO_VECTORS for (size j = 0; j < g.n; ++j) {
      float total = 0;
      KERNEL_NO_VECTORS for (size p = 0; p < g.k; ++p) total +=
          g.a[i * a_row + p * a_depth] * g.b[j * b_column + p * b_depth];
      c[j] = beta == 0 ? alpha * total : alpha * total + beta * c[j];
    }
  }
}

// Returns the product of the transposes in the other order, which is the transpose of C. The caller says where that
// goes.
Gemm turned(const Gemm& g) {
  return {g.n, g.m,        g.k,     g.b,    g.b_stride,     g.a,           g.a_stride,
          g.c, g.c_stride, g.alpha, g.beta, !g.transpose_b, !g.transpose_a};
}

// A turned product is computed in pieces that have all of its shorter side.
constexpr size turned_side_max = GemmBlock::padding;

void swept_and_turned(const Gemm& g, float* workspace) {
  const size step = even_block(g.m < g.n ? g.n : g.m, GemmSweep::turned / smaller(g.m, g.n) / wide * wide, wide);
  for (size i = 0; i < g.m; i += step) {
    for (size j = 0; j < g.n; j += step) {
      Gemm piece = turned(g);
      piece.m = smaller(step, g.n - j);
      piece.n = piece.c_stride = smaller(step, g.m - i);
      piece.a += g.transpose_b ? j * g.b_stride : j;
      piece.b += g.transpose_a ? i : i * g.a_stride;
      piece.c = workspace;
      float* const c = g.c + i * g.c_stride + j;
      if (g.beta != 0) transpose(c, g.c_stride, piece.n, piece.m, piece.c, piece.c_stride);
      swept(piece, workspace + round_up(piece.m * piece.n, GemmBlock::padding));
      transpose(piece.c, piece.c_stride, piece.m, piece.n, c, g.c_stride);
    }
  }
}

// The estimates below count the cycles of a processor that does two multiplications of vectors in each.
constexpr float impossible = 1e30f;

float vectors_for(size floats) { return float((floats + lanes<float> - 1) / lanes<float>); }

float cycles_to_transpose(size m, size n) { return 20 + float(m) * float(n) * (smaller(m, n) < 4 ? 1.2f : 0.35f); }

float cycles_of_tiles(const Gemm& g) {
  const float m = float(g.m), k = float(g.k), vectors = vectors_for(g.n);
  const bool has_part = g.n % lanes<float> != 0;
  // Each sum waits four cycles for the one before.
  const float sums = m * (vectors == 1 ? 1.2f : vectors), step = sums < 8 ? 4 : sums / 2;
  const float copy_of_b = g.transpose_b ? cycles_to_transpose(g.n, g.k) : 0;
  const float copy_of_a = g.transpose_a && copies_a(g) ? cycles_to_transpose(g.k, g.m) : 0;
  return step * k + 1.5f * m * (vectors + has_part) + (has_part ? 1.5f * k : 0) + copy_of_a + copy_of_b;
}

float cycles_of_dot_products(const Gemm& g) {
  if (g.transpose_a || g.n > dot_columns_max) return impossible;
  const float copy_of_b = g.transpose_b ? 0 : cycles_to_transpose(g.k, g.n);
  const float each_vector = g.n <= 4 ? 0.6f : 0.85f;  // Further columns read the rows of A again.
  return float(round_up(g.m, 4)) * float(g.n) * (each_vector * vectors_for(g.k) + 3) + copy_of_b;
}

void by_tiles(const Gemm& g, float* workspace) {
  if (!g.transpose_a && !g.transpose_b && is_few(g.m)) return few_in_place(g, workspace);
  const bool is_large_and_deep = g.m >= rows_for_copy && g.k > 160 && g.n > 160;
  // With AVX2, sweeping is quicker until all sides are long, unless rows compete for the same sets of the cache.
  const bool has_only_long_sides = smaller(g.m, smaller(g.n, g.k)) >= 512;
  const bool needs_blocks = lanes<float> != 8 || has_only_long_sides || g.a_stride % aliasing_stride == 0;
  is_large_and_deep&& needs_blocks ? blocked(g, workspace) : swept(g, workspace);
}

void in_cheapest_way(const Gemm& g, float* workspace) {
  const Gemm other = turned(g);
  const bool can_turn = smaller(g.m, g.n) <= turned_side_max;
  const float tiles = cycles_of_tiles(g), dots = cycles_of_dot_products(g), turned_dots = cycles_of_dot_products(other);
  const float turned_tiles =
      can_turn ? cycles_of_tiles(other) + (1 + g.beta) * cycles_to_transpose(g.m, g.n) : impossible;
  const bool prefers_dots = (dots < turned_dots ? dots : turned_dots) < (tiles < turned_tiles ? tiles : turned_tiles);
  if (prefers_dots && dots <= turned_dots) return by_dot_products(g, 1, workspace);
  if (prefers_dots) {
    Gemm into_columns = other;
    into_columns.c_stride = 1;
    return by_dot_products(into_columns, g.c_stride, workspace);
  }
  if (turned_tiles < tiles) return swept_and_turned(g, workspace);
  by_tiles(g, workspace);
}

// Whether tiles are certain to be the cheapest way, or so quick that an estimate wouldn't pay.
bool suits_tiles(const Gemm& g) {
  const bool is_small = (g.m | g.n | g.k) < 16;
  return is_small || (!g.transpose_a && !g.transpose_b && g.n >= 2 * wide);
}

}  // namespace

void gemm_in(const Gemm& asked, float* workspace) {
  if (asked.m == 0 || asked.n == 0) return;
  if (asked.k == 0 || is_tiny(asked)) return element_by_element(asked);
  Gemm g = without_needless_transposes(without_narrow_packing(asked));
  if (is_matrix_times_vector(g)) {
    const bool has_columns = g.transpose_a || g.a_stride == 1;  // A single column without gaps is one, too.
    const size rows = has_columns ? g.k : g.m, columns = has_columns ? g.m : g.k;
    return matrix_times_vector({rows, columns, g.a, g.a_stride, g.b, g.c, g.alpha, g.beta, has_columns});
  }
  if (g.m == 1 && !g.transpose_a) {
    if (g.packed) return packed_row(g, packed_depth(g));
    const size rows = g.transpose_b ? g.n : g.k, columns = g.transpose_b ? g.k : g.n;
    return matrix_times_vector({rows, columns, g.b, g.b_stride, g.a, g.c, g.alpha, g.beta, !g.transpose_b});
  }
  if (g.beta != 0 && g.beta != 1) {
    scale(g);
    g.beta = 1;
  }
  if (g.packed) return blocked(g, workspace);
  suits_tiles(g) ? by_tiles(g, workspace) : in_cheapest_way(g, workspace);
}

void gemm_pack(const Gemm& g, float* packed) {
  if (is_too_narrow_for_panels(g.n)) {
    for (size j = 0; j < g.n; ++j) {
      for (size p = 0; p < g.k; ++p) packed[j * g.k + p] = g.b[g.transpose_b ? j * g.b_stride + p : p * g.b_stride + j];
    }
    return;
  }
  const size depth_step = packed_depth(g);
  for (size p = 0; p < g.k; p += depth_step)
    pack_panels(g, p, 0, smaller(depth_step, g.k - p), g.n, packed + p * round_up(g.n, wide));
}

}  // namespace kernels::KERNEL_ISA

KERNEL_EXPORT(gemm_in)
KERNEL_EXPORT(gemm_pack)
