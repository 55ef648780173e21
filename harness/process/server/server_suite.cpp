#include "harness/process/server/server_suite.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <future>
#include <thread>

#include "harness/model/platforms.h"
#include "harness/process/server/load_tools.h"
#include "harness/process/starting/private_folders.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

std::string server_benchmark_name(const SuiteSpec& suite, const ServerSettings::Load& load, std::string_view clock) {
  return fmt::format("{}/{}{}{}", suite.name, load.name, load.name.empty() ? "" : "/",
                     clock == wall_clock ? "wall" : "cpu");
}

void check_server_starts(const SuiteSpec& suite) {
  if (suite.server.loads.empty()) throw ServerFailure("a server needs a load");
  if (!can_list_children())
    throw ServerFailure("this kernel has no /proc/PID/task/TID/children, so the server's processes can't be found");
  for (const ServerSettings::Load& load : suite.server.loads) {
    if (const std::string problem = load_problem(load.command, !suite.server.pattern.empty()); !problem.empty())
      throw ServerFailure(fmt::format("the load '{}' {}", fmt::join(load.command, " "), problem));
  }
  RunningServer server(suite);
  server.start();
  server.wait_until_ready();
}

// Returns false if the server ended before it was ready.
bool run_loads_on_traced_server(const SuiteSpec& suite, const std::vector<Benchmark>& benchmarks, int port,
                                const std::atomic<bool>& has_ended) {
  const auto succeeds = [&](const std::vector<std::string>& arguments) {
    return run(client_command(suite, arguments, port), {.seconds = suite.limit_s, .watched_file = ""}).exit == 0;
  };
  while (suite.server.ready.empty() ? !open_address(port) : !succeeds(suite.server.ready)) {
    if (has_ended) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  for (const ServerSettings::Load& load : suite.server.loads) {
    const auto uses_load = [&](const Benchmark& benchmark) { return load_of(suite, benchmark).load == &load; };
    // If a load fails, the measurement will report that.
    if (!has_ended && std::ranges::any_of(benchmarks, uses_load)) succeeds(load.command);
  }
  return true;
}

}  // namespace

Listing list_server(const SuiteSpec& suite) {
  try {
    check_server_starts(suite);
  } catch (const ServerFailure& failure) {
    throw Error(Exit::benchmark, fmt::format("{}: {}", fmt::join(suite.command, " "), failure.what()));
  }
  Listing listing;
  listing.lane = process_platform;
  listing.lockstep = listing.takes_several = listing.measures_all = true;
  for (const ServerSettings::Load& load : suite.server.loads) {
    for (const std::string_view clock : {process_cpu_clock, wall_clock}) {
      Benchmark& benchmark = listing.benchmarks.emplace_back();
      benchmark.name = benchmark.suite_name = server_benchmark_name(suite, load, clock);
      benchmark.tags = suite.tags;
      benchmark.clock = clock;
    }
  }
  return listing;
}

ServerLoad load_of(const SuiteSpec& suite, const Benchmark& benchmark) {
  for (const ServerSettings::Load& load : suite.server.loads) {
    if (benchmark.suite_name == server_benchmark_name(suite, load, benchmark.clock)) return {&suite, &load};
  }
  throw Error(Exit::internal, fmt::format("suite {} has no load for {}", suite.name, benchmark.suite_name));
}

WatchedRun trace_server(const SuiteSpec& suite, const std::vector<Benchmark>& benchmarks,
                        const std::function<WatchedRun(Command)>& trace) {
  const ReservedPort port;
  const TemporaryFolder folder;
  const std::string pid_file = folder.path + "/process";
  Command command = server_command(suite, port.number());
  run_prepare(suite, command);  // If it fails, the measurement will report that.
  command.arguments.insert(command.arguments.begin(), {"/bin/sh", "-c", R"(echo $$ >"$0"; exec "$@")", pid_file});
  std::atomic<bool> has_ended = false;
  std::future<bool> has_run_loads = std::async(std::launch::async, [&] {
    if (!run_loads_on_traced_server(suite, benchmarks, port.number(), has_ended)) return false;
    const int process = std::atoi(whole_file(pid_file).value_or("").c_str());
    if (process > 0 && !has_ended) kill(process, SIGKILL);  // The tracer then kills the other processes.
    return true;
  });
  WatchedRun run;
  try {
    run = trace(std::move(command));
  } catch (...) {
    has_ended = true;
    throw;
  }
  has_ended = true;
  run.has_succeeded = has_run_loads.get() && !run.has_timed_out;
  return run;
}

}  // namespace harness
