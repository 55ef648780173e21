// Benchmarks relu, sigmoid and tanh. With 2048 values, input and output fit the first-level cache.
#include <algorithm>

#include "kernels/neural/elementwise.cases.h"
#include "kernels/neural/relu.h"
#include "kernels/neural/sigmoid.h"
#include "kernels/neural/tanh.h"

namespace {

using namespace bench;

template <class Function>
auto with(Function function, double (*reference)(double), double relative) {
  return [=](const Params& p) { return cases::elementwise_case(p, function, reference, relative); };
}

// The larger sizes are noisier: in the second-level cache, equal code reads 1165 to 1745 ns for relu of 16384 values,
// depending on the physical pages that a process gets.
#define ELEMENTWISE_BENCH(subject, tolerance)                                                       \
  BENCH({.name = "core/" #subject "/f32",                                                           \
         .params = grid("n", {2048, 10000, 16384, 1000000}),                                        \
         .make = with([](auto... x) { kernels::subject(x...); }, cases::subject##_of, tolerance)}); \
  BENCH({.name = "core/" #subject "/f32",                                                           \
         .params = grid("n", {2048, 1000000}),                                                      \
         .impl = "naive",                                                                           \
         .make = with([](auto... x) { kernels::naive::subject(x...); }, cases::subject##_of, tolerance)});

ELEMENTWISE_BENCH(relu, 0)
ELEMENTWISE_BENCH(sigmoid, cases::loose)
ELEMENTWISE_BENCH(tanh, cases::loose)

// What caches and memory allow: each value is read and written, and nothing is computed.
#define COPY_LIMIT(subject, sizes)                                                           \
  BENCH({.name = "core/" #subject "/f32",                                                    \
         .params = sizes,                                                                    \
         .impl = "copy_limit",                                                               \
         .make = with([](const float* x, float* y, std::size_t n) { std::copy_n(x, n, y); }, \
                      [](double x) { return x; }, 0)});

const std::vector<Params> in_cache = grid("n", {2048}), in_memory = grid("n", {1000000}),
                          in_either = grid("n", {2048, 1000000});
COPY_LIMIT(tanh, in_memory)
COPY_LIMIT(relu, in_either)
COPY_LIMIT(axpy, in_cache)

}  // namespace
