// Benchmarks matrix products of sizes that the tuner hasn't seen, using the thread count that it chooses. impl=fixed
// always uses `against` threads instead. One operation is one product of each size. The tuner calibrates itself during
// setup. model_error is the error of its models on held-out shapes.
#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>

#include "harness/bench/bench.h"
#include "kernels/buffers.h"
#include "kernels/isa/team.h"
#include "kernels/linear/gemm.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/tuning/tuned_gemm.h"

namespace {

using namespace bench;
using kernels::Buffer;
using workloads::tuning::Shape, workloads::tuning::TunedGemm;

constexpr std::size_t max_matrix_side = 1024;
constexpr Shape unseen_shapes[] = {{20, 20, 20},    {48, 48, 48},    {100, 100, 100}, {200, 200, 200},
                                   {400, 400, 400}, {700, 700, 700}, {8, 500, 500}};

struct ProductBuffers {
  ProductBuffers()
      : a(max_matrix_side * max_matrix_side, 0),
        b(max_matrix_side * max_matrix_side, 1),
        c(max_matrix_side * max_matrix_side, 2) {
    a.randomise(1), b.randomise(2);
  }
  template <class Multiply>
  void run(const Shape& s, const Multiply& multiply) {
    multiply({.m = s.m,
              .n = s.n,
              .k = s.k,
              .a = a.data(),
              .a_stride = s.k,
              .b = b.data(),
              .b_stride = s.n,
              .c = c.data(),
              .c_stride = s.n});
  }
  std::string problem(const Shape& s) {
    for (std::size_t i = 0; i < s.m; i += 1 + s.m / 7) {
      for (std::size_t j = 0; j < s.n; j += 1 + s.n / 7) {
        double want = 0;
        for (std::size_t p = 0; p < s.k; ++p) want += double(a.data()[i * s.k + p]) * double(b.data()[p * s.n + j]);
        const double got = c.data()[i * s.n + j];
        if (!(std::abs(got - want) <= 1e-4 * double(s.k))) return near(want, 0)(got);
      }
    }
    return "";
  }

  Buffer a, b, c;
};

template <class Multiply>
auto products_case(Multiply multiply) {
  auto products = std::make_shared<ProductBuffers>();
  return op([=] {
           for (const Shape& shape : unseen_shapes) products->run(shape, multiply);
         })
      .items(double(std::size(unseen_shapes)))
      .expect([=]() -> std::string {
        for (const Shape& shape : unseen_shapes) {
          products->run(shape, multiply);
          if (const std::string problem = products->problem(shape); !problem.empty()) return problem;
        }
        return "";
      });
}

// For the smallest product, asking the tuner is a noticeable part of the time.
BENCH({.name = "core/tuned_gemm/f32/n=20", .make = [](const Params&) -> std::unique_ptr<Work> {
         auto tuned = std::make_shared<TunedGemm>(1);
         auto products = std::make_shared<ProductBuffers>();
         return op([=] { products->run(unseen_shapes[0], [&](const kernels::Gemm& g) { (*tuned)(g); }); })
             .expect([=]() -> std::string { return products->problem(unseen_shapes[0]); });
       }});

// Tuning is compared with each fixed thread count. Its real gain is the gain over the better of them.
BENCH({.name = "core/tuning",
       .params = grid("against", {1, 2}),
       .tags = {"two-cores"},
       .clock = Clock::wall,
       .metrics = {{.name = "model_error", .unit = "1", .kind = Kind::share}},
       .make = [](const Params&) -> std::unique_ptr<Work> {
         auto tuned = std::make_shared<TunedGemm>(2);
         return products_case([tuned](const kernels::Gemm& g) { (*tuned)(g); }).metric("model_error", [tuned] {
           return tuned->tuner().held_out_error();
         });
       }});
BENCH({.name = "core/tuning",
       .params = grid("against", {1, 2}),
       .clock = Clock::wall,
       .impl = "fixed",
       .make = [](const Params& p) -> std::unique_ptr<Work> {
         auto team = std::make_shared<kernels::Team>(2);
         return products_case([team, is_parallel = p["against"] > 1](const kernels::Gemm& g) {
           is_parallel ? kernels::gemm(g, *team) : kernels::gemm(g);
         });
       }});

// The upper bound for any tuner: each product uses whichever thread count had the best time in five tries.
BENCH({.name = "core/tuning",
       .params = grid("against", {1, 2}),
       .clock = Clock::wall,
       .impl = "best",
       .make = [](const Params&) -> std::unique_ptr<Work> {
         auto team = std::make_shared<kernels::Team>(2);
         auto use_team = std::make_shared<std::map<std::size_t, bool>>();  // keyed by m * n * k
         const auto multiply = [team, use_team](const kernels::Gemm& g) {
           (*use_team)[g.m * g.n * g.k] ? kernels::gemm(g, *team) : kernels::gemm(g);
         };
         ProductBuffers products;
         for (const Shape& shape : unseen_shapes) {
           std::uint64_t min_ns[2] = {UINT64_MAX, UINT64_MAX};
           for (int i = 0; i < 10; ++i) {
             (*use_team)[shape.m * shape.n * shape.k] = i % 2 == 1;
             const std::uint64_t start_ns = workloads::now_ns();
             products.run(shape, multiply);
             min_ns[i % 2] = std::min(min_ns[i % 2], workloads::now_ns() - start_ns);
           }
           (*use_team)[shape.m * shape.n * shape.k] = min_ns[1] < min_ns[0];
         }
         return products_case(multiply);
       }});

}  // namespace
