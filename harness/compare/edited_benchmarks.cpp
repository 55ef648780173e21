#include "harness/compare/edited_benchmarks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/compare/comparison_plan.h"
#include "harness/gate/policy.h"
#include "harness/model/notice.h"
#include "harness/model/uncompared.h"
#include "harness/source/file_kinds.h"
#include "harness/versions/benchmark_edits.h"
#include "harness/versions/benchmark_files.h"
#include "harness/versions/command_edits.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/listed_versions.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string> benchmarks_are_edited{
    "W134", "this change edits the benchmark itself, in {}; {}", {"files", "judged"}, Urgency::urgent};

ListedVersions list_if_possible(const Request& request, const VersionPair& sides, Launcher& launcher) {
  try {
    return list_versions(request, sides, launcher);
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    return {};  // The comparison reports the error when it lists the suites.
  }
}

void trace_edited(const Request& request, const VersionPair& sides, const std::vector<Task>& tasks, Tools& tools) {
  const std::size_t cores = tools.launcher.untimed_places().size();
  trace_briefly(sides, tasks, std::min(cores, request.measuring.cores.value_or(cores)), tools.listener);
}

bool reads(const Task& task, const BenchmarkEdit& edit, const VersionPair& sides) {
  const Footprint& footprint = sides.head.footprints->of(*task.head_arm, task.head);
  const std::filesystem::path file = std::filesystem::path(task.head_arm->suite.folder) / edit.path;
  return footprint.read.contains(file.lexically_normal().lexically_relative(sides.head.footprints->folders().root));
}

// A trial shows which scripts and data a benchmark reads, but not what a build has made of them. So data that no
// trial opens may be in any program that isn't a script, as with include_str!, go:embed or a jar.
EditedBenchmarks edited_benchmarks(const std::vector<BenchmarkEdit>& edits, const std::vector<Task>& tasks,
                                   const VersionPair& sides) {
  std::vector<std::string> all_names;
  all_names.reserve(tasks.size());
  for (const Task& task : tasks) all_names.push_back(task.base.suite_name);
  EditedBenchmarks edited;
  for (const BenchmarkEdit& edit : edits) {
    const std::vector<std::string> names = benchmarks_altered_by(edit, all_names);
    const bool is_compiled = is_compiled_source(edit.path);
    const bool is_read = !is_compiled && std::ranges::any_of(tasks, [&](auto& t) { return reads(t, edit, sides); });
    const auto may_use = [&](const Task& task) {
      if (is_compiled) return language_of(task.head_arm->suite.kind).is_linked;
      const Footprint& trial = sides.head.footprints->of(*task.head_arm, task.head);
      const bool may_be_built_in = trial.functions.empty() && (is_source_code(edit.path) || !is_read);
      return may_be_built_in || !trial.blind_spot.empty() || reads(task, edit, sides);
    };
    for (const Task& task : tasks) {
      if (std::ranges::count(names, task.base.suite_name) > 0 && may_use(task))
        edited.files[task.base.name].insert(edit.path);
    }
  }
  return edited;
}

// Both versions run without a removed benchmark, because it may have warmed a cache for the others. But those weren't
// edited, so they need no warning.
void forget_mere_removals(const std::vector<BenchmarkEdit>& edits, EditedBenchmarks& edited) {
  for (const BenchmarkEdit& edit : edits) {
    if (!edit.only_removes_benchmarks) continue;
    for (auto& [benchmark, files] : edited.files) files.erase(edit.path);
  }
  std::erase_if(edited.files, [](const auto& entry) { return entry.second.empty(); });
}

bool is_only_in_head(const gate::Evidence& row) {
  return row.obstacle->kind == VerdictKind::added && row.obstacle->reason == Unmeasured::none;
}

// Returns whether a new name or version could hide a slowdown, because the row that shows it wouldn't fail the gate.
bool may_hide_slowdown(const std::vector<gate::Evidence>& unmatched, const Policy& policy) {
  return std::ranges::any_of(unmatched, [&](const gate::Evidence& row) {
    const Series& series = row.contrast.series;
    if (row.obstacle->kind == VerdictKind::incomparable) return !gate::fails_on(policy, series, Shown::incomparable);
    return row.obstacle->kind == VerdictKind::missing && !gate::fails_on(policy, series, Shown::missing) &&
           std::ranges::any_of(unmatched, is_only_in_head);
  });
}

