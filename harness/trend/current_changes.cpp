#include "harness/trend/current_changes.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include "harness/model/figure.h"
#include "harness/runs/across_machines.h"
#include "harness/stats/contrast.h"
#include "harness/text/metric_direction.h"
#include "harness/trend/recoveries.h"

namespace trend {
namespace {

using harness::ChangeKind;
using harness::ChangePoint;
using harness::Point;
using harness::Regression;
using harness::SeriesHistory;

bool is_lasting(const ChangePoint& c) { return c.kind == ChangeKind::step || c.kind == ChangeKind::drift; }

bool is_open(const Regression& r) {
  return r.state == harness::RegressionState::open || r.state == harness::RegressionState::reopened;
}

bool is_accepted(const Regression& r) { return r.state == harness::RegressionState::acknowledged; }

double limit_at(const ChangePoint& change, const SeriesHistory& h, const ScanResult& scan) {
  return stats::tolerance_on_scale(scan.series.at(h.stored.id).tolerance, h.stored.series.kind,
                                   std::abs(change.before));
}

// An entry of a block, with the data that decides which block it belongs to.
struct BlockCandidate {
  CurrentChange current = {};
  const ChangePoint* change = nullptr;  // null if only a gate found the change
  std::int64_t session = 0;
  std::string before = {}, after = {};
  std::int64_t opened_ns = 0;
  std::string culprit = {};
};

using ChangesBySeries = std::map<std::int64_t, std::vector<ChangePoint>>;

ChangesBySeries changes_of(const ScanResult& scan) {
  ChangesBySeries out;
  for (const ChangePoint& c : scan.changes) out[c.series].push_back(c);
  return out;
}

void set_levels(CurrentChange& s, const ChangePoint& c) {
  const harness::Series& series = s.history->stored.series;
  const harness::Figure figure(series);
  s.before = c.before;
  const bool has_no_level = std::isinf(c.before) || (figure.is_ratio() && c.before <= 0);
  s.after = has_no_level ? c.after : figure.value_after(c.before, s.size);
}

// Returns the time of each commit, which orders the commits across all histories.
std::map<std::string, std::int64_t> commit_times(const ScanResult& scan) {
  std::map<std::string, std::int64_t> out;
  for (const SeriesHistory& h : scan.histories) {
    for (const Point& p : h.points) out[p.commit] = when_ns(p);
  }
  return out;
}

std::vector<Block> blocks_of(const ScanResult& scan, const std::vector<BlockCandidate>& all) {
  // Changes of one cohort form a block. Changes that only a gate saw are grouped by the commit that they blame.
  std::map<std::pair<std::int64_t, std::string>, std::vector<const BlockCandidate*>> groups;
  for (const BlockCandidate& candidate : all) {
    const bool is_drift = candidate.change != nullptr && candidate.change->kind == ChangeKind::drift;
    groups[is_drift           ? std::pair{std::int64_t{-1}, std::string()}
           : candidate.change ? std::pair{candidate.change->cohort, std::string()}
                              : std::pair{std::int64_t{0}, candidate.after}]
        .push_back(&candidate);
  }
  const std::map<std::string, std::int64_t> times = commit_times(scan);
  const auto time_of = [&](const std::string& commit, std::int64_t unknown) {
    const auto found = times.find(commit);
    return found == times.end() || commit.empty() ? unknown : found->second;
  };
  constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();
  std::vector<Block> blocks;
  for (const auto& [key, members] : groups) {
    Block block{key.first == -1, never, members[0]->before, members[0]->after, {}};
    for (const BlockCandidate* candidate : members) {
      // Each benchmark gives a commit range, and their intersection is the best estimate.
      if (time_of(candidate->before, -1) > time_of(block.commit_before, -1)) block.commit_before = candidate->before;
      if (time_of(candidate->after, never) < time_of(block.commit_after, never)) block.commit_after = candidate->after;
      for (const Point& p : candidate->current.history->points) {
        if (p.session == candidate->session) block.since_ns = std::min(block.since_ns, when_ns(p));
      }
      if (block.culprit.empty() && !block.is_drift) block.culprit = candidate->culprit;
      block.entries.push_back(candidate->current);
      block.entries.back().session = candidate->session;
    }
    // A gate's session isn't a point in any history, so use the time of the commit or of the regression.
    if (block.since_ns == never) block.since_ns = time_of(block.commit_after, members[0]->opened_ns);
    std::stable_sort(block.entries.begin(), block.entries.end(), [](const CurrentChange& l, const CurrentChange& r) {
      return std::abs(l.size) > std::abs(r.size);
    });
    std::set<std::string> seen_keys;
    std::erase_if(block.entries, [&](const CurrentChange& s) {
      return !seen_keys.insert(harness::machine_independent_key(s.history->stored.series)).second;
    });
    blocks.push_back(std::move(block));
  }
  std::stable_sort(blocks.begin(), blocks.end(), [](const Block& l, const Block& r) {
    return l.is_drift != r.is_drift ? r.is_drift : std::abs(l.entries[0].size) > std::abs(r.entries[0].size);
  });
  return blocks;
}

const SeriesHistory* history_of(const ScanResult& scan, std::int64_t series) {
  const auto found = std::find_if(scan.histories.begin(), scan.histories.end(),
                                  [&](const SeriesHistory& h) { return h.stored.id == series; });
  return found == scan.histories.end() ? nullptr : &*found;
}

}  // namespace

std::int64_t when_ns(const Point& p) { return p.commit_time_s ? *p.commit_time_s * 1'000'000'000 : p.started_ns; }

std::optional<RemainingSlowdown> remaining_slowdown(const Regression& r, std::span<const ChangePoint> changes) {
  const auto find = [&](auto&& matches) {
    return std::find_if(changes.begin(), changes.end(),
                        [&](const ChangePoint& c) { return is_lasting(c) && c.change > 0 && matches(c); });
  };
  auto found = find([&](const ChangePoint& c) { return c.session == r.session; });
  if (found == changes.end()) {
    found = find([&](const ChangePoint& c) { return !c.commit_after.empty() && c.commit_after == r.commit_after; });
  }
  if (found == changes.end()) return std::nullopt;
  return RemainingSlowdown{&*found, recoveries_of(changes)[std::size_t(found - changes.begin())].remaining};
}

namespace {

std::vector<Block> slowdowns(const ScanResult& scan, bool (*is_selected)(const Regression&)) {
  const ChangesBySeries changes = changes_of(scan);
  std::vector<BlockCandidate> candidates;
  for (const Regression& r : scan.regressions) {
    const SeriesHistory* h = history_of(scan, r.series);
    if (h == nullptr || !is_selected(r)) continue;
    BlockCandidate candidate;
    candidate.session = r.session;
    candidate.before = r.commit_before;
    candidate.after = r.commit_after;
    candidate.opened_ns = r.opened_ns;
    candidate.current.history = h;
    candidate.current.regression = r.id;
    candidate.current.owner = r.owner;
    if (is_accepted(r)) candidate.current.reason = r.reason;
    candidate.culprit = r.culprit;
    candidate.current.size = candidate.current.was = r.change;
    const auto series_changes = changes.find(r.series);
    if (const auto remaining =
            series_changes == changes.end() ? std::nullopt : remaining_slowdown(r, series_changes->second)) {
      candidate.change = remaining->change;
      candidate.session = remaining->change->session;
      candidate.current.size = remaining->size;
      candidate.current.was = remaining->change->change;
      set_levels(candidate.current, *remaining->change);
    }
    const auto duplicate = std::find_if(candidates.begin(), candidates.end(), [&](const BlockCandidate& other) {
      return other.current.history == h && candidate.change != nullptr && other.change == candidate.change;
    });
    if (duplicate == candidates.end())
      candidates.push_back(std::move(candidate));  // otherwise both a gate and trend found it
  }
  return blocks_of(scan, candidates);
}

// Groups the last change of each history that counts into blocks, if `is_selected` accepts the changes up to it.
template <class Predicate>
std::vector<Block> last_changes(const ScanResult& scan, Predicate&& is_selected) {
  const ChangesBySeries changes = changes_of(scan);
  std::vector<BlockCandidate> candidates;
  for (const SeriesHistory& h : scan.histories) {
    const auto series_changes = changes.find(h.stored.id);
    if (series_changes == changes.end()) continue;
    const std::vector<ChangePoint>& all = series_changes->second;
    const auto last = std::find_if(all.rbegin(), all.rend(), [&](const ChangePoint& c) { return counts(c, h, scan); });
    if (last == all.rend() || !is_selected(h, std::span(all.begin(), last.base()))) continue;
    BlockCandidate candidate{{.history = &h, .size = last->change, .was = last->change},
                             &*last,
                             last->session,
                             last->commit_before,
                             last->commit_after};
    set_levels(candidate.current, *last);
    candidates.push_back(std::move(candidate));
  }
  return blocks_of(scan, candidates);
}

bool has_direction(const SeriesHistory& h) { return harness::direction_of(h.stored.series).has_value(); }

bool is_faster(const ScanResult& scan, const SeriesHistory& h, std::span<const ChangePoint> changes) {
  const bool is_still_slower = std::ranges::any_of(
      scan.regressions, [&](const Regression& r) { return r.series == h.stored.id && (is_open(r) || is_accepted(r)); });
  if (!has_direction(h) || is_still_slower || scan.far_off.contains(h.stored.series.benchmark)) return false;
  // Neither a partial nor a full recovery counts, unless it goes well beyond the old level.
  double lost = 0;
  for (const Recovery& earlier : recoveries_of(changes.first(changes.size() - 1))) lost += earlier.remaining;
  return -changes.back().change > lost + std::min(lost, limit_at(changes.back(), h, scan));
}

}  // namespace

bool counts(const ChangePoint& change, const SeriesHistory& h, const ScanResult& scan) {
  return is_lasting(change) && std::abs(change.change) >= limit_at(change, h, scan);
}

HistoryResult history_result(const ScanResult& scan) {
  using Changes = std::span<const ChangePoint>;
  std::vector<Block> accepted = slowdowns(scan, is_accepted);
  for (Block& block : accepted) block.is_accepted = true;
  return {slowdowns(scan, is_open), std::move(accepted),
          last_changes(scan, [&](const SeriesHistory& h, Changes changes) { return is_faster(scan, h, changes); }),
          last_changes(scan, [](const SeriesHistory& h, Changes) { return !has_direction(h); })};
}

}  // namespace trend
