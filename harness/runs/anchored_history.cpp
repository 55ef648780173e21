#include "harness/runs/anchored_history.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "harness/runs/branch_history.h"
#include "harness/runs/metric_levels.h"
#include "harness/runs/plain_runs.h"
#include "harness/stats/summary.h"
#include "harness/store/code_history.h"

namespace harness {
namespace {

struct MeasuredPoint {
  const Point* point;
  std::size_t history;  // among those of its benchmark
  std::string code;     // a hash, or ""
};

auto sort_key(const MeasuredPoint& measured) {
  const Point& p = *measured.point;
  return std::tuple(p.commit_time_s ? *p.commit_time_s * 1'000'000'000 : p.started_ns, p.started_ns, p.session);
}

struct Ratio {
  const HistoryComparison* comparison = nullptr;
  const PairedRatio* value = nullptr;
};

// The levels of one benchmark's commits, as log ratios to the first.
class Levels {
 public:
  struct Level {
    double value = 0;
    AnchoredPoint point = {};
    double variance = 0;  // that a point with this anchor inherits
  };

  // `commits` has one point for each commit, oldest first.
  Levels(const std::string& key, const std::vector<MeasuredPoint>& commits,
         const std::vector<HistoryComparison>& comparisons)
      : commits_(commits), entries_(commits.size()) {
    std::map<std::string, std::size_t> last_with_code;
    for (std::size_t i = 0; i < commits.size(); ++i) {
      positions_[commits[i].point->commit] = i;
      if (last_with_code.contains(commits[i].code)) entries_[i].same_code = last_with_code[commits[i].code];
      if (!commits[i].code.empty()) last_with_code[commits[i].code] = i;
    }
    std::set<std::int64_t> linked_runs;
    for (const HistoryComparison& comparison : comparisons) {
      if (comparison.role == HistoryRole::link && comparison.unfinished.empty()) linked_runs.insert(comparison.run);
    }
    for (const HistoryComparison& comparison : comparisons) {
      const auto base = positions_.find(comparison.base), head = positions_.find(comparison.head);
      const auto ratio = comparison.ratios.find(key);
      if (head == positions_.end()) continue;
      Entry& entry = entries_[head->second];
      entry.was_compared = true;
      if (base == positions_.end() || ratio == comparison.ratios.end()) continue;
      entries_[base->second].is_base = has_ratios_ = true;
      if (comparison.role == HistoryRole::step) {
        if (base->second + 1 == head->second) entry.step = {&comparison, &ratio->second};
      } else if (comparison.role == HistoryRole::link || !linked_runs.contains(comparison.run)) {
        entry.ratio = {&comparison, &ratio->second};
      }
    }
    // Unchanged code is never compared. It has the level of the first anchor, or a single level if it never changed.
    bool is_unchanged = commits.size() > 1;
    for (std::size_t i = commits.size(); i-- > 1;) {
      is_unchanged = is_unchanged && has_previous_code(i);
      if (has_previous_code(i) && entries_[i].is_base && entries_[i].ratio.value == nullptr)
        entries_[i - 1].is_base = true;
    }
    if (is_unchanged && std::ranges::any_of(entries_, &Entry::was_compared)) entries_[0].is_base = has_ratios_ = true;
  }

  bool has_ratios() const { return has_ratios_; }
  const Ratio& step_of(std::size_t position) const { return entries_[position].step; }

  // Returns nothing if the commit only has an absolute time.
  const std::optional<Level>& of(std::size_t position) {
    Entry& entry = entries_[position];
    if (!std::exchange(entry.was_visited, true)) entry.level = compute(position);
    return entry.level;
  }

 private:
  struct Entry {
    Ratio ratio, step;
    bool is_base = false, was_compared = false, was_visited = false;
    std::optional<std::size_t> same_code;  // the last earlier point that has it
    std::optional<Level> level;
  };

  bool has_previous_code(std::size_t position) const {
    return position > 0 && !commits_[position].code.empty() && commits_[position].code == commits_[position - 1].code;
  }

  std::optional<Level> measured_level(const Entry& entry) {
    // Pairs with the previous commit come last, and are the best estimate of a step. If they refute it, it came from
    // noise or from another machine. A benchmark that returns has no other pairs.
    const PairedRatio* const step = entry.step.value;
    const bool uses_step =
        entry.ratio.value == nullptr ||
        (step != nullptr && (step->is_confirmed || (step->verdict == VerdictKind::same &&
                                                    entry.ratio.comparison->role != HistoryRole::link)));
    const auto [comparison, ratio] = uses_step ? entry.step : entry.ratio;
    const std::optional<Level> base = ratio == nullptr ? std::nullopt : of(positions_.at(comparison->base));
    if (!base) return std::nullopt;
    const double error = ratio->is_confirmed ? 0 : (ratio->hi - ratio->lo) / 4;  // A drift leaves confirmed steps out.
    return Level{
        base->value + ratio->change,
        {.below = ratio->change - ratio->lo, .above = ratio->hi - ratio->change, .inherited_variance = base->variance},
        base->variance + error * error};
  }

  std::optional<Level> compute(std::size_t position) {
    const Entry& entry = entries_[position];
    const std::optional<Level> measured = measured_level(entry);
    if (std::optional<Level> known = entry.same_code ? of(*entry.same_code) : std::nullopt) {
      // If everything was measured, pairs may show a change that the hash has missed.
      constexpr double max_noise = 0.03;
      const bool is_contradicted = has_previous_code(position) && measured &&
                                   std::abs(measured->value - known->value) >
                                       std::max({max_noise, measured->point.below, measured->point.above});
      known->point.is_unlinked = false;
      if (!is_contradicted) return known;
    }
    if (measured) return measured;
    if (!entry.is_base && !entry.was_compared) return std::nullopt;
    for (std::size_t earlier = position; earlier-- > 0;) {
      if (const auto& previous = of(earlier)) return Level{previous->value, {.is_unlinked = true}};
    }
    return Level{};
  }

  const std::vector<MeasuredPoint>& commits_;
  std::map<std::string, std::size_t> positions_;
  std::vector<Entry> entries_;
  bool has_ratios_ = false;
};

std::vector<MeasuredPoint> points_of(const std::vector<SeriesHistory>& histories, History& history) {
  std::vector<MeasuredPoint> all;
  for (std::size_t i = 0; i < histories.size(); ++i) {
    std::map<std::int64_t, std::string> codes;
    for (const std::int64_t part : histories[i].parts) codes.merge(code_history(history).codes(part));
    for (const Point& point : histories[i].points) all.push_back({&point, i, codes[point.session]});
  }
  std::ranges::sort(all, {}, sort_key);
  return all;
}

// A commit may have several runs of backfill. The one that its comparisons belong to stands for it, or else the first.
std::vector<MeasuredPoint> one_for_each_commit(const std::vector<MeasuredPoint>& all,
                                               const std::set<std::int64_t>& compared_runs, History& history) {
  const auto* const branch = dynamic_cast<BranchHistory*>(&history);
  std::map<std::string, const MeasuredPoint*> chosen;
  for (const MeasuredPoint& measured : all) {
    const std::int64_t session = measured.point->session;
    if (branch != nullptr && !branch->is_backfill(session) && !compared_runs.contains(session)) continue;
    if (measured.point->dirty || measured.point->commit.empty()) continue;
    const auto [known, is_new] = chosen.try_emplace(measured.point->commit, &measured);
    if (!compared_runs.contains(known->second->point->session) && compared_runs.contains(measured.point->session))
      known->second = &measured;
  }
  std::vector<MeasuredPoint> commits;
  for (const auto& [commit, measured] : chosen) commits.push_back(*measured);
  std::ranges::sort(commits, {}, sort_key);
  return commits;
}

ConfirmedStep confirmed_step(std::size_t position, double change, const Ratio& step, const Series& series) {
  ConfirmedStep confirmed{position, change, step.comparison->session};
  for (const Cause& cause : step.comparison->causes) {
    if (series.primary && cause.benchmark == series.benchmark && cause.lane == series.lane) confirmed.cause = cause;
  }
  return confirmed;
}

// Takes the histories of one benchmark on all machines.
std::vector<SeriesHistory> join_benchmark(std::vector<SeriesHistory> histories, History& history,
                                          const std::vector<HistoryComparison>& comparisons,
                                          const std::set<std::int64_t>& compared_runs,
                                          const std::set<std::string>& editing_commits) {
  const std::vector<MeasuredPoint> all = points_of(histories, history),
                                   commits = one_for_each_commit(all, compared_runs, history);
  Levels levels(ratio_key(histories[0].stored.series), commits, comparisons);
  if (!levels.has_ratios()) return histories;
  std::map<std::string, std::size_t> anchored;  // positions among `commits`
  std::vector<std::vector<double>> scales(histories.size());
  for (std::size_t i = 0; i < commits.size(); ++i) {
    if (!levels.of(i)) continue;
    anchored[commits[i].point->commit] = i;
    scales[commits[i].history].push_back(stats::median(commits[i].point->launches) / std::exp(levels.of(i)->value));
  }
  const auto main = std::size_t(std::ranges::max_element(scales, {}, &std::vector<double>::size) - scales.begin());
  if (scales[main].empty()) return histories;
  const double scale = stats::median(scales[main]);

  std::vector<SeriesHistory> joined;
  for (const SeriesHistory& h : histories) joined.push_back({h.stored, h.reference, {}, {}, h.parts, h.hosts});
  SeriesHistory& line = joined[main];
  SeriesHistory earlier_runs = line;
  line.reference.clear();
  const auto facts = std::make_shared<AnchoredLine>();
  for (const auto& [point, index, code] : all) {
    const auto found = point->dirty ? anchored.end() : anchored.find(point->commit);
    if (found == anchored.end()) {
      if (index == main && !line.points.empty()) continue;  // It's only among the absolute times.
      SeriesHistory& own = index == main ? earlier_runs : joined[index];
      own.points.push_back(*point);
      own.values.push_back(histories[index].values[std::size_t(point - histories[index].points.data())]);
      continue;
    }
    if (commits[found->second].point != point) continue;
    Levels::Level level = *levels.of(found->second);
    level.point.is_edited = editing_commits.contains(point->commit);
    level.point.machine = histories[index].stored.series.machine_class;
    const double value = scale * std::exp(level.value);
    if (const Ratio& step = levels.step_of(found->second);
        step.value != nullptr && step.value->is_confirmed && !line.values.empty() && value != line.values.back()) {
      facts->steps.push_back(
          confirmed_step(line.points.size(), std::log(value / line.values.back()), step, line.stored.series));
    }
    line.values.push_back(value);
    line.points.push_back(*point);
    line.points.back().launches = {line.values.back()};
    facts->points.emplace_back(std::move(level.point));
  }
  for (const SeriesHistory& h : joined) {
    if (h.points.empty()) line.parts.insert(line.parts.end(), h.parts.begin(), h.parts.end());
  }
  facts->absolute = std::move(histories);
  line.anchored = facts;
  std::erase_if(joined, [](const SeriesHistory& h) { return h.points.empty(); });
  if (std::optional<SeriesHistory> own = as_earlier_runs(std::move(earlier_runs))) joined.push_back(std::move(*own));
  return joined;
}

}  // namespace

std::vector<SeriesHistory> join_by_anchors(std::vector<SeriesHistory> histories, History& history) {
  auto* const anchors = dynamic_cast<AnchorHistory*>(&history);
  if (anchors == nullptr) return histories;
  const std::vector<HistoryComparison> comparisons = anchors->history_comparisons();
  if (comparisons.empty()) return histories;
  std::map<std::string, std::set<std::string>> editing_commits = anchors->editing_commits();
  std::set<std::int64_t> compared_runs;
  for (const HistoryComparison& comparison : comparisons) compared_runs.insert(comparison.run);
  std::map<std::string, std::vector<SeriesHistory>> by_benchmark;
  std::vector<SeriesHistory> joined;
  for (SeriesHistory& h : histories)
    (has_anchored_ratio(h.stored.series) ? by_benchmark[ratio_key(h.stored.series)] : joined).push_back(std::move(h));
  for (SeriesHistory& h : joined) {
    if (has_confirmed_steps_only(h.stored.series)) level_metric(h, code_hashes_of(history, h), comparisons);
  }
  for (auto& [key, group] : by_benchmark) {
    const std::set<std::string>& edits = editing_commits[group[0].stored.series.benchmark];
    for (SeriesHistory& h : join_benchmark(std::move(group), history, comparisons, compared_runs, edits))
      joined.push_back(std::move(h));
  }
  std::ranges::stable_sort(joined, {}, [](const SeriesHistory& h) { return h.stored.series.benchmark; });
  return joined;
}

std::vector<std::string> code_hashes_of(History& history, const SeriesHistory& h) {
  std::map<std::int64_t, std::string> by_session;
  for (const std::int64_t part : h.parts) by_session.merge(code_history(history).codes(part));
  std::vector<std::string> codes;
  for (const Point& p : h.points) codes.push_back(std::move(by_session[p.session]));
  return codes;
}

std::vector<bool> repeated_points(const SeriesHistory& h, std::span<const std::string> codes) {
  std::set<std::pair<std::string, double>> seen;
  std::vector<bool> is_repeated;
  for (std::size_t i = 0; i < codes.size(); ++i) {
    // A ratio is also repeated for other code, if a trial has shown that the benchmark doesn't run the difference.
    const bool is_ratio = h.anchored && h.anchored->points[i] && !h.anchored->points[i]->is_unlinked;
    is_repeated.push_back(!codes[i].empty() && !seen.emplace(is_ratio ? "" : codes[i], h.values[i]).second);
  }
  return is_repeated;
}

const ConfirmedStep* confirmed_step_at(const SeriesHistory& history, std::int64_t session) {
  if (!history.anchored) return nullptr;
  for (const ConfirmedStep& step : history.anchored->steps) {
    if (history.points[step.position].session == session) return &step;
  }
  return nullptr;
}

}  // namespace harness
