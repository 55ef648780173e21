#include "harness/record/anchor_measurement.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "harness/compare/comparison.h"
#include "harness/compare/edited_benchmarks.h"
#include "harness/gate/policy.h"
#include "harness/git/git.h"
#include "harness/model/platforms.h"
#include "harness/record/backfill_stored.h"
#include "harness/record/borrowed_benchmarks.h"
#include "harness/record/least_changes.h"
#include "harness/runs/anchored_history.h"
#include "harness/runs/branch_history.h"
#include "harness/runs/configuration.h"
#include "harness/runs/open_session.h"
#include "harness/runs/same_machine.h"
#include "harness/store/code_history.h"
#include "harness/versions/benchmark_edits.h"
#include "harness/versions/commit_version.h"

namespace harness {
namespace {

constexpr std::size_t point_pairs = 12, link_pairs = 24;
// Beyond this log ratio, the commits do such different work that their ratio may depend on the processor.
constexpr double max_distance_from_anchor = 0.4;
// A point is checked if it differs from the previous one by this fraction of the tolerance, because both are estimates.
constexpr double suspicious_fraction = 0.7;

Filter filter_of(const std::set<std::string>& names) {
  std::vector<std::string> patterns;
  for (const std::string& name : names) patterns.push_back("is:" + name);
  return Filter(patterns);
}

// The figures that look changed since the previous point. Only these get the pairs of a step.
struct Suspects {
  std::vector<Series> figures;

  Filter filter() const {
    std::set<std::string> names;
    for (const Series& figure : figures) names.insert(figure.benchmark);
    return filter_of(names);
  }
  bool has_benchmark(const std::string& name, const std::string& platform) const {
    return std::ranges::any_of(figures, [&](const Series& figure) { return belongs_to(figure, name, platform); });
  }
  bool has_figure(const Series& series) const {
    return std::ranges::any_of(figures, [&](const Series& figure) {
      return belongs_to(figure, series.benchmark, series.lane) &&
             (series.primary ? figure.primary : figure.metric == series.metric);
    });
  }
  // A machine with another instruction set may have measured the points, so only the platform's family counts.
  static bool belongs_to(const Series& figure, const std::string& name, const std::string& platform) {
    return figure.benchmark == name && platform_family(plain_lane(figure.lane)) == platform_family(platform);
  }
};

class AnchorMeasurement {
 public:
  AnchorMeasurement(const std::string& newest, const BackfillRequest& request, const std::string& asked, double limit_s,
                    Tools& tools)
      : request_(request),
        tools_(tools),
        line_(BranchLine::of("", newest)),
        end_(limit_s > 0 ? std::optional(after(tools.launcher, limit_s)) : std::nullopt) {
    std::map<std::string, Session> runs;
    std::set<std::int64_t> own_runs;
    for (Session& s : runs_of_request(tools.store, asked)) {
      if (s.state != SessionState::done) continue;
      own_runs.insert(s.id);
      runs.try_emplace(s.head->commit, s);
    }
    for (const HistoryComparison& c : dynamic_cast<AnchorHistory&>(tools.store.history()).history_comparisons()) {
      if (!own_runs.contains(c.run)) continue;
      remember(c.role, c.base, c.head, c.unfinished);
      // A commit that's far from its anchor, or that has a confirmed step, is the anchor of those after it.
      for (const auto& [key, ratio] : c.ratios) {
        const bool is_time = key.find(' ', key.rfind('\n')) == std::string::npos;
        const bool is_step = c.role == HistoryRole::step && ratio.is_confirmed && ratio.verdict != VerdictKind::same;
        if (is_step || (is_time && std::abs(ratio.change) > max_distance_from_anchor)) next_anchors_[c.head] = c.head;
      }
    }
    for (const BranchLine::Commit& commit : line_.commits()) {
      if (runs.contains(commit.id)) points_.push_back(std::move(runs.at(commit.id)));
    }
  }

  void measure_points(const std::set<std::string>& commits) {
    for (std::size_t i = 1; i < points_.size() && has_time(); ++i) {
      if (!commits.contains(commit_of(i))) continue;
      if (!next_anchors_.contains(commit_of(i))) {
        measure_point(i);
      } else if (const auto found = unfinished_.find(commit_of(i)); found != unfinished_.end()) {
        const UnfinishedPoint rest = found->second;
        compare_with(rest.base, i, rest.role, filter_of(rest.benchmarks));
        checked_steps_.erase({commit_of(i - 1), commit_of(i)});
      }
    }
  }

