// Tests element-wise functions: accuracy against double over the whole range, awkward lengths and special values. Each
// kernel's test supplies the function, a reference, and the allowed error in units in the last place (ULP):
//
//   INSTANTIATE_TEST_SUITE_P(Relu, Elementwise, ::testing::Values(Function{"relu", relu, relu_of, 0}));
#pragma once

#include <string>

#include "kernels/isa/kernel.h"
#include "kernels/testing.h"

namespace kernels::testing {

struct Function {
  const char* name;
  const Kernel<void(const float* x, float* y, std::size_t n)>& kernel;
  double (*reference)(double);
  double ulp_limit;
  double avx512_ulp_limit = ulp_limit;
  double limit_of(Isa isa) const { return std::string(kernels::name(isa)) == "avx512" ? avx512_ulp_limit : ulp_limit; }
};
// Printed instead of the bytes of the struct.
inline void PrintTo(const Function& f, std::ostream* out) { *out << f.name; }

class Elementwise : public ::testing::TestWithParam<Function> {};

}  // namespace kernels::testing
