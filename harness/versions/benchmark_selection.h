// Lists the benchmarks of suites, selects them by filter, tag and lane, and matches them between two versions.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "harness/config/filter.h"
#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/model/model.h"
#include "harness/pairing/launcher.h"
#include "harness/support/error.h"

namespace harness {

struct Selection {
  Filter filter;
  // A benchmark that matches the filter must also have one of these tags, unless the list is empty.
  // Benchmarks of a suite that declares no tags are always selected.
  std::vector<std::string> tags;
  bool on_demand = false;  // also select benchmarks tagged "on-demand" that no filter or tag asks for
  bool own_only = false;   // leave competitors out
  std::vector<Rename> renames;
  std::string pair = {};                 // "old,new": two benchmarks that match() compares, ignoring the other settings
  std::vector<Rename> moved_files = {};  // Their benchmarks are compared, although the file is part of their names.
};

// A suite that failed to list its benchmarks.
struct UnlistedSuite {
  std::string suite;
  Error error;
};

// Lists the suites in the lanes that match these globs. Throws Error(usage) if a glob matches no lane. If a suite can't
// be listed, its error is thrown, unless `unlisted` is given and another suite succeeds; in that case the error is
// stored in `unlisted`.
std::vector<std::unique_ptr<Arm>> arms_of(Launcher& launcher, const std::vector<SuiteSpec>& suites,
                                          const std::vector<std::string>& lanes,
                                          std::vector<UnlistedSuite>* unlisted = nullptr);

// Returns a finding for each distinct description that a competitor's suite gives of itself.
std::vector<Finding> competitor_findings(const std::vector<std::unique_ptr<Arm>>& arms);
// Warns of shell syntax that the suites' commands pass on as arguments.
std::vector<Finding> command_findings(std::span<const SuiteSpec> suites);
// Returns W122 for each benchmark whose name occurs more than once in its suite.
std::vector<Finding> duplicate_name_findings(const std::vector<Task>& tasks);

// Whether any benchmark of the arms matches the filter.
bool any_matches(const std::vector<std::unique_ptr<Arm>>& arms, const Filter& filter);
// Throws the Error(usage) that reports a filter that matches nothing.
[[noreturn]] void refuse_unmatched(const std::vector<std::unique_ptr<Arm>>& arms, const Filter& filter);

bool selected(const Arm& arm, const Benchmark& benchmark, const Selection& selection);

// Returns one task for each selected benchmark, with only the base side set. Throws Error(usage) if nothing matches.
std::vector<Task> tasks_of(const std::vector<std::unique_ptr<Arm>>& arms, const Selection& selection);

// Returns the evidence for a benchmark that has no measured pairs.
gate::Evidence unmeasured(const Benchmark& benchmark, const std::string& lane, VerdictKind kind,
                          const std::string& why);
gate::Evidence unmeasured(const Task& task, const gate::Obstacle& obstacle);

// The tasks for all benchmarks that either side selects, and the evidence for each benchmark that is new, missing or
// incomparable.
struct MatchedBenchmarks {
  std::vector<Task> tasks;
  std::vector<gate::Evidence> unmatched;
  std::vector<Finding> findings;  // one for each rename that was applied
};
MatchedBenchmarks match(const std::vector<std::unique_ptr<Arm>>& base, const std::vector<std::unique_ptr<Arm>>& head,
                        const Selection& selection);
// Throws Error(usage) if it's unknown whether lower or higher values are better, because a change can't be judged then.
void require_metric_direction(const Benchmark& benchmark);

// Returns the "file:line" where head declares a verdict's benchmark, or "" if its suite doesn't report that.
std::string source_of(const Verdict& verdict, const std::vector<std::unique_ptr<Arm>>& head,
                      const std::vector<Rename>& renames);
// Sets the "file:line" of the benchmark's declaration in each item of `evidence`.
void locate(std::vector<gate::Evidence>& evidence, const std::vector<std::unique_ptr<Arm>>& head,
            const std::vector<Rename>& renames);

}  // namespace harness
