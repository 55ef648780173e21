#include "harness/process/scripts/script_suite.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <map>
#include <regex>
#include <stdexcept>

#include "harness/model/shown_series.h"
#include "harness/process/clocks/fair_clock/fast_clock.h"
#include "harness/process/clocks/shared_core.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/scripts/figure_pattern.h"
#include "harness/process/scripts/figure_place.h"
#include "harness/process/scripts/figures.h"
#include "harness/process/scripts/printed_numbers.h"
#include "harness/process/scripts/result_file.h"
#include "harness/process/starting/private_folders.h"
#include "harness/support/error.h"
#include "harness/support/input_limits.h"
#include "harness/support/whole_file.h"
#include "harness/text/foreign_unit.h"

namespace harness {
namespace {

constexpr const char* ambiguous_figure_reason = "the script prints several lines that look like it";

std::string without_versions(const std::string& name) {
  static const std::regex version(R"(\d+\.\d+\.\d+[\w.+-]*)");
  return name.size() > max_figure_line_bytes ? name : std::regex_replace(name, version, "0.0.0");
}

// A name may have the project's version, as in "parser 3.1.0", and a release mustn't remove its benchmarks.
void follow_new_version(const PrintedNumbers& numbers, const std::string& name, std::vector<ScriptFigure>& figures) {
  const std::string wanted = without_versions(name);
  if (wanted == name) return;
  const auto is_successor = [&](const ScriptFigure& figure) {
    return without_versions(figure.name) == wanted &&
           std::ranges::count(numbers.figures, figure.name, &PrintedNumbers::Figure::name) == 0;
  };
  if (std::ranges::count_if(figures, is_successor) == 1) std::ranges::find_if(figures, is_successor)->name = name;
}

const std::string& unit_of_figure(const PrintedNumbers& numbers, const PrintedNumbers::Figure& figure) {
  return figure.unit.empty() && numbers.unit != "1" ? numbers.unit : figure.unit;
}

// A direction for all figures only applies if the unit has none, because a script may mix times and rates.
std::optional<Better> direction_of_figure(const PrintedNumbers& numbers, const PrintedNumbers::Figure& figure) {
  const auto own = std::ranges::find(numbers.all, figure.name, &PrintedNumbers::Number::name);
  if (own != numbers.all.end()) return own->better;
  const std::optional<Better> by_unit = figure.better ? figure.better : direction_of_unit(figure.unit);
  return by_unit || !numbers.all.at(0).name.empty() ? by_unit : numbers.all[0].better;
}

// A figure with a place is only read there, even if another line happens to have its name.
void read_placed_figures(const PrintedNumbers& numbers, const std::string& output, std::vector<ScriptFigure>& figures) {
  std::vector<OutputLine> lines;
  std::map<std::pair<std::size_t, std::string>, std::pair<PlaceMatch, std::string>> by_number;
  for (PrintedNumbers::Figure wanted : numbers.figures) {
    if (!wanted.place) continue;
    if (lines.empty()) lines = output_lines(output);
    wanted.unit = unit_of_figure(numbers, wanted);
    std::erase_if(figures, [&](const ScriptFigure& figure) {
      const bool is_listed = std::ranges::count(numbers.figures, figure.name, &PrintedNumbers::Figure::name) > 0;
      const bool is_namesake =
          figure.name.starts_with(wanted.name + " [") || wanted.name.starts_with(figure.name + " [");
      return figure.name == wanted.name || (is_namesake && !is_listed);
    });
    const std::vector<PlaceMatch> matches = find_placed_figure(wanted, lines);
    if (matches.size() != 1) continue;
    // If a section has lost a figure, the search may go on to the next one's, which belongs to the nearer heading.
    const PrintedNumbers::Place& place = *wanted.place;
    const std::string number =
        place.under.empty() ? wanted.name : place.line + '\n' + place.column + '\n' + wanted.unit;
    const auto [entry, is_new] = by_number.try_emplace({matches[0].line, number}, matches[0], wanted.name);
    if (!is_new && matches[0].heading_lines > entry->second.first.heading_lines)
      entry->second = {matches[0], wanted.name};
  }
  for (const auto& [number, found] : by_number) figures.push_back({found.second, {found.first.reading}});
}

bool is_tail_figure(const std::string& name) {
  static const std::regex tail(R"((^|[^a-z])(p9\d+|9\d(\.\d+)?(th|%))([^a-z]|$))", std::regex::icase);
  return std::regex_search(name, tail);
}

Benchmark benchmark_of_figure(const SuiteSpec& suite, const PrintedNumbers::Figure& figure, const Reading& reading) {
  const ForeignUnit unit = foreign_unit(figure.unit);
  const std::optional<Better> better = direction_of_figure(suite.numbers, figure);
  Benchmark b;
  b.name = b.suite_name = suite.name + "/" + figure.name;
  b.version = script_figure_version;
  b.tags = suite.tags;
  b.clock = wall_clock;
  b.twin = !suite.numbers.is_exact;
  b.metrics = {{.name = unit.unit == "1" ? "value" : unit.unit,
                .unit = unit.unit,
                .better = better.value_or(Better::less),
                .kind = unit.kind,
                .exact = suite.numbers.is_exact,
                .primary = true,
                .judged = better.has_value(),
                .is_tail = unit.kind == MetricKind::time && is_tail_figure(figure.name)}};
  b.about_s = seconds_of_figure(b.metrics[0], foreign_unit(reading.unit).in_base(reading.value));
  return b;
}

struct ScriptRun {
  Outcome outcome;
  bool can_share_core = false;
};

// The run also shows whether the script uses one thread, which saves the calibration another run. Throws
// std::runtime_error.
ScriptRun run_script(const SuiteSpec& suite, bool with_clock) {
  const TemporaryFolder folder;
  Command command;
  command.arguments = suite.command;
  command.folder = suite.folder;
  command.output = Command::Keep::with_errors;
  use_own_folders(command, suite);
  if (const std::string failure = run_prepare(suite, command); !failure.empty()) throw std::runtime_error(failure);
  prepare_result_file(suite, command, folder.path);
  if (with_clock) load_shared_core_clock(command, folder.path, TimeOfDay::stops);
  Limits limits;
  limits.seconds = suite.limit_s;
  limits.from = suite.limit_from;
  ScriptRun script{run(command, limits)};
  if (!how_it_ended(script.outcome).empty())
    return with_clock && !script.outcome.took_too_long ? run_script(suite, false) : script;
  script.can_share_core = with_clock && no_sharing_reason(command) == NoSharingReason::nothing;
  if (!suite.numbers.file.empty()) script.outcome.output = read_result_file(suite, folder.path, script.outcome);
  return script;
}

// Names such as METRICS and METRIC_NAMES don't count.
bool has_metric_word(const std::string& text) {
  constexpr std::string_view word = "METRIC";
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    const char next = text[at + word.size()];
    if (next != '_' && (next < 'A' || next > 'Z')) return true;
  }
  return false;
}

std::string missing_figure_reason(const PrintedNumbers::Figure& figure, const std::string& output) {
  if (figure.place && find_placed_figure(figure, output_lines(output)).size() > 1)
    return fmt::format("{}; write `figures` anew: swarmperf init --force --suite COMMAND", ambiguous_figure_reason);
  return fmt::format("the script doesn't report it{}; update `figures` in bench.toml",
                     figure.unit.empty() ? "" : " in " + figure.unit);
}

std::vector<PrintedNumbers::Figure> wanted_figures(const PrintedNumbers& numbers,
                                                   const std::vector<ScriptFigure>& reported) {
  std::vector<PrintedNumbers::Figure> figures;
  for (const PrintedNumbers::Figure& figure : numbers.figures)
    figures.push_back({figure.name, unit_of_figure(numbers, figure), figure.place, figure.better});
  if (!figures.empty()) return figures;
  for (const ScriptFigure& figure : numbers.pattern.empty() ? likely_results(reported) : reported)
    figures.push_back({figure.name, figure.readings[0].unit});
  return figures;
}

Listing listing_of_figures(const SuiteSpec& suite, const std::vector<ScriptFigure>& reported, const ScriptRun& script) {
  const std::vector<PrintedNumbers::Figure> figures = wanted_figures(suite.numbers, reported);
  for (const PrintedNumbers::Number& number : suite.numbers.all) {
    if (!number.name.empty() && std::ranges::count(figures, number.name, &PrintedNumbers::Figure::name) == 0)
      throw std::runtime_error(
          fmt::format("`better` in bench.toml names '{}', but there's no such figure", number.name));
  }
  const bool has_any_direction = std::ranges::any_of(
      figures, [&](const auto& figure) { return direction_of_figure(suite.numbers, figure).has_value(); });
  Listing listing;
  listing.lane = process_platform;
  listing.takes_several = listing.measures_all = true;
  listing.start_s = 1e-9 * double(script.outcome.elapsed_ns);
  for (const PrintedNumbers::Figure& figure : figures) {
    if (figure.name.size() > longest_name)
      throw std::runtime_error(fmt::format("the name of a figure is longer than the limit of {} bytes", longest_name));
    const std::optional<Reading> reading = find_reading(reported, figure.name, figure.unit);
    const std::string name = suite.name + "/" + figure.name;
    if (!reading) {
      listing.skipped.push_back({name, missing_figure_reason(figure, script.outcome.output)});
    } else if (has_any_direction && !direction_of_figure(suite.numbers, figure)) {
      listing.skipped.push_back({name, "set `better` for it in bench.toml, or remove it from `figures`"});
    } else {
      Benchmark& b = listing.benchmarks.emplace_back(benchmark_of_figure(suite, figure, *reading));
      b.single_threaded = script.can_share_core && !b.metrics[0].is_tail;  // A percentile needs a real calibration.
    }
  }
  if (!listing.benchmarks.empty()) return listing;
  const std::string last_line = last_words(script.outcome.output);
  throw std::runtime_error(
      fmt::format("it reported {}; {}",
                  figures.empty() ? "no figure such as \"parse: 12.4 ms\"" : "none of the figures in bench.toml",
                  last_line.empty() ? "it printed nothing" : "its last line is: " + last_line));
}

}  // namespace

