// Benchmarks a group of agents under faults. In `recovery`, one operation is 200 concurrent requests to 10 or 50
// agents, every fifth of which fails during a request and is restarted; no process is killed. In `degraded`, 200
// requests go to the few agents, out of 50, that fit into memory.
#include "harness/bench/bench.h"
#include "workloads/scalability/classifiers.h"

namespace {

using namespace bench;
using workloads::classifiers::Crew;

constexpr std::size_t request_count = 200;

std::string check_all_correct(std::size_t correct) {
  return correct == request_count ? "" : std::to_string(correct) + " of 200 questions were answered rightly";
}

std::unique_ptr<Work> recovery(const Params& p) {
  const auto agents = std::size_t(p["agents"]);
  auto crew = std::make_shared<Crew>(
      workloads::agents::SystemOptions{.workers = 1, .agents = 512, .caller_works = true}, agents);
  auto failures = std::make_shared<std::size_t>(0);
  return op([=] {
           const std::size_t before = crew->failures();
           for (std::size_t i = 0; i < agents; i += 5) crew->fail(i);
           const std::size_t correct = crew->ask(request_count);
           *failures = crew->failures() - before;
           return correct;
         })
      .items(double(request_count))
      .metric("recovery_ns", [crew] { return double(crew->recovery_ns()); })
      .expect([=](std::size_t correct) -> std::string {
        if (*failures != agents / 5) return std::to_string(*failures) + " agents failed, not every fifth";
        return check_all_correct(correct);
      });
}

std::unique_ptr<Work> degraded(const Params&) {
  constexpr std::size_t bytes_per_agent = 4 << 20, agent_count = 50;
  auto crew = std::make_shared<Crew>(
      workloads::agents::SystemOptions{
          .workers = 1, .agents = 512, .memory = {.budget_bytes = 8 * bytes_per_agent}, .caller_works = true},
      agent_count, bytes_per_agent);
  auto last_correct = std::make_shared<std::size_t>(0);
  return op([=] { return *last_correct = crew->ask(request_count); })
      .items(double(request_count))
      .metric("answered", [last_correct] { return double(*last_correct) / double(request_count); })
      .metric("agents", [crew] { return double(crew->at_work()); })
      .expect([crew](std::size_t correct) -> std::string {
        if (crew->at_work() >= agent_count / 2) return "memory was not short";
        return check_all_correct(correct);
      });
}

BENCH({.name = "scalability/recovery",
       .version = 2,
       .params = grid("agents", {10, 50}),
       .metrics = {{.name = "recovery_ns", .unit = "ns", .kind = Kind::time, .tail = true}},
       .make = recovery});
BENCH({.name = "scalability/degraded",
       .version = 2,
       .metrics = {{.name = "answered", .unit = "1", .better = Better::more, .kind = Kind::share},
                   {.name = "agents", .unit = "1", .better = Better::more}},
       .make = degraded});

}  // namespace
