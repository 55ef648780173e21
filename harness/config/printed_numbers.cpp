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

std::vector<PrintedNumbers::Figure> read_figures(TomlReader& reader) {
  constexpr const char* usage = R"(figures needs the unit of each figure, such as { "parse large" = "ms" })";
  const toml::node* const node = reader.find("figures");
  if (node == nullptr) return {};
  if (!node->is_table() || node->as_table()->empty()) reader.fail(node->source(), usage);
  std::vector<PrintedNumbers::Figure> figures;
  for (const auto& [name, unit] : *node->as_table()) {
    if (!unit.is_string() || name.empty()) reader.fail(unit.source(), usage);
    figures.push_back({std::string(name.str()), unit.value_or(std::string())});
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