std::vector<ScriptFigure> reported_figures(const PrintedNumbers& numbers, const std::string& output) {
  std::vector<ScriptFigure> figures;
  const auto has_place = [](const PrintedNumbers::Figure& figure) { return figure.place.has_value(); };
  if (numbers.figures.empty() || !std::ranges::all_of(numbers.figures, has_place))
    figures = numbers.pattern.empty() ? script_figures(output)
                                      : figures_by_pattern(parse_figure_pattern(numbers.pattern), output);
  for (const PrintedNumbers::Figure& wanted : numbers.figures) {
    const std::string& unit = unit_of_figure(numbers, wanted);
    if (wanted.place || find_reading(figures, wanted.name, unit)) continue;
    follow_new_version(numbers, wanted.name, figures);
    const auto found = std::ranges::find(figures, wanted.name, &ScriptFigure::name);
    if (found != figures.end() && found->readings[0].unit.empty()) found->readings[0].unit = unit;
  }
  for (ScriptFigure& figure : figures) {
    if (figure.readings[0].unit.empty() && numbers.unit != "1") figure.readings[0].unit = numbers.unit;
  }
  read_placed_figures(numbers, output, figures);
  return figures;
}

bool may_report_figures(const SuiteSpec& suite) {
  const PrintedNumbers& numbers = suite.numbers;
  if (!numbers.pattern.empty()) return parse_figure_pattern(numbers.pattern).name != 0;
  if (!numbers.figures.empty() || !numbers.file.empty()) return true;
  // A program with METRIC lines may run for minutes, so it's worth a look at its source to spare it that run.
  return !numbers.is_exact && std::ranges::none_of(suite.command, [&](const std::string& argument) {
    const std::filesystem::path path = std::filesystem::path(suite.folder) / argument;
    std::error_code ignored;
    const bool is_file = std::filesystem::is_regular_file(path, ignored) &&
                         std::filesystem::file_size(path, ignored) <= most_file_mib << 20;
    return has_metric_word(is_file ? whole_file(path).value_or("") : argument);
  });
}

