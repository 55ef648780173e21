// Reads a [[suite]] with kind = "metric": which printed numbers are compared, and whether less or more is better.
#include "harness/config/number_pattern.h"
#include "harness/config/toml_reader.h"
#include "harness/process/scripts/figure_pattern.h"

namespace harness {
namespace {

const char* const invalid_better_message =
    "better has to be \"less\" or \"more\", or one of them for each number: { loss = \"less\" }";

Better better_of(const TomlReader& reader, const toml::node& node) {
  const auto word = node.value_exact<std::string>();
  const auto better = word ? Word<Better>::find(*word) : std::nullopt;
  if (!better) reader.fail(node.source(), invalid_better_message);
  return *better;
}

PrintedNumbers::Figure read_placed_figure(const std::string& name, TomlReader reader) {
  PrintedNumbers::Place place{.line = reader.text("line", ""),
                              .column = reader.text("column", ""),
                              .under = reader.texts("under", {}),
                              .until = reader.text("until", ""),
                              .prefer = reader.text("prefer", "")};
  if (const toml::node* const nth = reader.find("nth")) {
    const toml::array* const numbers = nth->as_array();
    const bool is_pair = numbers != nullptr && numbers->size() == 2;
    const int which = is_pair ? numbers->at(0).value_or(0) : 0, count = is_pair ? numbers->at(1).value_or(0) : 0;
    if (which < 1 || which > count) reader.fail(nth->source(), "nth needs a position and a count, such as [2, 3]");
    place.nth = std::size_t(which);
    place.of = std::size_t(count);
  }
  PrintedNumbers::Figure figure{name, reader.text("unit", ""), place};
  if (const toml::node* const better = reader.find("better")) figure.better = better_of(reader, *better);
  reader.refuse_unknown_keys();
  if (place.line.empty() && place.column.empty()) {
    figure.place.reset();
  } else if (place.column.empty() == (place.line.find("{}") == std::string::npos)) {
    reader.fail_here(R"(it needs either a column, or {} for the number in its line, such as line = "parse: {}")");
  }
  return figure;
}

std::vector<PrintedNumbers::Figure> read_figures(TomlReader& reader) {
  constexpr const char* usage = R"(figures needs the unit of each figure, such as { "parse large" = "ms" })";
  const toml::node* const node = reader.find("figures");
  if (node == nullptr) return {};
  if (!node->is_table() || node->as_table()->empty()) reader.fail(node->source(), usage);
  std::vector<PrintedNumbers::Figure> figures;
  for (const auto& [name, unit] : *node->as_table()) {
    if ((!unit.is_string() && !unit.is_table()) || name.empty()) reader.fail(unit.source(), usage);
    const std::string text(name.str());
    std::optional<TomlReader> table = reader.section("figures");
    const std::optional<TomlReader> entry = table && unit.is_table() ? table->section(text.c_str()) : std::nullopt;
    figures.push_back(entry ? read_placed_figure(text, *entry)
                            : PrintedNumbers::Figure{text, unit.value_or(std::string())});
  }
  return figures;
}

}  // namespace

PrintedNumbers read_printed_numbers(TomlReader& reader) {
  PrintedNumbers numbers;
  numbers.unit = reader.text("unit", numbers.unit);
  numbers.is_exact = reader.flag("exact", false);
  numbers.pattern = reader.text("pattern", "");
  if (const std::string problem = figure_pattern_problem(numbers.pattern); !problem.empty())
    reader.fail(reader.find("pattern")->source(), "pattern " + problem);
  numbers.file = reader.text("file", "");
  numbers.figures = read_figures(reader);
  const bool finds_one_number = !numbers.pattern.empty() && parse_figure_pattern(numbers.pattern).name == 0;
  if (finds_one_number && !numbers.figures.empty())
    reader.fail(reader.find("pattern")->source(),
                R"(with figures, pattern has to capture a name, too: '(\w+) took (\S+)')");
  const toml::node* better = reader.find("better");
  if (better == nullptr) return numbers;
  const toml::table* per_number = better->as_table();
  if (per_number == nullptr) {
    numbers.all[0].better = better_of(reader, *better);
    return numbers;
  }
  if (finds_one_number) reader.fail(better->source(), "a pattern finds one number, so better is one word");
  if (per_number->empty()) reader.fail(better->source(), invalid_better_message);
  numbers.all.clear();
  for (const auto& [name, word] : *per_number)
    numbers.all.push_back({std::string(name.str()), better_of(reader, word)});
  return numbers;
}

}  // namespace harness
