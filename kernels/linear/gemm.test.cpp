#include "kernels/linear/gemm.h"

#include <Eigen/Dense>

#include "kernels/isa/team.h"
#include "kernels/testing.h"

namespace kernels {
namespace {

using namespace testing;
using Matrix = Eigen::Matrix<float, Eigen::Dynamic, Eigen::Dynamic, Eigen::RowMajor>;
using Strided = Eigen::Map<const Matrix, 0, Eigen::OuterStride<>>;

// Computes one product on `isa`; strides exceed the widths by `gap`, pointers are `gap` floats off alignment. Checks
// every element against double, and that neither the gaps of C nor the end of the workspace were written.
void check(Isa isa, std::size_t m, std::size_t n, std::size_t k, std::size_t gap) {
  SCOPED_TRACE("m=" + std::to_string(m) + " n=" + std::to_string(n) + " k=" + std::to_string(k) +
               " gap=" + std::to_string(gap));
  const std::size_t a_stride = k + gap, b_stride = n + gap, c_stride = n + gap;
  const auto a = random_floats(m * a_stride + gap, 1), b = random_floats(k * b_stride + gap, 2);
  std::vector<float> c(m * c_stride + gap, 42.0f);
  const Gemm g = {m, n, k, a.data() + gap, a_stride, b.data() + gap, b_stride, c.data() + gap, c_stride};
  const std::size_t limit = gemm_workspace_floats(g);
  std::vector<float> workspace(limit + 17, 43.0f);
  gemm_in[isa](g, workspace.data());

  for (std::size_t i = limit; i < workspace.size(); ++i) ASSERT_EQ(workspace[i], 43.0f) << "workspace overrun";
  using Eigen::Index;
  const Strided left(g.a, Index(m), Index(k), Eigen::OuterStride<>(Index(a_stride)));
  const Strided right(g.b, Index(k), Index(n), Eigen::OuterStride<>(Index(b_stride)));
  const Eigen::MatrixXd want = left.cast<double>() * right.cast<double>();
  for (std::size_t i = 0; i < m; ++i) {
    for (std::size_t j = 0; j < n; ++j) {
      ASSERT_NEAR(g.c[i * c_stride + j], want(Index(i), Index(j)), 1e-7 * double(k) + 1e-12) << "at " << i << "," << j;
    }
    for (std::size_t j = n; j < c_stride && i * c_stride + j + gap < c.size(); ++j) {
      ASSERT_EQ(g.c[i * c_stride + j], 42.0f) << "wrote between the rows";
    }
  }
  for (std::size_t i = 0; i < gap; ++i) ASSERT_EQ(c[i], 42.0f);
}

TEST(Gemm, AgreesWithEigenForEveryMixOfAwkwardSizes) {
  for_each_isa([](Isa isa) {
    for (std::size_t m : Sizes{0, 1, 2, 3, 5, 8, 13, 14, 15, 29}) {
      for (std::size_t n : Sizes{0, 1, 3, 8, 15, 16, 17, 31, 32, 33, 61}) {
        for (std::size_t k : Sizes{0, 1, 2, 7, 64, 101}) check(isa, m, n, k, (m + n + k) % 4);
      }
    }
  });
}

TEST(Gemm, AgreesWithEigenWhereBlocksAreUsed) {
  struct Size {
    std::size_t m, n, k, gap;
  };
  const Size sizes[] = {{15, 331, 101, 0},  {129, 257, 321, 1}, {200, 210, 641, 0},
                        {257, 1025, 33, 3}, {97, 1100, 330, 2}, {1, 2048, 64, 0},
                        {300, 1, 40000, 0}, {256, 256, 256, 0}, {300, 200, 1024, 0}};
  for_each_isa([&](Isa isa) {
    for (const Size& s : sizes) check(isa, s.m, s.n, s.k, s.gap);
  });
}

TEST(Gemm, TheWorkspaceDoesNotGrowWithTheDepth) {
  for (const std::size_t n : Sizes{1, 64, 500}) {
    const auto at_depth = [&](std::size_t k) {
      return gemm_workspace_floats({2, n, k, nullptr, k, nullptr, n, nullptr, n});
    };
    EXPECT_EQ(at_depth(1 << 13), at_depth(1 << 24));
    EXPECT_LT(at_depth(1 << 24), 3u << 19);
  }
}

TEST(Gemm, TheThreadsOwnWorkspaceGrows) {
  for (std::size_t n : Sizes{3, 200, 40, 333}) {
    const auto a = random_floats(n * n, 1), b = random_floats(n * n, 2);
    std::vector<float> c(n * n);
    gemm({n, n, n, a.data(), n, b.data(), n, c.data(), n});
    const auto rows = Eigen::Index(n);
    const Eigen::Map<const Matrix> left(a.data(), rows, rows), right(b.data(), rows, rows), got(c.data(), rows, rows);
    EXPECT_LE((left * right - got).cwiseAbs().maxCoeff(), 2e-7f * float(n));
  }
}

// Every mix of alpha, beta, transposes and a packed B, in sizes that take the path in place and the blocked one: rows
// of the transposed B 4 KiB apart (a depth of 1023), one row by whole rows of B (400), a packed B in several blocks of
// its depth with all numbers of panels at a time (1100), two blocks of columns (2113), a packed panel in several
// stretches of its depth (4100, 9001).
TEST(Gemm, TransposesFactorsAndPackedMatricesAgreeWithEigen) {
  struct Size {
    std::size_t m, n, k;
  };
  for_each_isa([](Isa isa) {
    for (const Size s : {Size{1, 1, 1},  {5, 17, 3},     {1, 300, 77},   {1, 9, 16},     {3, 22, 130},  {13, 65, 37},
                         {64, 64, 64},   {33, 300, 401}, {200, 70, 512}, {7, 65, 1500},  {9, 34, 1023}, {48, 517, 300},
                         {1, 700, 400},  {1, 517, 1100}, {1, 47, 513},   {50, 2113, 17}, {2, 3, 9001},  {12, 2, 4100},
                         {3, 300, 4100}, {1, 5, 0},      {4, 3, 0},      {145, 530, 64}}) {
      for (const int mix : {0, 1, 2, 3}) {
        const bool ta = mix & 1, tb = mix & 2;
        SCOPED_TRACE(std::to_string(s.m) + "x" + std::to_string(s.n) + "x" + std::to_string(s.k) + " mix " +
                     std::to_string(mix));
        const std::size_t a_stride = (ta ? s.m : s.k) + 3, b_stride = (tb ? s.k : s.n) + 1, c_stride = s.n + 2;
        const auto a = random_floats((ta ? s.k : s.m) * a_stride, 1), b = random_floats((tb ? s.n : s.k) * b_stride, 2);
        const auto before = random_floats(s.m * c_stride, 3);
        using Eigen::Index;
        const auto map = [](const auto& v, std::size_t rows, std::size_t columns, std::size_t stride) {
          return Strided(v.data(), Index(rows), Index(columns), Eigen::OuterStride<>(Index(stride)))
              .template cast<double>();
        };
        const Eigen::MatrixXd left =
            ta ? Eigen::MatrixXd(map(a, s.k, s.m, a_stride).transpose()) : map(a, s.m, s.k, a_stride);
        const Eigen::MatrixXd right =
            tb ? Eigen::MatrixXd(map(b, s.n, s.k, b_stride).transpose()) : map(b, s.k, s.n, b_stride);
        for (const float beta : {0.0f, 1.0f, -0.5f}) {
          const Eigen::MatrixXd want = 1.5 * left * right + double(beta) * map(before, s.m, s.n, c_stride);
          ASSERT_TRUE(force(name(isa)));
          const PackedMatrix packed(b.data(), b_stride, s.k, s.n, tb);
          for (const PackedMatrix* p : {static_cast<const PackedMatrix*>(nullptr), &packed}) {
            auto c = before;
            if (beta == 0) c.assign(c.size(), std::numeric_limits<float>::quiet_NaN());
            const Gemm g = {s.m,      s.n,      s.k,  a.data(), a_stride, b.data(), b_stride,
                            c.data(), c_stride, 1.5f, beta,     ta,       tb,       p};
            gemm(g);
            for (std::size_t i = 0; i < s.m; ++i) {
              for (std::size_t j = 0; j < s.n; ++j) {
                ASSERT_NEAR(c[i * c_stride + j], want(Index(i), Index(j)), 2e-7 * double(s.k + 2)) << i << "," << j;
              }
              for (std::size_t j = s.n; beta != 0 && j < c_stride; ++j) {
                ASSERT_EQ(c[i * c_stride + j], before[i * c_stride + j]) << "wrote between the rows";
              }
            }
          }
        }
      }
    }
  });
  ASSERT_TRUE(force(name(best())));
}

// Each dimension is as likely to have one digit as three, so that all ways and their edges come up.
TEST(Gemm, RandomShapesAgreeWithEigenAndKeepToTheirMemory) {
  std::mt19937 random(5);
  const auto draw_side = [&] { return std::size_t(std::exp(std::uniform_real_distribution(0.0, 8.7)(random))); };
  const auto as = [](const std::vector<float>& v, std::size_t rows, std::size_t columns, std::size_t stride,
                     bool turns) {
    const Matrix stored = Strided(v.data(), Eigen::Index(turns ? columns : rows), Eigen::Index(turns ? rows : columns),
                                  Eigen::OuterStride<>(Eigen::Index(stride)));
    return turns ? Matrix(stored.transpose()) : stored;
  };
  for (int shapes = 0; shapes < 400;) {
    const std::size_t m = draw_side(), n = draw_side(), k = draw_side();
    if (m * n * k > 1'000'000 || m * n + m * k + n * k > 150'000) continue;
    ++shapes;
    const bool ta = random() % 2, tb = random() % 2;
    const auto draw_stride = [&](std::size_t width) {
      return width > 100 && random() % 8 == 0 ? (width + 1023) / 1024 * 1024 : width + random() % 2 * 3;
    };
    const std::size_t a_stride = draw_stride(ta ? m : k), b_stride = draw_stride(tb ? k : n), c_stride = draw_stride(n);
    const float beta = std::array{0.0f, 1.0f, -0.5f}[random() % 3];
    const auto a = random_floats(((ta ? k : m) - 1) * a_stride + (ta ? m : k), 1);
    const auto b = random_floats(((tb ? n : k) - 1) * b_stride + (tb ? k : n), 2);
    const auto before = random_floats(m * c_stride, 3);
    Matrix want = as(before, m, c_stride, c_stride, false);
    auto product = want.leftCols(Eigen::Index(n));
    product = 1.5f * as(a, m, k, a_stride, ta) * as(b, k, n, b_stride, tb) + beta * Matrix(product);
    for_each_isa([&](Isa isa) {
      SCOPED_TRACE(::testing::Message() << m << "x" << n << "x" << k << " transposes " << ta << tb << " beta " << beta);
      std::vector<float> c = before;
      const Gemm g = {m, n, k, a.data(), a_stride, b.data(), b_stride, c.data(), c_stride, 1.5f, beta, ta, tb};
      constexpr std::size_t margin = 4096;
      std::vector<float> workspace(gemm_workspace_floats(g) + margin, 43.0f);
      gemm_in[isa](g, workspace.data());
      ASSERT_EQ(std::count(workspace.end() - margin, workspace.end(), 43.0f), margin) << "workspace overrun";
      const Matrix error = (as(c, m, c_stride, c_stride, false) - want).cwiseAbs();
      ASSERT_TRUE((error.leftCols(Eigen::Index(n)).array() <= 4e-7f * float(k + 2)).all());
      ASSERT_TRUE((error.rightCols(Eigen::Index(c_stride - n)).array() == 0).all()) << "wrote between the rows";
    });
  }
}

TEST(Gemm, ATeamAgreesWithOneThread) {
  Team team(3);
  for (const std::size_t n : Sizes{1, 63, 65, 600, 1000}) {
    for (const int mix : {0, 1, 2, 4}) {
      const auto a = random_floats(n * n, 1), b = random_floats(n * n, 2);
      std::vector<float> c(n * n), d(n * n);
      const PackedMatrix packed(b.data(), n, n, n, mix & 2);
      Gemm g = {n, n, n, a.data(), n, b.data(), n, c.data(), n};
      g.transpose_a = mix & 1;
      g.transpose_b = mix & 2;
      if (mix & 4) g.packed = &packed;
      gemm(g);
      g.c = d.data();
      gemm(g, team);
      double worst = 0;
      for (std::size_t i = 0; i < n * n; ++i) worst = std::max(worst, std::abs(double(c[i]) - d[i]));
      EXPECT_LE(worst, 1e-7 * double(n)) << n << " mix " << mix;
    }
  }
}

// Freivalds: for a random x of ones and minus ones, C x = A (B x). A wrong element escapes with probability 1/2 per x.
TEST(Gemm, LargeProductsPassFreivaldsTest) {
  for (const std::size_t n : Sizes{1021, 1024}) {
    const auto a = random_floats(n * n, 1), b = random_floats(n * n, 2);
    std::vector<float> c(n * n);
    gemm({n, n, n, a.data(), n, b.data(), n, c.data(), n});
    const auto rows = Eigen::Index(n);
    const auto map = [rows](const auto& v) {
      return Eigen::Map<const Matrix>(v.data(), rows, rows).template cast<double>();
    };
    const auto error = [&] {
      double worst = 0;
      for (std::uint32_t seed = 0; seed < 8; ++seed) {
        std::mt19937 random(seed);
        Eigen::VectorXd x(rows);
        for (auto& v : x) v = random() % 2 ? 1 : -1;
        worst = std::max(worst, (map(c) * x - map(a) * (map(b) * x)).cwiseAbs().maxCoeff());
      }
      return worst;
    };
    EXPECT_LE(error(), 1e-7 * double(n) * std::sqrt(double(n)));
    c[n * n / 2] += 0.5f;  // the test must be able to fail
    EXPECT_GE(error(), 0.25);
  }
}

// Every path: one row, few rows, few enough to read B in place, blocks; with both transposed or not, B packed or not;
// one float off alignment. Of ones, an element of C is the depth, but where its row of A or its column of B holds
// `bad`.
TEST(Gemm, BadValuesComeThroughAndStayInTheirRowsAndColumns) {
  constexpr float nan = std::numeric_limits<float>::quiet_NaN(), inf = std::numeric_limits<float>::infinity();
  struct Size {
    std::size_t m, n, k;
  };
  const auto check = [nan](Size s, int mix, const std::vector<float>& a, const std::vector<float>& b, auto want) {
    const bool ta = mix & 1, tb = mix & 2;
    const std::size_t b_stride = tb ? s.k : s.n;
    const PackedMatrix packed(b.data() + 1, b_stride, s.k, s.n, tb);
    for (const PackedMatrix* p : {static_cast<const PackedMatrix*>(nullptr), &packed}) {
      std::vector<float> c(s.m * s.n + 1, nan);
      gemm({s.m, s.n, s.k, a.data() + 1, ta ? s.m : s.k, b.data() + 1, b_stride, c.data() + 1, s.n, 1, 0, ta, tb, p});
      for (std::size_t i = 0; i < s.m * s.n; ++i) {
        const double got = c[i + 1], expected = want(i / s.n, i % s.n);
        ASSERT_TRUE(std::isnan(expected) ? std::isnan(got) : got == expected)
            << s.m << "x" << s.n << "x" << s.k << " mix " << mix << (p ? " packed" : "") << ": " << got << ", want "
            << expected << " at " << i / s.n << "," << i % s.n;
      }
    }
  };
  for_each_isa([&](Isa isa) {
    ASSERT_TRUE(force(name(isa)));
    for (const Size s : {Size{1, 1, 1}, {1, 70, 37}, {3, 70, 37}, {20, 70, 37}, {20, 130, 260}, {50, 130, 260}}) {
      for (const int mix : {0, 1, 2, 3}) {
        const std::vector<float> a(s.m * s.k + 1, 1.0f), b(s.k * s.n + 1, 1.0f);
        for (const float bad : {nan, inf, -inf}) {
          // The first element of A, and the last of B.
          auto with = a;
          with[1] = bad;
          check(s, mix, with, b, [&](std::size_t i, std::size_t) { return i == 0 ? bad : double(s.k); });
          with = b;
          with.back() = bad;
          check(s, mix, a, with, [&](std::size_t, std::size_t j) { return j + 1 == s.n ? bad : double(s.k); });
        }
        const std::vector<float> denormal(s.m * s.k + 1, 1e-40f);
        check(s, mix, denormal, b, [&](std::size_t, std::size_t) { return double(s.k) * double(1e-40f); });
      }
    }
  });
  ASSERT_TRUE(force(name(best())));
}

// What blocked algorithms do: A, B and C are columns of one matrix, or rows of it.
TEST(Gemm, BlocksOfOneMatrixDoNotOverlap) {
  constexpr std::size_t n = 4, stride = 3 * n;
  auto all = random_floats(n * stride, 1);
  const auto before = all;
  float* const first = all.data();
  const Gemm g = {n, n, n, first, stride, first + 2 * n, stride, first + n, stride};
  gemm(g);
  for (std::size_t i = 0; i < n * stride; ++i) {
    const std::size_t row = i / stride, column = i % stride;
    float want = before[i];
    if (column / n == 1) {
      want = 0;
      for (std::size_t p = 0; p < n; ++p) want += before[row * stride + p] * before[p * stride + column + n];
    }
    ASSERT_NEAR(all[i], want, 1e-6) << row << "," << column;
  }
  const auto overlaps = [&](auto change) {
    Gemm moved = g;
    change(moved);
    return gemm_problem(moved) != nullptr;
  };
  EXPECT_FALSE(overlaps([](Gemm& m) { m.m = 1, m.c += stride; })) << "one row beside those of B";
  EXPECT_FALSE(overlaps([](Gemm& m) { m.n = 0, m.c = m.c - 1; })) << "no columns are left";
  EXPECT_TRUE(overlaps([](Gemm& m) { m.c -= 1; })) << "the last column of A";
  EXPECT_TRUE(overlaps([](Gemm& m) { m.c += 1; })) << "the first column of B";
  EXPECT_TRUE(overlaps([&](Gemm& m) { m.a += stride - 1, m.c = first, m.m = 3; })) << "round the end of a row";
  EXPECT_TRUE(overlaps([](Gemm& m) { m.c_stride += 1; })) << "rows that drift into A's";
}

TEST(Gemm, PackingRefusesWhatItCannotHold) {
  const float b[4] = {};
  EXPECT_DEATH(PackedMatrix(b, SIZE_MAX, 1, SIZE_MAX - 10), "PackedMatrix: the matrix exceeds the address space");
  EXPECT_DEATH(PackedMatrix(b, SIZE_MAX / 8, 64, 2), "PackedMatrix: the matrix exceeds the address space");
  EXPECT_DEATH(PackedMatrix(b, 1, 2, 2), "PackedMatrix: the rows of B are longer than b_stride");
  EXPECT_DEATH(PackedMatrix(nullptr, 2, 2, 2), "PackedMatrix: B is null");
  EXPECT_EQ(PackedMatrix(nullptr, 0, 2, 0).n(), 0u);
}

TEST(Gemm, WrongShapesAreNamedAndEndTheProgram) {
  std::vector<float> x(100);
  float* p = x.data();
  const Gemm right = {2, 2, 2, p, 2, p + 10, 2, p + 20, 2};
  EXPECT_EQ(gemm_problem(right), nullptr);
  const auto problem = [&](auto change) {
    Gemm g = right;
    change(g);
    return std::string(gemm_problem(g) ? gemm_problem(g) : "");
  };
  EXPECT_EQ(problem([](Gemm& g) { g.a_stride = 1; }), "gemm: the rows of A are longer than a_stride");
  EXPECT_EQ(problem([](Gemm& g) { g.b_stride = 1; }), "gemm: the rows of B are longer than b_stride");
  EXPECT_EQ(problem([](Gemm& g) { g.c_stride = 1; }), "gemm: the rows of C are longer than c_stride");
  EXPECT_EQ(problem([](Gemm& g) { g.a = nullptr; }), "gemm: an operand is null");
  EXPECT_EQ(problem([](Gemm& g) { g.c = g.c - 8; }), "gemm: C overlaps A or B");
  EXPECT_EQ(problem([](Gemm& g) { g.m = SIZE_MAX / 2; }), "gemm: a matrix exceeds the address space");
  EXPECT_EQ(problem([](Gemm& g) { g.m = g.n = g.k = 0, g.a = g.b = g.c = nullptr; }), "");
  const PackedMatrix packed(p, 3, 3, 3);
  EXPECT_EQ(problem([&](Gemm& g) { g.packed = &packed; }), "gemm: the packed matrix is not k x n");
  EXPECT_DEATH(gemm({2, 2, 2, p, 1, p, 2, p, 2}), "gemm.cpp:[0-9]+: gemm: the rows of A are longer than a_stride");
}

}  // namespace
}  // namespace kernels
