// The state of a reported metric in a session. Its launches have no other sample, so the rule judges it like a time.
#pragma once

#include <fmt/format.h>

#include "harness/compare/metrics/reported_metric.h"

namespace harness {

class MetricState final : public PairedState {
 public:
  ReportedMetric metric;
  std::size_t pairs_without_metric = 0;

  explicit MetricState(ReportedMetric reported) : metric(std::move(reported)) {}

  // Whether so many pairs lacked its value that it should stop asking for more.
  bool is_rarely_reported() const { return pairs_without_metric > gate::looks.front().pairs + measured.pairs.size(); }

  bool is_measurable() const override { return PairedState::is_measurable() && !is_rarely_reported(); }
  bool is_gated() const override { return metric.is_gated; }
  const Series* metric_series() const override { return &metric.series; }
  gate::Tolerance tolerance_for(const gate::Contrast&, const Policy&) const override {
    return {metric.scale.tolerance, true};
  }
  std::string difference_text(double difference) const override {
    if (!metric.scale.is_relative) {
      if (std::abs(difference) <= metric.scale.tolerance) return "no change";
      return difference > 0 ? "a worse value" : "a better value";
    }
    if (metric.series.better == Better::more) difference = 0 - difference;
    return metric.scale.uses_ratios ? PairedState::difference_text(difference)
                                    : fmt::format("{:+.1f} %", 100 * difference);
  }
};

}  // namespace harness
