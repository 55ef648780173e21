#include "harness/trend/scan.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <thread>

#include "harness/config/config.h"
#include "harness/config/policy.h"
#include "harness/git/commits.h"
#include "harness/git/trailers.h"
#include "harness/model/notices.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/process/untimed.h"
#include "harness/runs/branch_history.h"
#include "harness/runs/same_machine.h"
#include "harness/stats/contrast.h"
#include "harness/stats/summary.h"
#include "harness/store/code_history.h"
#include "harness/store/liveness.h"
#include "harness/support/error.h"
#include "harness/text/metric_direction.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"
#include "harness/trend/accepted_steps.h"
#include "harness/trend/anchored_changes.h"
#include "harness/trend/known_noise.h"
#include "harness/trend/located.h"
#include "harness/trend/metric_steps.h"
#include "harness/trend/recoveries.h"
#include "harness/trend/sensitivity.h"

namespace trend {
namespace {

using namespace harness;

constexpr Notice<std::string> unlinked_point{
    "H606", "commit {} couldn't be compared with an earlier one, so a change at that commit doesn't show", {"commit"}};

constexpr Notice<std::size_t> runs_are_left_out{
    "H607", "runs without pairs that follow the ratios of backfill are left out of their lines: {}", {"runs"}};

bool is_requested(const ScanRequest& request, const Series& s) {
  const auto& lanes = request.lanes;
  return ((s.primary && !is_untimed(s)) || request.secondary ||
          (request.declared && s.judged && is_secondary_metric(s))) &&
         (s.mode == Mode::time || s.mode == Mode::insn) && request.filter.matches(s.benchmark) &&
         std::find(request.impls.begin(), request.impls.end(), s.impl) != request.impls.end() &&
         (lanes.empty() || std::any_of(lanes.begin(), lanes.end(), [&](const std::string& glob) {
            return glob_matches(glob, plain_lane(s.lane));
          }));
}

// Adds a finding for each problem that makes a history unreliable.
void check_history(const SeriesHistory& h, std::vector<Finding>& out) {
  const std::string name = name_with_metric(h.stored.series) + " " + h.stored.series.lane;
  std::size_t non_finite = 0;
  for (const double v : h.values) non_finite += !std::isfinite(v);
  if (non_finite > 0) out.push_back(notices::not_finite(name, non_finite, h.values.size()));
  for (std::size_t i = 0; h.anchored && i < h.points.size(); ++i) {
    const std::optional<AnchoredPoint>& point = h.anchored->points[i];
    if (point && point->is_unlinked) out.push_back(unlinked_point(name, short_commit(h.points[i].commit)));
  }
  std::vector<const Point*> by_id;
  for (const Point& p : h.points) by_id.push_back(&p);
  std::sort(by_id.begin(), by_id.end(), [](const Point* l, const Point* r) { return l->session < r->session; });
  for (std::size_t i = 1; i < by_id.size(); ++i) {
    if (by_id[i]->started_ns >= by_id[i - 1]->started_ns || !by_id[i]->commit.empty()) continue;
    out.push_back(notices::clock_went_back(name, by_id[i]->session, by_id[i - 1]->session));
    break;
  }
}

// A step between two points may have been traced to one of the commits between them.
void narrow_to_known_commits(std::vector<ChangePoint>& changes, const SeriesHistory& h, const BranchLine& line) {
  for (ChangePoint& c : changes) {
    const std::optional<Cause> cause =
        c.kind == ChangeKind::step ? cause_of({.history = &h, .session = c.session}) : std::nullopt;
    const std::optional<std::size_t> position =
        cause && cause->commit ? line.position_of(cause->commit->id) : std::nullopt;
    if (!position || *position == 0) continue;
    c.commit_before = line.commits()[*position - 1].id;
    c.commit_after = line.commits()[*position].id;
  }
}

// A regression that `trend` closed may be reopened. A regression that a person closed stays closed, and a later change
// becomes a new regression. Events that a person created have no session.
bool is_closed_by_a_person(History& history, const Regression& r) {
  const std::vector<RegressionEvent> events = history.events(r.id);
  // Assigning an owner afterwards adds another event with the same state.
  const auto last_unfixed =
      std::find_if(events.rbegin(), events.rend(), [](const auto& e) { return e.state != RegressionState::fixed; });
  return last_unfixed != events.rbegin() && !last_unfixed.base()->session;
}

// Returns the values on the same scale as the changes, with larger meaning worse.
std::vector<double> values_on_change_scale(const SeriesHistory& h) {
  const Series& s = h.stored.series;
  const bool is_ratio =
      has_ratios(s.kind) && std::all_of(h.values.begin(), h.values.end(), [](double v) { return v > 0; });
  std::vector<double> out;
  for (const double v : h.values) out.push_back((s.better == Better::more ? -1 : 1) * (is_ratio ? std::log(v) : v));
  return out;
}

// Returns the median of the newest runs. The tolerance of a count is a fraction of this level.
double newest_level(const SeriesHistory& h) {
  constexpr std::size_t runs = 5;
  std::vector<double> newest;
  for (auto value = h.values.rbegin(); value != h.values.rend() && newest.size() < runs; ++value) {
    if (std::isfinite(*value)) newest.push_back(*value);
  }
  return newest.empty() ? 0 : stats::median(newest);
}

// A plain run has other compiler flags than a backfill, and may be of an old build.
void drop_plain_runs(SeriesHistory& h, const BranchHistory& branch) {
  const auto is_backfill = [&](const Point& p) { return branch.is_backfill(p.session); };
  if (std::ranges::count_if(h.points, is_backfill) < 2) return;
  const std::ptrdiff_t first = std::ranges::find_if(h.points, is_backfill) - h.points.begin();
  for (std::ptrdiff_t i = std::ssize(h.points); i-- > first;) {
    if (is_backfill(h.points.begin()[i])) continue;
    h.points.erase(h.points.begin() + i);
    h.values.erase(h.values.begin() + i);
  }
}

void note_runs_left_out(ScanResult& scan) {
  std::set<std::int64_t> left_out;
  for (const SeriesHistory& h : scan.histories) {
    if (!h.anchored) continue;
    std::set<std::string> commits;
    for (const Point& p : h.points) commits.insert(p.commit);
    for (const SeriesHistory& measured : h.anchored->absolute) {
      if (measured.stored.series.machine_class != h.stored.series.machine_class) continue;
      for (const Point& p : measured.points) {
        if (!commits.contains(p.commit)) left_out.insert(p.session);
      }
    }
  }
  if (!left_out.empty()) scan.findings.push_back(runs_are_left_out("", left_out.size()));
}

// Returns whether a backfill has looked for this metric's steps in pairs. Its values move with the machine, so then
// only those steps count. No figure's step counts where the configuration changed.
bool drop_unconfirmed_changes(std::vector<Change>& changes, const SeriesHistory& h, const BranchHistory& branch,
                              const ScanRequest& request) {
  const Series& series = h.stored.series;
  if (!has_confirmed_steps_only(series)) return false;
  const bool needs_pairs =
      !series.primary && !series.exact && !request.secondary && branch.is_backfill(h.points[0].session);
  std::erase_if(changes, [&](const Change& c) {
    if (c.kind == Class::drift) return needs_pairs && series.kind == MetricKind::time;
    return needs_pairs ||
           (c.lo > 0 && !branch.have_one_configuration(h.points[c.lo - 1].session, h.points[c.hi].session));
  });
  return needs_pairs;
}

// Copied points have no noise, so any measured point among them looks like a spike. So does a short level that a
// confirmed step already explains.
void drop_false_spikes(std::vector<Change>& changes, double tolerance) {
  std::set<std::size_t> steps;
  for (const Change& c : changes) {
    if (c.kind == Class::step) steps.insert(c.position);
  }
  std::erase_if(changes, [&](const Change& c) {
    return c.kind == Class::spike && (std::abs(c.after - c.before) < tolerance * std::abs(c.before) ||
                                      steps.contains(c.position) || steps.contains(c.end));
  });
}

// A confirmed slowdown is listed as fixed even if it was over before anybody looked.
void add_fixed_slowdowns(std::span<const ChangePoint> changes, double limit, std::vector<Regression>& known,
                         std::vector<Turn>& turns) {
  const std::vector<Recovery> recoveries = recoveries_of(changes);
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const ChangePoint& c = changes[i];
    const auto is_it = [&](const Regression& r) { return r.session == c.session || r.commit_after == c.commit_after; };
    if (c.kind != ChangeKind::step || c.change < limit || recoveries[i].last == nullptr ||
        recoveries[i].remaining >= limit || std::ranges::any_of(known, is_it))
      continue;
    for (Turn& t : after_trend({}, {&c, 1}, {}, limit, now_ns(), {})) {
      t.regression.state = t.event.state = RegressionState::fixed;
      t.event.session = recoveries[i].last->session;
      t.event.note = "the level is back";
      known.push_back(t.regression);
      turns.push_back(std::move(t));
    }
  }
}

// Returns the requested histories. A merged history takes the id of the series that already has regressions.
std::vector<SeriesHistory> histories_of(const ScanRequest& request, History& history,
                                        const std::map<std::int64_t, std::vector<Regression>>& stored_regressions) {
  const std::vector<StoredSeries> all = history.series();
  const ImplementationIndex index(all);
  std::vector<SeriesHistory> found;
  for (const StoredSeries& s : all) {
    if (!is_requested(request, s.series)) continue;
    SeriesHistory h = history_of(history, s, index, request.reference);
    if (h.points.empty()) continue;
    if (const auto* branch = dynamic_cast<BranchHistory*>(&history); branch != nullptr && !s.series.primary)
      drop_plain_runs(h, *branch);
    h.stored.series = with_direction(std::move(h.stored.series));
    found.push_back(std::move(h));
  }
  found = join_by_anchors(join_machines(std::move(found)), history);
  for (SeriesHistory& h : found) {
    const auto with_regressions =
        std::find_if(h.parts.begin(), h.parts.end(), [&](std::int64_t id) { return stored_regressions.contains(id); });
    if (with_regressions != h.parts.end()) h.stored.id = *with_regressions;
  }
  return found;
}

struct Analysis {
  std::optional<double> noise;
  std::vector<Change> changes;
};

// Uses all cores, because searching for changes takes half of the time of a long history's scan.
std::vector<Analysis> analyse(std::span<const SeriesHistory> histories) {
  std::vector<Analysis> all(histories.size());
  const auto analyse_one = [&](std::size_t index, std::size_t /*core*/) {
    const SeriesHistory& h = histories[index];
    const std::optional<double> noise = h.anchored ? anchored_noise(*h.anchored) : known_noise(h);
    return Analysis{noise, h.anchored ? find_anchored_changes(h.values, *h.anchored) : find_changes(h.values, noise)};
  };
  const std::size_t cores = std::min<std::size_t>(std::max(std::thread::hardware_concurrency(), 1U), all.size());
  parallel_for_each<Analysis>(
      all.size(), cores, [] { return true; }, analyse_one,
      [&](std::size_t index, Analysis analysis) { all[index] = std::move(analysis); });
  return all;
}

}  // namespace

