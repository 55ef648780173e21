// The targets of a project beside what the store holds of one machine.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/model/history.h"
#include "harness/store/store.h"
#include "harness/targets/budget.h"

namespace budget {

struct Targets {
  std::vector<budget::Budget> budgets;
  std::string policy;  // a hash of their text
};
// Those of `file`; if that is empty, of baselines/targets.toml beside bench.toml. Throws Error(usage) if there are
// none.
Targets read_targets(const std::string& file);
// Those of the project in that folder; nothing if it has no such file.
std::optional<Targets> targets_of(const std::string& project);

// The machine classes of the runs.
std::set<std::string> machines_of(harness::Store& store);
// That of the newest run; empty where there is none.
std::string newest_machine(harness::Store& store);

// A result for each of the budgets, in their order. Without a session: no run on that machine.
harness::Scorecard scorecard(const Targets& targets, harness::Store& store, const std::string& machine_class);

}  // namespace budget