std::optional<Listing> list_script(const SuiteSpec& suite) {
  if (!may_report_figures(suite)) return std::nullopt;
  const PrintedNumbers& numbers = suite.numbers;
  Setting advice = Setting::none;
  try {
    const ScriptRun script = run_script(suite, has_shared_core_clock());
    if (script.outcome.took_too_long) advice = Setting::launch_limit;
    if (const std::string ended = how_it_ended(script.outcome); !ended.empty()) throw std::runtime_error(ended);
    const std::vector<ScriptFigure> reported = reported_figures(numbers, script.outcome.output);
    const bool has_metric_lines = numbers.pattern.empty() && !metric_names(script.outcome).empty();
    if (numbers.figures.empty() && (has_metric_lines || reported.empty())) return std::nullopt;
    return listing_of_figures(suite, reported, script);
  } catch (const Error&) {
    throw;
  } catch (const std::runtime_error& error) {
    const std::string message = fmt::format("suite {}: {}", suite.name, error.what());
    refuse_full_disk(message);
    throw Error(Exit::benchmark, message, advice);
  }
}

void load_fast_clock(Command& command, const std::string& folder) {
  if (!has_shared_core_clock()) return;
  load_shared_core_clock(command, folder);
  const std::chrono::nanoseconds now = std::chrono::steady_clock::now().time_since_epoch();
  command.added[fair_clock::fast_since_variable] = std::to_string(now.count());
}

