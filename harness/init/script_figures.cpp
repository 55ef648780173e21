#include "harness/init/script_figures.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <regex>
#include <sstream>

#include "harness/process/scripts/figures.h"
#include "harness/process/scripts/result_file.h"
#include "harness/process/shell.h"
#include "harness/support/whole_file.h"
#include "harness/text/foreign_unit.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/text.h"

namespace setup {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// Returns the files that the run has written: those that its command or its output names, and those in the project.
std::vector<std::string> files_written_by(const Outcome& outcome, const std::string& command) {
  constexpr std::size_t max_entries = 200'000, max_output_bytes = 4000;
  std::vector<std::string> files;
  const auto add = [&](const fs::path& path) {
    if (!was_written_by(outcome, path)) return;
    const fs::path inside = fs::absolute(path).lexically_normal().lexically_relative(fs::current_path());
    files.push_back(path.is_absolute() && *inside.begin() == ".." ? path : inside);
  };
  for (const std::string& word : split_arguments(command)) add(word.substr(word.rfind('=') + 1));
  std::istringstream words(
      outcome.output.substr(outcome.output.size() - std::min(outcome.output.size(), max_output_bytes)));
  for (std::string word; words >> word;) add(word);
  std::error_code ignored;
  fs::recursive_directory_iterator entry(".", fs::directory_options::skip_permission_denied, ignored);
  for (std::size_t count = 0; count < max_entries && entry != fs::end(entry); ++count, entry.increment(ignored)) {
    const fs::path name = entry->path().filename();
    if (name == ".git" || name == "node_modules" || name == "__pycache__" || name == "site-packages")
      entry.disable_recursion_pending();
    add(entry->path());
  }
  return files;
}

// Returns "" for a binary file, and for one that's too large to be a list of results.
std::string text_of_results(const std::string& path) {
  constexpr std::uintmax_t max_bytes = 16 << 20;
  std::error_code ignored;
  const std::string text = fs::file_size(path, ignored) > max_bytes ? "" : whole_file(path).value_or("");
  return text.find('\0') == std::string::npos ? text : "";
}

// Any program may print how long it took, or the size of its output. That doesn't make it a benchmark script.
bool look_like_benchmarks(const std::vector<ScriptFigure>& figures) {
  static const std::regex summary(
      R"(\b(done|finished|completed?|elapsed|passed|took|built|real|user|sys|duration|(run|total |wall )?time)\b)",
      std::regex::icase);
  return std::ranges::any_of(figures, [&](const ScriptFigure& figure) {
    const std::string& unit = figure.readings[0].unit;
    if (figure.is_json) return !unit.empty() || figures.size() > 1;
    if (foreign_unit(unit).kind != MetricKind::time) return direction_of_unit(unit) == Better::more;
    std::smatch found;
    // "parse time" is a scenario, but "Time" and "Done" aren't.
    return !std::regex_search(figure.name, found, summary) || (found.position() > 0 && found.str(1) == "time") ||
           (found.position() > 0 && figures.size() > 1);
  });
}

std::string reading_text(const Reading& reading) {
  const std::string number =
      std::abs(reading.value) >= 1000 ? fmt::format("{:.0f}", reading.value) : fmt::format("{:.4g}", reading.value);
  return reading.unit.empty() ? number : number + " " + reading.unit;
}

std::string figures_table(const std::vector<ScriptFigure>& figures, const std::string& file) {
  std::vector<std::vector<std::string>> rows;
  for (const ScriptFigure& figure : figures) {
    const std::optional<Better> better = direction_of_unit(figure.readings[0].unit);
    rows.push_back({"  " + figure.name, reading_text(figure.readings[0]), better ? text_of(*better) : "?"});
  }
  const std::string count = number_of(figures.size(), "figure");
  return fmt::format("the script {}:\n{}only these are compared; to time the whole script instead, add --kind command",
                     file.empty() ? "prints " + count : fmt::format("writes {} to {}", count, visible(file)),
                     table({{"  figure"}, {"value", true}, {"better"}}, rows));
}

// Removes the figures that meet the condition, and adds a remark about them.
void leave_out_figures(std::vector<ScriptFigure>& figures, const std::function<bool(const ScriptFigure&)>& condition,
                       const char* reason, std::vector<std::string>& remarks) {
  std::vector<std::string> names;
  for (const ScriptFigure& figure : figures) {
    if (condition(figure)) names.push_back(visible(figure.name));
  }
  std::erase_if(figures, condition);
  if (!names.empty()) remarks.push_back(fmt::format("left out, because {}: {}", reason, fmt::join(names, ", ")));
}

std::string rounding_remark(const std::vector<ScriptFigure>& figures, const std::vector<ScriptFigure>& again) {
  constexpr double default_tolerance = 0.05;
  std::vector<std::string> names;
  for (const ScriptFigure& figure : figures) {
    const auto is_coarse = [&](const Reading& reading) {
      return direction_of_unit(reading.unit) && reading.step > default_tolerance * std::abs(reading.value);
    };
    // JSON has no trailing zeros, so a single round number may be a coincidence.
    if (is_coarse(figure.readings[0]) && is_coarse(*find_reading(again, figure.name, figure.readings[0].unit)))
      names.push_back(visible(figure.name));
  }
  if (names.empty()) return "";
  return fmt::format("rounding can hide or fake a change of 5 % in {}; make the script print more digits",
                     fmt::join(names, ", "));
}

}  // namespace

