#include "harness/pairing/server_turns.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "harness/process/adapter.h"
#include "harness/process/machine/background_load.h"
#include "harness/process/machine/machine.h"
#include "harness/process/machine/machine_queue.h"
#include "harness/process/server/running_server.h"
#include "harness/process/server/server_suite.h"
#include "harness/process/starting/private_folders.h"
#include "harness/process/starting/same_seed.h"
#include "harness/process/starting/started_program.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// All times are for one version.
constexpr double min_server_warm_up_s = 0.15, max_server_warm_up_s = 3, min_server_plain_run_s = 1;
// A median needs three turns, but slow loads can't afford them.
constexpr std::size_t min_server_turns = 3;
constexpr double time_limit_for_min_turns_s = 1.5;

struct ServerCores {
  std::vector<int> server, load;
};

// Lock contention only shows if threads run in parallel, so a plain run that measures wall time gives the server
// several cores. For CPU time, more cores would only add noise.
ServerCores cores_for_server(const Task& task, int core) {
  const std::vector<int> all = allowed_cores();
  if (task.is_plain && task.base.clock == wall_clock) {
    const auto middle = all.begin() + std::ptrdiff_t(all.size() / 2);
    return all.size() < 4 ? ServerCores{all, all} : ServerCores{{middle, all.end()}, {all.begin(), middle}};
  }
  // Measuring cores come first, because none of them is another's hyperthread.
  const std::vector<MachineUser> users = machine_users();
  for (std::vector<int> cores : {unclaimed(users, measuring_cores()), unclaimed(users, all), measuring_cores(), all}) {
    std::erase(cores, core);
    if (!cores.empty()) return {{core}, {cores.back()}};
  }
  return {{core}, {core}};
}

// Both versions get the new version's load, so that a change to the load can't look like a change to the server.
ServerLoad load_for_version(const Task& task, bool is_head) {
  const bool uses_head = is_head || (task.head_arm != nullptr && task.head.suite_name == task.base.suite_name);
  return uses_head ? load_of(task.head_arm->suite, task.head) : load_of(task.base_arm->suite, task.base);
}

// One version's server in a launch, and everything that was measured.
struct ServerRun {
  const Arm* arm = nullptr;
  ServerLoad load = {};
  Tap* tap = nullptr;
  bool is_head = false;
  std::optional<RunningServer> server = {};
  Launch launch = {};  // without samples
  std::vector<ServerTurn> turns = {};
  std::optional<Traffic> traffic = {};
  ServerTurn first_load = {};
  bool is_steady = true, listens_beyond_loopback = false, ignores_children = false;
  double total_cpu_s = 0;  // This includes the server and all its loads.

  bool has_steady_times() const {
    std::vector<double> cpu_s;
    cpu_s.reserve(turns.size());
    for (const ServerTurn& turn : turns) cpu_s.push_back(turn.cpu_s / double(turn.requests));
    return is_warmed_up(cpu_s);
  }
};

// Measures one or two servers that run at the same time. If one fails, the other one continues.
class ServerSchedule {
 public:
  ServerSchedule(std::vector<ServerRun*> runs, const Task& task, const ServerCores& cores)
      : runs_(std::move(runs)), task_(task), cores_(cores) {}

  void measure(std::optional<std::uint32_t> same_seed, const Meanwhile& meanwhile) {
    const auto steady_start = std::chrono::steady_clock::now();
    const auto started = std::chrono::system_clock::now().time_since_epoch();
    // Every `prepare` comes first, because it may reset a database that the other server would already be using.
    for_each_run([&](ServerRun& run) { run.server.emplace(run.arm->suite); });
    for_each_run([&](ServerRun& run) { start(run, same_seed); });
    if (meanwhile) meanwhile();
    for_each_run([&](ServerRun& run) { run.server->wait_until_ready(); });
    if (measures_first_load(task_)) {
      for_each_run([](ServerRun& run) { run.server->finish_starting(); });
      take_turns();
    } else {
      measure_later_loads(steady_start);
    }
    for_each_run([&](ServerRun& run) {
      run.first_load = run.server->first_load().value_or(ServerTurn());
      run.launch.peak_rss_bytes = run.server->peak_memory_bytes();
      run.launch.user_ns = run.server->usage().cpu_ns;
      run.total_cpu_s += 1e-9 * double(run.launch.user_ns);
      run.listens_beyond_loopback = run.server->listens_beyond_loopback();
      run.ignores_children = run.server->usage().ignores_children;
      run.server->ask_to_end();
    });
    for (ServerRun* run : runs_) run->server.reset();
    const std::chrono::nanoseconds elapsed = std::chrono::steady_clock::now() - steady_start;
    for (ServerRun* run : runs_) {
      run->launch.started_ns = std::chrono::nanoseconds(started).count();
      run->launch.elapsed_ns = elapsed.count() / std::ssize(runs_);
    }
  }

