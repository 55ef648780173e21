#include "harness/trend/short_series.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/stats/small_sample_intervals.h"
#include "harness/stats/summary.h"
#include "harness/trend/alarm.h"
#include "harness/trend/dependence.h"

namespace trend {
namespace {

// Student's t must reach this factor times ln(n), because the noise is multimodal and has long tails.
constexpr double t_threshold_factor = 2;
// A level of fewer than five points may be a spike that isn't over yet. Spikes are seldom ten times the noise.
constexpr double spike_noise_ratio = 10;
constexpr double position_log_likelihood_drop = 3;  // bounds the interval of a step's position, as in steps.cpp
// A point belongs to a neighbouring level if it is within this fraction of the gap between the two levels.
constexpr double neighbour_distance = 0.25;
constexpr double inf = std::numeric_limits<double>::infinity();

// A table of the sum of squared deviations from the mean, for every range [begin, end) of the values.
class SquaredErrorTable {
 public:
  explicit SquaredErrorTable(std::span<const double> values) : width_(values.size() + 1), sums_(width_ * width_, 0.0) {
    for (std::size_t begin = 0; begin < values.size(); ++begin) {
      double mean = 0, sum = 0;
      for (std::size_t i = begin; i < values.size(); ++i) {
        const double deviation = values[i] - mean;
        mean += deviation / double(i - begin + 1);
        sum += deviation * (values[i] - mean);
        sums_[begin * width_ + i + 1] = sum;
      }
    }
  }
  double operator()(std::size_t begin, std::size_t end) const { return sums_[begin * width_ + end]; }

