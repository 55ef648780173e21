#include "harness/targets/target_platforms.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <sstream>

#include "harness/model/platforms.h"

namespace budget {
namespace {

std::vector<std::string> lane_patterns(std::string lane) {
  std::ranges::replace(lane, ',', ' ');
  std::istringstream words(lane);
  return {std::istream_iterator<std::string>(words), {}};
}

}  // namespace

std::vector<std::string> named_platforms(const Budget& target) {
  const std::vector<std::string> patterns = lane_patterns(target.lane);
  std::vector<std::string> families;
  for (const std::string& pattern : patterns) {
    const std::string family = harness::platform_family(pattern);
    if (pattern == "or" || family.find_first_of("!*?[") != std::string::npos) continue;
    if (std::ranges::count(families, family) == 0) families.push_back(family);
  }
  if (families.size() > 1 && std::ranges::count(patterns, "or") > 0) families.clear();
  return families;
}

Budget on_platform(Budget target, const std::string& family) {
  std::vector<std::string> patterns = lane_patterns(target.lane);
  const auto is_other = [&](const std::string& pattern) {
    return pattern != "or" && !pattern.starts_with('!') && harness::platform_family(pattern) != family;
  };
  if (std::erase_if(patterns, is_other) > 0) target.lane = fmt::format("{}", fmt::join(patterns, " "));
  return target;
}

}  // namespace budget
