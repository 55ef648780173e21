// Splits what a script prints into words and numbers, and finds the title of each column. It doesn't decide which
// numbers are results.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/process/scripts/figures.h"

namespace harness {

// A word, a mark, or a number. A number's text includes its unit if that's a time, a rate, a size or %.
struct OutputToken {
  std::string text;
  std::optional<Reading> number = {};  // Any other word after a number is its unit, and also the next token.
  bool follows_space = false;
  bool starts_cell = false;  // It follows a tab, a bar or several spaces.
  std::string column = {};   // This is only set for the number that begins a table's cell.
};

struct OutputLine {
  std::vector<OutputToken> tokens;
  std::size_t indentation = 0;
  bool starts_paragraph = false;
  bool is_named_json = false;  // It stands for an object with a name and a value, which are its two tokens.
};

// Blank lines and rulers are left out. Each JSON object becomes a row of a table, with its keys as the columns.
std::vector<OutputLine> output_lines(const std::string& output);

std::vector<OutputToken> tokens_of(const std::string& text);

// Whether the unit is that of a time or a rate.
bool is_speed_unit(const std::string& unit);

}  // namespace harness
