// The plain loop that impl=naive measures. Keep it as it is: a faster loop would change the baseline.
#include "kernels/neural/relu.h"

namespace kernels::naive {

void relu(const float* x, float* y, std::size_t n) {
  for (std::size_t i = 0; i < n; ++i) y[i] = x[i] > 0 ? x[i] : 0;
}

}  // namespace kernels::naive
