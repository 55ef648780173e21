#include "harness/trend/plain_run_splitter.h"

#include <algorithm>
#include <utility>

#include "harness/model/notice.h"
#include "harness/runs/anchored_history.h"
#include "harness/runs/plain_runs.h"

namespace trend {
namespace {

using namespace harness;

constexpr Notice<std::size_t> runs_are_left_out{
    "H607", "runs without pairs are left out of the lines that have ratios from backfill: {}", {"runs"}};

}  // namespace

void PlainRunSplitter::split(SeriesHistory& h) {
  const auto is_backfill = [&](const Point& p) { return branch_ != nullptr && branch_->is_backfill(p.session); };
  if (std::ranges::count_if(h.points, is_backfill) < 2) return;
  SeriesHistory earlier{h.stored, h.reference, {}, {}, h.parts.empty() ? std::vector{h.stored.id} : h.parts};
  const std::vector<double> values = std::exchange(h.values, {});
  std::vector<Point> points = std::exchange(h.points, {});
  for (std::size_t i = 0; i < points.size(); ++i) {
    const bool is_plain = !is_backfill(points[i]);
    if (is_plain && h.stored.series.primary) left_out_.insert(points[i].session);
    if (is_plain && !h.points.empty()) continue;
    (is_plain ? earlier : h).points.push_back(std::move(points[i]));
    (is_plain ? earlier : h).values.push_back(values[i]);
  }
  if (std::optional<SeriesHistory> own = as_earlier_runs(std::move(earlier))) earlier_runs_.push_back(std::move(*own));
}

void PlainRunSplitter::finish(std::vector<SeriesHistory>& histories, std::vector<Finding>& findings) {
  for (SeriesHistory& h : histories) {
    // If its code never changed, backfill had nothing to compare, so a line may have no ratios.
    if (!has_earlier_runs_only(h)) h.anchored ? note_left_out(h) : split(h);
  }
  std::ranges::move(earlier_runs_, std::back_inserter(histories));
  for (const SeriesHistory& h : histories) {
    if (!has_earlier_runs_only(h)) continue;
    for (const Point& p : h.points) left_out_.erase(p.session);
  }
  if (!left_out_.empty()) findings.push_back(runs_are_left_out("", left_out_.size()));
}

void PlainRunSplitter::note_left_out(const SeriesHistory& h) {
  std::set<std::string> commits;
  for (const Point& p : h.points) commits.insert(p.commit);
  for (const SeriesHistory& measured : h.anchored->absolute) {
    if (measured.stored.series.machine_class != h.stored.series.machine_class) continue;
    for (const Point& p : measured.points) {
      if (!commits.contains(p.commit)) left_out_.insert(p.session);
    }
  }
}

}  // namespace trend