std::vector<std::string> find_script_figures(FoundSuite& suite, const Outcome& first,
                                             const std::function<Outcome()>& run_again, bool is_metric) {
  const auto printed_by = [](const Outcome& outcome) { return script_figures(outcome.output + "\n" + outcome.errors); };
  const std::vector<ScriptFigure> printed = likely_results(printed_by(first));
  // JSON is meant for programs, so it wins over lines. Otherwise, the output wins over a file.
  const auto rank_of = [](const std::vector<ScriptFigure>& figures) {
    return figures.empty() ? 0 : !look_like_benchmarks(figures) ? 1 : figures[0].is_json ? 3 : 2;
  };
  std::vector<ScriptFigure> figures = printed;
  std::string file;
  for (const std::string& written : files_written_by(first, suite.command)) {
    std::vector<ScriptFigure> in_file = likely_results(script_figures(text_of_results(written)));
    if (rank_of(in_file) <= std::max(rank_of(figures), is_metric ? 0 : 1)) continue;
    figures = std::move(in_file);
    file = written;
  }
  if (figures.empty()) return {};
  if (!is_metric && !look_like_benchmarks(figures)) {
    if (figures[0].readings[0].unit.empty()) return {};
    return {
        fmt::format("the whole program is timed; to compare what it prints, such as \"{}: {}\", add --kind metric{}",
                    visible(figures[0].name), visible(reading_text(figures[0].readings[0])),
                    direction_of_unit(figures[0].readings[0].unit) ? "" : ", and then set `better`")};
  }
  const std::string first_text = text_of_results(file);
  const Outcome second = run_again();
  std::vector<std::string> remarks;
  if (!file.empty() && !was_written_by(second, file)) {
    remarks.push_back(
        fmt::format("{} has results, but the next run wrote another file; give the script a fixed name, if "
                    "it has an option for that",
                    visible(file)));
    file.clear();
    figures = is_metric || look_like_benchmarks(printed) ? printed : std::vector<ScriptFigure>();
  }
  const std::string second_text = text_of_results(file), added = without_earlier_results({}, first_text, second_text);
  const std::vector<ScriptFigure> again = file.empty() ? printed_by(second) : script_figures(added);
  if (added != second_text) figures = likely_results(again);  // The file has older runs, too.
  const auto is_unstable = [&](const ScriptFigure& figure) {
    return find_reading(again, figure.name, figure.readings[0].unit) == nullptr;
  };
  const auto is_unusable = [](const ScriptFigure& figure) {
    const Reading& reading = figure.readings[0];
    return !std::isfinite(reading.value) || (foreign_unit(reading.unit).kind == MetricKind::time && reading.value <= 0);
  };
  leave_out_figures(figures, is_unstable, "a second run didn't report the same name", remarks);
  leave_out_figures(figures, is_unusable, "the value is a time of 0, or not a number", remarks);
  if (figures.empty()) return remarks;
  suite.kind = SuiteKind::metric;
  suite.result_file = file;
  for (const ScriptFigure& figure : figures) {
    suite.figures.push_back({figure.name, figure.readings[0].unit});
    if (!direction_of_unit(figure.readings[0].unit)) suite.numbers.push_back({figure.name});
  }
  // Two versions share a core, and a slowdown should be measured instead of being killed.
  constexpr double runs_in_limit = 6;
  const double needed_s = runs_in_limit * 1e-9 * double(second.elapsed_ns);
  if (needed_s > SuiteSpec().limit_s) suite.limit_s = 60 * std::ceil(needed_s / 60);
  remarks.insert(remarks.begin(), figures_table(figures, file));
  if (const std::string rounding = rounding_remark(figures, again); !rounding.empty()) remarks.push_back(rounding);
  return remarks;
}

}  // namespace setup
