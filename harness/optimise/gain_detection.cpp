#include "harness/optimise/gain_detection.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <numbers>

#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"

namespace referee {
namespace {

using gate::Call;

// The bet sizes that are averaged. The optimal size is the change divided by the variance: 128 for a change of 8 %
// with a standard deviation of 2.5 %, 312 for 0.5 % with 0.4 %, and 8 for 0.5 % with 2.5 %.
constexpr std::array stakes = {12.5, 50.0, 200.0, 800.0, 3200.0};

constexpr std::size_t min_pairs_for_gain_test = 6;  // 2^-6 is below interval_error; 2^-5 isn't

// Returns one end of the confidence interval: the last centre that the test rejects, found by bisection.
double interval_bound(std::span<const double> differences, bool lower) {
  const double threshold = -std::log(interval_error);
  const auto [smallest, largest] = std::minmax_element(differences.begin(), differences.end());
  double rejected = lower ? *smallest - 1 : *largest + 1, accepted = lower ? *largest : *smallest;
  if (!std::isfinite(rejected) || !std::isfinite(accepted) || log_e_value(differences, rejected, lower) < threshold)
    return lower ? -std::numeric_limits<double>::infinity() : std::numeric_limits<double>::infinity();
  constexpr int halvings = 40;
  for (int i = 0; i < halvings; ++i) {
    const double middle = 0.5 * (rejected + accepted);
    (log_e_value(differences, middle, lower) >= threshold ? rejected : accepted) = middle;
  }
  return rejected;
}

}  // namespace

double log_e_value(std::span<const double> differences, double centre, bool above) {
  std::array<double, stakes.size()> log_wealth{};
  for (const double difference : differences) {
    const double excess = above ? difference - centre : centre - difference;
    // Computes log(e^(ax) / cosh(ax)) without overflow.
    for (std::size_t i = 0; i < stakes.size(); ++i) {
      const double exponent = -2 * stakes[i] * excess;
      log_wealth[i] += std::numbers::ln2 -
                       (exponent > 0 ? exponent + std::log1p(std::exp(-exponent)) : std::log1p(std::exp(exponent)));
    }
  }
  const double largest = *std::max_element(log_wealth.begin(), log_wealth.end());
  if (std::isinf(largest)) return largest;
  double sum = 0;
  for (const double term : log_wealth) sum += std::exp(term - largest);
  return largest + std::log(sum / double(stakes.size()));
}

gate::Judgement judge(std::span<const double> differences, const GainTestSettings& settings, bool final) {
  gate::Judgement j;
  const std::size_t pairs = differences.size();
  if (pairs == 0 || (pairs < min_pairs_for_gain_test && !final)) return j;
  const bool is_last = final || pairs >= settings.most_pairs;
  const bool is_gain_too_small =
      log_e_value(differences, std::log1p(-settings.least), true) >= -std::log(interval_error);
  const bool is_faster = log_e_value(differences, 0, false) >= -std::log(settings.error);
  if (!is_gain_too_small && !is_faster && !is_last) return j;
  j.lo = interval_bound(differences, true);
  j.estimate = stats::median(stats::walsh_averages(differences));
  j.hi = interval_bound(differences, false);
  j.error = interval_error;
  j.spread = stats::robust_spread(differences);
  j.call = is_gain_too_small ? (j.lo > 0 ? Call::suspect : Call::same) : is_faster ? Call::faster : Call::unsure;
  if (j.call == Call::unsure)
    j.note = {harness::Reason::needs_time, "it's still unclear whether the gain is worth keeping"};
  return j;
}

}  // namespace referee
