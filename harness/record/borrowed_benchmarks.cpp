#include "harness/record/borrowed_benchmarks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/support/whole_file.h"
#include "harness/versions/benchmark_files.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* borrowed_files_key = "head_files";

bool describes_build(const fs::path& path) {
  static const std::set<std::string> names = {
      "CMakeLists.txt", "Makefile",     "GNUmakefile",      "Makefile.am",     "meson.build",        "BUILD",
      "BUILD.bazel",    "Cargo.toml",   "Cargo.lock",       "package.json",    "package-lock.json",  "pyproject.toml",
      "pom.xml",        "build.gradle", "build.gradle.kts", "settings.gradle", "settings.gradle.kts"};
  return names.contains(path.filename());
}

// A lock file may not have the word, but it has to fit the file that names the dependencies.
bool mentions_benchmarks(const fs::path& file) {
  const std::string name = file.filename();
  const std::string manifest = name == "Cargo.lock"          ? "Cargo.toml"
                               : name == "package-lock.json" ? "package.json"
                                                             : name;
  std::string text = whole_file(file.parent_path() / manifest).value_or("");
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return char(std::tolower(c)); });
  return text.find("bench") != std::string::npos || text.find("jmh") != std::string::npos;
}

}  // namespace

BenchmarkLender::BenchmarkLender(Repository& repository, const Config& config) : repository_(repository) {
  const fs::path root = repository.root();
  const auto text_of_file = [root](const std::string& path) { return whole_file(root / path).value_or(""); };
  const std::set<std::string> all = repository.files_of(repository.resolve(""));
  std::vector<SuiteCommand> suites;
  for (const SuiteSpec& suite : config.suites)
    suites.push_back({suite.kind, fmt::format("{}", fmt::join(suite.command, " "))});
  BenchmarkFiles files({root, "", all, text_of_file, text_of_file},
                       repository.inside().empty() ? "." : repository.inside(), std::move(suites));
  for (const std::string& path : all) {
    if (fs::path(path).filename() == "bench.toml") continue;
    if (!files.includes(path)) {
      if (describes_build(path) && mentions_benchmarks(root / path)) supporting_files_.push_back(path);
      continue;
    }
    // Today's tests often call functions that old commits lack.
    const bool is_only_test = is_source_code(path) && is_named_like_test(path) && !mentions_benchmarks(root / path);
    (is_only_test ? supporting_files_ : benchmark_files_).push_back(path);
  }
}

std::vector<std::vector<std::string>> BenchmarkLender::files_to_try(const Checkout& commit, bool fails_to_run) {
  const std::set<std::string> present = repository_.files_of(commit);
  if (fails_to_run &&
      std::ranges::all_of(benchmark_files_, [&](const std::string& path) { return present.contains(path); }))
    return {};
  std::vector<std::vector<std::string>> attempts;
  std::vector<std::string> files;
  for (const std::vector<std::string>* paths : {&benchmark_files_, &supporting_files_}) {
    const std::size_t count = files.size();
    for (const std::string& path : *paths) {
      if (present.contains(path) && repository_.has_content(commit, path, repository_.root() + "/" + path) == true)
        continue;
      files.push_back(repository_.inside().empty() ? path
                                                   : fs::path(path).lexically_relative(repository_.inside()).string());
    }
    if (files.size() == count) break;
    attempts.push_back(files);
  }
  return attempts;
}

std::string with_borrowed_files(const std::string& details, const std::vector<std::string>& files) {
  nlohmann::json parsed = nlohmann::json::parse(details);
  parsed[borrowed_files_key] = files;
  return parsed.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::vector<std::string> borrowed_files_of(const Build& build) {
  const nlohmann::json details = nlohmann::json::parse(build.details, nullptr, false);
  std::vector<std::string> files;
  if (!details.contains(borrowed_files_key)) return files;
  for (const nlohmann::json& file : details[borrowed_files_key]) {
    if (file.is_string()) files.push_back(file);
  }
  return files;
}

}  // namespace harness
