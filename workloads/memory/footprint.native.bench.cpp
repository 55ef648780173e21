// The native side of two must-haves: the memory at the start, and its growth in an hour of load. They follow
// workloads/wasm/memory.bench.mjs.
#include "harness/bench/bench.h"
#include "workloads/allocated_bytes.h"
#include "workloads/peak_memory.h"
#include "workloads/scalability/classifiers.h"

namespace workloads::classifiers {
namespace {

SystemOptions footprint_system() { return {.workers = 1, .agents = 512, .caller_works = true}; }

// The figure is what the process grew by until eight agents had answered.
std::unique_ptr<bench::Work> memory_at_start(const bench::Params&) {
  constexpr std::size_t agents = 8;
  const double before = resident_bytes();
  const auto crew = std::make_shared<Crew>(footprint_system(), agents);
  crew->ask(agents);
  const double bytes = resident_bytes() - before;
  return bench::op([crew] { return crew->ask(agents); })
      .metric("memory_bytes", [bytes] { return bytes; })
      .expect([](std::size_t right) { return right == agents ? "" : "an answer was wrong"; });
}

// A round stands for a second. In each, two clients start, get an answer and end, and one agent fails.
class HourOfLoad {
 public:
  // Returns whether all answers were right.
  bool run() {
    const bool is_warm = run_rounds(1200);
    const double resident = resident_bytes(), live = allocated_bytes();
    const bool is_right = run_rounds(3600);
    resident_growth = resident_bytes() - resident;
    live_growth = allocated_bytes() - live;
    return is_warm && is_right;
  }
  double resident_growth = 0, live_growth = 0;

 private:
  bool run_rounds(std::size_t rounds) {
    std::size_t right = 0;
    for (std::size_t round = 0; round < rounds; ++round) {
      crew_.fail(round % 2);
      right += crew_.ask(2);
    }
    return right == 2 * rounds;
  }
  Crew crew_{footprint_system(), 2};
};

std::unique_ptr<bench::Work> memory_growth(const bench::Params&) {
  const auto hour = std::make_shared<HourOfLoad>();
  return bench::op([hour] { return hour->run(); })
      .metric("resident_growth", [hour] { return hour->resident_growth; })
      .metric("live_growth", [hour] { return hour->live_growth; })
      .expect([](bool is_right) { return is_right ? "" : "an answer was wrong"; });
}

BENCH({.name = "memory/start",
       .version = 2,
       .tags = {"untimed"},
       .metrics = {{.name = "memory_bytes", .unit = "B", .kind = bench::Kind::bytes, .least_change = 2e6}},
       .make = memory_at_start});
BENCH({.name = "memory/growth",
       .tags = {"untimed"},
       .metrics = {{.name = "resident_growth", .unit = "B/h", .least_change = 2e6},
                   {.name = "live_growth", .unit = "B/h", .least_change = 1e5}},
       .make = memory_growth});

}  // namespace
}  // namespace workloads::classifiers
