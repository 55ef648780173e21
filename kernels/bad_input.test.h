// Tests how float kernels handle bad input: NaN, infinity and denormals in full vectors and in the tail, lengths 0 and
// 1, and arrays that are misaligned by one float. Each kernel's test supplies a formula for the expected output:
//
//   INSTANTIATE_TEST_SUITE_P(Relu, BadInput, ::testing::Values(Case{"relu", map(relu), each(relu_of)}));
//
// bad_input.test.cpp runs the cases on every instruction set. The matrix product has many code paths, so it has its
// own tests of bad input in gemm.test.cpp.
#pragma once

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <numeric>

#include "kernels/testing.h"

namespace kernels::testing {

using Doubles = std::vector<double>;

struct Case {
  const char* name;
  std::function<Doubles(Isa, const float* x, std::size_t n)> run;
  std::function<Doubles(const Doubles& x)> want;
  bool any_not_finite = false;  // accepts NaN where infinity is expected, and vice versa
};
// Printed instead of the bytes of the struct.
inline void PrintTo(const Case& c, std::ostream* out) { *out << c.name; }

class BadInput : public ::testing::TestWithParam<Case> {};

inline constexpr std::size_t columns_max = 3000;  // enough for the rows to exceed the L2 cache

// Returns an array for the other operands. It's filled with 0.5, and misaligned by one float.
inline const float* halves() {
  static const std::vector<float> all(columns_max * 128 + 1, 0.5f);
  return all.data() + 1;
}

// Calls `write` on n misaligned floats that hold 0.5, checks that it stays in bounds, and returns the result.
template <class Write>
Doubles written(std::size_t n, Write write) {
  std::vector<float> y(n + 2, 0.5f);
  write(y.data() + 1);
  EXPECT_EQ(y[0], 0.5f) << "wrote in front";
  EXPECT_EQ(y[n + 1], 0.5f) << "wrote behind";
  return {y.begin() + 1, y.end() - 1};
}

// y[i] = f(x[i])
inline auto each(double (*f)(double)) {
  return [f](const Doubles& x) {
    Doubles y(x.size());
    std::transform(x.begin(), x.end(), y.begin(), f);
    return y;
  };
}
template <class Function>
auto map(const Function& kernel) {
  return
      [&kernel](Isa isa, const float* x, std::size_t n) { return written(n, [&](float* y) { kernel[isa](x, y, n); }); };
}
// Averages three streams: the input, and two that are filled with 0.5.
template <class Mean>
auto mean_of_three(Mean mean) {
  return [mean](Isa isa, const float* x, std::size_t n) {
    const float* streams[] = {x, halves(), halves()};
    return written(n, [&](float* y) { mean(isa, streams, y, n); });
  };
}

inline double or_zero(double x) { return std::isfinite(x) ? x : 0; }
inline double total(const Doubles& x) { return std::accumulate(x.begin(), x.end(), 0.0); }
// Returns the maximum, ignoring NaN.
inline double greatest(const Doubles& x) {
  return std::accumulate(x.begin(), x.end(), -HUGE_VAL, [](double a, double b) { return std::fmax(a, b); });
}

}  // namespace kernels::testing
