#include "kernels/linear/stencil.h"

#include "kernels/bad_input.test.h"

namespace kernels {
namespace {

using namespace testing;

TEST(Stencil, MatchesTheScalarFormula) {
  for (const std::size_t rows : {0, 1, 2, 3, 5, 8}) {
    for (const std::size_t columns : {0, 1, 2, 3, 4, 17, 18, 19, 33, 65, 130}) {
      const std::vector<float> x = random_floats(rows * columns, 4);
      std::vector<float> want = x;
      for (std::size_t r = 1; r + 1 < rows; ++r) {
        for (std::size_t c = 1; c + 1 < columns; ++c) {
          const float* at = &x[r * columns + c];
          const float around = (at[-std::ptrdiff_t(columns)] + at[columns]) + (at[-1] + at[1]);
          want[r * columns + c] = 0.6f * at[0] + 0.1f * around;
        }
      }
      for_each_isa([&](Isa isa) {
        std::vector<float> y(rows * columns + 1, 9);
        stencil5[isa](x.data(), y.data(), rows, columns, 0.6f, 0.1f);
        EXPECT_EQ(y.back(), 9);
        y.pop_back();
        EXPECT_EQ(y, want) << rows << " x " << columns;
      });
    }
  }
}

Doubles stencil_of(const Doubles& x) {  // the input is the middle of three rows; the others hold 0.5
  Doubles y = x;
  for (std::size_t i = 1; i + 1 < x.size(); ++i) y[i] = 0.5 * x[i] + 0.25 * (1 + (x[i - 1] + x[i + 1]));
  return y;
}

const Case cases[] = {
    {"stencil",
     [](Isa isa, const float* x, std::size_t n) {
       std::vector<float> grid(3 * n + 1, 0.5f);
       std::copy_n(x, n, grid.data() + 1 + n);
       Doubles y = written(3 * n, [&](float* out) { stencil5[isa](grid.data() + 1, out, 3, n, 0.5f, 0.25f); });
       return Doubles(y.begin() + std::ptrdiff_t(n), y.end() - std::ptrdiff_t(n));
     },
     stencil_of},
};
INSTANTIATE_TEST_SUITE_P(Stencil, BadInput, ::testing::ValuesIn(cases));

}  // namespace
}  // namespace kernels
