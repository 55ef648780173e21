#include "harness/process/scripts/output_lines.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <iterator>
#include <ranges>
#include <sstream>
#include <utility>

#include "harness/process/errors/terminal_text.h"
#include "harness/process/scripts/amounts.h"
#include "harness/process/scripts/json_rows.h"
#include "harness/process/scripts/table_units.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

bool is_ascii_digit(char c) { return c >= '0' && c <= '9'; }

// UTF-8 begins arrows, ticks and the lines of boxes with E2, and emoji with F0.
bool begins_symbol(char c) { return c == '\xe2' || c == '\xf0'; }

bool is_word_byte(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || ((c & 0x80) != 0 && !begins_symbol(c));
}

// A version, such as 3.1.0rc1+g12ab, is one word, and so is std::sort.
std::size_t end_of_word(const std::string& line, std::size_t at) {
  bool is_version = false;
  for (; at < line.size(); ++at) {
    if (line.compare(at, 2, "::") == 0 && is_word_byte(line[at + 2])) at += 2;
    const char next = line[at + 1];
    is_version = is_version || (line[at] == '.' && is_ascii_digit(line[at - 1]) && is_ascii_digit(next));
    const bool joins = is_version && (line[at] == '.' || line[at] == '+' || line[at] == '-') && is_word_byte(next);
    if (!is_word_byte(line[at]) && !joins) break;
  }
  return at;
}

bool ends_with_plus_minus(const std::vector<OutputToken>& tokens) {
  if (tokens.size() < 2) return false;
  const std::string &last = tokens.back().text, &before = tokens[tokens.size() - 2].text;
  return last == "±" || (last == "-" && (before == "+" || before == "/"));
}

// The value and the unit of a spread change from run to run, and nobody needs them.
std::size_t end_of_spread(const std::string& line, std::size_t at) {
  const std::size_t digits_end = std::min(line.find_first_not_of("0123456789.,", at), line.size());
  const std::size_t unit = std::min(line.find_first_not_of(' ', digits_end), line.size()),
                    end = end_of_word(line, unit);
  return is_speed_unit(line.substr(unit, end - unit)) ? end : digits_end;
}

// The length of a ruler or a bar depends on the values, so a run of one mark is a single token.
std::size_t read_mark(const std::string& line, std::size_t at, OutputToken& token) {
  token.text = line.substr(at, line[at] == '\xe2' ? 3 : line[at] == '\xf0' ? 4 : 1);
  const std::size_t begin = at;
  while (at < line.size() && line.compare(at, token.text.size(), token.text) == 0) at += token.text.size();
  if (line.compare(begin, at - begin, "++") == 0) token.text = "++";
  return at;
}

std::size_t read_number(const std::string& line, const Amount& amount, OutputToken& token) {
  Reading reading = amount.reading;
  std::size_t end = line.find_last_of("0123456789", amount.end - 1) + 1;
  if (const std::size_t scale = std::string_view("kKMG").find(reading.unit);
      reading.unit.size() == 1 && line[end] == reading.unit[0] && scale != std::string_view::npos) {
    const double factor = scale < 2 ? 1e3 : scale == 2 ? 1e6 : 1e9;
    reading = {reading.value * factor, "", reading.step * factor};
    ++end;
  } else if (amount.is_measurement() || reading.unit == "%") {
    end = amount.end;
  } else if (line.compare(end, 2, "  ") == 0) {
    reading.unit.clear();  // The word belongs to the next column.
  }
  token.text = trimmed(line.substr(amount.begin, end - amount.begin), " ");
  token.number = reading;
  return end;
}

// A label may have the unit, as in "parse_ms=12" and "parse (ms): 12".
void take_unit_of_label(const std::string& before, Reading& reading) {
  const std::string label = trimmed(before, " ");
  if (reading.unit.empty() && (label.ends_with(':') || label.ends_with('=')))
    reading.unit = unit_in_title(trimmed(label, " :='\""));
}

bool is_ruler(const std::string& line) {
  if (std::ranges::any_of(line, [](unsigned char c) { return std::isalnum(c) != 0; })) return false;
  return std::ranges::none_of(tokens_of(line), [](const OutputToken& token) { return is_word_byte(token.text[0]); });
}

bool is_number_cell(const std::string& cell) {
  if (cell.find_first_of("0123456789+-.") != 0) return false;
  const std::vector<OutputToken> tokens = tokens_of(cell);
  if (tokens.empty() || !tokens[0].number) return false;
  return tokens.size() == 1 || tokens[0].number->step < 1 || is_speed_unit(tokens[0].number->unit) ||
         tokens[1].text == "±";
}

// Follows the tables of an output, line by line.
class TableReader {
 public:
  // Returns the line's tokens, with their columns if it's a row of a table.
  std::vector<OutputToken> read(const std::string& line) {
    std::vector<std::string> cells = cells_of(line);
    const bool has_number = std::ranges::any_of(cells, is_number_cell);
    const bool continues_table = is_in_table_ && fit_to(titles_, cells) && (has_number || !is_next_header(cells));
    // Titles may be numbers, too, such as the sizes of inputs. A ruler or an empty corner shows that.
    const bool may_be_row = has_number && !(cells[0].empty() && !continues_table);
    if (may_be_row && !continues_table && is_header(previous_) && fit_to(previous_, cells)) titles_ = previous_;
    is_in_table_ = (may_be_row || continues_table) && fit_to(titles_, cells);
    previous_ = is_in_table_ && has_number && continues_table ? std::vector<std::string>() : cells;
    follows_ruler_ = false;
    return is_in_table_ && has_number ? row_of(cells) : tokens_of(line);
  }