  std::vector<ComparisonResult> check_steps(const std::set<std::string>& commits) {
    const std::vector<SeriesHistory> histories = anchored_histories();
    std::vector<ComparisonResult> results;
    for (std::size_t i = 1; i < points_.size() && has_time(); ++i) {
      if (!commits.contains(commit_of(i))) continue;
      for (const auto& [last_point, names] : returned_benchmarks(histories, i)) {
        if (checked_steps_.contains({last_point, commit_of(i)})) continue;
        if (auto result = compare_with(last_point, i, HistoryRole::step, filter_of(names)))
          results.push_back(std::move(*result));
      }
      if (checked_steps_.contains({commit_of(i - 1), commit_of(i)})) continue;
      const Suspects times{jumps_at(histories, i)};
      Suspects suspects{metric_jumps_at(histories, i)};
      suspects.figures.insert(suspects.figures.end(), times.figures.begin(), times.figures.end());
      if (suspects.figures.empty()) continue;
      std::optional<ComparisonResult> result = compare_with(
          commit_of(i - 1), i, HistoryRole::step, suspects.filter(),
          {.skips_benchmark = [&](const auto&... benchmark) { return !suspects.has_benchmark(benchmark...); },
           .skips_figure = [&](const Series& figure) { return !suspects.has_figure(figure); }},
          suspects);
      if (!result) continue;
      const bool is_refuted = std::ranges::any_of(result->verdicts, [&](const Verdict& v) {
        return v.verdict == VerdictKind::same && times.has_figure(v.series);
      });
      // The new machine sees another ratio to the anchor, so later points need an anchor that's closer.
      if (is_refuted && points_[i].machine.machine_class != points_[i - 1].machine.machine_class)
        link(commit_of(i - 1), i);
      results.push_back(std::move(*result));
    }
    if (!results.empty()) use_drawn_levels(results);
    return results;
  }

 private:
  // Time ran out before these benchmarks had their pairs with `base`.
  struct UnfinishedPoint {
    HistoryRole role;
    std::string base;
    std::set<std::string> benchmarks;
  };

  const std::string& commit_of(std::size_t point) const { return points_[point].head->commit; }
  bool has_time() const { return !end_ || tools_.launcher.now() < *end_; }

  void remember(HistoryRole role, const std::string& base, const std::string& head,
                const std::set<std::string>& unfinished = {}) {
    if (role == HistoryRole::step) {
      if (unfinished.empty()) checked_steps_.emplace(base, head);
      return;
    }
    if (role == HistoryRole::link) next_anchors_[head] = head;
    if (role == HistoryRole::point) next_anchors_.try_emplace(head, base);
    unfinished_.erase(head);
    if (!unfinished.empty()) unfinished_[head] = {role, base, unfinished};
  }

  std::set<std::string> benchmarks_of(std::size_t point) const {
    std::set<std::string> names;
    for (const CodeIdentity& code : code_of(point)) names.insert(code.benchmark);
    for (const Launch& launch : tools_.store.launches(points_[point].id)) {
      if (launch.failure.empty()) names.insert(launch.benchmarks.begin(), launch.benchmarks.end());
    }
    return names;
  }

  // Returns the benchmarks that the previous point lacks although an earlier one has them, by that one's commit.
  std::map<std::string, std::set<std::string>> returned_benchmarks(const std::vector<SeriesHistory>& histories,
                                                                   std::size_t point) const {
    std::map<std::string, std::set<std::string>> returned;
    std::optional<std::set<std::string>> previous;
    for (const SeriesHistory& h : histories) {
      if (!has_anchored_ratio(h.stored.series)) continue;
      const auto now = std::ranges::find(h.points, commit_of(point), &Point::commit);
      if (now == h.points.begin() || now == h.points.end()) continue;
      const Point& last = now[-1];
      if (last.commit == commit_of(point - 1) || last.commit.empty() || last.dirty) continue;
      if (!previous) previous = benchmarks_of(point - 1);
      if (!previous->contains(h.stored.series.benchmark)) returned[last.commit].insert(h.stored.series.benchmark);
    }
    return returned;
  }

  std::string anchor_of(std::size_t point) const {
    for (std::size_t i = point; i-- > 0;) {
      if (const auto found = next_anchors_.find(commit_of(i)); found != next_anchors_.end()) return found->second;
    }
    return commit_of(point - 1);
  }

  std::vector<CodeIdentity> code_of(std::size_t point) const {
    return code_history(tools_.store.history()).code_of(points_[point].head->key);
  }

