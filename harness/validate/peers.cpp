#include "harness/validate/peers.h"

#include <algorithm>
#include <cmath>

#include "harness/stats/rank_sum.h"
#include "harness/stats/small_sample_intervals.h"
#include "harness/stats/summary.h"

namespace validate {
namespace {

using stats::mean;
using Values = std::span<const double>;

// Student's t and Welch's, which are one number if both sides have as many values.
double t_of(Values base, Values head) {
  const auto square_of_error = [](Values values) {
    const double middle = mean(values), n = double(values.size());
    double squares = 0;
    for (const double v : values) squares += (v - middle) * (v - middle);
    return squares / (n - 1) / n;
  };
  return (mean(head) - mean(base)) / std::sqrt(square_of_error(base) + square_of_error(head));
}

void resample(Values from, std::vector<double>& to, Random& random) {
  std::uniform_int_distribution<std::size_t> index(0, from.size() - 1);
  for (double& value : to) value = from[index(random)];
}

bool criterion_slower(Values base, Values head, Random& random) {
  constexpr std::size_t resamples = 1000;  // theirs: 100 000; at a level of 0.05 the decision is the same
  constexpr double level = 0.05, noise_threshold = 0.01;
  const double t = t_of(base, head);
  std::vector<double> pooled(base.begin(), base.end());
  pooled.insert(pooled.end(), head.begin(), head.end());
  std::vector<double> b(base.size()), h(head.size()), changes;
  std::size_t below = 0;
  for (std::size_t i = 0; i < resamples; ++i) {
    resample(pooled, b, random);
    resample(pooled, h, random);
    below += t_of(b, h) < t;
    resample(base, b, random);
    resample(head, h, random);
    changes.push_back(mean(h) / mean(b) - 1);
  }
  const double p = 2 * double(std::min(below, resamples - below)) / double(resamples);
  return p < level && stats::quantile(changes, 0.025) > noise_threshold;
}

}  // namespace

const std::vector<Peer>& peers() {
  using stats::median;
  static const std::vector<Peer> all = {
      {"benchstat", "exact Mann-Whitney, p < 0.05", "golang.org/x/perf, benchmath", 10,
       [](Values base, Values head, Random&) {
         return median(head) > median(base) && stats::rank_sum_p(base, head) < 0.05;
       }},
      {"compare.py", "Mann-Whitney by normal approximation, p < 0.05", "google/benchmark, tools/gbench/report.py", 9,
       [](Values base, Values head, Random&) {
         return mean(head) > mean(base) && stats::rank_sum_p_normal(base, head) < 0.05;
       }},
      {"criterion", "bootstrapped t, p < 0.05, and 95 % interval of the mean's change above 1 %",
       "criterion.rs, src/analysis/compare.rs and src/report.rs", 50, criterion_slower},
      {"asv", "exact Mann-Whitney, p < 0.002, and a factor of 1.1", "asv, asv_runner/statistics.py, continuous", 20,
       [](Values base, Values head, Random&) {
         return median(head) > 1.1 * median(base) && stats::rank_sum_p(base, head) < 0.002;
       }},
      {"pyperf", "pooled two-sample t at 95 %", "pyperf, _utils.is_significant", 20,
       [](Values base, Values head, Random&) { return t_of(base, head) >= 2.0244; }},  // of 38 degrees of freedom
      {"5 % on minimum", "minimum of 10 above 1.05 times base's", "common in scripts", 10,
       [](Values base, Values head, Random&) { return std::ranges::min(head) > 1.05 * std::ranges::min(base); }},
  };
  return all;
}

}  // namespace validate
