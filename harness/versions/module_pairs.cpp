#include "harness/versions/module_pairs.h"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <regex>
#include <string>
#include <vector>

#include "harness/config/module_sizes.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

bool is_input_of_tests(const std::string& path) {
  static const std::regex folder_of_tests("(^|/)_*(tests?|testdata|test[-_]?suite|fixtures?|spec|corpus)_*/");
  return std::regex_search(path, folder_of_tests);
}

bool has_suite_called(const Version& version, const std::string& name) {
  return std::ranges::contains(version.suites, name, &SuiteSpec::name);
}

void add_committed_modules(Version& version, const Version& other) {
  const std::filesystem::path root = version.footprints->folders().root, project = version.suites.front().folder;
  const Manifest& others = other.footprints->manifest();
  for (const auto& [path, entry] : version.footprints->manifest()) {
    if (!entry.is_tracked || entry.type != ManifestEntry::Type::file || !path.ends_with(".wasm")) continue;
    const auto counterpart = others.find(path);
    const bool is_unchanged = counterpart != others.end() && counterpart->second.hash == entry.hash;
    if (is_unchanged || is_input_of_tests(path) || !is_own_module(root, path)) continue;
    const std::string module = (root / path).lexically_proximate(project);
    if (!has_suite_called(version, module)) version.suites.emplace_back(size_suite_of(module)).folder = project;
  }
}

std::vector<SuiteSpec*> modules_only_in(Version& version, const Version& other) {
  std::vector<SuiteSpec*> modules;
  for (SuiteSpec& suite : version.suites) {
    if (is_size_suite(suite) && !has_suite_called(other, suite.name)) modules.push_back(&suite);
  }
  return modules;
}

// Counts the characters that both names begin and end with.
std::ptrdiff_t likeness_of_names(const std::string& one, const std::string& other) {
  return (std::ranges::mismatch(one, other).in1 - one.begin()) +
         (std::mismatch(one.rbegin(), one.rend(), other.rbegin(), other.rend()).first - one.rbegin());
}

void follow_renamed_modules(VersionPair& sides) {
  std::vector<SuiteSpec*> removed = modules_only_in(sides.base, sides.head);
  std::vector<SuiteSpec*> added = modules_only_in(sides.head, sides.base);
  while (!removed.empty() && !added.empty()) {
    const auto likeness = [](const auto& pair) { return likeness_of_names(get<0>(pair)->name, get<1>(pair)->name); };
    const auto pairs = std::views::cartesian_product(removed, added);
    const std::tuple<SuiteSpec*, SuiteSpec*> closest = *std::ranges::max_element(pairs, {}, likeness);
    const auto [before, after] = closest;
    before->name = after->name;
    std::erase(removed, before);
    std::erase(added, after);
  }
}

}  // namespace

void pair_modules(VersionPair& sides) {
  const auto is_built = [](const Version& version) { return version.footprints && !version.suites.empty(); };
  if (!is_built(sides.base) || !is_built(sides.head)) return;
  add_committed_modules(sides.base, sides.head);
  add_committed_modules(sides.head, sides.base);
  follow_renamed_modules(sides);
}

}  // namespace harness
