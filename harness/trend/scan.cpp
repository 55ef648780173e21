#include "harness/trend/scan.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>
#include <thread>

#include "harness/config/config.h"
#include "harness/config/policy.h"
#include "harness/gate/policy.h"
#include "harness/git/commits.h"
#include "harness/model/figure.h"
#include "harness/model/notices.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/process/protocol/untimed.h"
#include "harness/runs/branch_history.h"
#include "harness/runs/plain_runs.h"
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
#include "harness/trend/plain_run_splitter.h"
#include "harness/trend/regression_list.h"
#include "harness/trend/sensitivity.h"

namespace trend {
namespace {

using namespace harness;

constexpr Notice<std::string> unlinked_point{
    "H606", "commit {} couldn't be compared with an earlier one, so a change at that commit doesn't show", {"commit"}};

bool is_requested(const ScanRequest& request, const Series& s) {
  const auto& lanes = request.lanes;
  return ((s.primary && !is_untimed(s)) || request.secondary || is_heap_metric(s) ||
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

// Returns the values on the same scale as the changes, with larger meaning worse.
std::vector<double> values_on_change_scale(const SeriesHistory& h) {
  const Series& s = h.stored.series;
  const bool is_ratio =
      Figure(s).is_ratio() && std::all_of(h.values.begin(), h.values.end(), [](double v) { return v > 0; });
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

// Returns whether a backfill has looked for this metric's steps in pairs. Its values move with the machine, so then
// only those steps count. No figure's step counts where the configuration changed.
bool drop_unconfirmed_changes(std::vector<Change>& changes, const SeriesHistory& h, const BranchHistory& branch,
                              const ScanRequest& request) {
  const Series& series = h.stored.series;
  if (!has_confirmed_steps_only(series)) return false;
  const bool needs_pairs = !series.primary && (!series.exact || is_heap_metric(series)) && !request.secondary &&
                           branch.is_backfill(h.points[0].session);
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

// Sizes can't tell equal slowdowns apart, so git decides which of them a speed-up reverts.
void mark_reverted_steps(std::vector<ChangePoint>& changes, ChangeTracker& tracker) {
  const auto range_of = [&](const ChangePoint& c) {
    return c.kind == ChangeKind::step ? range_on(tracker.line(), c.commit_before, c.commit_after) : std::nullopt;
  };
  for (auto slowdown = changes.begin(); slowdown != changes.end(); ++slowdown) {
    const std::optional<LineRange> own = slowdown->change > 0 ? range_of(*slowdown) : std::nullopt;
    for (auto speed_up = slowdown; own && speed_up != changes.end() && !slowdown->end_session; ++speed_up) {
      const std::optional<LineRange> range = speed_up->change < 0 ? range_of(*speed_up) : std::nullopt;
      if (!range) continue;
      const std::size_t revert = tracker.revert_of(*own).value_or(0);
      // If only a part was taken back, the speed-up has to show that this part had the whole cost.
      constexpr double min_share = 0.8;
      if ((range->before < revert && revert <= range->after) ||
          (-speed_up->change >= min_share * slowdown->change && tracker.restores_a_file(*own, *range)))
        slowdown->end_session = speed_up->session;
    }
  }
}

// The gate's tolerance only applies if it's stricter, so that a history shows at least what a gate would stop.
double tolerance_for(const SeriesHistory& h, const ScanRequest& request) {
  if (!request.policy || h.stored.series.exact) return request.tolerance;
  Series series = h.stored.series;
  series.lane = plain_lane(series.lane);
  return std::min(request.tolerance, gate::tolerance_of(*request.policy, series, h.values).share);
}

// Returns the requested histories. A merged history takes the id of the series that already has regressions.
std::vector<SeriesHistory> histories_of(const ScanRequest& request, History& history,
                                        const std::vector<Regression>& regressions, std::vector<Finding>& findings) {
  const std::vector<StoredSeries> all = history.series();
  const ImplementationIndex index(all);
  std::vector<SeriesHistory> found;
  PlainRunSplitter plain_runs(history);
  for (const StoredSeries& s : all) {
    if (!is_requested(request, s.series)) continue;
    SeriesHistory h = history_of(history, s, index, request.reference);
    if (h.points.empty()) continue;
    h.stored.series = with_direction(std::move(h.stored.series));
    if (!has_anchored_ratio(s.series)) plain_runs.split(h);
    found.push_back(std::move(h));
  }
  found = join_by_anchors(join_machines(std::move(found)), history);
  plain_runs.finish(found, findings);
  std::set<std::int64_t> with_regressions;
  for (const Regression& r : regressions) {
    if (r.opened_by == Finder::trend) with_regressions.insert(r.series);
  }
  for (SeriesHistory& h : found) {
    const auto part = std::ranges::find_if(h.parts, [&](std::int64_t id) { return with_regressions.contains(id); });
    if (part != h.parts.end()) h.stored.id = *part | (h.stored.id & earlier_runs_bit);
  }
  return found;
}

struct Analysis {
  std::optional<double> noise;
  std::vector<Change> changes;
};

// Uses all cores, because searching for changes takes half of the time of a long history's scan.
std::vector<Analysis> analyse(std::span<const SeriesHistory> histories, const ScanResult& scan) {
  std::vector<Analysis> all(histories.size());
  const auto analyse_one = [&](std::size_t index, std::size_t /*core*/) {
    const SeriesHistory& h = histories[index];
    const std::optional<double> noise = h.anchored ? anchored_noise(*h.anchored) : known_noise(h);
    if (h.anchored) return Analysis{noise, find_anchored_changes(h.values, *h.anchored)};
    // Copied times say nothing about the noise. Counts are taken anew, and really are equal.
    const Series& series = h.stored.series;
    const bool is_timed = series.mode == Mode::time && series.kind == MetricKind::time && !series.exact;
    std::vector<double> measured = h.values;
    for (std::size_t i = 0; is_timed && i < measured.size(); ++i) {
      if (scan.series.at(h.stored.id).is_repeated[i]) measured[i] = std::numeric_limits<double>::quiet_NaN();
    }
    return Analysis{noise, find_changes(measured, noise)};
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
  std::vector<Regression> stored_regressions = history.regressions();
  std::vector<HistoryFacts> facts;
  const std::int64_t now = now_ns();
  auto* const branch = dynamic_cast<BranchHistory*>(&history);
  std::vector<SeriesHistory> histories = histories_of(request, history, stored_regressions, out.findings);
  std::vector<std::vector<std::string>> all_codes;
  for (const SeriesHistory& h : histories) {
    const std::vector<std::string>& codes = all_codes.emplace_back(code_hashes_of(history, h));
    const bool is_backfill = branch != nullptr && branch->is_backfill(h.points.back().session);
    const double tolerance = tolerance_for(h, request);
    out.series[h.stored.id] = {tolerance, stats::tolerance_on_scale(tolerance, h.stored.series.kind, newest_level(h)),
                               is_backfill ? repeated_points(h, codes) : std::vector<bool>(codes.size())};
  }
  std::vector<Analysis> analyses = analyse(histories, out);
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
    const std::vector<std::string>& codes = all_codes[index];
    const bool has_one_code = !codes[0].empty() && std::ranges::count(codes, codes[0]) == std::ssize(codes);
    const std::optional<std::int64_t> removal = branch == nullptr ? std::nullopt : branch->removal_of(s, h.points);
    const bool has_ended = removal || has_earlier_runs_only(h);
    if (has_direction && !has_ended && !ends_with_ratio && !has_one_code && !needs_pairs && !has_confirmed_step) {
      if (const auto change = far_off_end(h.values, s.series.better == Better::more, found)) {
        out.far_off.emplace(s.series.benchmark, *change);
      } else if (could_miss_large_change(h.values, noise, found)) {
        out.noisy.insert(s.series.benchmark);
      }
    }
    std::vector<ChangePoint> changes = located(found, s, h.points, codes);
    if (branch != nullptr) {
      narrow_to_known_commits(changes, h, branch->line());
      mark_reverted_steps(changes, branch->changes());
    }
    // A counter of unknown direction has no regressions.
    facts.push_back({has_direction ? changes : std::vector<ChangePoint>(),
                     has_direction ? values_on_change_scale(h) : std::vector<double>(), out.series.at(s.id).limit,
                     is_short, has_confirmed_step, removal});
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
  list_regressions(out, facts, std::move(stored_regressions), history);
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

std::vector<Regression> all_regressions(const ScanResult& scan) {
  std::vector<Regression> all = scan.regressions;
  all.insert(all.end(), scan.other_regressions.begin(), scan.other_regressions.end());
  std::ranges::stable_sort(all, {}, [](const Regression& r) { return std::pair(r.id == 0, r.id); });
  return all;
}

bool is_same_entry(const Regression& one, const Regression& other) {
  return one.id == other.id &&
         (one.id != 0 || (one.series == other.series && one.session == other.session && one.kind == other.kind));
}

ScanRequest project_request(const std::string& project) {
  ScanRequest request{.reference = "naive"};
  try {
    if (const auto config = project.empty() ? std::nullopt : read_config(project, WithoutSuites::accepted))
      request.policy = config->policy;
  } catch (const Error&) {
    // A mistake in bench.toml needn't hide the history.
  }
  return request;
}

ScanResult scan_project(ScanRequest request, BranchHistory& history, const std::string& project) {
  request.declared = gates_declared_metrics(project);
  ScanResult scan = scan_histories(request, history);
  apply_acceptances(scan, history, project);
  return scan;
}

ScanResult update_regressions(BranchHistory& history, const std::string& project) {
  ScanResult scan = scan_project(project_request(project), history, project);
  try {
    store(scan, history);
  } catch (const Error& error) {
    if (error.exit != Exit::store) throw;
  }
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
    const std::int64_t id = history.save(t.regression, t.event);
    for (std::vector<Regression>* regressions : {&scan.regressions, &scan.other_regressions}) {
      for (Regression& r : *regressions) {
        if (is_same_entry(r, t.regression)) r.id = id;
      }
    }
    t.regression.id = id;
  }
  auto* const branch = dynamic_cast<BranchHistory*>(&history);
  for (const Regression& r : all_regressions(scan)) {
    if (branch != nullptr && r.opened_by == Finder::gate) branch->mark_as_listed(r.id);
  }
}

}  // namespace trend
