// Benchmarks a job of 1 to 20 subtasks on five agents. The job is a network layer, y = tanh(A x), and a subtask is a
// range of rows. One agent distributes the subtasks by size (runtime/scheduler/handout.h), and waits for all of them.
// `subtasks` counts the completed subtasks, `balance` shows how evenly the rows are spread, and `overhead` is the
// fraction of the time spent on distributing and joining, measured by alternating runs with and without agents.
#include "workloads/scalability/cycle.h"

#include <algorithm>

#include "harness/bench/bench.h"
#include "workloads/runtime/latency.h"

namespace {

using namespace bench;
using workloads::now_ns;
using namespace workloads::swarm;

// Returns the median of the `overhead` metric. Jobs are timed in batches of 20, because some clocks are coarse.
double overhead(Cycle& job) {
  std::vector<double> fractions;
  for (int repetition = 0; repetition < 15; ++repetition) {
    const std::uint64_t start = now_ns();
    for (int i = 0; i < 20; ++i) job.run();
    const std::uint64_t midpoint = now_ns();
    for (int i = 0; i < 20; ++i) job.run_alone();
    fractions.push_back(1 - double(now_ns() - midpoint) / double(midpoint - start));
  }
  std::nth_element(fractions.begin(), fractions.begin() + 7, fractions.end());
  return fractions[7];
}

std::unique_ptr<Work> cycle(const Params& p, Handout handout) {
  const CyclePlan plan = {.subtasks = std::size_t(p["subtasks"]), .workers = int(p["workers"]), .handout = handout};
  auto job = std::make_shared<Cycle>(plan);
  // A separate job computes the expected result, so that any rows the agents skip are still missing from their result.
  Cycle reference(plan);
  reference.run_alone();
  auto totals = std::make_shared<std::pair<double, double>>();  // subtasks, jobs
  auto jobs = op([=] {
                const std::size_t completed = job->run();
                totals->first += double(completed);
                totals->second += 1;
                return completed;
              })
                  .items(double(plan.subtasks))
                  .metric("subtasks", [totals] { return totals->first / totals->second; })
                  .metric("balance", [job] { return job->balance(); })
                  .expect([=, want = reference.result()](std::size_t completed) -> std::string {
                    if (completed != plan.subtasks) return std::to_string(completed) + " parts came back";
                    return job->result() == want ? "" : "a row is not what one alone finds";
                  });
  if (plan.workers > 1) return jobs;
  return std::move(jobs).metric("overhead", [job] { return overhead(*job); });
}

const std::vector<Metric> metrics = {
    {.name = "subtasks", .unit = "1", .better = Better::more, .exact = true},
    {.name = "balance", .unit = "1", .better = Better::more, .kind = bench::Kind::share},
};
const std::vector<Metric> with_overhead = {
    metrics[0], metrics[1], {.name = "overhead", .unit = "1", .kind = bench::Kind::share}};

Spec on_one_worker(std::string impl, Handout handout) {
  return {.name = "scalability/cycle",
          .version = 2,
          .params = grid("subtasks", {1, 5, 10, 20}) * grid("workers", {1}),
          .metrics = with_overhead,
          .impl = std::move(impl),
          .make = [handout](const Params& p) { return cycle(p, handout); }};
}

BENCH(on_one_worker("own", Handout::largest_first));
BENCH(on_one_worker("in_turn", Handout::in_turn));
BENCH(on_one_worker("least_loaded", Handout::least_loaded));
BENCH({.name = "scalability/cycle",
       .version = 2,
       .params = grid("subtasks", {20}) * grid("workers", {2}),
       .tags = {"two-cores"},
       .clock = Clock::wall,
       .metrics = metrics,
       .make = [](const Params& p) { return cycle(p, Handout::largest_first); }});

}  // namespace
