#include "harness/targets/skipped_benchmarks.h"

#include <nlohmann/json.hpp>
#include <string>

#include "harness/model/notice.h"

namespace budget {
namespace {

constexpr harness::Notice<std::string, std::string, std::string> skipped_notice{
    skipped_code, "skipped on {1}: {2}", {"impl", "lane", "why"}};

}  // namespace

harness::Finding skipped_finding(const harness::Launch& launch) {
  return skipped_notice(launch.benchmarks.at(0), launch.impl, launch.lane, launch.failure);
}

std::vector<harness::FailedLaunch> skipped_benchmarks(std::span<const harness::Finding> findings) {
  std::vector<harness::FailedLaunch> skipped;
  for (const harness::Finding& finding : findings) {
    if (finding.code != skipped_code) continue;
    const nlohmann::json facts = nlohmann::json::parse(finding.facts, nullptr, false);
    const auto text = [&](const char* key) {
      return facts.contains(key) && facts[key].is_string() ? facts[key].get<std::string>() : std::string();
    };
    skipped.push_back({finding.subject, text("impl"), text("lane"), 0, "", text("why")});
  }
  return skipped;
}

}  // namespace budget
