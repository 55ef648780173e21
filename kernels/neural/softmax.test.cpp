#include "kernels/neural/softmax.h"

#include "kernels/bad_input.test.h"

namespace kernels {
namespace {

using namespace testing;

TEST(Softmax, AgreesWithDoubleAndHandlesTheExtremes) {
  constexpr float inf = std::numeric_limits<float>::infinity();
  for_each_isa([](Isa isa) {
    for (const std::size_t columns : awkward_sizes) {
      const auto x = random_floats(2 * columns, 1, -20, 20);
      std::vector<float> y(2 * columns + 1, 42.0f);
      softmax[isa](x.data(), y.data(), 2, columns);
      EXPECT_EQ(y[2 * columns], 42.0f);
      for (std::size_t r = 0; r < 2; ++r) {
        double total = 0, max_value = -1e9;
        for (std::size_t c = 0; c < columns; ++c) max_value = std::max(max_value, double(x[r * columns + c]));
        for (std::size_t c = 0; c < columns; ++c) total += std::exp(x[r * columns + c] - max_value);
        for (std::size_t c = 0; c < columns; ++c) {
          const double want = std::exp(x[r * columns + c] - max_value) / total;
          const double ulps = 4 + double(columns) / 64 + (max_value - x[r * columns + c]);
          ASSERT_LE(relative(y[r * columns + c], want), ulps * 0x1p-23) << columns << " " << c;
        }
      }
    }
    std::vector<float> x = {1000, 999, -inf, -1000}, y(4);
    softmax[isa](x.data(), y.data(), 1, 4);
    EXPECT_NEAR(y[0], 1 / (1 + std::exp(-1.0)), 1e-6);
    EXPECT_EQ(y[2], 0.0f);
    EXPECT_EQ(y[3], 0.0f);
    for (const float bad : {std::numeric_limits<float>::quiet_NaN(), inf}) {
      x[1] = bad;
      softmax[isa](x.data(), y.data(), 1, 4);
      EXPECT_TRUE(std::isnan(y[0]) || std::isnan(y[1])) << bad;
    }
  });
}

TEST(Softmax, GradientAgreesWithFiniteDifferences) {
  for_each_isa([](Isa isa) {
    for (const std::size_t n : Sizes{1, 2, 10, 17, 37}) {
      const auto x = random_floats(n, 1, -2, 2), weight = random_floats(n, 2);
      const auto weighted_sum = [&](std::size_t perturbed, double delta) {  // the sum of weight * softmax(x)
        double total = 0, result = 0;
        for (std::size_t i = 0; i < n; ++i) total += std::exp(x[i] + (i == perturbed ? delta : 0));
        for (std::size_t i = 0; i < n; ++i) result += weight[i] * std::exp(x[i] + (i == perturbed ? delta : 0)) / total;
        return result;
      };
      std::vector<float> y(n), g = weight;
      softmax[isa](x.data(), y.data(), 1, n);
      softmax_gradient[isa](y.data(), g.data(), 1, n);
      for (std::size_t i = 0; i < n; ++i) {
        EXPECT_NEAR(g[i], (weighted_sum(i, 1e-5) - weighted_sum(i, -1e-5)) / 2e-5, 1e-6) << n << " " << i;
      }
    }
  });
}

TEST(Softmax, ZeroColumnsTouchNoMemory) {
  for_each_isa([](Isa isa) {
    softmax[isa](nullptr, nullptr, 8, 0);
    softmax_gradient[isa](nullptr, nullptr, 8, 0);
  });
}

// Narrow rows may be processed one per SIMD lane. This covers leftover rows, in-place use and writes past the end.
TEST(Softmax, NarrowRowsAndTheirGradientsAgreeWithDouble) {
  for_each_isa([](Isa isa) {
    for (std::size_t columns = 1; columns <= 34; ++columns) {
      for (const std::size_t rows : {1, 4, 5, 16, 19, 37}) {
        auto x = random_floats(rows * columns + 1, 1, -20, 20);
        x[rows * columns] = 42.0f;
        const std::size_t nan_row = rows / 2;  // a row of NaN must not affect the others
        std::fill_n(x.begin() + std::ptrdiff_t(nan_row * columns), columns, std::numeric_limits<float>::quiet_NaN());
        auto y = x;
        softmax[isa](y.data(), y.data(), rows, columns);
        auto g = random_floats(rows * columns + 1, 2);
        const auto before = g;
        softmax_gradient[isa](y.data(), g.data(), rows, columns);
        ASSERT_EQ(y[rows * columns], 42.0f);
        ASSERT_EQ(g[rows * columns], before[rows * columns]);
        for (std::size_t r = 0; r < rows; ++r) {
          const std::size_t at = r * columns;
          double total = 0, inner = 0, max_value = -1e9;
          for (std::size_t c = at; c < at + columns; ++c) max_value = std::max(max_value, double(x[c]));
          for (std::size_t c = at; c < at + columns; ++c) total += std::exp(x[c] - max_value);
          for (std::size_t c = at; c < at + columns; ++c) inner += double(y[c]) * before[c];
          for (std::size_t c = at; c < at + columns; ++c) {
            if (r == nan_row) {
              ASSERT_TRUE(std::isnan(y[c]) && std::isnan(g[c])) << columns << " " << rows;
              continue;
            }
            const double ulps = 4 + double(columns) / 64 + (max_value - x[c]);
            ASSERT_LE(relative(y[c], std::exp(x[c] - max_value) / total), ulps * 0x1p-23) << columns << " " << rows;
            ASSERT_NEAR(g[c], y[c] * (before[c] - inner), 1e-6 * y[c]) << columns << " " << rows;
          }
        }
      }
    }
  });
}

Doubles softmax_of(const Doubles& x) {
  const double max_value = greatest(x);
  Doubles y(x.size());
  for (std::size_t i = 0; i < x.size(); ++i) y[i] = std::exp(x[i] - max_value);
  const double sum = total(y);
  for (double& v : y) v /= sum;
  return y;
}

Doubles softmax_gradient_of(const Doubles& x) {
  Doubles y(x.size());
  for (std::size_t i = 0; i < x.size(); ++i) y[i] = 0.5 * (x[i] - 0.5 * total(x));
  return y;
}

const Case cases[] = {
    {"softmax",
     [](Isa isa, const float* x, std::size_t n) { return written(n, [&](float* y) { softmax[isa](x, y, 1, n); }); },
     softmax_of},
    {"gradient of softmax",
     [](Isa isa, const float* x, std::size_t n) {
       return written(n, [&](float* y) { std::copy_n(x, n, y), softmax_gradient[isa](halves(), y, 1, n); });
     },
     softmax_gradient_of, true},
};
INSTANTIATE_TEST_SUITE_P(Softmax, BadInput, ::testing::ValuesIn(cases));

}  // namespace
}  // namespace kernels
