// swarmperf computes these values from many sessions: points of a history, change points, regressions and scorecards.
// trend/ and targets/ compute them, and store/ keeps them. docs/team.md explains the terms.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

enum class ChangeKind { none, step, spike, drift, variance };
constexpr std::array<std::string_view, 5> words_of(ChangeKind) { return {"", "step", "spike", "drift", "variance"}; }

// What found a change.
enum class Finder { gate, trend };
constexpr std::array<std::string_view, 2> words_of(Finder) { return {"gate", "trend"}; }

enum class RegressionState { open, acknowledged, fixed, reopened };
constexpr std::array<std::string_view, 4> words_of(RegressionState) {
  return {"open", "acknowledged", "fixed", "reopened"};
}

enum class TargetStatus { met, missed, unsure, unmeasured, unmeasurable };
constexpr std::array<std::string_view, 5> words_of(TargetStatus) {
  return {"met", "missed", "unsure", "unmeasured", "unmeasurable"};
}

struct StoredSeries {
  std::int64_t id = 0;
  Series series;
};

// The values that one session adds to the history of a series.
struct Point {
  std::int64_t session = 0;
  std::int64_t started_ns = 0;
  Word<SessionState> state;
  std::string build, commit;
  std::optional<std::int64_t> commit_time_s;
  bool dirty = false;
  std::vector<double> launches;  // the median of each launch
};

// The newest failed launch of a benchmark that was measured alone.
struct FailedLaunch {
  std::string benchmark, impl, lane;
  std::int64_t session = 0;
  std::string commit, why;
};

struct ChangePoint {
  std::int64_t series = 0;
  Word<ChangeKind> kind;
  std::int64_t session = 0, lo_session = 0, hi_session = 0;
  std::optional<std::int64_t> end_session;
  std::string commit_before, commit_after;  // blame range
  double before = 0, after = 0;
  double change = 0;  // log ratio or difference, positive is worse
  double p = 1;
  std::int64_t points = 0;
  std::string reference;  // implementation whose times the values are divided by; "" if they're absolute
  std::int64_t cohort = 0;
  std::int64_t found_ns = 0;
};

// A series that a gate judged, or that `trend` examined.
struct Judged {
  std::int64_t series = 0;
  Word<Finder> by;
  std::int64_t session = 0;  // that of the gate, or the newest one that `trend` saw
  std::string commit;
};

// Records that `trend` examined a series up to this session.
struct TrendLook {
  std::int64_t series = 0, session = 0;
};

struct Regression {
  std::int64_t id = 0;
  std::int64_t series = 0;
  Word<RegressionState> state = RegressionState::open;
  Word<Finder> opened_by;
  std::int64_t session = 0;
  std::int64_t opened_ns = 0, changed_ns = 0;
  std::string commit_before, commit_after;
  double change = 0;
  std::string owner, note;
  Word<ChangeKind> kind = {};  // step or drift: why `trend` opened it, from its first event
  // Not stored, because they follow from the branch and the events:
  std::string reason = {};   // why it's accepted, if it is
  std::string culprit = {};  // the commit that a gate or `bisect` found, or ""
};

struct RegressionEvent {
  std::int64_t regression = 0;
  std::int64_t at_ns = 0;
  Word<RegressionState> state;
  std::optional<std::int64_t> session;
  std::string who, note;
};

struct Origin {
  std::int64_t session = 0;
  std::string commit;
  bool operator==(const Origin&) const = default;
};

struct BudgetResult {
  std::string budget, section;
  int tier = 1;
  std::string title, target;
  Word<TargetStatus> status = TargetStatus::unmeasured;
  std::optional<double> value, lo, hi;
  std::string unit, benchmark, note;
  // Not stored:
  std::optional<double> farthest;  // from the target, of all values that fit, even unproven ones: for the score
  std::vector<Origin> origins;     // of the value; two if it compares arms of two sessions
  std::string doubt;               // why it's unsure although its interval reaches the target, or ""
  // Why a missed target can't be reached here, such as "limited by memory: as fast as copying", or "". `note` begins
  // with it.
  std::string limited_by = {};
  std::string repeats = {};                        // the id of the equal target that counts instead of this one, or ""
  std::map<TargetStatus, std::size_t> cases = {};  // how many of its benchmarks have each status
  bool needs_more_cores = false;
};

struct MetricValue {
  std::string group, metric, unit;
  std::optional<double> value, score;
  std::string note;
};

struct ScorePart {
  std::string part;
  double weight = 0;
  std::optional<double> value;
  double lo = 0, hi = 100;  // bounds, whatever the unmeasured inputs turn out to be
  double measured = 0;      // the share of its inputs that were measured
  std::string grade;
};

struct Scorecard {
  std::int64_t id = 0;
  std::int64_t at_ns = 0;
  std::optional<std::int64_t> session;
  std::string build, commit;  // of that session, when read
  std::string machine_class, policy;
  std::vector<BudgetResult> budgets;
  std::vector<MetricValue> metrics;
  std::vector<ScorePart> scores;
};

}  // namespace harness
