// The plain loop that impl=naive measures. Keep it as it is: a faster loop would change the baseline.
#include "kernels/linear/gemm.h"

namespace kernels::naive {

void gemm(const float* a, const float* b, float* c, std::size_t n) {
  for (std::size_t i = 0; i < n; ++i) {
    for (std::size_t j = 0; j < n; ++j) {
      float total = 0;
      for (std::size_t p = 0; p < n; ++p) total += a[i * n + p] * b[p * n + j];
      c[i * n + j] = total;
    }
  }
}

}  // namespace kernels::naive