  // Returns the benchmarks whose code may differ from the previous point's. It's empty if that's all of them.
  std::optional<std::set<std::string>> changed_benchmarks(std::size_t point) const {
    const std::vector<CodeIdentity> before = code_of(point - 1), now = code_of(point);
    if (request_.all || now.empty()) return std::set<std::string>();
    std::set<std::string> changed, known;
    for (const CodeIdentity& code : now) {
      known.insert(code.benchmark);
      if (std::ranges::find(before, code) == before.end()) changed.insert(code.benchmark);
    }
    for (const Launch& launch : tools_.store.launches(points_[point].id)) {
      for (const std::string& name : launch.benchmarks) {
        if (launch.impl == own_impl && !known.contains(name)) changed.insert(name);
      }
    }
    if (changed.empty()) return std::nullopt;
    return changed == known ? std::set<std::string>() : changed;
  }

  std::vector<std::string> borrowed_files(const std::string& commit) const {
    const auto run = std::ranges::find(points_, commit, [](const Session& s) { return s.head->commit; });
    return run == points_.end() ? std::vector<std::string>() : borrowed_files_of(*run->head);
  }

  // If a commit has borrowed its benchmarks, both run the same ones: today's, or else those of the newer commit.
  void add_borrowed_files(Request& request, const std::string& base, const std::string& head) const {
    const std::vector<std::string> of_head = borrowed_files(head);
    std::set<std::string> files(of_head.begin(), of_head.end());
    if (!files.empty()) request.head_files_from = "";
    for (const std::string& file : borrowed_files(base)) {
      if (!of_head.empty() || git("cat-file -e " + quoted(head + ":./" + file), find_project(".")).exit == 0)
        files.insert(file);
    }
    request.head_files.insert(request.head_files.end(), files.begin(), files.end());
  }

  void measure_point(std::size_t point) {
    // An anchor that borrows files would hide later changes of those files.
    if (!borrowed_files(commit_of(point - 1)).empty() && borrowed_files(commit_of(point)).empty())
      return link(commit_of(point - 1), point);
    const std::optional<std::set<std::string>> changed = changed_benchmarks(point);
    if (!changed) return;
    // A new benchmark needs a new anchor, so pairs with the old one would be wasted.
    if (!std::ranges::includes(benchmarks_of(point - 1), benchmarks_of(point)))
      return link(commit_of(point - 1), point);
    const std::string anchor = anchor_of(point);
    // On a platform that the commit doesn't reach, a benchmark keeps its level, even if it differs from the anchor.
    const std::vector<CodeIdentity> before = code_of(point - 1), now = code_of(point);
    const auto has_previous_code = [&](const std::string& name, const std::string& platform) {
      return !request_.all && std::ranges::any_of(now, [&](const CodeIdentity& code) {
        return code.benchmark == name && code.lane == platform && std::ranges::count(before, code) > 0;
      });
    };
    const std::optional<ComparisonResult> result = compare_with(
        anchor, point, HistoryRole::point, changed->empty() ? request_.measuring.filter : filter_of(*changed),
        {.skips_benchmark = has_previous_code});
    const auto is_in_anchor = [](const Verdict& v) {
      return v.verdict != VerdictKind::added && v.base_failure.empty();
    };
    if (!result || !std::ranges::all_of(result->verdicts, is_in_anchor)) return link(commit_of(point - 1), point);
    if (mark_edits(*result, point) && std::ranges::none_of(edits_, &BenchmarkEdit::may_alter_code_under_test)) {
      for (const BenchmarkEdit& edit : edits_) new_benchmark_files_[point].push_back(edit.path);
      return link(anchor, point);
    }
  }

  // Marks the benchmarks that were edited since the previous point, and returns whether there are any.
  bool mark_edits(const ComparisonResult& result, std::size_t point) {
    std::string arguments = fmt::format("diff --name-only {} {} --", commit_of(point - 1), commit_of(point));
    for (const BenchmarkEdit& edit : edits_) arguments += " " + quoted(":(literal)" + edit.path);
    const auto finding = std::ranges::find(result.findings, edited_benchmark_code, &Finding::code);
    if (finding == result.findings.end()) return false;
    if (const ShellResult diff = git(arguments, find_project(".")); diff.exit == 0 && diff.output.empty()) return false;
    for (const Verdict& verdict : result.verdicts) {
      Finding mark = *finding;
      mark.subject = verdict.series.benchmark;
      mark.facts = "{}";
      mark.urgency = Urgency::note;
      if (verdict.series.primary && verdict.is_edited) tools_.store.add(points_[point].id, mark);
    }
    return true;
  }

