#include "harness/versions/unlisted_suites.h"

#include <algorithm>
#include <set>

#include "harness/model/notices.h"
#include "harness/versions/benchmark_lookup.h"

namespace harness {
namespace {

bool may_have_selected_benchmark(const std::string& suite, const std::vector<std::unique_ptr<Arm>>& base,
                                 const Selection& selection) {
  bool is_in_base = false;
  for (const auto& arm : base) {
    if (arm->suite.name != suite) continue;
    is_in_base = true;
    for (const Benchmark& b : arm->listing.benchmarks) {
      if (selected(*arm, b, selection)) return true;
    }
  }
  return !is_in_base && !selection.filter.includes();
}

std::set<std::string> suites_with(const std::string& benchmark, const std::vector<std::unique_ptr<Arm>>& arms) {
  const Filter partial_match({benchmark}), exact_match({filter_for(benchmark)});
  std::set<std::string> suites;
  for (const auto& arm : arms) {
    const bool has_benchmark = std::ranges::any_of(arm->listing.benchmarks, [&](const Benchmark& b) {
      return partial_match.matches(b.name) || exact_match.matches(b.name);
    });
    if (has_benchmark) suites.insert(arm->suite.name);
  }
  return suites;
}

// Reports the suites that can't be listed. If one of them may have the benchmark, and no other suite has it, throws
// that suite's error. `other_version_suites` lists the suites that have the benchmark in the other version.
void report_or_throw(const std::string& benchmark, const std::vector<std::unique_ptr<Arm>>& arms,
                     const std::vector<UnlistedSuite>& unlisted, const std::set<std::string>& other_version_suites,
                     Tools& tools) {
  const bool is_found = !suites_with(benchmark, arms).empty();
  for (const UnlistedSuite& failure : unlisted) {
    if (is_found || (!other_version_suites.empty() && !other_version_suites.contains(failure.suite))) continue;
    throw Error(failure.error.exit, "no suite that can be listed has " + benchmark + "; " + failure.error.what(),
                failure.error.setting);
  }
  for (const UnlistedSuite& failure : unlisted) tools.listener.remark("left out  " + std::string(failure.error.what()));
}

}  // namespace

std::vector<Finding> findings_of(const std::vector<UnlistedSuite>& unlisted, const std::string& side) {
  std::vector<Finding> findings;
  for (const UnlistedSuite& failure : unlisted) {
    const std::string why = failure.error.what();
    findings.push_back(side.empty() ? notices::unlisted(failure.suite, why)
                                    : notices::unlisted_side(failure.suite, side, why));
  }
  return findings;
}

std::vector<std::unique_ptr<Arm>> arms_for(const std::string& benchmark, Tools& tools,
                                           const std::vector<SuiteSpec>& suites,
                                           const std::vector<std::string>& lanes) {
  std::vector<UnlistedSuite> unlisted;
  auto arms = arms_of(tools.launcher, suites, lanes, &unlisted);
  report_or_throw(benchmark, arms, unlisted, {}, tools);
  return arms;
}

std::array<std::vector<std::unique_ptr<Arm>>, 2> arms_for(const std::string& benchmark, Tools& tools,
                                                          const std::vector<SuiteSpec>& base,
                                                          const std::vector<SuiteSpec>& head,
                                                          const std::vector<std::string>& lanes) {
  std::vector<UnlistedSuite> unlisted_in_base, unlisted_in_head;
  auto base_arms = arms_of(tools.launcher, base, lanes, &unlisted_in_base);
  auto head_arms = arms_of(tools.launcher, head, lanes, &unlisted_in_head);
  report_or_throw(benchmark, base_arms, unlisted_in_base, suites_with(benchmark, head_arms), tools);
  report_or_throw(benchmark, head_arms, unlisted_in_head, suites_with(benchmark, base_arms), tools);
  return std::array{std::move(base_arms), std::move(head_arms)};
}

MatchedBenchmarks match_listed(std::vector<std::unique_ptr<Arm>>& base,
                               const std::vector<UnlistedSuite>& unlisted_in_base,
                               const std::vector<std::unique_ptr<Arm>>& head,
                               const std::vector<UnlistedSuite>& unlisted_in_head, const Selection& selection) {
  std::vector<gate::Evidence> failed;
  std::vector<UnlistedSuite> unselected;
  for (const UnlistedSuite& failure : unlisted_in_head) {
    if (!may_have_selected_benchmark(failure.suite, base, selection)) {
      unselected.push_back(failure);
      continue;
    }
    Benchmark whole_suite;
    whole_suite.name = "suite " + failure.suite;
    failed.push_back(
        unmeasured(whole_suite, Listing().lane, VerdictKind::failed, std::string("head: ") + failure.error.what()));
  }
  for (const UnlistedSuite& failure : unlisted_in_head) {
    std::erase_if(base, [&](const auto& arm) { return arm->suite.name == failure.suite; });
  }
  MatchedBenchmarks matched;
  try {
    matched = match(base, head, selection);
  } catch (const Error&) {
    if (!unlisted_in_head.empty()) throw UnlistedVersion(unlisted_in_head[0], true);
    if (!unlisted_in_base.empty()) throw UnlistedVersion(unlisted_in_base[0], false);
    throw;
  }
  for (const Task& task : matched.tasks) require_metric_direction(task.head);
  matched.unmatched.insert(matched.unmatched.end(), failed.begin(), failed.end());
  for (const auto& findings : {findings_of(unlisted_in_base, "base"), findings_of(unselected, "head")})
    matched.findings.insert(matched.findings.end(), findings.begin(), findings.end());
  return matched;
}

}  // namespace harness