  void read_ruler() { follows_ruler_ = true; }
  void end_paragraph() {
    is_in_table_ = false;
    previous_.clear();
  }

 private:
  static std::vector<std::string> cells_of(const std::string& line) {
    if (line.find_first_of("|,\t\xe2") == std::string::npos && line.find("  ") == std::string::npos) return {};
    std::vector<std::string> cells = cells_of_row(line);
    const bool is_sentence = line.find(", ") != std::string::npos && cells_of_row(line, false).size() < 2;
    if (!cells.empty() && cells[0].empty() && trimmed(line, " \t")[0] != ',') cells.erase(cells.begin());
    return is_sentence || cells.size() < 2 ? std::vector<std::string>() : cells;
  }

  // The first column often has no title.
  static bool fit_to(const std::vector<std::string>& titles, const std::vector<std::string>& cells) {
    if (titles.empty() || cells.empty()) return false;
    return cells.size() == titles.size() || (cells.size() == titles.size() + 1 && is_number_cell(cells[1]));
  }

  // A row without numbers may only lack its results. But if it has a unit below one of the titles' units, it's a
  // header.
  bool is_next_header(const std::vector<std::string>& cells) const {
    const auto has_unit = [](const std::string& title) { return !unit_in_title(title).empty(); };
    return std::ranges::any_of(std::views::zip(titles_, cells), [&](const auto& column) {
      return has_unit(std::get<0>(column)) && has_unit(std::get<1>(column));
    });
  }

  bool is_header(const std::vector<std::string>& cells) const {
    const auto is_result = [&](const std::string& cell) {
      if (!is_number_cell(cell)) return false;
      const Reading number = *tokens_of(cell)[0].number;
      return number.step < 1 || is_speed_unit(number.unit) || (!follows_ruler_ && !cells[0].empty());
    };
    return !cells.empty() && std::ranges::none_of(cells, is_result);
  }

  std::vector<OutputToken> row_of(const std::vector<std::string>& cells) const {
    std::vector<OutputToken> row;
    const std::size_t untitled = cells.size() - titles_.size();
    for (std::size_t i = 0; i < cells.size(); ++i) {
      std::vector<OutputToken> cell = tokens_of(cells[i]);
      if (cell.empty()) continue;
      cell[0].starts_cell = cell[0].follows_space = true;
      if (const std::string title = i < untitled ? "" : titles_[i - untitled]; is_number_cell(cells[i])) {
        std::string& unit = cell[0].number->unit;
        if (unit.empty() && i + 1 < cells.size() && is_speed_unit(cells[i + 1])) unit = cells[i + 1];
        if (unit.empty()) unit = unit_in_title(title);
        if (std::ranges::count(titles_, title) == 1) cell[0].column = title;
      }
      std::ranges::move(cell, std::back_inserter(row));
    }
    return row;
  }

  std::vector<std::string> titles_, previous_;
  bool is_in_table_ = false, follows_ruler_ = false;
};

}  // namespace

bool is_speed_unit(const std::string& unit) { return Amount{{0, unit}}.is_speed(); }

std::vector<OutputToken> tokens_of(const std::string& text) {
  const bool has_digit = std::ranges::any_of(text, is_ascii_digit);
  const std::string line = simplified_line(text);
  const std::vector<Amount> amounts = has_digit ? amounts_in(line) : std::vector<Amount>();
  std::vector<OutputToken> tokens;
  for (std::size_t end = 0, at = 0; (at = line.find_first_not_of(" \r", end)) != std::string::npos;) {
    OutputToken token{.text = "", .follows_space = at > end, .starts_cell = at > end + 1};
    // A change is printed with either sign, and the number includes a minus.
    if (line[at] == '+' && is_ascii_digit(line[at + 1])) ++at;
    const auto amount = std::ranges::find(amounts, at, &Amount::begin);
    const bool is_denominator = at > 0 && line[at - 1] == '/' && amount != amounts.end() && amount->is_time();
    if (amount != amounts.end() && !std::isnan(amount->reading.value) && !is_denominator) {
      end = read_number(line, *amount, token);
      take_unit_of_label(line.substr(0, at), *token.number);
    } else if (line.compare(at, 2, "±") == 0) {
      token.text = "±";
      end = at + 2;
    } else if (is_word_byte(line[at])) {
      end = end_of_word(line, at + 1);
      token.text = line.substr(at, end - at);
      if (is_ascii_digit(line[at]) && ends_with_plus_minus(tokens)) {
        token.text = "#";
        end = end_of_spread(line, at);
      }
    } else {
      end = read_mark(line, at, token);
    }
    tokens.push_back(std::move(token));
  }
  return tokens;
}

std::vector<OutputLine> output_lines(const std::string& output) {
  std::string text = final_text(output);
  std::vector<OutputLine> lines = take_json_rows(text);
  TableReader tables;
  bool starts_paragraph = true;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) {
    const std::size_t indentation = line.find_first_not_of(" \t\r");
    if (indentation == std::string::npos || line.size() > max_figure_line_bytes) {
      tables.end_paragraph();
      starts_paragraph = true;
    } else if (is_ruler(line)) {
      tables.read_ruler();
    } else {
      lines.push_back({tables.read(line), indentation, std::exchange(starts_paragraph, false)});
    }
  }
  std::erase_if(lines, [](const OutputLine& line) { return line.tokens.empty(); });
  return lines;
}

}  // namespace harness