  // Makes the point the next anchor.
  void link(const std::string& base, std::size_t point) {
    if (compare_with(base, point, HistoryRole::link, request_.measuring.filter)) return;
    if (base != commit_of(point - 1)) return link(commit_of(point - 1), point);
    // A link without ratios records that the line begins anew.
    const Session& run = points_[point];
    const std::string details = nlohmann::json{{"history", text_of(HistoryRole::link)}, {"against", base}}.dump();
    OpenSession(tools_.store, {SessionKind::ab, run.id, points_[point - 1].head, run.head, 0, details}).done();
    remember(HistoryRole::link, base, commit_of(point));
  }

  // Returns nothing if one of the commits doesn't build or run.
  std::optional<ComparisonResult> compare_with(const std::string& base, std::size_t point, HistoryRole role,
                                               const Filter& filter, ComparisonOptions options = {},
                                               const Suspects& suspects = {}) {
    tools_.listener.say(fmt::format("{}  {} against {}", role == HistoryRole::step ? "confirm" : "compare",
                                    short_commit(commit_of(point)), short_commit(base)));
    Request request{.base = {Source::Kind::ref, short_commit(base)},
                    .head = {Source::Kind::ref, short_commit(commit_of(point))},
                    .measuring = request_.measuring,
                    .tags = {""},
                    .metrics = {Metric::time},
                    .all = request_.all,
                    .own_only = true,
                    .head_files = new_benchmark_files_[point],
                    .find_causes = role == HistoryRole::step};
    request.measuring.filter = filter;
    add_borrowed_files(request, base, commit_of(point));
    if (has_metric(policy_.metrics, Metric::declared)) request.metrics.emplace_back(Metric::declared);
    if (std::ranges::any_of(suspects.figures, is_call_peak)) request.metrics.emplace_back(Metric::peak);
    if (std::ranges::any_of(suspects.figures, leak_kind_of)) request.metrics.emplace_back(Metric::memory);
    if (end_) request.measuring.time_limit_s = std::max(1.0, seconds_until(tools_.launcher, *end_));
    options.parent = points_[point].id;
    options.history_role = text_of(role);
    options.history_base = base;
    options.fixed_pairs = role == HistoryRole::point ? point_pairs : role == HistoryRole::link ? link_pairs : 0;
    options.on_built = [&](const VersionPair& sides) { edits_ = find_benchmark_edits(sides); };
    options.build_filter = request_.measuring.filter;
    try {
      std::optional<ComparisonResult> result = build_and_compare(request, tools_, options);
      result->base.commit = base;
      result->head.commit = commit_of(point);
      remember(role, base, commit_of(point));
      return result;
    } catch (const Error& error) {
      if (!is_commit_specific(error) && error.exit != Exit::incomparable) throw;
      tools_.listener.say("note: they can't be compared: " + commit_failure_reason(error));
      return std::nullopt;
    }
  }

  std::vector<SeriesHistory> anchored_histories() const {
    BranchHistory history(tools_.store, line_);
    const std::vector<StoredSeries> all = history.series();
    const ImplementationIndex index(all);
    const bool has_several_configurations =
        std::ranges::any_of(all, [](const StoredSeries& s) { return s.id != BranchHistory::stored_id(s.id); });
    std::vector<SeriesHistory> histories;
    for (const StoredSeries& s : all) {
      const bool is_followed = has_confirmed_steps_only(s.series) ? s.series.primary || is_heap_metric(s.series) ||
                                                                        has_metric(policy_.metrics, Metric::declared)
                                                                  : has_anchored_ratio(s.series);
      if (!is_followed || !request_.measuring.filter.matches(s.series.benchmark)) continue;
      if (history.configuration_of(s.id) != request_.configuration && has_several_configurations) continue;
      histories.push_back(history_of(history, s, index, ""));
    }
    std::erase_if(histories, [](const SeriesHistory& h) { return h.points.empty(); });
    return join_by_anchors(join_machines(std::move(histories)), history);
  }

  std::vector<Series> jumps_at(const std::vector<SeriesHistory>& histories, std::size_t point) const {
    std::vector<Series> jumps;
    for (const SeriesHistory& h : histories) {
      const auto value_of = [&](const std::string& commit) -> std::optional<double> {
        for (std::size_t i = h.points.size(); h.anchored && i-- > 0;) {
          if (h.points[i].commit == commit && h.anchored->points[i]) return h.values[i];
        }
        return std::nullopt;
      };
      const std::optional<double> before = value_of(commit_of(point - 1)), now = value_of(commit_of(point));
      if (before && now && std::abs(std::log(*now / *before)) >= suspicious_fraction * std::log1p(tolerance_of(h)))
        jumps.push_back(h.stored.series);
    }
    return jumps;
  }

