#include "kernels/neural/optimizer.h"

#include "kernels/bad_input.test.h"

namespace kernels {
namespace {

using namespace testing;

TEST(Optimisers, AxpyMomentumAndAdamAgreeWithDouble) {
  for_each_isa([](Isa isa) {
    for (const std::size_t n : awkward_sizes) {
      const auto g = random_floats(n + 1, 1), w0 = random_floats(n + 1, 2), m0 = random_floats(n + 1, 3),
                 v0 = random_floats(n + 1, 4, 0, 1);
      auto w = w0;
      axpy[isa](-0.25f, g.data(), w.data(), n);
      for (std::size_t i = 0; i < n; ++i) ASSERT_NEAR(w[i], w0[i] - 0.25 * g[i], 2e-7);
      EXPECT_EQ(w[n], w0[n]);

      w = w0;
      auto m = m0;
      momentum_step[isa]({.rate = 0.1f, .momentum = 0.9f}, g.data(), m.data(), w.data(), n);
      for (std::size_t i = 0; i < n; ++i) {
        ASSERT_NEAR(m[i], 0.9f * double(m0[i]) + g[i], 3e-7);
        ASSERT_NEAR(w[i], w0[i] - 0.1f * (0.9f * double(m0[i]) + g[i]), 3e-7);
      }
      EXPECT_EQ(m[n], m0[n]);

      w = w0;
      m = m0;
      auto v = v0;
      const Adam settings = {.rate = 0.01f, .step = 3};
      adam_step[isa](settings, g.data(), m.data(), v.data(), w.data(), n);
      for (std::size_t i = 0; i < n; ++i) {
        const double b1 = settings.b1, b2 = settings.b2, first_moment = b1 * m0[i] + (1 - b1) * g[i],
                     second_moment = b2 * v0[i] + (1 - b2) * g[i] * g[i];
        const double want = w0[i] - settings.rate * (first_moment / (1 - b1 * b1 * b1)) /
                                        (std::sqrt(second_moment / (1 - b2 * b2 * b2)) + settings.epsilon);
        ASSERT_NEAR(w[i], want, 1e-4 * std::abs(want - w0[i]) + 2e-7) << n << " " << i;
      }
      EXPECT_EQ(v[n], v0[n]);
      EXPECT_EQ(w[n], w0[n]);
    }
  });
}

TEST(Norm, AgreesWithDoubleWhateverTheScaleAndSize) {
  const auto many = random_floats(1000003, 2);
  double squares = 0;
  for (const float v : many) squares += double(v) * v;
  for_each_isa([&](Isa isa) {
    EXPECT_LE(relative(norm[isa](many.data(), many.size()), std::sqrt(squares)), 1e-6);
    for (const float scale : {1.0f, 1e-38f, 1e-25f, 1e30f}) {
      for (const std::size_t n : awkward_sizes) {
        auto x = random_floats(n, 1);
        double want = 0;
        for (float& v : x) v *= scale, want += double(v) * v;
        ASSERT_LE(relative(norm[isa](x.data(), n), std::sqrt(want)), n == 0 ? 0 : 1e-6) << scale << " " << n;
      }
    }
    const float bad[] = {1, std::numeric_limits<float>::quiet_NaN()},
                large[] = {std::numeric_limits<float>::infinity(), 1};
    EXPECT_TRUE(std::isnan(norm[isa](bad, 2)));
    EXPECT_TRUE(std::isinf(norm[isa](large, 2)));
  });
}

double squares(const Doubles& x) { return std::inner_product(x.begin(), x.end(), x.begin(), 0.0); }
Doubles adam_of(const Doubles& x) {  // the moments and the weights start at 0.5
  Doubles w(x.size());
  for (std::size_t i = 0; i < x.size(); ++i) {
    const double first = 0.9 * 0.5 + 0.1 * x[i], second = 0.999 * 0.5 + 0.001 * x[i] * x[i];
    w[i] = 0.5 - 0.001 * first / 0.1 / (std::sqrt(second / 0.001) + 1e-8);
  }
  return w;
}

const Case cases[] = {
    {"axpy",
     [](Isa isa, const float* x, std::size_t n) { return written(n, [&](float* y) { axpy[isa](2, x, y, n); }); },
     each([](double x) { return 0.5 + 2 * x; })},
    {"momentum",
     [](Isa isa, const float* x, std::size_t n) {
       std::vector<float> velocity(n + 1, 0.5f);
       return written(
           n, [&](float* y) { momentum_step[isa]({.rate = 0.5f, .momentum = 0.5f}, x, velocity.data() + 1, y, n); });
     },
     each([](double x) { return 0.5 - 0.5 * (0.25 + x); })},
    {"Adam",
     [](Isa isa, const float* x, std::size_t n) {
       std::vector<float> first(n + 1, 0.5f), second(n + 1, 0.5f);
       return written(n, [&](float* y) { adam_step[isa]({}, x, first.data() + 1, second.data() + 1, y, n); });
     },
     adam_of},
    {"norm", [](Isa isa, const float* x, std::size_t n) { return Doubles{norm[isa](x, n)}; },
     [](const Doubles& x) { return Doubles{std::sqrt(squares(x))}; }},
};
INSTANTIATE_TEST_SUITE_P(Optimisers, BadInput, ::testing::ValuesIn(cases));

TEST(OptimisersDeathTest, InvalidArgumentsAbortOnEveryIsa) {
  float y[4] = {}, first[4] = {}, second[4] = {};
  for_each_isa([&](Isa isa) {
    EXPECT_DEATH(adam_step[isa]({.step = 0}, halves(), first, second, y, 4), "adam_step: steps count from 1");
  });
}

}  // namespace
}  // namespace kernels
