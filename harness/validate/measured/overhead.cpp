// The harness against /bin/sh: the same processes, started one after the other.
#include <fmt/format.h>

#include <chrono>
#include <memory>

#include "harness/pairing/controls.h"
#include "harness/pairing/deferred.h"
#include "harness/process/process.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/error.h"
#include "harness/validate/measured/study.h"

namespace study {
namespace {

using namespace harness;
using Clock = std::chrono::steady_clock;

constexpr std::size_t block = 20;

double seconds_since(Clock::time_point start) { return std::chrono::duration<double>(Clock::now() - start).count(); }

// Written to a file as the harness's launches are, and removed likewise.
std::string loop(const Task& task, std::size_t launches) {
  return fmt::format(
      "out=$(mktemp); i=0; while [ $i -lt {} ]; do '{}' '--benchmark_filter=^({})$' --benchmark_out=$out "
      "--benchmark_out_format=json --iterations={} --batches={} > /dev/null 2> /dev/null || exit 1; "
      "i=$((i + 1)); done; rm -f $out",
      launches, program_path(task.base_arm->suite.command), task.base.suite_name, task.iterations, task.batches);
}

}  // namespace

Overhead overhead(std::size_t launches, Launcher& launcher, Random& random,
                  const std::function<void(const Launch&)>& keep, const Say& say) {
  std::vector<std::unique_ptr<Arm>> arms;
  auto task = control_task("compute", 0, 0, launcher, arms);
  if (!task) throw Error(Exit::benchmark, "no control suite beside swarmperf");
  const Launch first = calibrate(*task, {}, launcher, random);
  if (!first.failure.empty()) throw Error(Exit::benchmark, task->base.name + ": " + first.failure);
  Overhead found{.launches = (launches + block - 1) / block * block, .harness_s = 0, .shell_s = 0};
  for (std::size_t done = 0; done < found.launches; done += block) {
    say(fmt::format("{} of {} processes", done, found.launches));
    auto start = Clock::now();
    Deferred keeping;
    for (std::size_t i = 0; i < block; ++i) {
      Launch launch = launcher.alone(*task, std::int64_t(done + i), random, [&] { keeping.now(); });
      keeping.set([&keep, launch = std::move(launch)] { keep(launch); });
    }
    keeping.now();
    found.harness_s += seconds_since(start);
    Command shell;
    shell.arguments = {"/bin/sh", "-c", loop(*task, block)};
    shell.cores = {launcher.core()};
    start = Clock::now();
    const Outcome outcome = run(shell, Limits{600, "", 0});
    found.shell_s += seconds_since(start);
    if (outcome.exit != 0) throw Error(Exit::benchmark, "the shell loop failed: " + outcome.errors);
  }
  return found;
}

}  // namespace study
