// The comparisons that a history of ratios consists of (docs/trend.md). Each is an ordinary `ab` session whose parent
// is the run of its new version, and whose details name its role under "history", and the old commit under "against".
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/memory_metrics.h"
#include "harness/model/model.h"
#include "harness/model/ratio_version.h"

namespace harness {

enum class HistoryRole {
  point,       // a commit against its anchor
  link,        // the same, but more precise, because the commit becomes the next anchor
  step,        // a commit against the previous point, by the gate's rule
  kept_build,  // a run's build against the build of an earlier run
};
constexpr std::array<std::string_view, 4> words_of(HistoryRole) { return {"point", "link", "step", "kept build"}; }

inline bool has_anchored_ratio(const Series& series) {
  return series.primary && series.impl == own_impl && series.mode == Mode::time && series.kind == MetricKind::time &&
         series.better == Better::less && !series.exact;
}
// Other judged figures keep a line for each kind of machine (runs/metric_levels.h), and only confirmed steps count.
inline bool has_confirmed_steps_only(const Series& series) {
  const bool is_timed_figure = series.mode == Mode::time && (series.primary || is_secondary_metric(series));
  return !has_anchored_ratio(series) && series.judged && series.impl == own_impl &&
         (is_timed_figure || is_heap_metric(series));
}
// Identifies a benchmark's figure on every kind of machine, whichever clock measured it.
inline std::string ratio_key(const Series& series) {
  return series.benchmark + '\n' + series.lane + '\n' + std::to_string(ratio_version(series)) +
         (has_anchored_ratio(series) ? "" : " " + series.metric);
}

struct PairedRatio {
  Word<VerdictKind> verdict;
  double change = 0, lo = 0, hi = 0;  // as in a Verdict; 0 for a metric that rose from zero
  bool is_confirmed = false;
  bool runs_unchanged_code = false;  // A trial showed that, so there were no pairs.
  double base = 0;                   // the old version's value in those pairs
};

struct HistoryComparison {
  std::int64_t session = 0, run = 0;
  Word<HistoryRole> role;
  std::string base, head;                          // commits
  std::map<std::string, PairedRatio> ratios = {};  // by ratio_key(); benchmarks without a ratio are missing
  std::vector<Cause> causes = {};
  std::set<std::string> unfinished = {};  // the benchmarks that time ran out for
};

inline constexpr std::string_view edited_benchmark_code = "W134";

class AnchorHistory {
 public:
  virtual ~AnchorHistory() = default;

  // Returns the finished comparisons of commits, oldest first.
  virtual std::vector<HistoryComparison> history_comparisons() = 0;
  // Returns the commits that edited a benchmark, by the benchmark's name.
  virtual std::map<std::string, std::set<std::string>> editing_commits() = 0;
};

}  // namespace harness
