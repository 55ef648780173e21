#include "harness/runs/series_values.h"

#include <fmt/format.h>

#include <map>

#include "harness/model/figure.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr double enough = 0.9;

// All that makes a series another one; whether it is primary or judged does not.
std::string identity(const Series& s, const std::string& impl) {
  return fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}", s.benchmark, s.version, s.metric, s.unit,
                     s.better, s.kind, s.exact, impl, s.lane, s.clock, s.mode, s.machine_class);
}

}  // namespace

ImplementationIndex::ImplementationIndex(const std::vector<StoredSeries>& all) {
  for (const StoredSeries& s : all) by_identity_.emplace(identity(s.series, s.series.impl), &s);
}

const StoredSeries* ImplementationIndex::find(const Series& series, const std::string& impl) const {
  const auto found = by_identity_.find(identity(series, impl));
  return found == by_identity_.end() ? nullptr : found->second;
}

SeriesHistory history_of(History& history, const StoredSeries& wanted, const ImplementationIndex& twins,
                         const std::string& reference) {
  SeriesHistory h{wanted, "", history.points(wanted.id), {}};
  for (const Point& p : h.points) h.values.push_back(stats::median(p.launches));
  const bool ratio = Figure(wanted.series).is_ratio();
  const StoredSeries* pinned =
      reference.empty() || !ratio || wanted.series.impl == reference ? nullptr : twins.find(wanted.series, reference);
  if (pinned == nullptr) return h;
  std::map<std::int64_t, double> by_session;
  for (const Point& p : history.points(pinned->id)) by_session[p.session] = stats::median(p.launches);
  SeriesHistory divided{wanted, reference, {}, {}};
  for (std::size_t i = 0; i < h.points.size(); ++i) {
    const auto found = by_session.find(h.points[i].session);
    if (found == by_session.end() || !(found->second > 0)) continue;
    divided.points.push_back(h.points[i]);
    divided.values.push_back(h.values[i] / found->second);
  }
  return double(divided.points.size()) >= enough * double(h.points.size()) && !divided.points.empty() ? divided : h;
}

}  // namespace harness