bool reports_only_speeds(const SuiteSpec& suite) {
  const auto is_speed = [&](const PrintedNumbers::Figure& figure) {
    return is_speed_unit(unit_of_figure(suite.numbers, figure)) || (figure.unit.empty() && figure.better);
  };
  return !suite.numbers.figures.empty() && std::ranges::all_of(suite.numbers.figures, is_speed);
}

bool is_ambiguous_figure(const ListedSkip& skip) { return skip.reason.starts_with(ambiguous_figure_reason); }

bool is_script_figure(const Benchmark& benchmark) { return benchmark.version == script_figure_version; }

Reading read_script_figure(const SuiteSpec& suite, const Benchmark& benchmark, const Outcome& outcome) {
  // The benchmarks of a process are read one by one, and parsing its output for each would take quadratic time.
  thread_local std::string last_input;
  thread_local std::vector<ScriptFigure> reported;
  std::string input = suite.numbers.pattern + '\n' + suite.numbers.unit + '\n';
  for (const PrintedNumbers::Figure& figure : suite.numbers.figures) {
    const PrintedNumbers::Place place = figure.place.value_or(PrintedNumbers::Place());
    input += fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}/{}\n", figure.name, figure.unit, place.line, place.column,
                         fmt::join(place.under, "\t"), place.until, place.prefer, place.nth, place.of);
  }
  input += outcome.output;
  if (input != last_input) {
    reported = reported_figures(suite.numbers, outcome.output);
    last_input = std::move(input);
  }
  const MetricInfo& metric = benchmark.metrics.at(0);
  const std::string name = benchmark.suite_name.substr(suite.name.size() + 1);
  std::optional<Reading> reading = find_reading(reported, name, metric.unit);
  if (!reading) throw std::runtime_error(fmt::format("it didn't report {} this time", name));
  if (!std::isfinite(reading->value)) throw std::runtime_error(fmt::format("its value for {} isn't a number", name));
  if (metric.kind == MetricKind::time) {
    // A time that's rounded to 0 is at most half of its last digit.
    if (reading->value == 0) reading->value = reading->step / 2;
    if (reading->value <= 0) throw std::runtime_error(fmt::format("it reports {} s for {}", reading->value, name));
  }
  // Sizes and whole counts may well be exact.
  const bool is_rounded = is_speed_unit(metric.unit) || (metric.kind == MetricKind::count && reading->step < 1);
  if (metric.exact || !is_rounded) reading->step = 0;
  return *reading;
}

double seconds_of_figure(const MetricInfo& metric, double value) {
  constexpr double shortest_s = 1e-12;  // Anything shorter would count as an empty benchmark.
  const bool is_time = metric.kind == MetricKind::time;
  if (!(value > 0) || (!is_time && foreign_unit(metric.unit).better != Better::more)) return 0;
  return std::max(shortest_s, is_time ? value : 1 / value);
}

}  // namespace harness
