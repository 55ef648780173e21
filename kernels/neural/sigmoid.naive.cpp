// The plain loop that impl=naive measures. Keep it as it is: a faster loop would change the baseline.
#include "kernels/neural/sigmoid.h"

#include <cmath>

namespace kernels::naive {

void sigmoid(const float* x, float* y, std::size_t n) {
  for (std::size_t i = 0; i < n; ++i) y[i] = 1 / (1 + std::exp(-x[i]));
}

}  // namespace kernels::naive
