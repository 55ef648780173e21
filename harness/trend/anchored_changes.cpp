#include "harness/trend/anchored_changes.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>

#include "harness/stats/small_sample_intervals.h"
#include "harness/stats/summary.h"
#include "harness/trend/short_series.h"

namespace trend {
namespace {

using harness::AnchoredLine;

constexpr double noise_between_builds = 0.005;  // Equal code differs by this much, however many pairs there are.
// A drift needs this Student's t, which chance reaches in one of a thousand histories of eight points, and this rise.
constexpr double min_drift_t = 6, min_drift_rise = 0.03, drift_p = 0.001;
constexpr double step_p = 0.01;  // the error rate of a confirmation

double squared_deviations(std::span<const double> values) {
  const double mean = stats::mean(values);
  double sum = 0;
  for (const double value : values) sum += (value - mean) * (value - mean);
  return sum;
}

// find_changes() looks for drifts only in long histories. This fits a line to the points from `begin` on.
std::optional<Change> drift_from(std::span<const double> values, std::size_t begin, double noise) {
  std::vector<double> logs;
  for (const double value : values.subspan(begin)) logs.push_back(std::log(value));
  // A point with unchanged code repeats the previous value, and so adds no evidence.
  std::size_t measured = 1;
  for (std::size_t i = 1; i < logs.size(); ++i) measured += logs[i] != logs[i - 1];
  if (measured < fewest_points) return std::nullopt;
  const double count = double(logs.size()), middle = (count - 1) / 2, mean = stats::mean(logs);
  const double spread = count * (count * count - 1) / 12;
  double slope = 0;
  for (std::size_t i = 0; i < logs.size(); ++i) slope += (double(i) - middle) * logs[i] / spread;
  const double squares = std::max(0.0, squared_deviations(logs) - slope * slope * spread), rise = slope * (count - 1);
  const double error = std::max(noise, std::sqrt(squares / (count - 2))) / std::sqrt(spread * double(measured) / count);
  if (!(std::abs(slope) >= min_drift_t * error) || std::abs(rise) < min_drift_rise) return std::nullopt;
  for (std::size_t step = 1; step < logs.size(); ++step) {  // A single step mustn't fit better.
    if (squared_deviations(std::span(logs).first(step)) + squared_deviations(std::span(logs).subspan(step)) < squares)
      return std::nullopt;
  }
  return Change{Class::drift,
                begin,
                begin,
                values.size() - 1,
                values.size(),
                std::exp(mean - rise / 2),
                std::exp(mean + rise / 2),
                rise,
                drift_p};
}

// Returns where the newest ratios begin, as far as they count as a short history.
std::size_t first_recent_ratio(const AnchoredLine& line) {
  std::size_t begin = line.points.size();
  while (begin > 0 && line.points[begin - 1] && line.points.size() - begin < few_points) --begin;
  return begin;
}

// A point that wasn't measured has exactly the level of an earlier one.
std::vector<bool> repeated_values(std::span<const double> values) {
  std::set<double> seen;
  std::vector<bool> is_repeated;
  for (const double value : values) is_repeated.push_back(!seen.insert(value).second);
  return is_repeated;
}

// Returns the smallest change from the previous point that the intervals of both can tell from no change.
double smallest_visible_change(const AnchoredLine& line, std::size_t position) {
  const auto error_at = [&](std::size_t i) {
    return line.points[i] ? std::max(line.points[i]->below, line.points[i]->above) : 0;
  };
  return std::max(std::hypot(error_at(position - 1), error_at(position)), 2 * noise_between_builds);
}

// Adds the large jumps that a fit can't find, because the points on one side only repeat a level. A revert is such a
// jump, and so is a step whose confirmation ran out of time.
std::vector<harness::ConfirmedStep> with_clear_jumps(std::span<const double> values, const AnchoredLine& line,
                                                     const std::vector<bool>& is_repeated) {
  constexpr double min_proven_change = 0.03;
  std::vector<harness::ConfirmedStep> steps = line.steps;
  for (std::size_t i = 1; i < values.size(); ++i) {
    const double change = std::log(values[i] / values[i - 1]);
    const bool has_next = i + 1 < values.size();
    const bool is_kept = is_repeated[i] || (has_next && values[i + 1] == values[i]);
    const bool ends_repeats =
        is_repeated[i - 1] && has_next && std::abs(std::log(values[i + 1] / values[i])) < std::abs(change) / 2;
    const bool is_confirmed = std::ranges::count(line.steps, i, &harness::ConfirmedStep::position) > 0;
    const bool is_clear = std::abs(change) >= smallest_visible_change(line, i) + min_proven_change;
    if ((is_kept || ends_repeats) && is_clear && !is_confirmed) steps.push_back({i, change});
  }
  return steps;
}

}  // namespace

std::optional<double> anchored_noise(const AnchoredLine& line) {
  constexpr double interval_in_errors = 4;  // the width of a 95 % interval
  std::vector<double> errors;
  for (const auto& point : std::span(line.points).subspan(first_recent_ratio(line)))
    errors.push_back((point->below + point->above) / interval_in_errors);
  if (2 * errors.size() < std::min(line.points.size(), few_points) || errors.empty()) return std::nullopt;
  const double error = stats::median(errors);
  return std::isfinite(error) ? std::optional(std::hypot(error, noise_between_builds)) : std::nullopt;
}

std::vector<Change> find_anchored_changes(std::span<const double> values, const AnchoredLine& line) {
  const std::vector<bool> is_repeated = repeated_values(values);
  const std::vector<harness::ConfirmedStep> steps = with_clear_jumps(values, line, is_repeated);
  std::vector<double> without_steps(values.begin(), values.end());
  const auto steps_before = [&](std::size_t position) {
    double sum = 0;
    for (const harness::ConfirmedStep& step : steps) sum += step.position <= position ? step.change : 0;
    return std::exp(sum);
  };
  for (std::size_t i = 0; i < values.size(); ++i) without_steps[i] /= steps_before(i);
  const std::optional<double> noise = anchored_noise(line);
  std::vector<double> measured = without_steps;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (is_repeated[i]) measured[i] = std::numeric_limits<double>::quiet_NaN();
  }
  std::vector<Change> changes = find_changes(measured, noise);
  // A confirmed size is an estimate, too, and its error may look like a further step.
  std::erase_if(changes, [&](const Change& c) {
    return c.kind == Class::step && std::ranges::any_of(steps, [&](const harness::ConfirmedStep& step) {
             return c.lo <= step.position && step.position <= c.hi;
           });
  });
  const std::size_t begin = first_recent_ratio(line);
  const bool has_drift = std::ranges::find(changes, Class::drift, &Change::kind) != changes.end();
  if (noise && !has_drift && values.size() - begin >= fewest_points) {
    // If each commit is the next one's anchor, the errors add up, and can look like a drift.
    constexpr double min_rise_in_errors = 3.3;
    const double chain_error =
        std::sqrt(std::abs(line.points.back()->inherited_variance - line.points[begin]->inherited_variance));
    if (const std::optional<Change> drift = drift_from(without_steps, begin, *noise);
        drift && std::abs(std::log(drift->after / drift->before)) >= min_rise_in_errors * chain_error) {
      std::erase_if(changes, [&](const Change& c) { return c.position > begin; });
      changes.push_back(*drift);
    }
  }
  for (Change& c : changes) {
    for (double* level : {&c.before, &c.after}) *level *= c.kind == Class::variance ? 1 : steps_before(c.position);
    // A fit finds the change, but its figures are those of the points that are drawn.
    const bool is_step = c.kind == Class::step && c.position > 0;
    const std::size_t first = is_step ? c.position - 1 : c.position, last = is_step ? c.position : c.end - 1;
    if (!(is_step || c.kind == Class::drift) || !line.points[first]) continue;
    const double drawn = std::log(without_steps[last] / without_steps[first]);
    c.before = values[first];
    c.after = c.before * std::exp(drawn);
    c.change = drawn;
  }
  std::erase_if(changes, [&](const Change& c) {
    return c.kind == Class::step && c.position > 0 && std::abs(c.change) < smallest_visible_change(line, c.position);
  });
  for (const auto& [position, change, session, cause] : steps) {
    const double before = values[position - 1];
    changes.push_back(
        {Class::step, position, position, position, values.size(), before, values[position], change, step_p});
  }
  std::ranges::stable_sort(changes, {}, &Change::position);
  return changes;
}

std::optional<harness::Cause> cause_of(const CurrentChange& change) {
  const harness::ConfirmedStep* const step = confirmed_step_at(*change.history, change.session);
  return step == nullptr ? std::nullopt : step->cause;
}

}  // namespace trend
