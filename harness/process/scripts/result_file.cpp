#include "harness/process/scripts/result_file.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "harness/process/scripts/script_suite.h"
#include "harness/support/input_limits.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Returns where the file's path begins in an argument such as "out.json", "--output=out.json" or "OUT=out.json".
std::size_t result_path_position(const std::string& argument, const std::string& file) {
  const std::size_t at = argument.rfind('=') + 1;
  const bool is_file = fs::path(argument.substr(at)).lexically_normal() == fs::path(file).lexically_normal();
  return is_file ? at : std::string::npos;
}

// A script may choose its format by the file's ending.
fs::path private_result_path(const SuiteSpec& suite, const std::string& folder) {
  return fs::path(folder) / ("results" + fs::path(suite.numbers.file).extension().string());
}

fs::path earlier_results_path(const std::string& folder) { return fs::path(folder) / "earlier-results"; }

fs::path fixed_result_path(const SuiteSpec& suite) {
  return (fs::path(suite.folder) / suite.numbers.file).lexically_normal();
}

}  // namespace

void prepare_result_file(const SuiteSpec& suite, Command& command, const std::string& folder) {
  if (suite.numbers.file.empty()) return;
  std::error_code missing;
  if (has_fixed_result_file(suite)) fs::copy_file(fixed_result_path(suite), earlier_results_path(folder), missing);
  for (std::string& argument : command.arguments) {
    const std::size_t at = result_path_position(argument, suite.numbers.file);
    if (at != std::string::npos) argument = argument.substr(0, at) + private_result_path(suite, folder).string();
  }
}

bool has_fixed_result_file(const SuiteSpec& suite) {
  return !suite.numbers.file.empty() && std::ranges::none_of(suite.command, [&](const std::string& argument) {
    return result_path_position(argument, suite.numbers.file) != std::string::npos;
  });
}

bool share_result_file(const SuiteSpec& a, const SuiteSpec& b) {
  if (!has_fixed_result_file(a) || !has_fixed_result_file(b)) return false;
  std::error_code missing;
  return fixed_result_path(a) == fixed_result_path(b) ||
         fs::equivalent(fixed_result_path(a), fixed_result_path(b), missing);
}

void save_result_file(const SuiteSpec& suite, const std::string& folder) {
  if (!has_fixed_result_file(suite)) return;
  const fs::path original = fixed_result_path(suite), copy = private_result_path(suite, folder);
  std::error_code missing;
  if (fs::copy_file(original, copy, missing)) {
    fs::last_write_time(copy, fs::last_write_time(original, missing), missing);  // An old file has to stay old.
  } else {
    fs::create_directory(copy, missing);  // This keeps the next process's file from being taken for this one's.
  }
}

std::string without_earlier_results(const PrintedNumbers& numbers, const std::string& before,
                                    const std::string& after) {
  const std::size_t kept = before.find_last_not_of(" \t\r\n]}") + 1;  // A list of JSON grows before its last bracket.
  if (kept == 0 || after.size() <= before.size() || after.compare(0, kept, before, 0, kept) != 0) return after;
  const std::string first_line = before.substr(0, before.find('\n') + 1);
  const bool is_header = first_line.find_first_of("0123456789[{") == std::string::npos;
  std::string added = (is_header ? first_line : "") + after.substr(kept + (after[kept] == '\n' ? 1 : 0));
  // A figure with a place is ambiguous in a file that has several runs.
  const auto count_figures = [&](const std::string& text) {
    const std::vector<ScriptFigure> reported = reported_figures(numbers, text);
    return std::ranges::count_if(numbers.figures, [&](const PrintedNumbers::Figure& figure) {
      return figure.place && std::ranges::count(reported, figure.name, &ScriptFigure::name) > 0;
    });
  };
  if (count_figures(added) > count_figures(after)) return added;
  // If the values never vary, a rewritten file with one more scenario also begins like the old one.
  const std::vector<ScriptFigure> earlier = reported_figures(numbers, before);
  const auto is_repeated = [&](const ScriptFigure& figure) {
    return std::ranges::any_of(earlier, [&](const ScriptFigure& old) {
      return old.name == figure.name || old.name.ends_with("/" + figure.name);
    });
  };
  return std::ranges::any_of(reported_figures(numbers, added), is_repeated) ? added : after;
}

bool was_written_by(const Outcome& outcome, const std::string& path) {
  constexpr std::int64_t file_clock_lag_ns = 20'000'000;  // The kernel stamps files with the time of its last tick.
  struct stat info = {};
  if (stat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return false;
  // Some file systems only keep whole seconds.
  const std::int64_t fraction_ns = info.st_mtim.tv_nsec == 0 ? 1'000'000'000 : info.st_mtim.tv_nsec;
  return std::int64_t(info.st_mtim.tv_sec) * 1'000'000'000 + fraction_ns + file_clock_lag_ns >= outcome.started_ns;
}

std::string read_result_file(const SuiteSpec& suite, const std::string& folder, const Outcome& outcome) {
  fs::path path = private_result_path(suite, folder);
  if (has_fixed_result_file(suite) && !fs::exists(path)) path = fixed_result_path(suite);
  if (!was_written_by(outcome, path))
    throw std::runtime_error(fmt::format("it didn't write {}; check `file` in bench.toml", suite.numbers.file));
  std::error_code ignored;
  if (fs::file_size(path, ignored) > most_file_mib << 20)
    throw std::runtime_error(fmt::format("{} is larger than the limit of {} MiB", suite.numbers.file, most_file_mib));
  return without_earlier_results(suite.numbers, whole_file(earlier_results_path(folder)).value_or(""),
                                 whole_file(path).value_or(""));
}

}  // namespace harness