ScanResult scan_histories(const ScanRequest& request, History& history) {
  ScanResult out;
  std::map<std::int64_t, std::vector<Regression>> stored_regressions;  // by series
  for (Regression& r : history.regressions()) stored_regressions[r.series].push_back(std::move(r));
  const std::int64_t now = now_ns();
  auto* const branch = dynamic_cast<BranchHistory*>(&history);
  std::vector<SeriesHistory> histories = histories_of(request, history, stored_regressions);
  std::vector<Analysis> analyses = analyse(histories);
  const bool has_metrics =
      std::ranges::any_of(histories, [](const SeriesHistory& h) { return has_confirmed_steps_only(h.stored.series); });
  const auto comparisons =
      branch != nullptr && has_metrics ? branch->history_comparisons() : std::vector<HistoryComparison>();
  for (std::size_t index = 0; index < histories.size(); ++index) {
    SeriesHistory& h = histories[index];
    auto& [noise, found] = analyses[index];
    const bool needs_pairs = !comparisons.empty() && drop_unconfirmed_changes(found, h, *branch, request);
    const bool has_confirmed_step =
        h.anchored ? !h.anchored->steps.empty() : add_confirmed_metric_steps(h, comparisons, found) > 0;
    if (h.anchored || has_confirmed_step) drop_false_spikes(found, request.tolerance);
    const StoredSeries& s = h.stored;
    const bool has_direction = direction_of(s.series).has_value();
    check_history(h, out.findings);
    const bool is_short = h.points.size() < fewest_points && !has_confirmed_step;
    out.short_ones += is_short;
    // Pairs would have confirmed a large step among ratios, however noisy they are.
    const bool ends_with_ratio = h.anchored && h.anchored->points.back();
    const std::vector<std::string> codes = code_hashes_of(history, h);
    const bool has_one_code = !codes[0].empty() && std::ranges::count(codes, codes[0]) == std::ssize(codes);
    if (has_direction && !ends_with_ratio && !has_one_code && !needs_pairs && !has_confirmed_step) {
      if (ends_far_off(h.values, s.series.better == Better::more, found)) {
        out.far_off.insert(s.series.benchmark);
      } else if (could_miss_large_change(h.values, noise, found)) {
        out.noisy.insert(s.series.benchmark);
      }
    }
    std::vector<ChangePoint> changes = located(found, s, h.points, codes);
    if (branch != nullptr) narrow_to_known_commits(changes, h, branch->line());
    std::vector<std::int64_t> order;
    for (const Point& p : h.points) order.push_back(p.session);
    const double limit = stats::tolerance_on_scale(request.tolerance, s.series.kind, newest_level(h));
    if (is_short) order.clear();  // too short to detect anything, so no regression changes state
    std::vector<Regression> series_regressions;
    for (const std::int64_t part : h.parts) {
      for (Regression& r : stored_regressions[part]) {
        r.series = s.id;
        series_regressions.push_back(std::move(r));
      }
    }
    // A counter of unknown direction has no regressions.
    const std::span<const ChangePoint> directed_changes(changes.data(), has_direction ? changes.size() : 0);
    const std::vector<double> levels = has_direction ? values_on_change_scale(h) : std::vector<double>();
    const std::optional<std::int64_t> removal =
        branch == nullptr ? std::nullopt : branch->removal_of(s, h.points.back());
    for (Turn& t : removal ? after_removal(series_regressions, *removal, now)
                           : after_trend(series_regressions, directed_changes, order, limit, now, levels)) {
      if (t.regression.id != 0 && is_closed_by_a_person(history, t.regression)) continue;
      std::erase_if(series_regressions, [&](const Regression& r) { return r.id != 0 && r.id == t.regression.id; });
      series_regressions.push_back(t.regression);
      out.turns.push_back(std::move(t));
    }
    if (has_confirmed_step) add_fixed_slowdowns(directed_changes, limit, series_regressions, out.turns);
    out.regressions.insert(out.regressions.end(), series_regressions.begin(), series_regressions.end());
    for (ChangePoint& c : changes) {
      c.reference = h.reference;
      c.found_ns = now;
      if (!c.commit_before.empty() && c.commit_before == c.commit_after && c.kind == ChangeKind::step)
        out.findings.push_back(notices::changed_without_code(name_with_metric(s.series) + " " + s.series.lane,
                                                             change_text(c.change, s.series, c.before),
                                                             short_commit(c.commit_after)));
      out.changes.push_back(std::move(c));
    }
    out.histories.push_back(std::move(h));
  }
  if (branch != nullptr) branch->merge_nested(out.regressions);
  note_runs_left_out(out);
  std::map<std::int64_t, const Point*> by_session;
  for (const SeriesHistory& h : out.histories) {
    for (const Point& p : h.points) by_session.emplace(p.session, &p);
  }
  std::vector<std::pair<std::pair<std::int64_t, std::int64_t>, std::int64_t>> ordered_sessions;
  ordered_sessions.reserve(by_session.size());
  for (const auto& [id, p] : by_session)
    ordered_sessions.push_back(
        {{p->commit_time_s ? *p->commit_time_s * 1'000'000'000 : p->started_ns, p->started_ns}, id});
  std::sort(ordered_sessions.begin(), ordered_sessions.end());
  std::map<std::int64_t, std::size_t> positions;
  std::map<std::string, std::size_t> commit_positions;
  for (const auto& [time, id] : ordered_sessions) {
    const Point& point = *by_session.at(id);
    const std::size_t next = positions.size();
    const bool has_commit = !point.commit.empty() && !point.dirty;
    positions[id] = has_commit ? commit_positions.try_emplace(point.commit, next).first->second : next;
  }
  number_cohorts(out.changes, positions);
  out.newest = ordered_sessions.empty() ? 0 : ordered_sessions.back().second;
  return out;
}

void find_rewritten(ScanResult& scan, const std::string& project) {
  std::set<std::string> blamed_commits;
  for (const ChangePoint& c : scan.changes) {
    blamed_commits.insert(c.commit_before);
    blamed_commits.insert(c.commit_after);
  }
  blamed_commits.erase("");
  const std::set<std::string> missing_commits = unreachable(project, blamed_commits);
  if (!missing_commits.empty())
    scan.findings.push_back(notices::unknown_commits(short_commit(*missing_commits.begin()), missing_commits.size(),
                                                     blamed_commits.size()));
}

void accept_by_trailers(ScanResult& scan, const std::string& project) {
  try {
    const auto config = project.empty() ? std::nullopt : read_config(project, WithoutSuites::accepted);
    if (!config || !config->policy.accepts_trailers) return;
  } catch (const Error&) {
    return;  // A mistake in bench.toml needn't hide the history.
  }
  for (Turn& t : scan.turns) {
    Regression& opened = t.regression;
    if (opened.id != 0 || opened.state != RegressionState::open) continue;
    const auto history = std::ranges::find(scan.histories, opened.series, [](auto& h) { return h.stored.id; });
    if (history == scan.histories.end() || !history->stored.series.primary || !has_ratios(history->stored.series.kind))
      continue;
    for (const Trailer& trailer : trailers_between(project, opened.commit_before, opened.commit_after)) {
      if (trailer.reason.empty() || !glob_matches(trailer.benchmarks, history->stored.series.benchmark) ||
          std::expm1(opened.change) > trailer.limit)
        continue;
      t.event.state = opened.state = RegressionState::acknowledged;
      t.event.note = opened.note = "accepted " + Acceptance{trailer.author, "", trailer.limit, trailer.reason}.text();
    }
    for (Regression& r : scan.regressions) {
      if (r.id == 0 && r.series == opened.series && r.session == opened.session) r = opened;
    }
  }
}

ScanResult scan_project(ScanRequest request, BranchHistory& history, const std::string& project) {
  request.declared = gates_declared_metrics(project);
  ScanResult scan = scan_histories(request, history);
  accept_by_trailers(scan, project);
  accept_by_files(scan, project, history.line());
  return scan;
}

void store(ScanResult& scan, History& history) {
  std::vector<std::int64_t> ids;
  for (const SeriesHistory& h : scan.histories) ids.insert(ids.end(), h.parts.begin(), h.parts.end());
  history.replace(ids, scan.changes);
  std::vector<TrendLook> scan_records;
  for (const SeriesHistory& h : scan.histories) {
    if (h.points.size() < fewest_points) continue;
    const auto newest = std::max_element(h.points.begin(), h.points.end(),
                                         [](const Point& l, const Point& r) { return l.session < r.session; });
    scan_records.push_back({h.stored.id, newest->session});
  }
  history.trend_looked(scan_records, now_ns());
  for (Turn& t : scan.turns) {
    const bool is_new = t.regression.id == 0;
    t.regression.id = history.save(t.regression, t.event);
    const auto unsaved = std::find_if(scan.regressions.begin(), scan.regressions.end(), [&](const Regression& r) {
      return is_new && r.id == 0 && r.series == t.regression.series && r.session == t.regression.session;
    });
    if (unsaved != scan.regressions.end()) unsaved->id = t.regression.id;
  }
}

}  // namespace trend
