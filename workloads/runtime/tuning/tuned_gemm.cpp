#include "workloads/runtime/tuning/tuned_gemm.h"

#include <algorithm>
#include <thread>

#include "kernels/linear/gemm_threads.h"
#include "workloads/runtime/latency.h"

namespace workloads::tuning {
namespace {

// Returns the minimum time per call over up to nine samples of at least 0.2 ms each. Stops after about 10 ms.
template <class Run>
double min_time_ns(const Run& run) {
  double minimum = 1e30;
  const std::uint64_t begin = now_ns();
  for (int sample = 0; sample < 9 && now_ns() - begin < 10'000'000; ++sample) {
    std::size_t count = 0;
    const std::uint64_t start = now_ns();
    std::uint64_t elapsed = 0;
    do {
      run();
      ++count;
      elapsed = now_ns() - start;
    } while (elapsed < 200'000);
    minimum = std::min(minimum, double(elapsed) / double(count));
  }
  return minimum;
}

}  // namespace

TunedGemm::TunedGemm(std::size_t max_threads) {
  std::vector<std::size_t> threads = {1};
  while (threads.back() * 2 <= max_threads) {
    threads.push_back(threads.back() * 2);
    teams_.push_back(std::make_unique<kernels::Team>(threads.back()));
  }
  const std::vector<Shape> shapes = ProductTuner::usual_shapes();
  std::size_t floats = 0;
  for (const Shape& s : shapes) floats = std::max({floats, s.m * s.k, s.k * s.n, s.m * s.n});
  const std::vector<float> a(floats, 0.5f), b(floats, 0.25f);
  std::vector<float> c(floats);
  tuner_ = std::make_unique<ProductTuner>(threads, shapes, [&](const Shape& s, std::size_t count) {
    const kernels::Gemm g = {.m = s.m,
                             .n = s.n,
                             .k = s.k,
                             .a = a.data(),
                             .a_stride = s.k,
                             .b = b.data(),
                             .b_stride = s.n,
                             .c = c.data(),
                             .c_stride = s.n};
    return min_time_ns([&] { multiply(g, count); });
  });
}

void TunedGemm::multiply(const kernels::Gemm& g, std::size_t threads) {
  for (const std::unique_ptr<kernels::Team>& team : teams_) {
    if (team->threads() == threads) return kernels::gemm(g, *team);
  }
  kernels::gemm(g);  // one thread, or a build without threads
}

bool TunedGemm::share_out(const kernels::Gemm& g) {
  const std::size_t threads = tuner_->threads_for({g.m, g.n, g.k});
  if (threads == 1 || is_shared_out_.exchange(true)) return false;
  multiply(g, threads);
  is_shared_out_.store(false);
  return true;
}

void TunedGemm::operator()(const kernels::Gemm& g) {
  if (!share_out(g)) kernels::gemm(g);
}

namespace {

TunedGemm& global_tuned_gemm() {
  static TunedGemm tuned(std::max(1u, std::thread::hardware_concurrency()));
  return tuned;
}

}  // namespace

void gemm(const kernels::Gemm& g) { global_tuned_gemm()(g); }

void tune_gemm() {
  global_tuned_gemm();  // tunes first, so that the timed products aren't redistributed to other threads
  kernels::share_gemm_by([](const kernels::Gemm& g) { return global_tuned_gemm().share_out(g); });
}

}  // namespace workloads::tuning
