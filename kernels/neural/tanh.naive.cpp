// The plain loop that impl=naive measures. Keep it as it is: a faster loop would change the baseline.
#include "kernels/neural/tanh.h"

#include <cmath>

namespace kernels::naive {

void tanh(const float* x, float* y, std::size_t n) {
  for (std::size_t i = 0; i < n; ++i) y[i] = std::tanh(x[i]);
}

}  // namespace kernels::naive
