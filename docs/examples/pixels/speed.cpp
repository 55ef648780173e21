// The benchmark of the library. The same source runs natively and under Node.
#include <benchmark/benchmark.h>

#include <vector>

#include "pixels.h"

static void BM_Brighten(benchmark::State& state) {
  std::vector<std::uint8_t> image(16384, 100);
  while (state.KeepRunning()) {
    brighten(image, 3);
    benchmark::DoNotOptimize(image.data());
  }
}
BENCHMARK(BM_Brighten);
