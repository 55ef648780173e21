// The grid of swarms: agents by task by pattern, on all cores. A few cells are also measured with fixed numbers of
// workers, and on the bare scheduler (impl=bare), which shows what agents cost.
#include "workloads/scalability/agent_swarm.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <deque>
#include <numeric>
#include <thread>

#include "workloads/allocated_bytes.h"
#include "workloads/runtime/scheduler/coordinator.h"
#include "workloads/scalability/agent_swarm.cases.h"

namespace workloads::swarm {
namespace {

// Runs the same jobs as callbacks, without quotas, supervision or allocated messages. The caller is one of the workers.
class BareSwarm {
 public:
  explicit BareSwarm(const SwarmShape& shape) : jobs(shape), messages_(shape.agents), coordinator_(shape.workers) {
    for (std::uint32_t i = 0; i < shape.agents; ++i) coordinator_.add(std::make_unique<Member>(jobs));
  }
  Outcome run(std::uint64_t tasks) {
    jobs.reset(tasks);
    for (std::uint32_t job = 0; job < messages_.size(); ++job) {
      messages_[job].to = messages_[job].kind = job;
      coordinator_.send(messages_[job]);
    }
    coordinator_.run();
    return jobs.outcome();
  }
  SwarmJobs jobs;

 private:
  struct alignas(64) PaddedMessage : MessageHeader {};
  struct Member : Receiver {
    explicit Member(SwarmJobs& all) : jobs(all) {}
    void receive(MessageHeader& message, Coordinator& coordinator) override {
      const auto recipient = jobs.advance(message.kind, id());
      if (recipient == SwarmJobs::finished) return;
      message.to = recipient;
      coordinator.send(message);
    }
    SwarmJobs& jobs;
  };
  std::vector<PaddedMessage> messages_;
  Coordinator coordinator_;
};

// Advances the jobs in turn on one thread, without messages. Its time only grows with the number of agents because
// their data outgrows the caches.
struct LoopSwarm {
  explicit LoopSwarm(const SwarmShape& shape) : jobs(shape), holders(shape.agents) {}
  Outcome run(std::uint64_t tasks) {
    jobs.reset(tasks);
    std::iota(holders.begin(), holders.end(), 0U);
    for (std::size_t running = holders.size(); running > 0;) {
      for (std::uint32_t job = 0; job < holders.size(); ++job) {
        if (holders[job] == SwarmJobs::finished) continue;
        holders[job] = jobs.advance(job, holders[job]);
        if (holders[job] == SwarmJobs::finished) --running;
      }
    }
    return jobs.outcome();
  }
  SwarmJobs jobs;
  std::vector<std::uint32_t> holders;
};

// Returns the median of the first function's time divided by the second's. They run in turn, after one warm-up.
template <class First, class Second>
double median_time_ratio(std::size_t turns, First first, Second second) {
  std::vector<double> ratios;
  for (std::size_t turn = 0; turn <= turns; ++turn) {
    const std::uint64_t start_ns = now_ns();
    first();
    const std::uint64_t middle_ns = now_ns();
    second();
    if (turn > 0) ratios.push_back(double(middle_ns - start_ns) / double(now_ns() - middle_ns));
  }
  std::ranges::sort(ratios);
  return ratios[turns / 2];
}

double usable_cores() {
  cpu_set_t allowed;
  return sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? CPU_COUNT(&allowed) : 1;
}

// Returns how many times as fast the swarm is as a loop over the same tasks.
double speedup_over_loop(AgentSwarm& swarm) {
  const std::uint64_t tasks = cases::swarm_tasks(TaskWeight::medium);
  return median_time_ratio(
      9, [&] { swarm.jobs.run_serially(tasks); }, [&] { swarm.run(tasks); });
}

// Returns the efficiency per core for this many tasks. The workers have to wake up for them, which only matters in a
// short burst.
double efficiency(AgentSwarm& swarm, SwarmShape shape, std::uint64_t tasks, std::size_t turns) {
  shape.workers = 1;
  AgentSwarm single(shape);
  const double speedup = median_time_ratio(
      turns, [&] { single.run(tasks); }, [&] { swarm.run(tasks); });
  return speedup / std::min(usable_cores(), double(shape.agents));
}

// Returns the efficiency of as many independent loops as there are cores, which is the most that this host allows.
double efficiency_of_loops(const SwarmShape& shape, std::uint64_t tasks) {
  std::deque<SwarmJobs> loops;
  while (double(loops.size()) < usable_cores()) loops.emplace_back(shape);
  const auto run_all = [&] {
    std::vector<std::jthread> threads;
    threads.reserve(loops.size());
    for (SwarmJobs& jobs : loops) threads.emplace_back([&jobs, tasks] { jobs.run_serially(tasks); });
  };
  return median_time_ratio(
      7, [&] { loops[0].run_serially(tasks); }, run_all);
}

bool is_main_line(const SwarmShape& s) { return s.pattern == Pattern::ring && s.weight == TaskWeight::medium; }
bool has_overhead(const SwarmShape& s) { return is_main_line(s) && s.workers == 1; }
bool has_efficiency(const SwarmShape& s) { return is_main_line(s) && s.workers == 0; }
bool is_busy_mesh(const SwarmShape& s) {
  return s.pattern == Pattern::mesh && s.weight != TaskWeight::light && s.agents == 50 && s.workers == 0;
}
bool has_steady_efficiency(const SwarmShape& s) { return (has_efficiency(s) && s.agents == 20) || is_busy_mesh(s); }

std::unique_ptr<bench::Work> agent_swarm_case(const SwarmShape& shape) {
  const double initial_bytes = allocated_bytes();
  const auto swarm = std::make_shared<AgentSwarm>(shape);
  const double idle_bytes = allocated_bytes();
  swarm->run(0);
  const double running_bytes = allocated_bytes();
  const double agent_bytes = (running_bytes - idle_bytes) / shape.agents + double(swarm->jobs.task_bytes());
  std::unique_ptr<bench::Work> work = cases::swarm_operation(swarm, shape.weight)
                                          .metric("memory_bytes", [=] { return running_bytes - initial_bytes; })
                                          .metric("agent_bytes", [=] { return agent_bytes; });
  if (has_overhead(shape)) work->metrics.emplace_back("overhead", [=] { return 1 - speedup_over_loop(*swarm); });
  if (has_efficiency(shape)) {
    work->metrics.emplace_back("working", [=] { return speedup_over_loop(*swarm) / usable_cores(); });
    work->metrics.emplace_back("efficiency_from_rest", [=] { return efficiency(*swarm, shape, 200, 25); });
  }
  const std::uint64_t steady_tasks = 4 * cases::swarm_tasks(shape.weight);
  if (has_steady_efficiency(shape))
    work->metrics.emplace_back("efficiency_steady", [=] { return efficiency(*swarm, shape, steady_tasks, 7); });
  if (is_busy_mesh(shape))
    work->metrics.emplace_back("efficiency_of_loops", [=] { return efficiency_of_loops(shape, steady_tasks); });
  return work;
}

// Light tasks show the cost of messages, and the cell with all workers shows lost parallelism.
bool is_gated_cell(const SwarmShape& s) {
  if (s.weight == TaskWeight::light)
    return s.workers == 1 && s.agents == 50 && (s.pattern == Pattern::star || s.pattern == Pattern::mesh);
  return has_overhead(s) ? s.agents == 5 || s.agents == 50 : has_steady_efficiency(s) && !is_busy_mesh(s);
}

void declare_cell(const SwarmShape& shape) {
  using bench::Kind;
  bench::Spec spec = cases::swarm_spec<AgentSwarm>(shape, "own");
  spec.make = [shape](const bench::Params&) { return agent_swarm_case(shape); };
  if (!is_gated_cell(shape)) spec.tags = {"grid"};
  spec.metrics.push_back({.name = "memory_bytes", .unit = "B", .kind = Kind::bytes});
  // A worker's first allocation creates its arena of about 3 KB, which may or may not count.
  spec.metrics.push_back({.name = "agent_bytes", .unit = "B", .kind = Kind::bytes, .least_change = 256});
  if (has_overhead(shape))
    spec.metrics.push_back({.name = "overhead", .unit = "1", .kind = Kind::share, .least_change = 0.05});
  const auto add_share = [&](const char* name) {
    spec.metrics.push_back({.name = name, .unit = "1", .better = bench::Better::more, .kind = Kind::share});
  };
  if (has_efficiency(shape)) std::ranges::for_each(std::array{"working", "efficiency_from_rest"}, add_share);
  if (has_steady_efficiency(shape)) add_share("efficiency_steady");
  if (is_busy_mesh(shape)) add_share("efficiency_of_loops");
  const bench::Registration registration(std::move(spec));
}

bool declare_grid() {
  for (const std::uint32_t agents : {1U, 5U, 10U, 20U, 50U}) {
    declare_cell({.agents = agents, .workers = 1});
    const bench::Registration loop(cases::swarm_spec<LoopSwarm>({Pattern::ring, TaskWeight::heavy, agents}, "loop"));
    for (const Pattern pattern : cases::swarm_patterns) {
      for (const TaskWeight weight : {TaskWeight::light, TaskWeight::medium, TaskWeight::heavy})
        declare_cell({pattern, weight, agents});
    }
  }
  for (int workers = 2; workers <= std::max(2L, sysconf(_SC_NPROCESSORS_ONLN)); workers *= 2)
    declare_cell({.agents = 50, .workers = workers});
  for (const int workers : {1, 2}) {
    const bench::Registration medium(cases::swarm_spec<BareSwarm>({.agents = 50, .workers = workers}, "bare"));
    for (const Pattern pattern : cases::swarm_patterns) {
      const SwarmShape shape{pattern, TaskWeight::light, 50, workers};
      declare_cell(shape);
      declare_cell({pattern, TaskWeight::light, 5, workers});
      const bench::Registration light(cases::swarm_spec<BareSwarm>(shape, "bare"));
    }
  }
  return true;
}

[[maybe_unused]] const bool is_grid_declared = declare_grid();

}  // namespace
}  // namespace workloads::swarm
