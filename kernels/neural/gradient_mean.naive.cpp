// The plain loop that impl=naive measures. Keep it as it is: a faster loop would change the baseline.
#include "kernels/neural/gradient_mean.h"

namespace kernels::naive {

void gradient_mean(const float* const* gradients, std::size_t count, float* mean, std::size_t n) {
  for (std::size_t i = 0; i < n; ++i) {
    float total = 0;
    for (std::size_t s = 0; s < count; ++s) total += gradients[s][i];
    mean[i] = total / float(count);
  }
}

}  // namespace kernels::naive
