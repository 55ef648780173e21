#include "harness/versions/target_suites.h"

#include <algorithm>

#include "harness/config/config.h"

namespace harness {

bool is_for_targets(const SuiteSpec& suite) { return std::ranges::count(suite.tags, "targets") > 0; }

std::vector<SuiteSpec> without_target_suites(std::vector<SuiteSpec> suites) {
  std::erase_if(suites, is_for_targets);
  return suites;
}

std::vector<SuiteSpec> suites_for_targets() {
  const std::string project = find_project(".");
  if (project.empty()) return {};
  std::vector<SuiteSpec> suites = read_config(project, WithoutSuites::accepted)->suites;
  std::erase_if(suites, [](const SuiteSpec& suite) { return !is_for_targets(suite); });
  return suites;
}

}  // namespace harness