// Returns the versions with the new one's files on both sides, if the old one builds and runs all its benchmarks so.
std::optional<VersionPair> with_same_files(const Request& request, const VersionPair& sides,
                                           const std::vector<Task>& tasks, Tools& tools) {
  std::optional<VersionPair> same;
  try {
    same = prepare_versions(request, tools);
  } catch (const Error& error) {
    if (error.is_interrupt() || error.exit == Exit::store) throw;
    return std::nullopt;
  }
  same->policy = sides.policy;
  same->findings = sides.findings;
  same->renames.clear();
  const ListedVersions listed = list_if_possible(request, *same, tools.launcher);
  std::vector<Task> counterparts;
  for (const Task& task : tasks) {
    const auto found = std::ranges::find_if(listed.matched.tasks, [&](const Task& other) {
      return other.head.name == task.head.name || other.head.suite_name == task.head.suite_name;
    });
    if (found == listed.matched.tasks.end()) return std::nullopt;
    counterparts.push_back(*found);
  }
  trace_edited(request, *same, listed.matched.tasks, tools);
  for (const Task& task : counterparts) {
    if (same->base.footprints->of(*task.base_arm, task.base).has_failed) return std::nullopt;
  }
  return same;
}

}  // namespace

std::vector<PlannedComparison> plan_comparisons(PlannedComparison as_committed, Tools& tools) {
  const Request& request = as_committed.request;
  const VersionPair& sides = as_committed.sides;
  if (as_committed.problem || !request.head_files.empty() || !request.pair.empty()) return {as_committed};
  std::vector<BenchmarkEdit> edits = find_benchmark_edits(sides);
  const std::set<std::string> edited_suites = suites_with_edited_commands(sides);
  if (edited_suites.empty() && edits.empty()) return {as_committed};
  const ListedVersions listed = list_if_possible(request, sides, tools.launcher);
  const bool has_new_names = may_hide_slowdown(listed.matched.unmatched, in_force(sides.policy, request));
  if (!has_new_names && edited_suites.empty() && std::ranges::none_of(edits, &BenchmarkEdit::alters_benchmarks))
    return {as_committed};
  const std::vector<Task>& tasks = listed.matched.tasks;
  if (!std::ranges::all_of(edits, is_compiled_source, &BenchmarkEdit::path)) trace_edited(request, sides, tasks, tools);
  EditedBenchmarks& edited = as_committed.edited = edited_benchmarks(edits, tasks, sides);
  const auto edited_files = edited.files;
  for (const Task& task : tasks) {
    if (edited_suites.contains(task.head_arm->suite.name)) edited.files[task.base.name].insert("bench.toml");
  }
  // An argument may choose the algorithm as well as the size of the input.
  if (!edited_suites.empty()) edits.push_back({.path = "bench.toml", .may_alter_code_under_test = true});
  edited.own_files_reason = "check that both do the same work";
  if ((edited.files.empty() && !has_new_names) || request.kind != SessionKind::gate) return {as_committed};

  PlannedComparison equal_files{request, {}, as_committed.release, {edited.files, "", listed.matched.unmatched}};
  std::erase_if(*equal_files.edited.unmatched, [&](const gate::Evidence& row) {  // These are measured then.
    return has_new_names && (is_only_in_head(row) || row.obstacle->kind == VerdictKind::incomparable);
  });
  for (const BenchmarkEdit& edit : edits) equal_files.request.head_files.push_back(edit.path);
  std::optional<VersionPair> same = with_same_files(equal_files.request, sides, tasks, tools);
  if (!same && !edited_suites.empty() && !edited_files.empty()) {  // The old code may still run the other edited files.
    equal_files.request.head_files.pop_back();
    equal_files.edited.files = edited_files;
    same = with_same_files(equal_files.request, sides, tasks, tools);
  }
  edited.own_files_reason =
      same ? "the edited lines may be code under test"
           : "the old code doesn't build or run with the new one, so check that both do the same work";
  if (!same) return {as_committed};
  equal_files.sides = std::move(*same);
  // If the edited lines may belong to the code under test, equal files could hide a slowdown.
  if (std::ranges::none_of(edits, &BenchmarkEdit::may_alter_code_under_test)) {
    forget_mere_removals(edits, equal_files.edited);
    return {equal_files};
  }
  if (equal_files.sides.is_one_build) return {as_committed};
  return {as_committed, equal_files};
}

