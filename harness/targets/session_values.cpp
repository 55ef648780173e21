#include "harness/targets/session_values.h"

#include <optional>

#include "harness/stats/summary.h"

namespace budget {

using harness::Launch;
using harness::Series;

SessionValues::Key SessionValues::key_of(const Series& s) { return {s.benchmark, s.impl, s.lane, s.metric, s.clock}; }

const SessionValues::SeriesValues* SessionValues::find(const Series& series) const {
  const auto found = positions_.find(key_of(series));
  return found == positions_.end() ? nullptr : &all_[found->second];
}

void SessionValues::add(std::span<const Launch> launches) {
  for (const Launch& launch : launches) {
    const bool is_valid = launch.failure.empty();
    // A launch that's kept out of the history because other work ran at the same time can still be used for its pair's
    // ratio.
    const bool is_paired =
        launch.pairing != harness::Pairing::solo && (is_valid || launch.aside == harness::Aside::apart);
    if (launch.side != harness::Side::solo || launch.mode != harness::Mode::time || (!is_valid && !is_paired)) continue;
    for (const harness::Sample& sample : launch.samples) {
      if (sample.values.empty()) continue;
      const auto [position, is_new] = positions_.try_emplace(key_of(sample.series), all_.size());
      if (is_new) all_.push_back({sample.series});
      SeriesValues& values = all_[position->second];
      const double median = stats::median(sample.values);
      if (is_paired) values.pairs[launch.round] = median;
      if (!is_valid) continue;
      values.medians.push_back(median);
      values.shares_of_others.push_back(launch.steal.value_or(0));
    }
  }
}

double SessionValues::share_of_others(const Series& series) const {
  constexpr double min_reported_fraction = 0.1;  // the same limit as in pairing/overlap.h
  const SeriesValues* values = find(series);
  if (values == nullptr || values->shares_of_others.empty()) return 0;
  // The measured value is a median, too, so a few disturbed launches don't move it.
  const double share = stats::median(values->shares_of_others);
  return share > min_reported_fraction ? share : 0;
}

ValuesByRound SessionValues::pairs(const Series& series) const {
  const SeriesValues* values = find(series);
  return values == nullptr ? ValuesByRound() : values->pairs;
}

Sources SessionValues::sources() const {
  Sources sources;
  for (std::size_t i = 0; i < all_.size(); ++i) {
    if (!all_[i].medians.empty()) sources.series.push_back({std::int64_t(i), all_[i].series});
  }
  sources.newest = [this](std::int64_t id) {
    harness::Point point;
    point.launches = all_[std::size_t(id)].medians;
    return std::optional(point);
  };
  sources.other = [](const std::string&) { return std::optional<Measured>(); };
  sources.others = [this](const Series& series, std::int64_t) { return share_of_others(series); };
  sources.pairs = [this](const Series& series, std::int64_t) { return pairs(series); };
  return sources;
}

}  // namespace budget
