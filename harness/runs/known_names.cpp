#include "harness/runs/known_names.h"

#include <algorithm>

#include "harness/text/unicode_normalization.h"

namespace harness {
namespace {

bool is_ascii(const std::string& text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

}  // namespace

void KnownNames::add(const std::vector<Launch>& launches) {
  for (const Launch& launch : launches) {
    for (const std::string& benchmark : launch.benchmarks) add(benchmark);
  }
}

void KnownNames::add(const Packages& packages) {
  for (const auto& [benchmark, package] : packages) {
    names_[benchmark] = package;
    by_package_[{package, name_in_package(benchmark, package)}] = benchmark;
  }
}

std::string KnownNames::known_as(const std::string& benchmark, const std::string& package,
                                 const std::map<std::string, std::string>& by_normal_form) const {
  if (!package.empty()) {
    const std::string local_name = name_in_package(benchmark, package);
    if (const auto found = by_package_.find({package, local_name}); found != by_package_.end()) return found->second;
    const auto namesake = names_.find(benchmark);
    if (namesake != names_.end() && !namesake->second.empty() && namesake->second != package)
      return package + "." + local_name;
  }
  if (names_.contains(benchmark) || is_ascii(benchmark)) return benchmark;
  const auto found = by_normal_form.find(to_nfc(benchmark));
  return found == by_normal_form.end() ? benchmark : found->second;
}

void KnownNames::rename(std::vector<Launch>& launches, Packages& packages) const {
  std::map<std::string, std::string> by_normal_form;
  for (const auto& [name, package] : names_) {
    if (!is_ascii(name)) by_normal_form.emplace(to_nfc(name), name);
  }
  std::map<std::string, std::string> renamed;
  const auto rename_one = [&](std::string& benchmark) {
    const auto [found, is_new] = renamed.try_emplace(benchmark);
    if (is_new) {
      const auto package = packages.find(benchmark);
      found->second = known_as(benchmark, package == packages.end() ? "" : package->second, by_normal_form);
    }
    benchmark = found->second;
  };
  for (Launch& launch : launches) {
    for (std::string& benchmark : launch.benchmarks) rename_one(benchmark);
    for (Sample& sample : launch.samples) rename_one(sample.series.benchmark);
  }
  Packages renamed_packages;
  for (const auto& [benchmark, package] : packages) {
    const auto found = renamed.find(benchmark);
    renamed_packages[found == renamed.end() ? benchmark : found->second] = package;
  }
  packages = std::move(renamed_packages);
}

}  // namespace harness
