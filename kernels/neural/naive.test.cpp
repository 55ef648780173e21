// Checks the plain loops that the benchmarks use as baselines. A loop that skips work would distort every speedup.
#include <gmock/gmock.h>

#include <array>

#include "kernels/neural/gradient_mean.h"
#include "kernels/neural/relu.h"
#include "kernels/neural/sigmoid.h"
#include "kernels/neural/tanh.h"

namespace kernels {
namespace {

using ::testing::ElementsAre;
using ::testing::FloatNear;
using ::testing::Pointwise;

constexpr float untouched = 99;

// The last value is behind the result, so the function must leave it alone.
std::array<float, 4> results_of(void (*function)(const float*, float*, std::size_t)) {
  const std::array<float, 4> x = {-1, 0, 2, 3};
  std::array<float, 4> y = {untouched, untouched, untouched, untouched};
  function(x.data(), y.data(), 3);
  return y;
}

TEST(NaiveBaselines, ComputeEveryActivation) {
  EXPECT_THAT(results_of(naive::relu), ElementsAre(0, 0, 2, untouched));
  EXPECT_THAT(results_of(naive::sigmoid), Pointwise(FloatNear(1e-6f), {0.2689414f, 0.5f, 0.8807971f, untouched}));
  EXPECT_THAT(results_of(naive::tanh), Pointwise(FloatNear(1e-6f), {-0.7615942f, 0.0f, 0.9640276f, untouched}));
}

TEST(NaiveBaselines, AverageGradients) {
  const std::array<float, 4> a = {1, 2, 3, 4}, b = {5, 6, 7, 8};
  const std::array<const float*, 2> gradients = {a.data(), b.data()};
  std::array<float, 4> mean = {untouched, untouched, untouched, untouched};
  naive::gradient_mean(gradients.data(), gradients.size(), mean.data(), 3);
  EXPECT_THAT(mean, ElementsAre(3, 4, 5, untouched));
}

}  // namespace
}  // namespace kernels
