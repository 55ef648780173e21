#include "harness/versions/benchmark_lookup.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/config/config.h"
#include "harness/config/filter.h"
#include "harness/support/error.h"

namespace harness {

std::string filter_for(const std::string& benchmark) { return "is:" + benchmark; }

namespace {

std::vector<std::string> benchmark_names_in_arms(const std::vector<std::unique_ptr<Arm>>& arms,
                                                 const std::vector<std::unique_ptr<Arm>>& others) {
  std::vector<std::string> names;
  for (const auto* side : {&arms, &others}) {
    for (const auto& arm : *side) {
      for (const Benchmark& b : arm->listing.benchmarks) names.push_back(b.name);
    }
  }
  return names;
}

}  // namespace

std::string resolve_benchmark_name(const std::string& part, const std::vector<std::unique_ptr<Arm>>& arms,
                                   const std::vector<std::unique_ptr<Arm>>& others) {
  constexpr std::size_t max_shown = 5;
  const std::vector<std::string> names = benchmark_names_in_arms(arms, others);
  if (std::ranges::find(names, part) != names.end()) return part;
  const Filter filter({part});
  std::vector<std::string> matches;
  for (const std::string& name : names) {
    if (filter.matches(name) && std::ranges::find(matches, name) == matches.end()) matches.push_back(name);
  }
  if (matches.empty()) refuse_unknown(part, arms, others);
  if (matches.size() == 1) return matches[0];
  const std::size_t match_count = matches.size();
  matches.resize(std::min(match_count, max_shown));
  throw Error(Exit::usage, fmt::format("'{}' matches {} benchmarks: {}{}; give more of the name", part, match_count,
                                       fmt::join(matches, ", "), match_count > max_shown ? ", ..." : ""));
}

void refuse_unknown(const std::string& benchmark, const std::vector<std::unique_ptr<Arm>>& arms,
                    const std::vector<std::unique_ptr<Arm>>& others) {
  const std::vector<std::string> names = benchmark_names_in_arms(arms, others);
  if (std::find(names.begin(), names.end(), benchmark) != names.end()) return;
  // Google Benchmark appends a benchmark's arguments to the name that appears in the source.
  const auto with_arguments = std::find_if(names.begin(), names.end(),
                                           [&](const std::string& name) { return name.starts_with(benchmark + "/"); });
  const std::string suggestion = with_arguments != names.end() ? *with_arguments : did_you_mean(benchmark, names);
  throw Error(Exit::usage,
              fmt::format("there is no benchmark '{}'; {}", benchmark,
                          suggestion.empty() ? "list them: swarmperf list" : "did you mean '" + suggestion + "'?"));
}

void refuse_several(const std::string& benchmark, const std::vector<std::string>& lanes) {
  if (lanes.size() < 2) return;
  throw Error(Exit::usage,
              fmt::format("'{}' runs on several platforms: {}; choose one", benchmark, fmt::join(lanes, ", ")),
              Setting::one_lane);
}

}  // namespace harness
