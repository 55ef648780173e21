#include "harness/text/benchmark_packages.h"

#include <nlohmann/json.hpp>

namespace harness {
namespace {

constexpr const char* packages_details_key = "packages";

nlohmann::json details_of(const Build& build) {
  nlohmann::json details = nlohmann::json::parse(build.details, nullptr, false);
  return details.is_object() ? details : nlohmann::json::object();
}

}  // namespace

void store_packages(Build& build, const Packages& packages) {
  nlohmann::json details = details_of(build);
  details.erase(packages_details_key);
  for (const auto& [benchmark, package] : packages) {
    if (!package.empty()) details[packages_details_key][package].push_back(benchmark);
  }
  build.details = details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Packages packages_of(const Build& build) {
  Packages packages;
  const nlohmann::json details = details_of(build);
  const auto stored = details.find(packages_details_key);
  if (stored == details.end() || !stored->is_object()) return packages;
  for (const auto& [package, benchmarks] : stored->items()) {
    for (const nlohmann::json& benchmark : benchmarks) {
      if (benchmark.is_string()) packages[benchmark.get<std::string>()] = package;
    }
  }
  return packages;
}

std::string name_in_package(const std::string& benchmark, const std::string& package) {
  return !package.empty() && benchmark.starts_with(package + ".") ? benchmark.substr(package.size() + 1) : benchmark;
}

}  // namespace harness
