// Absolute performance targets of a project (baselines/targets.toml), each with the benchmark and metric that measures
// it, and what the store's newest measurements say of them. docs/bench-toml.md#targets and baselines/README.md describe
// file and formulas.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/model/history.h"

namespace budget {

// "< 50 ms", ">= 6x", "70..85 %": bounds in base units; one may be absent.
struct Target {
  std::optional<double> lo, hi;
  std::string unit;  // base unit: s, B, 1, share, x, 1/s, B/s, B/h, or a suite's own
  std::string text;  // as written
};
// A plain number has the unit 1. Throws Error(usage) if there's no number or relation, or if the range is empty.
Target parse_target(const std::string& text, const std::string& what);

struct Budget {
  std::string id, section, title, definition, method, group;
  std::vector<std::string> strategy;  // capability ids
  int tier = 2;                       // 1 must, 2 should, 3 information
  Target target;
  // What measures it: benchmarks by glob (the worst counts), lanes by globs ("native/*, !native/scalar"; "" and what
  // only leaves lanes out: all others), a metric ("": the primary one).
  std::string benchmark, lane, impl = "own", metric;
  // "impl=naive", "lane=native/scalar", a parameter of the benchmark's name such as "threads=1", or several of them
  // with spaces between: the value is that arm's divided by ours. An arm is not compared with itself.
  std::string versus;
  std::string reduction_of;  // the same, and the value is the share that ours saves: an ablation
  // The same, and the value is the share by which the two differ, whichever is larger; of a target that is a lower
  // bound, what is left of 1: how far they agree.
  std::string differs_from;
  std::string overhead_over;  // the same, and the value is the share that ours takes beyond that arm
  // "< 50 ms", another limit: the value is the share of it that is reached, 1 where ours takes no more.
  std::optional<Target> reach;
  // An arm that does nothing but what the machine limits, such as "impl=copy_limit": if the target is missed, the row
  // says what would be possible at most.
  std::string bound;
  int cores = 0;             // that the target takes
  std::string source;        // instead of a benchmark: launches_ok | open_regressions
  std::string missing;       // what is missing to measure it, where no benchmark does
  std::string unmeasurable;  // why it cannot be measured here
  // Words for the row if even `bound` misses the target: the resource ("memory"), and what that arm does ("copying").
  std::string limited_by = {}, bound_title = {};
  std::string caveat = {};       // what the value leaves out
  std::string contradicts = {};  // the id of a target that can't be reached together with this one
  std::string across =
      {};  // For a row of a line chart, this is the parameter on the x-axis; `section` names the chart.
};

// baselines/targets.toml from its text. Throws Error(usage): strict keys, line and column.
std::vector<Budget> parse_budgets(const std::string& text, const std::string& shown_as);
inline constexpr const char* targets_path = "baselines/targets.toml";
inline constexpr const char* budgets_path = "baselines/budgets.toml";  // the older name, which is read too

// One measured value with its 95 % interval.
struct Measured {
  double value = 0;
  std::optional<double> lo, hi;
  std::string benchmark, note;
  std::vector<harness::Origin> origins;
  std::string doubt;            // the newest try of what it is of failed, and how; "" where none did
  std::string bound;            // what the machine allows at most, where that was measured
  std::string limited_by = {};  // why the target can't be reached here, or ""
};

using ValuesByRound = std::map<std::int64_t, double>;

// Where values come from: the newest launches of a series (none: never measured on this machine class), and numbers
// that are not series.
struct Sources {
  std::vector<harness::StoredSeries> series;  // of one machine class
  std::function<std::optional<harness::Point>(std::int64_t series)> newest;
  std::function<std::optional<Measured>(const std::string& source)> other;
  harness::Origin newest_run;                   // what the scorecard is headed by; values of another say so
  std::vector<harness::FailedLaunch> failures;  // the newest of each benchmark, impl and lane
  // Returns the share of the cores' time that other programs used during this measurement. Without it: none.
  std::function<double(const harness::Series&, std::int64_t session)> others = {};
  int cores = 0;  // of the machine; 0: nobody knows
  // Returns the values that were measured as halves of pairs. Without it, the halves of a ratio count as independent.
  std::function<ValuesByRound(const harness::Series&, std::int64_t session)> pairs = {};
  std::vector<harness::FailedLaunch> skipped = {};  // by their suites, in the newest run
  // Returns by which fraction a series has differed from run to run, if enough runs show that.
  std::function<std::optional<double>(const harness::Series&)> run_noise = {};
};

harness::BudgetResult evaluate(const Budget& budget, const Sources& sources);

}  // namespace budget