void apply_edits(MatchedBenchmarks& matched, const EditedBenchmarks& edited, const VersionPair& sides) {
  for (Task& task : matched.tasks) {
    const bool differs = !edited.own_files_reason.empty() && edited.files.contains(task.base.name);
    // Only commits show which files differ, and a request may compare two different benchmarks.
    task.has_equal_files = sides.head.footprints && task.base.suite_name == task.head.suite_name && !differs;
  }
  if (!edited.unmatched) return;
  const auto is_same_row = [](const gate::Evidence& a, const gate::Evidence& b) {
    return a.contrast.series.benchmark == b.contrast.series.benchmark &&
           a.contrast.series.lane == b.contrast.series.lane;
  };
  // If the old code still reports a figure with the new script, then the script's edit didn't remove it.
  std::vector<gate::Evidence> rows = *edited.unmatched;
  for (const gate::Evidence& row : matched.unmatched) {
    if (row.obstacle->kind != VerdictKind::failed || row.contrast.series.lane != process_platform) continue;
    for (gate::Evidence& other : rows) {
      if (is_same_row(row, other) && other.obstacle->kind == VerdictKind::missing) other = row;
    }
  }
  // A benchmark that even equal files don't let us compare keeps its row.
  std::erase_if(matched.unmatched, [&](const gate::Evidence& row) {
    return std::ranges::any_of(*edited.unmatched, [&](const gate::Evidence& other) { return is_same_row(row, other); });
  });
  matched.unmatched.insert(matched.unmatched.end(), rows.begin(), rows.end());
  std::erase_if(matched.tasks, [&](const Task& task) {
    return std::ranges::any_of(matched.unmatched, [&](const gate::Evidence& evidence) {
      const Series& series = evidence.contrast.series;
      return series.benchmark == task.head.name && series.lane == task.head_arm->listing.lane;
    });
  });
}

std::vector<Finding> mark_edited(std::span<Verdict> verdicts, const EditedBenchmarks& edited) {
  const bool has_same_files = edited.own_files_reason.empty();
  std::set<std::string> files, benchmarks;
  for (Verdict& verdict : verdicts) {
    const auto found = edited.files.find(verdict.series.benchmark);
    if (found == edited.files.end() || is_unchecked_figure(verdict)) continue;
    const char* how = has_same_files ? "both versions ran the new one" : "each version ran its own";
    if (runs_unchanged_code(verdict)) {
      if (!has_same_files) continue;  // The edit doesn't reach this benchmark after all.
      how = "the code under test is unchanged";
      // Unchanged benchmarks have no row, but this one needs one.
      verdict.unmeasured = Unmeasured::none;
      verdict.change = verdict.lo = verdict.hi = std::nullopt;
      verdict.note = {};
    }
    verdict.note =
        Note(Reason::edited_benchmark, fmt::format("edited in {}: {}", fmt::join(found->second, ", "), how)) +
        verdict.note;
    files.insert(found->second.begin(), found->second.end());
    benchmarks.insert(found->first);
  }
  if (benchmarks.empty()) return {};
  for (Verdict& verdict : verdicts) verdict.is_edited = benchmarks.contains(verdict.series.benchmark);
  const std::string others = benchmarks.size() == 1 ? "" : fmt::format(" and {} more", benchmarks.size() - 1);
  Finding finding = benchmarks_are_edited(*benchmarks.begin() + others, fmt::format("{}", fmt::join(files, ", ")),
                                          has_same_files ? "both versions were judged with the new benchmark"
                                                         : "each version ran its own; " + edited.own_files_reason);
  nlohmann::json facts = nlohmann::json::parse(finding.facts);
  facts["benchmarks"] = benchmarks;
  finding.facts = facts.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  return {finding};
}

}  // namespace harness
