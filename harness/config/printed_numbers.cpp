// Reads a [[suite]] with kind = "metric": which printed numbers are compared, and whether less or more is better.
#include "harness/config/number_pattern.h"
#include "harness/config/toml_reader.h"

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

}  // namespace

PrintedNumbers read_printed_numbers(TomlReader& reader) {
  PrintedNumbers numbers;
  numbers.unit = reader.text("unit", numbers.unit);
  numbers.is_exact = reader.flag("exact", false);
  numbers.pattern = reader.text("pattern", "");
  if (const std::string problem = pattern_problem(numbers.pattern, "loss: (\\S+)"); !problem.empty())
    reader.fail(reader.find("pattern")->source(), "pattern " + problem);
  const toml::node* better = reader.find("better");
  if (better == nullptr) return numbers;
  const toml::table* per_number = better->as_table();
  if (per_number == nullptr) {
    numbers.all[0].better = better_of(reader, *better);
    return numbers;
  }
  if (!numbers.pattern.empty()) reader.fail(better->source(), "a pattern finds one number, so better is one word");
  if (per_number->empty()) reader.fail(better->source(), invalid_better_message);
  numbers.all.clear();
  for (const auto& [name, word] : *per_number)
    numbers.all.push_back({std::string(name.str()), better_of(reader, word)});
  return numbers;
}

}  // namespace harness
