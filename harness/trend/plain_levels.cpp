#include "harness/trend/plain_levels.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/stats/summary.h"
#include "harness/trend/alarm.h"
#include "harness/trend/short_series.h"

namespace trend {
namespace {

// The values are logarithms, or shares of the largest one. The noise is the standard deviation within a level.
constexpr double min_jump = 0.05, min_jump_in_noise = 6;          // between two neighbours
constexpr double min_distance = 0.08, min_distance_in_noise = 9;  // between two levels
constexpr double max_level_width = 0.45;                          // as a fraction of the smallest distance
constexpr std::size_t max_outliers = 2;
// A machine may be slow for some days, so a level between two others must last longer the closer it is to them.
constexpr double min_length_times_distance = 1.25;

struct PlainLevel {
  std::size_t begin;
  double median, width;
};

double noise_between_neighbours(std::span<const double> values) {
  constexpr double median_difference_in_deviations = 0.954;
  std::vector<double> differences;
  for (std::size_t i = 1; i < values.size(); ++i) differences.push_back(std::abs(values[i] - values[i - 1]));
  return stats::median(differences) / median_difference_in_deviations;
}

}  // namespace

std::vector<Step> find_plain_levels(std::span<const double> values) {
  const double noise = noise_between_neighbours(values), jump = std::max(min_jump, min_jump_in_noise * noise);
  std::vector<PlainLevel> levels;
  std::vector<double> outliers;
  for (std::size_t begin = 0, end = 1; end <= values.size(); ++end) {
    if (end < values.size() && std::abs(values[end] - values[end - 1]) <= jump) continue;
    const std::span<const double> part = values.subspan(begin, end - begin);
    const auto [low, high] = std::ranges::minmax(part);
    const bool continues_level = !levels.empty() && std::abs(stats::median(part) - levels.back().median) <= jump;
    if (continues_level) {
      levels.back().width = std::max(levels.back().width, high - low);
    } else if (part.size() >= (begin == 0 || end == values.size() ? shortest_end : shortest_segment)) {
      levels.push_back({begin, stats::median(part), high - low});
    } else if (end < values.size()) {
      outliers.insert(outliers.end(), part.begin(), part.end());
    }
    if (outliers.size() > max_outliers) return {};
    begin = end;
  }
  if (levels.size() < 3) return {};
  double distance = std::numeric_limits<double>::infinity();
  std::vector<Step> steps;
  for (std::size_t i = 1; i < levels.size(); ++i) {
    distance = std::min(distance, std::abs(levels[i].median - levels[i - 1].median));
    steps.push_back({levels[i].begin, levels[i].begin, levels[i].begin, 1});
  }
  for (std::size_t i = 1; i + 1 < levels.size(); ++i) {
    if (double(levels[i + 1].begin - levels[i].begin) * distance < min_length_times_distance) return {};
  }
  const auto is_plain = [&](const PlainLevel& level) {
    return level.width <= max_level_width * distance && std::ranges::none_of(outliers, [&](double outlier) {
             return std::abs(outlier - level.median) < distance / 2;
           });
  };
  if (distance < std::max(min_distance, min_distance_in_noise * noise) || !std::ranges::all_of(levels, is_plain))
    return {};
  return steps;
}

}  // namespace trend
