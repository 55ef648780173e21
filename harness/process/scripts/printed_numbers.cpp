#include "harness/process/scripts/printed_numbers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdlib>
#include <optional>
#include <regex>
#include <stdexcept>

#include "harness/process/errors/last_words.h"
#include "harness/process/errors/terminal_text.h"
#include "harness/process/protocol/samples.h"
#include "harness/process/scripts/figure_pattern.h"
#include "harness/support/error.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

// A suite's two streams arrive in order as `output`. If the caller kept them apart, stdout comes last, so it wins.
std::vector<std::string> printed_lines(const Outcome& outcome) {
  return drawn_lines(outcome.errors + "\n" + outcome.output);
}

bool follows_a_letter(const std::string& line, std::size_t at) {
  return at > 0 && (std::isalpha(static_cast<unsigned char>(line[at - 1])) != 0 || line[at - 1] == '_');
}

struct PrintedMetric {
  std::string name, value;
};

bool begins_with_number(const std::string& text) {
  char* end = nullptr;
  std::strtod(text.c_str(), &end);
  return end != text.c_str();
}

// Finds "METRIC loss=2.31". It may follow a log prefix or an unfinished progress bar, but then the value must be a
// number, to distinguish it from a sentence about such lines.
std::optional<PrintedMetric> metric_in(const std::string& line) {
  constexpr std::string_view marker = "METRIC ";
  const std::size_t at = line.rfind(marker), equals = line.find('=', at);
  if (equals == std::string::npos) return std::nullopt;
  const std::string name = trimmed(line.substr(at + marker.size(), equals - at - marker.size()), " \t\r");
  if (name.empty() || name.find(' ') != std::string::npos) return std::nullopt;
  const std::string value = trimmed(line.substr(equals + 1), " \t\r");
  if (at == line.find_first_not_of(" \t")) return PrintedMetric{name, value};
  const bool ends_a_word = (line[at - 1] >= 'A' && line[at - 1] <= 'Z') || line[at - 1] == '_';  // as in BIOMETRIC
  return !ends_a_word && begins_with_number(value) ? std::optional(PrintedMetric{name, value}) : std::nullopt;
}

// Returns the first group of the last match. std::regex recurses over every character, so a long line is searched in
// pieces, from its end. The pieces overlap, because a match may reach into its neighbours.
std::optional<std::string> last_match(const std::string& line, const std::regex& expression) {
  constexpr std::size_t piece_size = 2000, overlap = 1000;
  for (std::size_t end = line.size(); end > 0;) {
    const std::size_t begin = end - std::min(end, piece_size);
    const std::size_t from = begin - std::min(begin, overlap), to = std::min(end + overlap, line.size());
    auto flags = std::regex_constants::match_default;
    if (from > 0) flags |= std::regex_constants::match_prev_avail | std::regex_constants::match_not_bol;
    if (to < line.size()) flags |= std::regex_constants::match_not_eol;
    std::optional<std::string> value;
    const char* const text = line.data();
    for (std::cregex_iterator match(text + from, text + to, expression, flags), none; match != none; ++match) {
      const std::csub_match &whole = (*match)[0], &number = (*match)[1];
      const auto at = std::size_t((number.matched ? number : whole).first - text);
      if (at < begin || (at >= end && end < line.size()) || (value && number.length() == 0)) continue;
      // The pattern "loss: (\S+)" means the first number of "loss: 0.5 val_loss: 0.7".
      if (!value || !follows_a_letter(line, std::size_t(whole.first - text))) value = trimmed(number.str(), " \t\r");
    }
    if (value) return value;
    end = begin;
  }
  return std::nullopt;
}

double parse_printed_number(const std::string& text, const std::string& what) {
  char* end = nullptr;
  const double value = std::strtod(text.c_str(), &end);
  const std::string rest = trimmed(end, " \t\r");
  if (end == text.c_str()) throw std::runtime_error(fmt::format("{} is '{}', which isn't a number", what, text));
  if (!rest.empty()) {
    throw std::runtime_error(fmt::format(
        "{} is '{}', and '{}' isn't part of a number; print the number alone, and give its unit in bench.toml: "
        "unit = \"ms\"",
        what, text, rest));
  }
  if (!std::isfinite(value)) throw std::runtime_error(fmt::format("{} is {}, which isn't a finite number", what, text));
  return value;
}

// Describes what the program printed instead of the number, for an error message.
std::string last_line_description(const Outcome& outcome) {
  const std::string tail = last_words(outcome.output.empty() ? outcome.errors : outcome.output);
  return tail.empty() ? "it printed nothing" : "its last line is: " + tail;
}