 private:
  std::size_t width_;
  std::vector<double> sums_;
};

struct Levels {
  Starts starts;
  double squares = inf;
};

// Returns the least-squares fit with exactly `changes` changes of level, by dynamic programming.
Levels best_levels(const SquaredErrorTable& squares, std::size_t n, std::size_t changes) {
  std::vector<double> best(n + 1, inf);  // the cost of each prefix that ends a level
  for (std::size_t end = shortest_end; end < n; ++end) best[end] = squares(0, end);
  std::vector<std::vector<std::size_t>> level_starts;
  for (std::size_t k = 1; k < changes; ++k) {
    std::vector<double> next(n + 1, inf);
    level_starts.emplace_back(n + 1, 0);
    for (std::size_t end = shortest_segment; end < n; ++end) {
      for (std::size_t begin = 0; begin + shortest_segment <= end; ++begin) {
        const double sum = best[begin] + squares(begin, end);
        if (sum >= next[end]) continue;
        next[end] = sum;
        level_starts.back()[end] = begin;
      }
    }
    best = std::move(next);
  }
  Levels levels{Starts(changes), inf};
  for (std::size_t last = 0; last + shortest_end <= n; ++last) {
    const double sum = best[last] + squares(last, n);
    if (sum >= levels.squares) continue;
    levels.squares = sum;
    levels.starts.back() = last;
  }
  for (std::size_t k = changes - 1; k > 0 && levels.squares < inf; --k)
    levels.starts[k - 1] = level_starts[k - 1][levels.starts[k]];
  return levels;
}

// Returns the distance between two levels, relative to the threshold for a step. At 1 or more, it's a step.
double step_significance(std::span<const double> before, std::span<const double> after, std::size_t points,
                         double noise) {
  const double distance = std::abs(stats::mean(after) - stats::mean(before));
  if (distance == 0) return 0;
  double threshold =
      t_threshold_factor * std::log(double(points)) * std::sqrt(1 / double(before.size()) + 1 / double(after.size()));
  if (std::min(before.size(), after.size()) < shortest_segment) threshold = std::max(threshold, spike_noise_ratio);
  return distance / (threshold * noise);
}

// Returns whether each level is long enough, not counting the points that belong to its neighbours. The best fit may
// have borrowed such points to turn a spike into a level.
bool are_levels_long_enough(std::span<const double> values, const Starts& starts) {
  std::vector<double> levels;
  for_segments(starts, values.size(), [&](std::size_t begin, std::size_t end) {
    levels.push_back(stats::median(values.subspan(begin, end - begin)));
  });
  std::size_t level_index = 0;
  bool are_long_enough = true;
  for_segments(starts, values.size(), [&](std::size_t begin, std::size_t end) {
    const auto belongs_to = [&](double value, std::size_t other) {
      return other < levels.size() &&
             std::abs(value - levels[other]) < neighbour_distance * std::abs(levels[level_index] - levels[other]);
    };
    const auto borrowed = std::count_if(values.begin() + long(begin), values.begin() + long(end), [&](double value) {
      return belongs_to(value, level_index - 1) || belongs_to(value, level_index + 1);
    });
    are_long_enough = are_long_enough && end - begin - std::size_t(borrowed) >= std::min(end - begin, shortest_segment);
    ++level_index;
  });
  return are_long_enough;
}

// Widens the step's interval to all positions at which two levels fit [begin, end) nearly as well.
void find_interval(const SquaredErrorTable& squares, std::size_t begin, std::size_t end, double noise, Step& step) {
  const double best_squares = squares(begin, step.position) + squares(step.position, end);
  for (std::size_t at = begin + 1; at < end; ++at) {
    if (squares(begin, at) + squares(at, end) - best_squares > 2 * position_log_likelihood_drop * noise * noise)
      continue;
    step.lo = std::min(step.lo, at);
    step.hi = std::max(step.hi, at);
  }
}

// Returns the standard deviation of [begin, end) around its levels.
double scatter(std::span<const double> values, const std::vector<Step>& steps, std::size_t begin, std::size_t end) {
  if (end - begin < 2) return 0;
  Starts starts;
  for (const Step& step : steps) {
    if (step.position > begin && step.position < end) starts.push_back(step.position - begin);
  }
  double squares = 0;
  for (const double deviation : residuals(values.subspan(begin, end - begin), starts)) squares += deviation * deviation;
  return std::sqrt(squares / double(end - begin));
}

}  // namespace

std::vector<Step> find_steps_in_short_series(std::span<const double> values, double noise) {
  const std::size_t n = values.size();
  const SquaredErrorTable squares(values);
  std::vector<Step> steps;
  for (std::size_t changes = 1; 2 * shortest_end + (changes - 1) * shortest_segment <= n; ++changes) {
    const Levels levels = best_levels(squares, n, changes);
    if (!are_levels_long_enough(values, levels.starts)) continue;
    const double effective_noise = std::max(noise, std::sqrt(levels.squares / double(n - changes - 1)));
    std::vector<Step> candidates;
    for (std::size_t k = 0; k < changes; ++k) {
      const std::size_t at = levels.starts[k], begin = k == 0 ? 0 : levels.starts[k - 1],
                        end = k + 1 < changes ? levels.starts[k + 1] : n;
      Step step{at, at, at,
                step_significance(values.subspan(begin, at - begin), values.subspan(at, end - at), n, effective_noise)};
      find_interval(squares, begin, end, effective_noise, step);
      candidates.push_back(step);
    }
    if (std::all_of(candidates.begin(), candidates.end(), [](const Step& s) { return s.gain >= 1; }))
      steps = std::move(candidates);
  }
  return steps;
}

void add_steps_at_ends(std::span<const double> values, double noise, std::vector<Step>& steps) {
  const std::size_t n = values.size();
  // Examines at most `limit` points at one end. Just past the window there may be a level or the rest of a spike, so
  // the window grows if a step lies near its inner edge.
  const auto scan_end = [&](std::size_t limit, bool at_end) {
    for (std::size_t count = std::min(limit, few_points);; count = std::min(limit, count + shortest_segment)) {
      if (count < 2 * shortest_end) return;
      const std::size_t begin = at_end ? n - count : 0, end = begin + count;
      // The window may be quiet by chance, so assume at least the noise of the rest of the history.
      const double noise_elsewhere = at_end ? scatter(values, steps, 0, begin) : scatter(values, steps, end, n);
      std::vector<Step> found =
          find_steps_in_short_series(values.subspan(begin, count), std::max(noise, noise_elsewhere));
      const std::size_t distance_to_inner_edge = found.empty() ? count
                                                 : at_end      ? found.front().position
                                                               : count - found.back().position;
      if (distance_to_inner_edge < 2 * shortest_segment && count < limit) continue;
      for (Step& step : found) {
        for (std::size_t* position : {&step.position, &step.lo, &step.hi}) *position += begin;
      }
      steps.insert(at_end ? steps.end() : steps.begin(), found.begin(), found.end());
      return;
    }
  };
  // A step at the start comes first, or it would count as noise, and hide one at the end.
  scan_end(steps.empty() ? n : steps.front().position, false);
  scan_end(steps.empty() ? n : n - steps.back().position, true);
}

}  // namespace trend
