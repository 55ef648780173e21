#include "harness/formats/aggregates.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

namespace harness {
namespace {

constexpr const char* aggregate_suffixes[] = {"_mean", "_median", "_stddev", "_cv"};

// Returns the name without its aggregate suffix, or "" if it has none.
std::string aggregate_stem(const std::string& name) {
  for (const std::string suffix : aggregate_suffixes) {
    if (name.size() > suffix.size() && name.ends_with(suffix)) return name.substr(0, name.size() - suffix.size());
  }
  return "";
}

}  // namespace

void join_aggregates(Launch& launch) {
  std::map<std::string, const Sample*> times;
  for (const Sample& sample : launch.samples) {
    if (sample.series.kind == MetricKind::time) times.emplace(sample.series.benchmark, &sample);
  }
  std::set<std::string> stems, stems_with_own_rows;
  for (const auto& [name, sample] : times) {
    const std::string stem = aggregate_stem(name);
    const auto mean = times.find(stem + "_mean"), median = times.find(stem + "_median"),
               deviation = times.find(stem + "_stddev");
    if (stem.empty() || mean == times.end() || median == times.end()) continue;
    const std::int64_t iterations = mean->second->iterations;
    const auto is_plausible_deviation = [&](const Sample& spread) {
      return spread.iterations == iterations && spread.values[0] < mean->second->values[0];
    };
    // A deviation of 0 has no row, because importers drop times of 0.
    const bool has_deviation = deviation == times.end() ? iterations > 1 : is_plausible_deviation(*deviation->second);
    if (median->second->iterations != iterations || !has_deviation) continue;
    stems.insert(stem);
    if (times.contains(stem)) stems_with_own_rows.insert(stem);  // each repetition has a row, too
  }
  if (stems.empty()) return;
  const auto is_redundant = [&](const std::string& name) {
    const std::string stem = aggregate_stem(name);
    return stems.contains(stem) && (stems_with_own_rows.contains(stem) || !name.ends_with("_median"));
  };
  std::erase_if(launch.samples, [&](const Sample& sample) { return is_redundant(sample.series.benchmark); });
  std::erase_if(launch.benchmarks, is_redundant);
  const auto strip_suffix = [&](std::string& name) {
    if (const std::string stem = aggregate_stem(name); stems.contains(stem)) name = stem;
  };
  for (Sample& sample : launch.samples) strip_suffix(sample.series.benchmark);
  for (std::string& name : launch.benchmarks) strip_suffix(name);
}

}  // namespace harness
