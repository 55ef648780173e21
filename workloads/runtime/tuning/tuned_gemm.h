// Runs matrix products on the number of threads that is fastest on this machine, as determined by timing sample
// products (product_tuner.h):
//
//   workloads::tuning::tune_gemm();  // call once; kernels::gemm(g) then uses the tuner
#pragma once

#include <atomic>
#include <memory>
#include <vector>

#include "kernels/isa/team.h"
#include "kernels/linear/gemm.h"
#include "workloads/runtime/tuning/product_tuner.h"

namespace workloads::tuning {

class TunedGemm {
 public:
  // Chooses among 1, 2, 4 ... `max_threads` threads. Tuning takes 0.1 to 0.3 seconds for each thread count.
  explicit TunedGemm(std::size_t max_threads);
  // Any thread may call this. While one product runs in parallel, others run on their calling threads.
  void operator()(const kernels::Gemm& g);
  // Runs the product in parallel. Does nothing and returns false if one thread is best, or the threads are in use.
  bool share_out(const kernels::Gemm& g);
  const ProductTuner& tuner() const { return *tuner_; }

 private:
  void multiply(const kernels::Gemm& g, std::size_t threads);

  std::vector<std::unique_ptr<kernels::Team>> teams_;  // teams of 2, 4 ... threads
  std::atomic<bool> is_shared_out_{false};
  std::unique_ptr<ProductTuner> tuner_;
};

// Multiplies with the global TunedGemm, which the first call creates for as many threads as there are cores.
void gemm(const kernels::Gemm& g);
// Makes every later call of kernels::gemm(g) use the global TunedGemm, including calls from networks and agents.
void tune_gemm();

}  // namespace workloads::tuning
