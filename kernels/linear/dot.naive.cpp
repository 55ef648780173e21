// The plain loop that impl=naive measures. Keep it as it is: a faster loop would change the baseline.
#include "kernels/linear/dot.h"

namespace kernels::naive {

float dot(const float* a, const float* b, std::size_t n) {
  float total = 0;
  for (std::size_t i = 0; i < n; ++i) total += a[i] * b[i];
  return total;
}

}  // namespace kernels::naive