 private:
  void measure_later_loads(std::chrono::steady_clock::time_point start) {
    for_each_run([&](ServerRun& run) { run.traffic = run.server->count_traffic(run.load, cores_.load); });
    warm_up();
    const std::chrono::duration<double> setup = std::chrono::steady_clock::now() - start;
    double wanted_s = server_measuring_s(setup.count() / double(runs_.size()));
    if (task_.is_plain) wanted_s = std::max({wanted_s, task_.min_time_s, min_server_plain_run_s});
    while (take_turns() && (time_under_load_s_ < wanted_s ||
                            (rounds_ < min_server_turns && time_under_load_s_ < time_limit_for_min_turns_s)))
      continue;
  }

  // Applies `step` to each server that hasn't failed, and returns how many servers are left.
  std::size_t for_each_run(const std::function<void(ServerRun&)>& step) {
    std::size_t left = 0;
    for (ServerRun* run : runs_) {
      if (!run->launch.failure.empty()) continue;
      try {
        step(*run);
        ++left;
      } catch (const ServerFailure& failure) {
        run->launch.failure = failure.what();
        run->server.reset();
      }
    }
    return left;
  }

  void start(ServerRun& run, std::optional<std::uint32_t> same_seed) const {
    const SuiteSpec& suite = run.arm->suite;
    Command& command = run.server->command();
    command.cores = cores_.server;
    if (cores_.server.size() == 1) run.launch.core = cores_.server[0];
    if (task_.held_layouts && !suite.layouts.empty()) {
      const std::size_t layout = (*task_.held_layouts)[run.is_head];
      command.arguments[program_index(suite.command)] = suite.layouts.at(layout);
      run.launch.layout_seed = std::int64_t(layout) + 1;
    }
    if (same_seed) set_hash_seeds(command, *same_seed);
    if (run.is_head && command.added["TMPDIR"] == server_command(task_.base_arm->suite, 0).added["TMPDIR"])
      command.added["TMPDIR"] = second_temporary_folder(suite);
    if (run.tap != nullptr) command = run.tap->instead_of(command);
    run.server->start();
    if (run.tap != nullptr) run.tap->started();
  }

  // Gives each server one turn, and returns false if no server is left. The number of turns depends only on the
  // servers' average time.
  bool take_turns() {
    double sum_s = 0;
    const std::size_t left = for_each_run([&](ServerRun& run) {
      const ServerTurn& turn = run.turns.emplace_back(run.server->take_turn(run.load, cores_.load));
      sum_s += turn.wall_s;
      run.total_cpu_s += turn.load_cpu_s;
    });
    ++rounds_;
    if (left > 0) time_under_load_s_ += sum_s / double(left);
    return left > 0;
  }

  // Both versions get the same number of requests, so that their caches and heaps are equally full.
  void warm_up() {
    const double min_s = std::max(min_server_warm_up_s, runs_[0]->load.suite->server.warm_up_s);
    std::size_t next_check = min_server_turns;
    while (take_turns()) {
      if (time_under_load_s_ < min_s) continue;
      if (rounds_ >= next_check) {
        for_each_run([](ServerRun& run) { run.is_steady = run.has_steady_times(); });
        const auto is_done = [](const ServerRun* run) { return run->is_steady || !run->launch.failure.empty(); };
        if (std::ranges::all_of(runs_, is_done)) break;
        next_check = rounds_ + rounds_ / 2;  // frequent checks would end the warm-up by chance
      }
      if (time_under_load_s_ >= max_server_warm_up_s) break;
    }
    for (ServerRun* run : runs_) run->turns.clear();
    rounds_ = 0;
    time_under_load_s_ = 0;
  }

  const std::vector<ServerRun*> runs_;  // in the order of their turns
  const Task& task_;
  const ServerCores& cores_;
  std::size_t rounds_ = 0;
  double time_under_load_s_ = 0;
};

