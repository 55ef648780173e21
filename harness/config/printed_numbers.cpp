// Reads a [[suite]] with kind = "metric": which printed numbers are compared, and whether less or more is better.
#include <regex>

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

void check_pattern(const TomlReader& reader, const toml::node& node, const std::string& pattern) {
  try {
    if (std::regex(pattern).mark_count() > 0) return;
  } catch (const std::regex_error& error) {
    reader.fail(node.source(), fmt::format("pattern isn't a regular expression: {}", error.what()));
  }
  reader.fail(node.source(), "pattern needs parentheses around the number, such as 'loss: (\\S+)'");
}

}  // namespace

PrintedNumbers read_printed_numbers(TomlReader& reader) {
  PrintedNumbers numbers;
  numbers.unit = reader.text("unit", numbers.unit);
  numbers.is_exact = reader.flag("exact", false);
  numbers.pattern = reader.text("pattern", "");
  if (!numbers.pattern.empty()) check_pattern(reader, *reader.find("pattern"), numbers.pattern);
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
