#include "harness/init/script_figures.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <regex>
#include <sstream>
#include <utility>

#include "harness/init/figure_remarks.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/errors/terminal_text.h"
#include "harness/process/scripts/figures.h"
#include "harness/process/scripts/result_file.h"
#include "harness/process/starting/shell.h"
#include "harness/support/trimmed.h"
#include "harness/support/whole_file.h"
#include "harness/text/file_writer.h"
#include "harness/text/foreign_unit.h"
#include "harness/text/printable_text.h"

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

std::vector<FoundFigure> taken_among(std::vector<FoundFigure> found) {
  std::erase_if(found, [](const FoundFigure& one) { return one.omission != Omission::none; });
  return found;
}

// Any program may print how long it took, or the size of its output. That doesn't make it a benchmark script.
bool look_like_benchmarks(const std::vector<FoundFigure>& figures) {
  static const std::regex ending(R"(\b(done|finished|completed?|elapsed|passed|took|built)\b)", std::regex::icase);
  return std::ranges::any_of(figures, [&](const FoundFigure& one) {
    const std::string &name = one.figure.name, &unit = one.figure.unit;
    if (foreign_unit(unit).kind != MetricKind::time)
      return is_speed_unit(unit) || (one.follows_clock && (name != "value" || one.reading.step < 1));
    const bool is_summary = is_summary_label(name) && name.find('/') == std::string::npos && !name.ends_with(" #2");
    return !is_summary && (figures.size() > 1 || !std::regex_search(name, ending));
  });
}

// JSON with names is meant for programs, so it wins over lines.
enum class ResultKind { none, numbers, benchmarks, named_json };

ResultKind kind_of_results(const std::string& text) {
  const std::vector<ScriptFigure> named = figures_in_json(text);
  if (named.size() > 1 || (named.size() == 1 && !named[0].readings[0].unit.empty())) return ResultKind::named_json;
  const ScriptOutput runs[] = {{text}};
  const std::vector<FoundFigure> figures = taken_among(find_figures(runs, true));
  return figures.empty()                 ? ResultKind::none
         : look_like_benchmarks(figures) ? ResultKind::benchmarks
                                         : ResultKind::numbers;
}

// Collects the results of several runs, from the script's output or from its file.
class ScriptTrial {
 public:
  ScriptTrial(const std::string& command, const Outcome& first, const ScriptRunner& run_again, bool is_metric)
      : run_again_(run_again), written_(files_written_by(first, command)), printed_{{first.output}} {
    ResultKind best = std::max(kind_of_results(first.output), is_metric ? ResultKind::none : ResultKind::numbers);
    for (const std::string& path : written_) {
      const std::string text = text_of_results(path);
      if (const ResultKind kind = kind_of_results(text); kind > best) {
        best = kind;
        file = path;
        in_file_ = {{text}};
      }
    }
  }

  const std::vector<ScriptOutput>& runs() const { return file.empty() ? printed_ : in_file_; }

  // Returns false if the script doesn't work with the fast clock, for example because a timeout comes too early.
  bool add_run(bool with_fast_clock) {
    std::map<std::string, std::string> before;
    for (const std::string& path : written_) before[path] = text_of_results(path);
    const Outcome outcome = run_again_(with_fast_clock);
    const bool has_worked = how_it_ended(outcome).empty();
    if (has_worked) add_results(outcome, before[file], with_fast_clock);
    // Times by the fast clock must not stay in the user's files.
    for (const auto& [path, text] : before) {
      if (with_fast_clock && !text.empty() && text_of_results(path) != text) write_file(path, text);
    }
    return has_worked;
  }

  // A file that the script appends to may have had older results, so the first run doesn't count.
  void replace_first_run_if_appended() {
    if (!appends_) return;
    add_run(false);
    if (file.empty()) return;
    in_file_.front() = in_file_.back();
    in_file_.pop_back();
  }

  std::string file;  // This is "" if the script prints its results.
  std::vector<std::string> remarks;

 private:
  void add_results(const Outcome& outcome, const std::string& earlier, bool with_fast_clock) {
    printed_.push_back({outcome.output, with_fast_clock});
    if (file.empty()) return;
    if (!was_written_by(outcome, file)) {
      remarks.push_back(
          fmt::format("{} has results, but the next run wrote another file; give the script a fixed name, if "
                      "it has an option for that",
                      visible(std::exchange(file, ""))));
      return;
    }
    const std::string text = text_of_results(file);
    in_file_.push_back({without_earlier_results({}, earlier, text), with_fast_clock});
    appends_ = appends_ || in_file_.back().text != text;
  }

  const ScriptRunner& run_again_;
  std::vector<std::string> written_;
  std::vector<ScriptOutput> printed_, in_file_;
  bool appends_ = false;
};

