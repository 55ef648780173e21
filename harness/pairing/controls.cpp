#include "harness/pairing/controls.h"

#include <algorithm>

#include "harness/process/machine/machine.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// The part that runs under Node; nothing where it is not installed.
std::optional<SuiteSpec> control_suite_node() {
  const std::string beside = beside_this_executable("swarmperf-control-node/suite.mjs");
  if (beside.empty()) return std::nullopt;
  SuiteSpec suite;
  suite.name = "control-node";
  // V8's helper threads would run while the other arm measures.
  suite.command = {"node", "--single-threaded", beside};
  return suite;
}

std::optional<Listing> listing_of(const SuiteSpec& suite, bool is_node, Launcher& launcher) {
  try {
    return launcher.list(suite, {});
  } catch (const Error& error) {
    if (!is_node || error.is_interrupt()) throw;
    return std::nullopt;  // Node is not installed
  }
}

}  // namespace

std::optional<SuiteSpec> control_suite(int planted_percent) {
  const std::string beside = beside_this_executable("swarmperf-control");
  if (beside.empty()) return std::nullopt;
  SuiteSpec suite;
  suite.name = "control";
  suite.command = {beside};
  if (planted_percent > 0) suite.command.push_back("--planted=" + std::to_string(planted_percent));
  return suite;
}

std::optional<Task> control_task(const std::string& kind, int base_percent, int head_percent, Launcher& launcher,
                                 std::vector<std::unique_ptr<Arm>>& arms) {
  Task task;
  for (const bool is_head : {false, true}) {
    const bool is_node = kind.starts_with("node_");
    const auto suite = is_node ? control_suite_node() : control_suite(is_head ? head_percent : base_percent);
    if (!suite) return std::nullopt;
    std::optional<Listing> listing = listing_of(*suite, is_node, launcher);
    if (!listing) return std::nullopt;
    const auto found = std::find_if(listing->benchmarks.begin(), listing->benchmarks.end(),
                                    [&](const Benchmark& b) { return b.suite_name == "control/" + kind; });
    if (found == listing->benchmarks.end()) return std::nullopt;
    const Benchmark benchmark = *found;
    arms.push_back(std::make_unique<Arm>(Arm{*suite, std::move(*listing), {}}));
    (is_head ? task.head : task.base) = benchmark;
    (is_head ? task.head_arm : task.base_arm) = arms.back().get();
  }
  task.pairing = best_pairing(task);
  return task;
}

}  // namespace harness
