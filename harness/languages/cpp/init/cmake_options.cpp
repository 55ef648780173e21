#include "harness/languages/cpp/init/cmake_options.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <regex>
#include <set>
#include <sstream>
#include <string_view>

namespace setup {
namespace {

std::string to_upper_ascii(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(), [](unsigned char c) { return char(std::toupper(c)); });
  return text;
}

bool has_any(const std::string& text, std::initializer_list<const char*> parts) {
  return std::any_of(parts.begin(), parts.end(),
                     [&](const char* part) { return text.find(part) != std::string::npos; });
}

// Returns whether the option belongs to a bundled copy of Google Benchmark.
bool is_google_benchmark_option(const std::string& name) {
  return has_any(name, {"BENCHMARK_ENABLE_", "BENCHMARK_USE_", "BENCHMARK_BUILD_32", "BENCHMARK_DOWNLOAD_",
                        "BENCHMARK_FORCE_", "BENCHMARK_INSTALL"}) &&
         name.starts_with("BENCHMARK_");
}

std::optional<bool> parse_cmake_bool(const std::string& value) {
  const std::string word = to_upper_ascii(value);
  constexpr std::array<std::string_view, 5> yes = {"ON", "TRUE", "YES", "Y", "1"},
                                            no = {"OFF", "FALSE", "NO", "N", "0"};
  if (std::find(yes.begin(), yes.end(), word) != yes.end()) return true;
  if (std::find(no.begin(), no.end(), word) != no.end()) return false;
  return std::nullopt;
}

// Returns the argument that enables a disabled feature: X_BENCH is turned on, and X_NO_BENCH is turned off.
std::optional<std::string> enabling_argument(const CMakeEntry& entry) {
  const std::string name = "_" + to_upper_ascii(entry.name) + "_";
  const bool is_negative = has_any(name, {"_NO_", "_DISABLE_", "_DISABLED_", "_WITHOUT_", "_SKIP_", "_EXCLUDE_"});
  const std::optional<bool> is_on = parse_cmake_bool(entry.value);
  if (!is_on || *is_on != is_negative) return std::nullopt;
  return "-D" + entry.name + (is_negative ? "=OFF" : "=ON");
}

// Returns the package that CMake or pkg-config did not find, in upper case, or "" for any other error.
std::string missing_package(const std::string& error) {
  static const std::regex pattern(
      R"re((?:Could NOT find|find the package) (\w+)|provided by "(\w+)"|Find(\w+)\.cmake|[Pp]ackage '([\w.+-]+)'|packages were not found: - ([\w.+-]+)|cannot find -l(\w+))re");
  std::smatch found;
  if (!std::regex_search(error, found, pattern)) return "";
  for (std::size_t i = 1; i < found.size(); ++i) {
    if (found[i].matched) return to_upper_ascii(found[i].str());
  }
  return "";
}

// Returns whether a word of the option refers to the package, as X_WITH_SSL does to OpenSSL, and BUILD_TESTS to GTest.
bool mentions_package(const std::string& option, const std::string& package) {
  static const std::set<std::string> generic_words = {"BUILD", "ENABLE", "ENABLED", "WITH", "USE",
                                                      "LIB",   "OPEN",   "FOR",     "CMAKE"};
  std::istringstream words(std::regex_replace(to_upper_ascii(option), std::regex("_"), " "));
  for (std::string word; words >> word;) {
    if (word.size() > 3 && word.ends_with('S')) word.pop_back();
    if (word.size() < 3 || generic_words.contains(word)) continue;
    if (package.find(word) != std::string::npos || word.find(package) != std::string::npos) return true;
  }
  return false;
}

bool is_download_error(const std::string& error) {
  static const std::regex pattern(
      "[Ff]ailed to (clone|download|update)|[Cc]ould not resolve|error downloading|"
      "status_code: |unable to access|for [Ff]etch[Cc]ontent|CPM");
  return std::regex_search(error, pattern);
}

}  // namespace

std::vector<CMakeEntry> entries_not_set_by_user(std::vector<CMakeEntry> cache,
                                                const std::vector<std::string>& arguments) {
  std::set<std::string> given;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    // A definition is either one argument or two: -DNAME=VALUE, -D NAME:BOOL=VALUE.
    const std::string text = arguments[i] == "-D" && i + 1 < arguments.size() ? "-D" + arguments[i + 1] : arguments[i];
    if (text.starts_with("-D")) given.insert(text.substr(2, text.find_first_of(":=") - 2));
  }
  // This is a standard CMake option, which many projects use without declaring it.
  const std::string testing = "BUILD_TESTING";
  if (std::none_of(cache.begin(), cache.end(), [&](const CMakeEntry& entry) { return entry.name == testing; }))
    cache.push_back({testing, "OFF"});
  std::erase_if(cache, [&](const CMakeEntry& entry) { return given.contains(entry.name); });
  return cache;
}

std::vector<std::string> workaround_options(const std::string& error, const std::vector<CMakeEntry>& cache) {
  constexpr std::size_t max_options = 3;
  const std::string package = missing_package(error);
  const bool is_download = is_download_error(error);
  std::vector<std::string> found;
  for (const CMakeEntry& entry : cache) {
    const std::string name = to_upper_ascii(entry.name);
    const std::optional<bool> is_on = parse_cmake_bool(entry.value);
    if (!is_on || name.starts_with("CMAKE_") || name.starts_with("FETCHCONTENT_")) continue;
    if (!*is_on && is_download &&
        has_any(name, {"USE_SYSTEM", "SYSTEM_", "_SYSTEM", "USE_EXTERNAL", "USE_INSTALLED"})) {
      found.push_back("-D" + entry.name + "=ON");
    } else if (*is_on && !has_any(name, {"BENCH", "PERF"}) &&
               ((is_download && has_any(name, {"FETCH", "DOWNLOAD", "BUNDLED", "VENDORED", "CPM", "TEST"})) ||
                (!package.empty() && mentions_package(entry.name, package)))) {
      found.push_back("-D" + entry.name + "=OFF");
    }
  }
  if (found.size() > max_options) found.resize(max_options);
  return found;
}

std::string option_for_old_project(const std::string& error) {
  static const std::regex option(R"(-DCMAKE_POLICY_VERSION_MINIMUM=\d+\.\d+)");
  std::smatch found;
  return std::regex_search(error, found, option) ? found.str() : "";
}

std::vector<std::vector<std::string>> benchmark_options(const std::vector<CMakeEntry>& cache) {
  std::vector<std::string> bench_arguments, test_arguments;
  for (const CMakeEntry& entry : cache) {
    const std::string name = to_upper_ascii(entry.name);
    const std::optional<std::string> argument = enabling_argument(entry);
    if (!argument || name.starts_with("CMAKE_") || is_google_benchmark_option(name)) continue;
    if (has_any(name, {"BENCH", "PERF_TEST", "PERFTEST", "PERFORMANCE"})) {
      bench_arguments.push_back(*argument);
    } else if (has_any(name, {"TESTING", "BUILD_TEST", "ENABLE_TEST", "WITH_TEST", "_TESTS", "DEVELOPER", "DEV_MODE",
                              "MAINTAINER"})) {
      test_arguments.push_back(*argument);
    }
  }
  std::vector<std::vector<std::string>> combinations;
  if (!bench_arguments.empty()) combinations.push_back(bench_arguments);
  if (bench_arguments.size() > 1) {
    for (const std::string& bench : bench_arguments) combinations.push_back({bench});
  }
  for (const std::string& other : test_arguments) {
    combinations.push_back(bench_arguments);
    combinations.back().push_back(other);
  }
  return combinations;
}

}  // namespace setup
