// Benchmarks the sum of an array, compared with a plain loop.
#include "kernels/linear/reduce.h"

#include "harness/bench/bench.h"
#include "kernels/buffers.h"

namespace {

using namespace bench;
using kernels::Buffer;

float naive_sum(const float* x, std::size_t n) {
  float sum = 0;
  for (std::size_t i = 0; i < n; ++i) sum += x[i];
  return sum;
}

template <class Sum>
std::unique_ptr<Work> sum_case(const Params& p, Sum sum) {
  const auto n = std::size_t(p["n"]);
  auto x = std::make_shared<Buffer>(n, 0);
  x->randomise(1, 0, 1);
  double want = 0;
  for (std::size_t i = 0; i < n; ++i) want += double(x->data()[i]);
  return op([=] { return sum(x->data(), n); }).bytes(4.0 * double(n)).items(double(n)).expect(near(want, 1e-3));
}

const std::vector<Params> sizes = grid("n", {16384});

BENCH({.name = "core/reduce_sum/f32", .params = sizes, .make = [](const Params& p) {
         return sum_case(p, [](auto... x) { return kernels::reduce_sum(x...); });
       }});
BENCH({.name = "core/reduce_sum/f32", .params = sizes, .impl = "naive", .make = [](const Params& p) {
         return sum_case(p, naive_sum);
       }});

}  // namespace
