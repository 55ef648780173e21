#include "harness/trend/by_machine.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include "harness/stats/contrast.h"
#include "harness/stats/summary.h"
#include "harness/trend/current_changes.h"

namespace trend {
namespace {

using namespace harness;

constexpr std::size_t level_points = 10, min_level_points = 3;  // points on each side of a step
constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

// The time range in which a change happened: later than `after`, and no later than `by`.
struct ChangeTimeRange {
  std::int64_t after = -1, by = never;
  bool overlaps(const ChangeTimeRange& other) const { return std::max(after, other.after) < std::min(by, other.by); }
};

class ChangeMatcher {
 public:
  explicit ChangeMatcher(const ScanResult& scan) : scan_(scan) {
    for (const SeriesHistory& h : scan.histories) {
      for (const Point& p : h.points) {
        if (!p.commit.empty()) commit_times_[p.commit] = when_ns(p);
        session_times_[p.session] = when_ns(p);
      }
    }
  }

  ChangeTimeRange range_of(const ChangePoint& c) const {
    const std::int64_t at = time_of(session_times_, c.session, 0);
    // A change that no commit caused happened between two runs, so it has no commit range.
    if (c.commit_after.empty() || c.commit_before == c.commit_after) return {at - 1, at};
    return {time_of(commit_times_, c.commit_before, -1), time_of(commit_times_, c.commit_after, at)};
  }

  // Returns the change point of an entry, or null if only a gate saw the change.
  const ChangePoint* change_of(const CurrentChange& entry) const {
    return find(*entry.history, entry.was > 0, [&](const ChangePoint& c) { return c.session == entry.session; });
  }
  // Returns a change in another machine's history that may be the same change.
  const ChangePoint* matching_change(const ChangePoint& change, const SeriesHistory& h) const {
    const ChangeTimeRange range = range_of(change);
    return find(h, change.change > 0, [&](const ChangePoint& c) { return range.overlaps(range_of(c)); });
  }

 private:
  // Returns the largest lasting change that matches.
  template <class Predicate>
  const ChangePoint* find(const SeriesHistory& h, bool is_worse, Predicate&& matches) const {
    const ChangePoint* found = nullptr;
    for (const ChangePoint& c : scan_.changes) {
      const bool is_lasting = c.kind == ChangeKind::step || c.kind == ChangeKind::drift;
      if (c.series != h.stored.id || !is_lasting || (c.change > 0) != is_worse || !matches(c)) continue;
      if (found == nullptr || std::abs(c.change) > std::abs(found->change)) found = &c;
    }
    return found;
  }
  template <class Key>
  static std::int64_t time_of(const std::map<Key, std::int64_t>& times, const Key& key, std::int64_t unknown) {
    const auto found = times.find(key);
    return found == times.end() ? unknown : found->second;
  }

  const ScanResult& scan_;
  std::map<std::string, std::int64_t> commit_times_;
  std::map<std::int64_t, std::int64_t> session_times_;
};

// Compares the levels before and after the range. Returns nothing if either side has too few points.
std::optional<MachineResult> level_change(const SeriesHistory& h, const ChangeTimeRange& range, double tolerance) {
  std::vector<double> before, after;
  for (std::size_t i = 0; i < h.points.size(); ++i) {
    if (!std::isfinite(h.values[i])) continue;
    if (when_ns(h.points[i]) <= range.after) before.push_back(h.values[i]);
    if (when_ns(h.points[i]) >= range.by && after.size() < level_points) after.push_back(h.values[i]);
  }
  if (before.size() > level_points) before.erase(before.begin(), before.end() - std::ptrdiff_t(level_points));
  if (before.size() < min_level_points || after.size() < min_level_points) return std::nullopt;
  const double base = stats::median(before), now = stats::median(after);
  const Series& s = h.stored.series;
  const double change = stats::difference(base, now, stats::scale_of(s.kind), s.better == Better::more);
  const bool is_same = std::abs(change) <= stats::tolerance_on_scale(tolerance, s.kind, base);
  return MachineResult{s.machine_class, is_same ? Shown::same : Shown::unsure, change, base};
}

}  // namespace

std::vector<ResultsByMachine> by_machine(const ScanResult& scan, double tolerance) {
  std::map<std::string, std::vector<const SeriesHistory*>> histories_by_key;
  for (const SeriesHistory& h : scan.histories)
    histories_by_key[machine_independent_key(h.stored.series)].push_back(&h);
  const ChangeMatcher matcher(scan);
  HistoryResult result = history_result(scan);
  std::vector<Block> blocks = std::move(result.slower);
  for (Block& block : result.faster) blocks.push_back(std::move(block));
  std::vector<ResultsByMachine> rows;
  std::set<const ChangePoint*> reported;  // changes that already appear in a row
  for (const Block& block : blocks) {
    for (const CurrentChange& entry : block.entries) {
      const auto& histories = histories_by_key[machine_independent_key(entry.history->stored.series)];
      const ChangePoint* const change = histories.size() < 2 ? nullptr : matcher.change_of(entry);
      if (change == nullptr || !reported.insert(change).second) continue;
      const ChangeTimeRange range = matcher.range_of(*change);
      const Shown verdict = change->change > 0 ? Shown::slower : Shown::faster;
      ResultsByMachine row{entry.history->stored.series, {}};
      for (const SeriesHistory* h : histories) {
        const ChangePoint* const found = h == entry.history ? change : matcher.matching_change(*change, *h);
        if (found != nullptr) {
          reported.insert(found);
          row.said.push_back({h->stored.series.machine_class, verdict, found->change, found->before});
        } else if (const auto level = level_change(*h, range, tolerance)) {
          row.said.push_back(*level);
        }
      }
      rows.push_back(std::move(row));
    }
  }
  return rows;
}

}  // namespace trend