std::string value_by_pattern(const std::string& pattern, const Outcome& outcome) {
  const FigurePattern parsed = parse_figure_pattern(pattern);  // It was validated when bench.toml was read.
  const std::regex expression(parsed.expression);
  const std::vector<std::string> lines = printed_lines(outcome);
  for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
    if (const std::optional<std::string> value = last_match(*line, expression)) return *value;
  }
  throw std::runtime_error(fmt::format("no line matches the pattern {}; {}", pattern, last_line_description(outcome)));
}

std::string value_by_name(std::string name, const Outcome& outcome) {
  const std::vector<std::string> names = metric_names(outcome);
  if (names.empty()) {
    const bool has_figures = !script_figures(outcome.output).empty();
    throw std::runtime_error("it printed no line such as METRIC loss=2.31; " +
                             (has_figures
                                  ? "to compare the figures that it does print, remove `better` and `exact`, or "
                                    "list them under `figures` in bench.toml"
                                  : last_line_description(outcome)));
  }
  if (name.empty() && names.size() > 1) {
    throw std::runtime_error(fmt::format(
        "it prints {} numbers: {}; say in bench.toml which of them count, and what is better: better = {{ {} = "
        "\"less\" }}",
        names.size(), fmt::join(names, ", "), names[0]));
  }
  if (name.empty()) name = names[0];
  std::optional<std::string> value;
  for (const std::string& line : printed_lines(outcome)) {
    const std::optional<PrintedMetric> metric = metric_in(line);
    if (metric && metric->name == name) value = metric->value;
  }
  if (!value) throw std::runtime_error(fmt::format("it printed no METRIC {}, only {}", name, fmt::join(names, ", ")));
  return *value;
}

}  // namespace

std::vector<Benchmark> benchmarks_of_numbers(const SuiteSpec& suite) {
  std::string unit = suite.numbers.unit;
  scale_to_base(unit);
  const MetricKind kind = unit == "s"                 ? MetricKind::time
                          : unit == "B"               ? MetricKind::bytes
                          : suite.numbers.unit == "%" ? MetricKind::share
                                                      : MetricKind::count;
  std::vector<Benchmark> benchmarks;
  for (const PrintedNumbers::Number& number : suite.numbers.all) {
    Benchmark b;
    b.name = b.suite_name = number.name.empty() ? suite.name : suite.name + "/" + number.name;
    b.tags = suite.tags;
    b.clock = wall_clock;
    b.twin = !suite.numbers.is_exact;  // neither kind needs its own core, but threads would use all cores
    b.metrics = {{.name = unit == "1" ? "value" : unit,
                  .unit = unit,
                  .better = number.better.value_or(Better::less),
                  .kind = kind,
                  .exact = suite.numbers.is_exact,
                  .primary = true,
                  .judged = number.better.has_value()}};
    benchmarks.push_back(std::move(b));
  }
  return benchmarks;
}

double printed_number(const SuiteSpec& suite, const Benchmark& benchmark, const Outcome& outcome) {
  const bool is_only_number = benchmark.suite_name == suite.name;
  const std::string name = is_only_number ? "" : benchmark.suite_name.substr(suite.name.size() + 1);
  const std::string& pattern = suite.numbers.pattern;
  const std::string value = pattern.empty() ? value_by_name(name, outcome) : value_by_pattern(pattern, outcome);
  std::string unit = suite.numbers.unit;
  return parse_printed_number(value, name.empty() ? "its number" : name) * scale_to_base(unit);
}

std::string printed_name(const SuiteSpec& suite, const Benchmark& benchmark, const Outcome& outcome) {
  if (benchmark.suite_name != suite.name || !suite.numbers.pattern.empty()) return "";
  const std::vector<std::string> names = metric_names(outcome);
  return names.empty() ? "" : names[0];
}

std::vector<PrintedNumbers::Number> parse_number_directions(const std::vector<std::string>& words) {
  std::vector<PrintedNumbers::Number> numbers;
  for (const std::string& word : words) {
    const std::size_t equals = word.rfind('=');
    const std::string name = equals == std::string::npos ? "" : word.substr(0, equals);
    const auto better = Word<Better>::find(word.substr(equals + 1));
    if (!better || (name.empty() && words.size() > 1))
      throw Error(Exit::usage,
                  fmt::format("'{}': expected less or more, or one of them for each number: loss=less", word));
    numbers.push_back({name, better});
  }
  return numbers.empty() ? PrintedNumbers().all : numbers;
}

std::vector<std::string> metric_names(const Outcome& outcome) {
  std::vector<std::string> names;
  for (const std::string& line : printed_lines(outcome)) {
    const std::optional<PrintedMetric> metric = metric_in(line);
    if (metric && std::ranges::find(names, metric->name) == names.end()) names.push_back(metric->name);
  }
  return names;
}

}  // namespace harness