  double tolerance_of(const SeriesHistory& h) const {
    Series series = h.stored.series;
    series.lane = plain_lane(series.lane);
    return gate::tolerance_of(policy_, series, h.values).share;
  }

  // Returns a line's levels at a commit and at the point before it. On a pool of machines, that point may be older.
  static std::optional<std::pair<double, double>> levels_around(const SeriesHistory& h, const std::string& commit) {
    const auto at = std::size_t(std::ranges::find(h.points, commit, &Point::commit) - h.points.begin());
    if (at == 0 || at == h.points.size()) return std::nullopt;
    return std::pair(h.values[at - 1], h.values[at]);
  }

  std::vector<Series> metric_jumps_at(const std::vector<SeriesHistory>& histories, std::size_t point) const {
    const std::optional<std::set<std::string>> changed = changed_benchmarks(point);
    if (!changed) return {};
    const auto level_at = [](const SeriesHistory& h, const Session& run) {
      const auto found = std::ranges::find(h.points, run.head->commit, &Point::commit);
      return found == h.points.end() ? nullptr : &h.values[std::size_t(found - h.points.begin())];
    };
    std::map<std::string, double> before;  // Another kind of machine may have measured the previous point.
    for (const SeriesHistory& h : histories) {
      if (const double* level = level_at(h, points_[point - 1])) before[ratio_key(h.stored.series)] = *level;
    }
    LeastChanges least_changes = least_changes_of(*points_[point].head);
    std::vector<Series> jumps;
    for (const SeriesHistory& h : histories) {
      const Series& series = h.stored.series;
      const double* const now = level_at(h, points_[point]);
      if (!has_confirmed_steps_only(series) || now == nullptr || !before.contains(ratio_key(series))) continue;
      const double old = before[ratio_key(series)];
      Series plain = series;
      plain.lane = plain_lane(series.lane);
      const Figure figure = gate::figure_of(policy_, plain, least_changes[series.benchmark + " " + series.metric]);
      const double tolerance =
          figure.allowed_at(gate::tolerance_of(policy_, plain, {}).share, std::min(std::abs(old), std::abs(*now)));
      if (std::abs(*now - old) > suspicious_fraction * tolerance &&
          (changed->empty() || changed->contains(series.benchmark)))
        jumps.push_back(series);
    }
    return jumps;
  }

  // A revert returns to a known level, whatever its own pairs show, and every place has to give the same figure.
  void use_drawn_levels(std::vector<ComparisonResult>& steps) const {
    for (const SeriesHistory& h : anchored_histories()) {
      Series series = h.stored.series;
      series.lane = plain_lane(series.lane);
      for (ComparisonResult& step : steps) {
        const auto verdict =
            std::ranges::find(step.verdicts, ratio_key(series), [](const Verdict& v) { return ratio_key(v.series); });
        const auto levels = levels_around(h, step.head.commit);
        if (verdict == step.verdicts.end() || !verdict->change || !levels) continue;
        const auto [before, now] = *levels;
        const double change = Figure(series).change(before, now);
        if (std::isfinite(change))
          std::tie(verdict->base_median, verdict->head_median, verdict->change) = std::tie(before, now, change);
      }
    }
  }

  static Policy project_policy() {
    const std::string project = find_project(".");
    return project.empty() ? Policy() : read_config(project, WithoutSuites::accepted)->policy;
  }

  const BackfillRequest& request_;
  Tools& tools_;
  const BranchLine line_;
  const std::optional<Deadline> end_;
  const Policy policy_ = project_policy();
  std::vector<Session> points_;                      // the runs of the branch's commits, oldest first
  std::map<std::string, std::string> next_anchors_;  // for each commit with ratios, the anchor of the one after it
  std::set<std::pair<std::string, std::string>> checked_steps_;
  std::map<std::string, UnfinishedPoint> unfinished_;                    // by commit
  std::map<std::size_t, std::vector<std::string>> new_benchmark_files_;  // by point; both commits run these
  std::vector<BenchmarkEdit> edits_;                                     // of the last comparison
};

}  // namespace

std::vector<ComparisonResult> measure_against_anchors(const std::vector<LineCommit>& commits,
                                                      const BackfillRequest& request, const std::string& asked,
                                                      double limit_s, Tools& tools) {
  if (!measures_time(request.metrics) || dynamic_cast<AnchorHistory*>(&tools.store.history()) == nullptr) return {};
  std::set<std::string> ids;
  for (const LineCommit& commit : commits) ids.insert(commit.id);
  AnchorMeasurement measurement(commits.back().id, request, asked, limit_s, tools);
  measurement.measure_points(ids);
  return measurement.check_steps(ids);
}

}  // namespace harness
