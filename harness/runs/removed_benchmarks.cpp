// The part of BranchHistory that notices when a benchmark is gone, so that it doesn't count as slower for ever.
#include <algorithm>

#include "harness/runs/branch_history.h"

namespace harness {

const std::set<std::string>& BranchHistory::benchmarks_of(std::int64_t session) {
  const auto [known, is_new] = benchmarks_by_session_.try_emplace(session);
  for (const Launch& launch : is_new ? store_.launches(session) : std::vector<Launch>()) {
    known->second.insert(launch.benchmarks.begin(), launch.benchmarks.end());
    for (const Sample& sample : launch.samples) known->second.insert(sample.series.benchmark);
  }
  return known->second;
}

std::optional<std::int64_t> BranchHistory::removal_of(const StoredSeries& series, std::span<const Point> points) {
  const Point& last = points.back();
  if (!is_backfill(last.session)) return removal_from_imports(series, points);
  if (retired_.contains(configuration_of(series.id))) return last.session;
  const auto found = whole_runs_.find(runs_.at(last.session).configuration);
  if (found == whole_runs_.end()) return std::nullopt;
  WholeRun& run = found->second;
  if (run.time_s <= last.commit_time_s.value_or(run.time_s)) return std::nullopt;
  if (!run.benchmarks) {
    std::set<std::string>& names = run.benchmarks.emplace(benchmarks_of(run.session));
    for (const CodeIdentity& code : code_of(run.build)) names.insert(code.benchmark);
    // A suite that couldn't be listed may still have the benchmark.
    const auto is_about_suite = [](const Finding& finding) { return finding.code != edited_benchmark_code; };
    if (std::ranges::any_of(store_.findings(run.session), is_about_suite)) names.clear();
  }
  if (run.benchmarks->empty() || run.benchmarks->contains(series.series.benchmark)) return std::nullopt;
  return run.session;
}

// A file doesn't say whether it has the whole suite, and some benchmarks only run now and then. So a benchmark must be
// missing for longer than it ever was before, from runs that come from its source.
std::optional<std::int64_t> BranchHistory::removal_from_imports(const StoredSeries& series,
                                                                std::span<const Point> points) {
  constexpr std::size_t min_missing_runs = 3, max_searched_runs = 500;
  const auto last = std::ranges::find(imports_.rbegin(), imports_.rend(), points.back().session);
  if (last == imports_.rend()) return std::nullopt;
  const Run& source = runs_.at(*last);
  std::set<std::int64_t> own;
  for (const Point& point : points) own.insert(point.session);
  std::size_t gap = 0, longest_gap = 0;
  bool has_begun = false;
  std::vector<std::int64_t> later;
  for (auto session = imports_.begin(); session != imports_.end(); ++session) {
    const Run& run = runs_.at(*session);
    if (run.configuration != source.configuration) continue;
    if (session >= last.base()) {
      later.push_back(*session);
    } else if (own.contains(*session)) {
      longest_gap = std::max(longest_gap, std::exchange(gap, 0));
      has_begun = true;
    } else {
      gap += has_begun ? 1 : 0;
    }
  }
  const std::size_t needed = std::max(min_missing_runs, 2 * longest_gap);
  if (later.size() < needed) return std::nullopt;
  const std::set<std::string>& neighbours = benchmarks_of(*last);
  std::vector<std::int64_t> without_it;
  for (const std::int64_t session : std::span(later).first(std::min(later.size(), needed + max_searched_runs))) {
    const std::set<std::string>& names = benchmarks_of(session);
    const bool is_same_machine = runs_.at(session).machine == source.machine;
    if (names.contains(series.series.benchmark)) return std::nullopt;  // It failed, or runs on another machine now.
    if ((!source.file.empty() && runs_.at(session).file == source.file) ||
        (is_same_machine &&
         std::ranges::any_of(names, [&](const std::string& name) { return neighbours.contains(name); })))
      without_it.push_back(session);
    if (without_it.size() == needed) return without_it[0];
  }
  return std::nullopt;
}

}  // namespace harness
