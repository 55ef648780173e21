#include "harness/stats/contrast.h"

#include <algorithm>
#include <cmath>

#include "harness/model/figure.h"

namespace stats {

using harness::Figure;
using harness::MetricKind;
using harness::Word;

Scale scale_of(Word<MetricKind> kind) { return Figure(kind).is_ratio() ? Scale::ratio : Scale::difference; }

double difference(double base, double head, Scale scale, bool more_is_better) {
  if (base == head) return 0;  // 0 / 0 too
  const double d = scale == Scale::ratio ? std::log(head / base) : head - base;
  return more_is_better ? -d : d;
}

std::vector<double> differences(const Contrast& c) {
  std::vector<double> all;
  for (std::size_t i = 0; i < std::min(c.base.size(), c.head.size()); ++i) {
    const auto [base, head] = c.compared.empty() ? std::array{c.base[i], c.head[i]} : c.compared[i];
    all.push_back(difference(base, head, scale_of(c.series.kind), c.series.better == harness::Better::more));
  }
  return all;
}

double tolerance_on_scale(double tolerance, Word<MetricKind> kind, double base_median) {
  return Figure(kind).change_of_fraction(tolerance, base_median);
}

bool has_shares(Word<MetricKind> kind, double base_median) {
  return scale_of(kind) == Scale::ratio || kind == MetricKind::share || base_median != 0;
}

double tolerance_of_scale(double on_scale, Word<MetricKind> kind, double base_median) {
  return has_shares(kind, base_median) ? Figure(kind).fraction(on_scale, base_median) : 0;
}

}  // namespace stats
