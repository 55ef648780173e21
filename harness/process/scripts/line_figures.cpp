// Finds figures in lines that were written for people, such as "parse large: 12.4 ms", "insert x 1,204 ops/sec ±1.2%"
// or "| get | 5000 ops in 0.7 secs |". The text before the first measurement is the name. Stored histories
// and existing configurations depend on these names. Anything harder is found by its place (figure_place.h).
#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <set>
#include <span>
#include <sstream>
#include <utility>

#include "harness/process/scripts/amounts.h"
#include "harness/process/scripts/figures.h"
#include "harness/process/scripts/table_units.h"
#include "harness/support/trimmed.h"
#include "harness/text/foreign_unit.h"

namespace harness {
namespace {

// Whether a time belongs to the name, as in "sleep 5ms: 5.1 ms" and "sleep 5ms   5.1 ms".
bool is_part_of_name(const std::string& line, const Amount& amount, const Amount& later) {
  const std::string before = line.substr(0, amount.begin), between = line.substr(amount.end, later.begin - amount.end);
  const bool follows_separator =
      before.find(':') != std::string::npos || before.find("  ", before.find_first_not_of(' ')) != std::string::npos;
  if (amount.reading.step != 1 || follows_separator) return false;
  const bool is_in_list = between.find_first_of("(,") != std::string::npos;
  return between.starts_with(':') || between.starts_with(')') ||
         (!is_in_list && (between.ends_with(": ") || between.ends_with("  ")));
}

// A size before a time is the size of the input, as in "parse 10 MB: 12 ms".
std::vector<Amount>::const_iterator first_measurement(const std::string& line, const std::vector<Amount>& amounts) {
  for (auto amount = amounts.begin(); amount != amounts.end(); ++amount) {
    if (!amount->is_measurement()) continue;
    const auto later = std::find_if(amount + 1, amounts.end(), [](const Amount& other) { return other.is_speed(); });
    if (later == amounts.end() || (amount->is_speed() && !is_part_of_name(line, *amount, *later))) return amount;
  }
  return amounts.end();
}

// Returns where the name ends: at the last colon, or else before the columns that have other numbers, such as a count
// of iterations.
std::size_t name_end(const std::string& prefix) {
  static const std::regex numbers(R"(\S(  +(\w+=)?\d.*)$)");
  const std::size_t colon = prefix.ends_with(':') ? prefix.size() - 1 : prefix.rfind(": ");
  const std::string name = prefix.substr(0, colon);
  std::smatch found;
  return std::regex_search(name, found, numbers) ? std::size_t(found.position(1)) : name.size();
}

// The better kinds of readings come first. If a script runs each scenario for a second, only the rate changes.
enum class ReadingKind { time_per_operation, rate, derived_rate, time, size };
using ReadingRank = std::pair<ReadingKind, bool>;

// The rank mustn't depend on the value, or two runs could use different readings.
ReadingRank rank_of_amount(const Amount& amount, const std::string& line) {
  static const std::regex typical(R"((median|p50|mean|avg|average)[\s:=]*$)", std::regex::icase);
  const bool is_typical = std::regex_search(line.substr(0, amount.begin), typical);
  if (!amount.is_time()) return {amount.is_speed() ? ReadingKind::rate : ReadingKind::size, !is_typical};
  const bool is_per_operation = amount.reading.unit.find('/') != std::string::npos;
  return {is_per_operation ? ReadingKind::time_per_operation : ReadingKind::time, !is_typical};
}

// If the best reading has too few digits, as "3 ops/s" has, the best one in another unit takes its place.
void prefer_precise_unit(std::vector<Reading>& readings) {
  constexpr double min_steps = 20;
  std::set<std::string> units;
  for (auto reading = readings.begin(); reading != readings.end(); ++reading) {
    const ForeignUnit unit = foreign_unit(reading->unit);
    if (units.insert(unit.unit).second && unit.kind != MetricKind::bytes &&
        reading->value >= min_steps * reading->step) {
      std::rotate(readings.begin(), reading, reading + 1);
      return;
    }
  }
}

// Returns the measurements among the amounts, the best one first.
std::vector<Reading> ranked_readings(const std::string& line, std::span<const Amount> amounts) {
  std::vector<std::pair<ReadingRank, Reading>> ranked;
  for (auto amount = amounts.begin(); amount != amounts.end(); ++amount) {
    if (amount->is_measurement()) ranked.emplace_back(rank_of_amount(*amount, line), amount->reading);
    // In "9000 rows in 1.0 s", either number may be the one that changes.
    const auto next = amount + 1;
    if (next != amounts.end() && next->is_time() && !amount->reading.unit.empty() && !amount->is_speed() &&
        trimmed(line.substr(amount->end, next->begin - amount->end), " ") == "in") {
      const double rate = amount->reading.value / next->unit().in_base(next->reading.value);
      ranked.emplace_back(ReadingRank{ReadingKind::derived_rate, false}, Reading{rate, amount->reading.unit + "/s"});
    }
  }
  std::ranges::stable_sort(ranked, {}, [](const auto& entry) { return entry.first; });
  std::vector<Reading> readings;
  readings.reserve(ranked.size());
  for (const auto& [rank, reading] : ranked) readings.push_back(reading);
  prefer_precise_unit(readings);
  return readings;
}

// Returns the name in the text before a value, as in ", decode=". Returns "" for another view of the same scenario,
// such as its minimum.
std::string scenario_label(const std::string& text) {
  static const std::regex label(R"((?:^|[,;:]| ) *([A-Za-z][\w-]*(?: [A-Za-z][\w-]*)*) *[:=]? *$)"),
      view(R"((^|[ _-])(min|max|mean|avg|average|median|med|p\d+|q\d|std\w*|sd|dev|err\w*|iqr|mad|range|best|worst|)"
           R"(fastest|slowest|total|elapsed|duration|wall|cpu|real|user|sys|per|each|in|of|to|at|vs|was|eta|limit|)"
           R"(budget|target|baseline)($|[ _-]))",
           std::regex::icase);
  std::smatch found;
  return std::regex_search(text, found, label) && !std::regex_search(found.str(1), view) ? found.str(1) : "";
}

// In "render: FAILED after 3 ms", the time isn't a result. "0 failed" and "failed=0" are only counts.
bool has_failure_word(const std::string& text) {
  static const std::regex word(R"((\d )?([A-Za-z]+)([:=] ?\d)?)");
  return std::any_of(
      std::sregex_iterator(text.begin(), text.end(), word), std::sregex_iterator(),
      [](const std::smatch& found) { return !found[1].matched && !found[3].matched && is_failure_word(found.str(2)); });
}

// A line may have several scenarios, as in "small: encode=1.2ms decode=3.4ms" or "read: 12 ms, write: 30 ms".
std::vector<ScriptFigure> figures_with_units(const std::string& line, const std::vector<Amount>& amounts) {
  const auto first = first_measurement(line, amounts);
  if (first == amounts.end()) return {};
  const std::size_t end = name_end(line.substr(0, first->begin));
  const std::string name = tidy_name(line.substr(0, end), line[end] == ':');
  if (has_failure_word(line.substr(end, first->begin - end))) return {};
  auto begin = std::ranges::find_if(amounts, [&](const Amount& amount) { return amount.begin >= end; });
  const std::size_t label_begin = begin == first ? end : (first - 1)->end;
  const std::string first_label = scenario_label(line.substr(label_begin, first->begin - label_begin));
  std::vector<ScriptFigure> figures = {{name, {}}};
  if (begin != first) figures[0].section = trimmed(line.substr(begin->begin, begin->end - begin->begin), " ");
  for (auto amount = first + 1; amount != amounts.end(); ++amount) {
    if (!amount->is_speed() || amount->unit().unit != first->unit().unit) continue;
    const std::string label = scenario_label(line.substr((amount - 1)->end, amount->begin - (amount - 1)->end));
    if (label.empty()) continue;
    figures.back().readings = ranked_readings(line, {std::exchange(begin, amount), amount});
    if (!first_label.empty()) figures[0].name = fmt::format("{}/{}", name, first_label);
    figures.push_back(first_label.empty() ? ScriptFigure{label, {}, name}
                                          : ScriptFigure{fmt::format("{}/{}", name, label), {}, figures[0].section});
  }
  figures.back().readings = ranked_readings(line, {begin, amounts.end()});
  return figures;
}

// Reads "score: 12.5 points", and lines whose name has the unit, such as "parse_ms=12.4" and "parse (ms): 12.4".
std::vector<ScriptFigure> plain_figure(const std::string& line) {
  const std::size_t separator = line.find_last_of(":=");
  std::optional<Reading> reading =
      separator == std::string::npos ? std::nullopt : parse_reading(line.substr(separator + 1));
  if (!reading) return {};
  const std::string name = tidy_name(line.substr(0, separator), true);
  if (reading->unit.empty()) reading->unit = unit_in_title(name);
  return {{name, {*reading}}};
}

bool is_marked_as_heading(const std::string& line) {
  return line.starts_with('#') || line.starts_with("==") || line.starts_with("--") || line.ends_with(':');
}

}  // namespace

std::string tidy_name(const std::string& text, bool ends_at_colon) {
  static const std::regex spaces(" +"), bullet(R"(^(\s|[-*#>=+] |[-*#>=]{2,}|✓|✔|•|▶|⏱|─|├|└)+)"),
      punctuation(R"(([-\s:=(,~]|—|–|≈)+$)"), verb(" (((completed|finished|done|ran) )?in|took|takes|x|at)$");
  std::string name = text;
  for (const std::regex* part : {&spaces, &bullet, &punctuation})
    name = std::regex_replace(name, *part, part == &spaces ? " " : "");
  return ends_at_colon ? name : std::regex_replace(name, verb, "");
}

std::vector<ScriptFigure> figures_in_lines(const std::string& output) {
  std::vector<ScriptFigure> figures;
  std::string heading;
  bool applies_to_all = false;  // Otherwise, the heading only covers indented lines.
  std::istringstream lines(output);
  for (std::string raw; std::getline(lines, raw);) {
    const std::size_t indentation = raw.find_first_not_of(" \t");
    const bool is_json = raw.find("\":") != std::string::npos;
    if (indentation == std::string::npos || raw.size() > max_figure_line_bytes || is_json) continue;
    std::vector<ScriptFigure> in_line;
    if (raw.find_first_of("0123456789") != std::string::npos) {
      const std::string line = simplified_line(raw);
      in_line = figures_with_units(line, amounts_in(line));
      if (in_line.empty()) in_line = plain_figure(line);
    }
    for (ScriptFigure& figure : in_line) {
      const bool has_heading = !heading.empty() && (applies_to_all || indentation > 0);
      if (has_heading) (figure.name.empty() ? figure.name : figure.section) = heading;
      if (!figure.name.empty()) figures.push_back(std::move(figure));
    }
    if (in_line.empty() && indentation == 0 && (is_marked_as_heading(raw) || !applies_to_all)) {
      const std::string title = trimmed(raw, " #=-:\r");
      if (title.empty()) continue;  // It's a ruler.
      heading = title;
      applies_to_all = is_marked_as_heading(raw);
    }
  }
  return figures;
}

}  // namespace harness
