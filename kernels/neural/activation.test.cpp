#include "kernels/neural/activation.h"

#include "kernels/bad_input.test.h"

namespace kernels {
namespace {

using namespace testing;

constexpr Activation all_activations[] = {Activation::identity, Activation::relu, Activation::sigmoid,
                                          Activation::tanh};

double activated(double x, Activation a) {
  switch (a) {
    case Activation::identity:
      return x;
    case Activation::relu:
      return x > 0 || std::isnan(x) ? x : 0;
    case Activation::sigmoid:
      return 1 / (1 + std::exp(-x));
    case Activation::tanh:
      return std::tanh(x);
  }
  return 0;
}

TEST(BiasActivation, AgreesWithDoubleForAnyWidthAndWritesNothingElse) {
  for_each_isa([](Isa isa) {
    for (const Activation activation : all_activations) {
      for (const std::size_t columns : awkward_sizes) {
        const std::size_t rows = 3, stride = columns + 2;
        const auto x = random_floats(rows * stride, 1, -5, 5), bias = random_floats(columns, 2);
        std::vector<float> y(rows * stride, 42.0f);
        bias_activation[isa](x.data(), bias.data(), y.data(), rows, columns, stride, activation);
        for (std::size_t r = 0; r < rows; ++r) {
          for (std::size_t c = 0; c < columns; ++c) {
            const float sum = x[r * stride + c] + bias[c];
            ASSERT_LE(relative(y[r * stride + c], activated(sum, activation)), 4e-7) << columns << " " << c;
          }
          for (std::size_t c = columns; c < stride; ++c) ASSERT_EQ(y[r * stride + c], 42.0f);
        }
      }
    }
  });
}

TEST(ActivationGradient, IsWithinItsStatedErrorOfTheFormula) {
  for_each_isa([](Isa isa) {
    for (const std::size_t n : awkward_sizes) {
      const auto y = random_floats(n, 1, 0, 1), before = random_floats(n, 2);
      for (const Activation activation : all_activations) {
        auto g = before;
        activation_gradient[isa](y.data(), g.data(), n, activation);
        for (std::size_t i = 0; i < n; ++i) {
          const double v = y[i], want = activation == Activation::relu      ? (v > 0 ? 1.0 : 0.0)
                                        : activation == Activation::sigmoid ? v * (1 - v)
                                        : activation == Activation::tanh    ? (1 - v) * (1 + v)
                                                                            : 1.0;
          ASSERT_LE(relative(g[i], want * before[i]), 2.5 * 0x1p-23) << n << " " << i;
        }
      }
    }
  });
}

// Checks against finite differences of the activation itself, independently of the derivative's formula.
TEST(ActivationGradient, AgreesWithFiniteDifferences) {
  for (const Activation activation : {Activation::relu, Activation::sigmoid, Activation::tanh}) {
    for (const double x : {-3.0, -0.4, 0.3, 2.0}) {
      const float y = float(activated(x, activation));
      float g = 1;
      activation_gradient(&y, &g, 1, activation);
      EXPECT_NEAR(g, (activated(x + 1e-5, activation) - activated(x - 1e-5, activation)) / 2e-5, 1e-6);
    }
  }
}

TEST(ColumnSums, AgreeWithDouble) {
  for_each_isa([](Isa isa) {
    for (const std::size_t columns : awkward_sizes) {
      const auto x = random_floats(5 * (columns + 1), 1);
      std::vector<float> sums(columns + 1, 42.0f);
      column_sums[isa](x.data(), sums.data(), 5, columns, columns + 1);
      EXPECT_EQ(sums[columns], 42.0f);
      for (std::size_t c = 0; c < columns; ++c) {
        double want = 0;
        for (std::size_t r = 0; r < 5; ++r) want += x[r * (columns + 1) + c];
        ASSERT_NEAR(sums[c], want, 1e-6);
      }
    }
  });
}

auto with_bias_added(Activation activation) {
  return [activation](Isa isa, const float* x, std::size_t n) {
    return written(n, [&](float* y) { bias_activation[isa](x, halves(), y, 1, n, n, activation); });
  };
}

// The input is either the gradient or the activations that it's computed from. The other operand is filled with 0.5.
auto with_input_as_gradient(Activation activation) {
  return [activation](Isa isa, const float* x, std::size_t n) {
    return written(n, [&](float* y) {
      std::copy_n(x, n, y);
      activation_gradient[isa](halves(), y, n, activation);
    });
  };
}

auto with_input_as_activations(Activation activation) {
  return [activation](Isa isa, const float* x, std::size_t n) {
    return written(n, [&](float* y) { activation_gradient[isa](x, y, n, activation); });
  };
}

const Case cases[] = {
    {"bias", with_bias_added(Activation::identity), each([](double x) { return x + 0.5; })},
    {"bias, relu", with_bias_added(Activation::relu),
     each([](double x) { return activated(x + 0.5, Activation::relu); })},
    {"bias, sigmoid", with_bias_added(Activation::sigmoid),
     each([](double x) { return activated(x + 0.5, Activation::sigmoid); })},
    {"bias, tanh", with_bias_added(Activation::tanh), each([](double x) { return std::tanh(x + 0.5); })},
    {"gradient of relu", with_input_as_gradient(Activation::relu), each([](double g) { return g; })},
    {"gradient of sigmoid", with_input_as_gradient(Activation::sigmoid), each([](double g) { return g * 0.25; })},
    {"gradient of tanh", with_input_as_gradient(Activation::tanh), each([](double g) { return g * 0.75; })},
    {"relu's values", with_input_as_activations(Activation::relu), each([](double y) { return y > 0 ? 0.5 : 0; })},
    {"sigmoid's values", with_input_as_activations(Activation::sigmoid),
     each([](double y) { return 0.5 * (y * (1 - y)); })},
    {"tanh's values", with_input_as_activations(Activation::tanh),
     each([](double y) { return 0.5 * ((1 - y) * (1 + y)); })},
    {"column sums",
     [](Isa isa, const float* x, std::size_t n) {
       return written(n, [&](float* y) { column_sums[isa](x, y, 1, n, n); });
     },
     each([](double x) { return x; })},
};
INSTANTIATE_TEST_SUITE_P(Activation, BadInput, ::testing::ValuesIn(cases));

TEST(ActivationDeathTest, InvalidArgumentsAbortOnEveryIsa) {
  float y[4] = {};
  for_each_isa([&](Isa isa) {
    EXPECT_DEATH(column_sums[isa](halves(), y, 2, 4, 3), "column_sums: the rows are longer than the stride");
    EXPECT_DEATH(bias_activation[isa](halves(), halves(), y, 2, 2, 1, Activation::relu),
                 "bias_activation: the rows are longer than the stride");
  });
}

}  // namespace
}  // namespace kernels
