#include "harness/trend/life.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>

#include "harness/stats/summary.h"
#include "harness/trend/recoveries.h"

namespace trend {
namespace {

using harness::ChangePoint;
using harness::Regression;
using harness::RegressionEvent;
using harness::RegressionState;

bool stands(const Regression& r) { return r.state != RegressionState::fixed; }

// Whether a level is so much worse that it counts. A count of 0 has a tolerance of 0.
bool is_worse(double by, double tolerance) { return by > 0 && by >= tolerance; }

Turn turn(Regression r, RegressionState state, std::int64_t session, std::int64_t now_ns, const std::string& who,
          const std::string& note) {
  r.state = state;
  r.changed_ns = now_ns;
  return {r, {r.id, now_ns, state, session, who, note}};
}

using Ranks = std::map<std::int64_t, std::size_t>;  // of sessions, oldest first

// The same one: a step in whose interval its first session lies or whose blame range ends at the same commit. A drift
// has the whole history for both; it is the one that a drift opened.
bool is_of(const Regression& r, const ChangePoint& c, const Ranks& rank) {
  if (c.kind == harness::ChangeKind::drift || r.kind == harness::ChangeKind::drift) return c.kind == r.kind;
  const auto at = rank.find(r.session), lo = rank.find(c.lo_session), hi = rank.find(c.hi_session);
  const bool inside =
      at != rank.end() && lo != rank.end() && hi != rank.end() && at->second >= lo->second && at->second <= hi->second;
  return r.session == c.session || inside || (!c.commit_after.empty() && r.commit_after == c.commit_after);
}

// Whether points that came since outvote what opened it: no lasting change is seen there any more, and later ones do
// not make up for it.
bool is_gone(const Regression& r, std::span<const ChangePoint> lasting, const Ranks& rank, double tolerance) {
  if (!stands(r) || r.opened_by != harness::Finder::trend || !rank.contains(r.session)) return false;
  double since = 0;
  for (const ChangePoint& c : lasting) {
    if (c.change > 0 && is_of(r, c, rank)) return false;
    const auto at = rank.find(c.kind == harness::ChangeKind::drift ? c.end_session.value_or(c.session) : c.session);
    if (at != rank.end() && at->second > rank.at(r.session)) since += c.change;
  }
  return !is_worse(since, tolerance);
}

// Whether the newest points are as bad as when it was opened, though no change is seen there: a rule that needs more
// points than another one, or a single odd run, ends no slowdown.
bool is_still_up(std::size_t since, std::span<const double> levels, double tolerance) {
  constexpr std::size_t most_before = 10, most_after = 5;
  std::vector<double> before, after;
  for (std::size_t i = std::min(since, levels.size()); i > 0 && before.size() < most_before; --i) {
    if (std::isfinite(levels[i - 1])) before.push_back(levels[i - 1]);
  }
  for (std::size_t i = levels.size(); i > since && after.size() < most_after; --i) {
    if (std::isfinite(levels[i - 1])) after.push_back(levels[i - 1]);
  }
  if (before.empty() || after.empty()) return false;
  return is_worse(stats::median(after) - stats::median(before), tolerance);
}

}  // namespace

std::vector<Turn> after_trend(std::span<const Regression> known, std::span<const ChangePoint> changes,
                              std::span<const std::int64_t> order, double tolerance, std::int64_t now_ns,
                              std::span<const double> levels) {
  std::vector<Turn> out;
  Ranks rank;
  for (std::size_t i = 0; i < order.size(); ++i) rank[order[i]] = i;
  std::vector<ChangePoint> lasting;
  for (const ChangePoint& c : changes) {
    if (c.kind == harness::ChangeKind::step || c.kind == harness::ChangeKind::drift) lasting.push_back(c);
  }
  const std::vector<Recovery> recoveries = recoveries_of(lasting);
  for (std::size_t k = 0; k < lasting.size(); ++k) {
    const ChangePoint& c = lasting[k];
    if (c.change <= 0) continue;
    const auto found = std::find_if(known.begin(), known.end(), [&](const Regression& r) { return is_of(r, c, rank); });
    const auto [left, better] = recoveries[k];
    // A slowdown that is told a little smaller than when it was opened is not over; something has to have become
    // faster.
    if (found != known.end() && stands(*found) && better != nullptr && !is_worse(left, tolerance)) {
      out.push_back(turn(*found, RegressionState::fixed, better->session, now_ns, "trend", "the level is back"));
      continue;
    }
    if (c.change < tolerance) continue;
    if (found == known.end()) {
      if (!is_worse(left, tolerance)) continue;  // over before anybody saw it
      Regression r;
      r.series = c.series;
      r.opened_by = harness::Finder::trend;
      r.session = c.session;
      r.opened_ns = now_ns;
      r.commit_before = c.commit_before;
      r.commit_after = c.commit_after;
      r.change = c.change;
      r.kind = c.kind;
      out.push_back(turn(r, RegressionState::open, c.session, now_ns, "trend", c.kind));
    } else if (!stands(*found) && is_worse(left, tolerance)) {
      out.push_back(turn(*found, RegressionState::reopened, order.empty() ? c.session : order.back(), now_ns, "trend",
                         "the level is up again"));
    }
  }
  for (const Regression& r : known) {
    if (is_gone(r, lasting, rank, tolerance) && !is_still_up(rank.at(r.session), levels, tolerance))
      out.push_back(
          turn(r, RegressionState::fixed, order.back(), now_ns, "trend", "later runs no longer show a lasting change"));
  }
  return out;
}

std::vector<Turn> after_removal(std::span<const Regression> known, std::int64_t session, std::int64_t now_ns) {
  std::vector<Turn> out;
  for (const Regression& r : known) {
    if (stands(r))
      out.push_back(turn(r, RegressionState::fixed, session, now_ns, "trend", "the benchmark was removed"));
  }
  return out;
}

std::optional<Turn> after_gate(std::span<const Regression> known, std::int64_t series, const harness::Session& session,
                               const harness::Verdict& v, std::int64_t now_ns) {
  const std::string base = session.base ? session.base->commit : "", head = session.head ? session.head->commit : "";
  const auto last = std::find_if(known.rbegin(), known.rend(), [&](const Regression& r) {
    return r.series == series && r.opened_by == harness::Finder::gate && r.commit_before == base;
  });
  if (v.verdict == harness::VerdictKind::slower && v.confirmed.value_or(false)) {
    const RegressionState state = v.accepted.empty() ? RegressionState::open : RegressionState::acknowledged;
    if (last == known.rend()) {
      Regression r;
      r.series = series;
      r.opened_by = harness::Finder::gate;
      r.session = session.id;
      r.opened_ns = now_ns;
      r.commit_before = base;
      r.commit_after = head;
      r.change = v.change.value_or(std::numeric_limits<double>::infinity());  // from nothing
      return turn(r, state, session.id, now_ns, "gate", v.accepted);
    }
    Regression r = *last;
    r.commit_after = head;
    r.change = v.change.value_or(r.change);
    const bool is_open = state == RegressionState::open;
    if (!stands(r)) return turn(r, is_open ? RegressionState::reopened : state, session.id, now_ns, "gate", v.accepted);
    if (!is_open && r.state != state) return turn(r, state, session.id, now_ns, "gate", v.accepted);
    if (is_open && r.state == RegressionState::acknowledged)
      return turn(r, RegressionState::reopened, session.id, now_ns, "gate", "it is no longer accepted");
    return std::nullopt;
  }
  if ((v.verdict == harness::VerdictKind::same || v.verdict == harness::VerdictKind::faster) && last != known.rend() &&
      stands(*last))
    return turn(*last, RegressionState::fixed, session.id, now_ns, "gate",
                "judged " + v.verdict + " against the same base");
  return std::nullopt;
}

}  // namespace trend