std::vector<FoundFigure> find_figures_by_runs(ScriptTrial& trial, bool takes_any, double run_s) {
  if (!trial.add_run(true)) {
    trial.remarks.emplace_back("the script fails if its clock runs fast");
    trial.add_run(false);
  }
  trial.replace_first_run_if_appended();
  std::vector<FoundFigure> found = find_figures(trial.runs(), takes_any);
  // A random number without a unit, such as a seed, may seem to follow the clock once.
  constexpr double longest_repeated_run_s = 20;
  const auto is_doubtful = [&](const FoundFigure& one) {
    return one.omission == Omission::none && one.follows_clock && !is_speed_unit(one.figure.unit);
  };
  if (run_s > longest_repeated_run_s || std::ranges::none_of(found, is_doubtful)) return found;
  trial.add_run(false);
  trial.add_run(true);
  return find_figures(trial.runs(), takes_any);
}

// A compressor also prints nothing but a size, and its time matters. So the name decides, as in `npm run size`.
bool is_named_after_sizes(const std::string& command) {
  static const std::regex name(R"((^|[ /:_.]|\w-)sizes?([ :_.-]|$))");
  return std::regex_search(command, name);
}

std::string first_line_with(const std::string& output, const std::function<bool(const std::string&)>& condition) {
  for (const std::string& line : drawn_lines(output)) {
    if (line.size() <= max_figure_line_bytes && condition(line)) return trimmed(line, " \t");
  }
  return "";
}

}  // namespace

std::vector<std::string> find_script_figures(FoundSuite& suite, const Outcome& first, const ScriptRunner& run_again,
                                             bool is_metric) {
  ScriptTrial trial(suite.command, first, run_again, is_metric);
  if (trial.runs()[0].text.find_first_of("0123456789") == std::string::npos) return {};
  const double run_s = 1e-9 * double(first.elapsed_ns);
  const bool is_named_like_script = suite.command.find("bench") != std::string::npos;
  const bool may_report_sizes = is_named_after_sizes(suite.command);
  const std::vector<FoundFigure> found =
      find_figures_by_runs(trial, is_metric || is_named_like_script || may_report_sizes, run_s);
  const std::vector<FoundFigure> figures = taken_among(found);
  if (figures.empty()) return is_metric ? figure_remarks(found, trial.file) : trial.remarks;
  // Several numbers with decimals, in a script with such a name, are results even if no clock shows it.
  const bool are_bare_results =
      is_named_like_script && figures.size() > 1 &&
      std::ranges::all_of(figures, [](auto& one) { return one.figure.unit.empty() && one.reading.step < 1; });
  const auto is_size = [](const FoundFigure& one) { return foreign_unit(one.reading.unit).kind == MetricKind::bytes; };
  const bool are_sizes = may_report_sizes && std::ranges::all_of(figures, is_size);
  if (!is_metric && !are_bare_results && !are_sizes && !look_like_benchmarks(figures) &&
      kind_of_results(trial.runs()[0].text) != ResultKind::named_json) {
    const FoundFigure& example = figures[0];
    if (example.figure.unit.empty()) return trial.remarks;
    return {fmt::format(
        "the whole program is timed; to compare what it prints, such as \"{}: {:g} {}\", add --kind metric{}",
        visible(example.figure.name), example.reading.value, visible(example.figure.unit),
        direction_of_unit(example.figure.unit) ? "" : ", and then set `better`")};
  }
  suite.kind = SuiteKind::metric;
  suite.result_file = trial.file;
  for (const FoundFigure& one : found) {
    if (is_optional(one)) suite.optional_figures.emplace_back(one.figure, reason_for(one.omission));
    if (one.omission != Omission::none) continue;
    suite.figures.push_back(one.figure);
    if (!one.figure.better && !direction_of_unit(one.figure.unit)) suite.numbers.push_back({one.figure.name});
  }
  std::vector<std::string> remarks = figure_remarks(found, trial.file);
  remarks.insert(remarks.end(), trial.remarks.begin(), trial.remarks.end());
  if (const std::string error = error_line_in(first.output); !error.empty())
    remarks.push_back("a scenario may be missing, because the script also printed: " + visible(error));
  remarks.push_back(gate_duration_remark(run_s));
  return remarks;
}

std::size_t count_likely_figures(const std::string& output) {
  const ScriptOutput runs[] = {{output}};
  return taken_among(find_figures(runs, false)).size();
}

std::string missing_dependency_line(const std::string& output) {
  static const std::regex missing(
      "No module named|Cannot find (module|package)|: (command )?not found$|cannot load such file");
  return first_line_with(output, [](const std::string& line) { return std::regex_search(line, missing); });
}

std::string error_line_in(const std::string& output) {
  if (std::string missing = missing_dependency_line(output); !missing.empty()) return missing;
  static const std::regex error(R"(\b(FAILED|ERROR|\w+(Error|Exception))\b|^ *[Ee]rror:)");
  return first_line_with(output, [](const std::string& line) { return std::regex_search(line, error); });
}

}  // namespace setup
