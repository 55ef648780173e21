#include "harness/compare/regression_tracker.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/runs/decisions.h"
#include "harness/runs/gate_findings.h"
#include "harness/stats/summary.h"
#include "harness/store/liveness.h"
#include "harness/support/error.h"
#include "harness/text/rate.h"
#include "harness/trend/life.h"

namespace harness {
namespace {

// Two branches may have one base, and the gate of one says nothing about the other.
std::vector<Regression> regressions_of_change(Store& store, const Session& gate) {
  std::vector<Regression> own = store.history().regressions();
  std::erase_if(own, [](const Regression& r) { return r.opened_by != Finder::gate; });
  if (own.empty()) return own;
  const std::vector<Session> sessions = store.sessions();
  const BranchLine no_line;
  ChangeTracker changes("", no_line);
  std::erase_if(own, [&](const Regression& r) {
    const auto first = std::ranges::lower_bound(sessions, r.session, {}, &Session::id);
    return first == sessions.end() || !is_same_change(*first, gate, changes);
  });
  for (Regression& r : own) r.commit_before = gate.base->commit;  // A history may have narrowed the range.
  return own;
}

}  // namespace

Regression regression_of(Store& store, std::int64_t id) {
  const std::vector<Regression> all = store.history().regressions();
  const auto found = std::find_if(all.begin(), all.end(), [id](const Regression& r) { return r.id == id; });
  if (found != all.end()) return *found;
  throw Error(Exit::usage, fmt::format("regression #{} does not exist; list them: swarmperf regressions", id));
}

double level_before(Store& store, History& history, const Regression& regression, const Series& series) {
  constexpr std::ptrdiff_t runs = 5;
  if (!is_rate(series.unit)) return 0;
  for (const Verdict& verdict : store.verdicts(regression.session)) {
    if (verdict.series.benchmark == series.benchmark && verdict.series.metric == series.metric)
      return verdict.base_median.value_or(0);
  }
  const std::vector<Point> points = history.points(regression.series);
  const auto first = std::ranges::find(points, regression.session, &Point::session);
  if (first == points.end() || first == points.begin()) return 0;
  std::vector<double> levels;
  for (auto point = first - std::min(runs, first - points.begin()); point != first; ++point)
    levels.push_back(stats::median(point->launches));
  return stats::median(levels);
}

std::vector<std::int64_t> record_cause(Store& store, const Series& series, const LineCommit& culprit,
                                       std::int64_t session, const std::string& project) {
  std::set<std::int64_t> series_ids;  // this series on every kind of machine
  for (const StoredSeries& s : store.history().series()) {
    if (s.series.benchmark == series.benchmark && s.series.lane == series.lane && s.series.metric == series.metric &&
        s.series.impl == series.impl)
      series_ids.insert(s.id);
  }
  std::vector<std::int64_t> updated;
  for (Regression r : store.history().regressions()) {
    if (r.state == RegressionState::fixed || !series_ids.contains(r.series) ||
        bisected_commit(store.history().events(r.id)) == culprit.id)
      continue;
    if (!is_between(project, r.commit_before, culprit.id, r.commit_after)) continue;
    r.note +=
        fmt::format("{}caused by {} \"{}\"", r.note.empty() ? "" : "; ", short_commit(culprit.id), culprit.subject);
    r.changed_ns = now_ns();
    store.history().save(r, {r.id, r.changed_ns, r.state, session, bisect_event_author, culprit.id});
    updated.push_back(r.id);
  }
  return updated;
}

void update_regressions(Store& store, const Session& session, std::span<const Verdict> verdicts) {
  if (session.head && session.head->dirty) return;  // Uncommitted files are on no branch.
  const std::vector<Regression> known = regressions_of_change(store, session);
  for (const Verdict& v : verdicts) {
    if (v.verdict != VerdictKind::slower && v.verdict != VerdictKind::same && v.verdict != VerdictKind::faster)
      continue;
    Series series = v.series;
    if (series.machine_class.empty()) series.machine_class = session.machine.machine_class;
    const auto transition = trend::after_gate(known, store.history().id_of(series), session, v, now_ns());
    if (transition) store.history().save(transition->regression, transition->event);
  }
}

}  // namespace harness
