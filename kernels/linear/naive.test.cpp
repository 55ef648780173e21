// Checks the plain loops that the benchmarks use as baselines. A loop that skips work would distort every speedup.
#include <gmock/gmock.h>

#include <array>

#include "kernels/linear/dot.h"
#include "kernels/linear/gemm.h"

namespace kernels {
namespace {

TEST(NaiveBaselines, MultiplyVectorsAndMatrices) {
  const std::array<float, 4> a = {1, 2, 3, 4}, b = {5, 6, 7, 8};
  EXPECT_EQ(naive::dot(a.data(), b.data(), 3), 38);
  std::array<float, 4> product{};
  naive::gemm(a.data(), b.data(), product.data(), 2);
  EXPECT_THAT(product, ::testing::ElementsAre(19, 22, 43, 50));
}

}  // namespace
}  // namespace kernels
