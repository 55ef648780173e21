#include "harness/report/pairs.h"

#include <algorithm>
#include <cmath>

#include "harness/compare/runner.h"
#include "harness/report/json_helpers.h"
#include "harness/stats/summary.h"
#include "harness/text/metric_direction.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"

namespace page {
namespace {

using namespace harness;

std::string pair_lookup_key(const std::string& benchmark, const std::string& impl, const std::string& lane) {
  return benchmark + "\n" + impl + "\n" + lane;
}

const Sample* primary_of(const Launch& launch) {
  const auto found = std::find_if(launch.samples.begin(), launch.samples.end(),
                                  [](const Sample& s) { return s.series.primary && !s.values.empty(); });
  return found == launch.samples.end() ? nullptr : &*found;
}

// Groups the launches of both versions by benchmark and round. Rounds that lack one version are dropped.
auto complete_rounds_of(const std::vector<Launch>& launches) {
  std::map<std::string, std::map<std::int64_t, std::array<const Launch*, 2>>> found;
  for (const Launch& l : launches) {
    if (l.side == Side::solo || l.mode != Mode::time || !l.failure.empty() || set_aside(l)) continue;
    const Sample* const sample = primary_of(l);
    if (sample == nullptr) continue;
    found[pair_lookup_key(sample->series.benchmark, l.impl, l.lane)][l.round][l.side == Side::head] = &l;
  }
  for (auto& [arm, rounds] : found) {
    std::erase_if(rounds, [](const auto& round) { return round.second[0] == nullptr || round.second[1] == nullptr; });
  }
  return found;
}

}  // namespace

StoredPairs::StoredPairs(const ReportData& report) {
  for (const Session& s : report.sessions) {
    if (s.parent != report.measured.session.id || s.kind != SessionKind::confirm) continue;
    for (Launch& l : report.store->launches(s.id)) confirmation_launches_.push_back(std::move(l));
  }
  initial_pairs_ = complete_rounds_of(report.measured.launches);
  confirmation_pairs_ = complete_rounds_of(confirmation_launches_);
}

const StoredPairs::Rounds* StoredPairs::rounds_of(const Verdict& v) const {
  const ByArm& source =
      v.confirmed.value_or(false) && !confirmation_pairs_.empty() ? confirmation_pairs_ : initial_pairs_;
  const auto found = source.find(pair_lookup_key(v.series.benchmark, v.series.impl, v.series.lane));
  return found == source.end() || found->second.empty() ? nullptr : &found->second;
}

std::optional<gate::Contrast> StoredPairs::of(const Verdict& v) const {
  const Rounds* const rounds = v.series.primary && v.series.mode == Mode::time ? rounds_of(v) : nullptr;
  if (rounds == nullptr) return std::nullopt;
  PairedTask task;
  for (const auto& [number, pair] : *rounds) task.pairs.push_back({*pair[0], *pair[1]});
  return contrast_of(task);
}

json StoredPairs::metrics(const Verdict& v) const {
  constexpr std::size_t max_metrics = 30;
  json out = json::array();
  const Rounds* const rounds = rounds_of(v);
  if (rounds == nullptr) return out;
  // If both versions shared a core, elapsed time is mostly the other version's, and doesn't indicate a change.
  const bool shared_a_core = rounds->begin()->second[0]->pairing == Pairing::twin;
  std::map<std::string, std::pair<Series, std::array<std::vector<double>, 2>>> found;
  for (const auto& [number, pair] : *rounds) {
    for (std::size_t side = 0; side < 2; ++side) {
      for (const Sample& sample : pair[side]->samples) {
        const Series& s = sample.series;
        if (s.primary || sample.values.empty() ||
            (shared_a_core && s.kind == MetricKind::time && s.clock == wall_clock))
          continue;
        auto& [series, values] = found[name_with_metric(s)];
        series = s;
        values[side].push_back(stats::median(sample.values));
      }
    }
  }
  for (const auto& [name, entry] : found) {
    const auto& [s, values] = entry;
    if (values[0].empty() || values[1].empty() || out.size() == max_metrics) continue;
    const double base = stats::median(values[0]), head = stats::median(values[1]);
    const Series series = with_direction(s);
    const double change =
        base == head ? 0 : stats::difference(base, head, stats::scale_of(series.kind), series.better == Better::more);
    out.push_back({visible(s.metric == "time" ? s.clock + " time" : s.metric), value_text(base, shown_unit(s)),
                   value_text(head, shown_unit(s)), std::isfinite(change) ? change_text(change, series, base) : ""});
  }
  return out;
}

}  // namespace page