// Returns the time per request: one value for each turn, or only their mean if single turns would mislead.
Sample time_of_turns(const Series& series, std::span<const ServerTurn> turns, bool is_plain) {
  Sample sample{series, turns[0].requests, {}};
  const bool is_wall = series.clock == wall_clock;
  double total_s = 0;
  std::int64_t requests = 0;
  for (const ServerTurn& turn : turns) {
    const double turn_s = is_wall ? turn.wall_s : turn.cpu_s;
    sample.values.push_back(turn_s / double(turn.requests));
    total_s += turn_s;
    requests += turn.requests;
  }
  if (!is_plain && (is_wall || std::ranges::none_of(turns, &ServerTurn::is_cpu_coarse))) return sample;
  return {series, requests, {total_s / double(requests)}};
}

// `benchmarks` is the number of benchmarks that share the run. Each gets an equal part of the elapsed time.
Launch launch_of_server(const ServerRun& run, const Benchmark& benchmark, std::int64_t benchmarks, bool is_plain) {
  Launch launch = run.launch;
  launch.lane = run.arm->listing.lane;
  launch.benchmarks = {benchmark.name};
  launch.elapsed_ns /= benchmarks;
  launch.user_ns /= benchmarks;
  if (benchmark.clock == wall_clock) launch.peak_rss_bytes = 0;  // so that the server's memory is judged once
  if (!launch.failure.empty()) return launch;
  const Series series = series_of(benchmark, launch.lane);
  Sample time = time_of_turns(series, run.turns, is_plain);
  if (time.values[0] <= 0) {
    launch.failure = "the server used no CPU time under load; check that the load sends its requests to {port}";
    return launch;
  }
  launch.samples = {std::move(time)};
  const auto add = [&](std::string_view metric, MetricKind kind, double value) {
    Sample& sample = launch.samples.emplace_back(Sample{series, 1, {value}});
    sample.series.metric = metric;
    sample.series.kind = kind;
    sample.series.unit = kind == MetricKind::bytes ? "B" : "1";
    sample.series.primary = sample.series.judged = false;
  };
  if (const std::optional<Traffic>& traffic = run.traffic) {
    add(server_metrics::request_bytes, MetricKind::bytes, double(traffic->request_bytes) / double(traffic->requests));
    add(server_metrics::response_bytes, MetricKind::bytes, double(traffic->response_bytes) / double(traffic->requests));
  }
  double load_cpu_s = 0, wall_s = 0, cpu_s = 0;
  for (const ServerTurn& turn : run.turns) {
    launch.batches.push_back(turn.when);
    load_cpu_s += turn.load_cpu_s;
    wall_s += turn.wall_s;
    cpu_s += turn.cpu_s;
  }
  const bool is_wall = benchmark.clock == wall_clock;
  add(server_metrics::first_load_ms, MetricKind::count,
      1000 * (is_wall ? run.first_load.wall_s : run.first_load.cpu_s));
  add(server_metrics::later_load_ms, MetricKind::count, 1000 * (is_wall ? wall_s : cpu_s) / double(run.turns.size()));
  add(server_metrics::load_cpu_share, MetricKind::share, load_cpu_s / wall_s);
  if (!run.is_steady) add(unsteady_times, MetricKind::count, 1);
  if (run.listens_beyond_loopback) add(server_metrics::listens_beyond_loopback, MetricKind::count, 1);
  if (run.ignores_children) add(server_metrics::ignores_children, MetricKind::count, 1);
  return launch;
}

