#include "harness/compare/edited_benchmarks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/git/file_kinds.h"
#include "harness/model/notice.h"
#include "harness/versions/benchmark_edits.h"
#include "harness/versions/benchmark_files.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/unlisted_suites.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string> benchmarks_are_edited{
    "W134", "this change edits the benchmark itself, in {}; {}", {"files", "judged"}, Urgency::urgent};

// Both versions' benchmarks. The tasks point into the arms.
struct ListedVersions {
  std::vector<std::unique_ptr<Arm>> base_arms, head_arms;
  MatchedBenchmarks matched;

  ListedVersions(const Request& request, const VersionPair& sides, Launcher& launcher) {
    std::vector<UnlistedSuite> unlisted_in_base, unlisted_in_head;
    try {
      base_arms = arms_of(launcher, sides.base.suites, request.measuring.lanes, &unlisted_in_base);
      head_arms = arms_of(launcher, sides.head.suites, request.measuring.lanes, &unlisted_in_head);
      matched = match_listed(base_arms, unlisted_in_base, head_arms, unlisted_in_head, selection_of(request, sides));
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;  // The comparison reports other errors when it lists the suites.
    }
  }
};

void trace_edited(const Request& request, const VersionPair& sides, const std::vector<Task>& tasks, Tools& tools) {
  const std::size_t cores = tools.launcher.untimed_places().size();
  trace_briefly(sides, tasks, std::min(cores, request.measuring.cores.value_or(cores)), tools.listener);
}

// A trial shows which scripts and data a benchmark reads, but not what was compiled into it.
bool may_use(const Task& task, const BenchmarkEdit& edit, const VersionPair& sides) {
  if (is_compiled_source(edit.path)) return language_of(task.head_arm->suite.kind).is_linked;
  const Footprint& footprint = sides.head.footprints->of(*task.head_arm, task.head);
  if (!footprint.blind_spot.empty()) return true;
  const std::filesystem::path file = std::filesystem::path(task.head_arm->suite.folder) / edit.path;
  const bool is_built = is_source_code(file) && footprint.functions.empty();
  return is_built ||
         footprint.read.contains(file.lexically_normal().lexically_relative(sides.head.footprints->folders().root));
}

EditedBenchmarks edited_benchmarks(const std::vector<BenchmarkEdit>& edits, const std::vector<Task>& tasks,
                                   const VersionPair& sides) {
  EditedBenchmarks edited;
  for (const BenchmarkEdit& edit : edits) {
    std::vector<std::string> names;
    for (const Task& task : tasks) names.push_back(task.base.suite_name);
    names = benchmarks_altered_by(edit, names);
    for (const Task& task : tasks) {
      if (std::ranges::count(names, task.base.suite_name) > 0 && may_use(task, edit, sides))
        edited.files[task.base.name].insert(edit.path);
    }
  }
  return edited;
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
  const ListedVersions listed(request, *same, tools.launcher);
  trace_edited(request, *same, listed.matched.tasks, tools);
  for (const Task& task : tasks) {
    const auto found = std::ranges::find_if(listed.matched.tasks, [&](const Task& other) {
      return other.head.name == task.head.name || other.head.suite_name == task.head.suite_name;
    });
    if (found == listed.matched.tasks.end()) return std::nullopt;
    if (same->base.footprints->of(*found->base_arm, found->base).has_failed) return std::nullopt;
  }
  return same;
}

}  // namespace

ComparisonResult compare_despite_edits(const Request& request, const VersionPair& sides, Tools& tools,
                                       const ComparisonOptions& options, const CompareOnce& compare_once) {
  const bool is_plain_request = request.head_files.empty() && request.pair.empty();
  const std::vector<BenchmarkEdit> edits =
      is_plain_request ? find_benchmark_edits(sides) : std::vector<BenchmarkEdit>();
  if (std::ranges::none_of(edits, &BenchmarkEdit::alters_benchmarks)) return compare_once(request, sides, options, {});
  const ListedVersions listed(request, sides, tools.launcher);
  if (!std::ranges::all_of(edits, is_compiled_source, &BenchmarkEdit::path))
    trace_edited(request, sides, listed.matched.tasks, tools);
  EditedBenchmarks edited = edited_benchmarks(edits, listed.matched.tasks, sides);
  const auto compare_as_committed = [&](const ComparisonOptions& with, const char* reason) {
    edited.own_files_reason = reason;
    return compare_once(request, sides, with, edited);
  };
  if (edited.files.empty() || request.kind != SessionKind::gate)
    return compare_as_committed(options, "check that both do the same work");

  Request same_request = request;
  for (const BenchmarkEdit& edit : edits) same_request.head_files.push_back(edit.path);
  const std::optional<VersionPair> same = with_same_files(same_request, sides, listed.matched.tasks, tools);
  if (!same)
    return compare_as_committed(
        options, "the old code doesn't build or run with the new one, so check that both do the same work");
  if (std::ranges::any_of(edits, &BenchmarkEdit::may_alter_code_under_test)) {
    ComparisonOptions first = options;
    bool was_final = false;
    first.then = [&](ComparisonResult& result) {
      was_final = result.exits.front() != Exit::ok || same->is_one_build;
      if (was_final && options.then) options.then(result);
    };
    ComparisonResult result = compare_as_committed(first, "the edited lines may be code under test");
    if (was_final) return result;
    same_request.resume = false;
  }
  edited.own_files_reason.clear();
  edited.unmatched = listed.matched.unmatched;
  return compare_once(same_request, *same, options, edited);
}

void keep_unmatched(MatchedBenchmarks& matched, const EditedBenchmarks& edited) {
  if (!edited.unmatched) return;
  matched.unmatched = *edited.unmatched;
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
    if (found == edited.files.end()) continue;
    const char* how = has_same_files ? "both versions ran the new one" : "each version ran its own";
    if (runs_unchanged_code(verdict)) {
      if (!has_same_files) continue;  // The edit doesn't reach this benchmark after all.
      how = "the code under test is unchanged";
      // Unchanged benchmarks have no row, but this one needs one.
      verdict.unmeasured = Unmeasured::none;
      verdict.runs_unchanged_code = false;
      verdict.change = verdict.lo = verdict.hi = std::nullopt;
      verdict.note.clear();
    }
    verdict.note = fmt::format("edited in {}: {}{}{}", fmt::join(found->second, ", "), how,
                               verdict.note.empty() ? "" : "; ", verdict.note);
    files.insert(found->second.begin(), found->second.end());
    benchmarks.insert(found->first);
  }
  if (benchmarks.empty()) return {};
  const std::string others = benchmarks.size() == 1 ? "" : fmt::format(" and {} more", benchmarks.size() - 1);
  Finding finding = benchmarks_are_edited(*benchmarks.begin() + others, fmt::format("{}", fmt::join(files, ", ")),
                                          has_same_files ? "both versions were judged with the new benchmark"
                                                         : "each version ran its own; " + edited.own_files_reason);
  nlohmann::json facts = nlohmann::json::parse(finding.facts);
  facts["benchmarks"] = benchmarks;
  finding.facts = facts.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  return {finding};
}

bool is_edited(const Verdict& verdict, std::span<const Finding> findings) {
  return std::ranges::any_of(findings, [&](const Finding& finding) {
    if (finding.code != benchmarks_are_edited.code) return false;
    const auto names = nlohmann::json::parse(finding.facts).value("benchmarks", std::set<std::string>());
    return names.contains(verdict.series.benchmark);
  });
}

}  // namespace harness