// Measures tasks that have the same load. For each task, returns base's launch and, if `is_pair`, head's.
std::vector<std::array<Launch, 2>> launch_one_load(std::span<const Task* const> tasks, bool is_pair, int core,
                                                   Random& random, const Meanwhile& meanwhile,
                                                   std::array<Tap*, 2> taps) {
  const Task& first = *tasks[0];
  const ServerCores cores = cores_for_server(first, core);
  std::array<ServerRun, 2> runs;
  std::vector<ServerRun*> order;
  for (const bool is_head : {false, true}) {
    if (is_head && !is_pair) break;
    ServerRun& run = runs[is_head];
    run.arm = is_head ? first.head_arm : first.base_arm;
    run.load = load_for_version(first, is_head);
    run.tap = taps[is_head];
    run.is_head = is_head;
    order.push_back(&run);
  }
  if (is_pair) {
    if ((random() >> 63) != 0) std::swap(order[0], order[1]);  // a random order makes the test exact
    const auto same_seed = std::uint32_t(1 + random() % 0x7ffffffe);
    const StealMeter steal(core);
    if (first.pairing == Pairing::alternate) {
      for (ServerRun* run : order)
        ServerSchedule({run}, first, cores).measure(same_seed, run == order[0] ? meanwhile : Meanwhile());
    } else {
      ServerSchedule(order, first, cores).measure(same_seed, meanwhile);
    }
    for (ServerRun* run : order) {
      run->launch.side = run->is_head ? Side::head : Side::base;
      run->launch.slot = run == order[0] ? 0 : 1;
      run->launch.pairing = first.pairing;
      run->launch.seed = same_seed;
      run->launch.steal = steal.share();
    }
  } else {
    const CoreContention others(cores.server == cores.load ? cores.load : std::vector{cores.server[0], cores.load[0]});
    ServerSchedule(order, first, cores).measure(std::nullopt, meanwhile);
    runs[0].launch.steal = others.share(runs[0].total_cpu_s);
  }
  std::vector<std::array<Launch, 2>> launches(tasks.size());
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    for (const ServerRun* run : order) {
      Launch& launch = launches[i][run->is_head];
      launch =
          launch_of_server(*run, run->is_head ? tasks[i]->head : tasks[i]->base, std::ssize(tasks), first.is_plain);
      if (first.is_first_load) launch.peak_rss_bytes = 0;  // The later loads have a row for it.
    }
  }
  return launches;
}

// Each load gets new servers, so that its result doesn't depend on which other loads are still being measured.
std::vector<std::array<Launch, 2>> launch_each_load(std::span<const Task* const> tasks, bool is_pair, int core,
                                                    Random& random, const Meanwhile& meanwhile,
                                                    std::array<Tap*, 2> taps) {
  const auto loads_of = [&](const Task* task) {
    return std::pair(load_for_version(*task, false), load_for_version(*task, is_pair));
  };
  std::vector<std::array<Launch, 2>> launches(tasks.size());
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    if (!launches[i][0].benchmarks.empty()) continue;
    std::vector<const Task*> same_load;
    std::vector<std::size_t> positions;
    for (std::size_t other = i; other < tasks.size(); ++other) {
      if (loads_of(tasks[other]) != loads_of(tasks[i])) continue;
      same_load.push_back(tasks[other]);
      positions.push_back(other);
    }
    auto measured = launch_one_load(same_load, is_pair, core, random, i == 0 ? meanwhile : Meanwhile(), taps);
    for (std::size_t k = 0; k < same_load.size(); ++k) launches[positions[k]] = std::move(measured[k]);
  }
  return launches;
}

}  // namespace

double server_measuring_s(double setup_s) {
  constexpr double min_s = 0.4, max_s = 5;
  return std::clamp(setup_s / 2, min_s, max_s);
}

bool measures_first_load(const Task& task) {
  return is_server(task) && (task.is_first_load || measures_first_runs(task.base_arm->suite));
}

bool shares_server_launch(const Task& a, const Task& b) {
  return is_server(a) && a.is_first_load == b.is_first_load && a.base_arm == b.base_arm && a.head_arm == b.head_arm &&
         a.pairing == b.pairing && !a.is_plain && !b.is_plain && load_for_version(a, true) == load_for_version(b, true);
}

bool is_warmed_up(std::span<const double> cpu_s) {
  constexpr double min_steady_ratio = 0.95;
  const std::size_t third = cpu_s.size() / 3;
  if (third == 0) return false;
  return stats::median(cpu_s.last(third)) >= min_steady_ratio * stats::median(cpu_s.last(2 * third).first(third));
}

std::vector<Launch> launch_server_alone(std::span<const Task* const> tasks, int core, Random& random,
                                        const Meanwhile& meanwhile, Tap* tap) {
  std::vector<Launch> launches;
  for (auto& each : launch_each_load(tasks, false, core, random, meanwhile, {tap, nullptr}))
    launches.push_back(std::move(each[0]));
  return launches;
}

std::vector<std::array<Launch, 2>> launch_server_pair(std::span<const Task* const> tasks, int core, Random& random,
                                                      const Meanwhile& meanwhile, std::array<Tap*, 2> taps) {
  return launch_each_load(tasks, true, core, random, meanwhile, taps);
}

}  // namespace harness
