// Formats numbers and tables for people. Numbers in base units become three or four digits with a unit, and a decimal
// point in every locale.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// 4.128e-7 s -> "412.8 ns"; 2097152 B -> "2.00 MiB"; counts plain; shares as per cent.
std::string with_unit(double value, const std::string& unit);
// 0.0953 on the log scale of times and bytes -> "+10.0 %"; counts keep their unit.
std::string change_text(double change, const Series& series);
// The change as a share: expm1 of a log ratio; points for shares; unchanged for counts.
double change_value(double change, const Series& series);
std::string duration_text(double seconds);
// Returns how many columns a string takes on a terminal. Wide characters take two, and colours none.
std::size_t width(const std::string& text);

struct Column {
  std::string title;
  bool right = false;
  bool may_go = false;  // left out if several rows all have the same, or if a single row has no room for it
};
// Aligns titles and rows in columns, and leaves out empty columns. If the rest is wider than the room, long names and
// the text of the last column get lines of their own; nothing is cut.
std::string table(const std::vector<Column>& columns, const std::vector<std::vector<std::string>>& rows);
std::string table(const std::vector<Column>& columns, const std::vector<std::vector<std::string>>& rows,
                  std::size_t room);
std::size_t screen_width();  // of the terminal; $COLUMNS or 80 if output goes elsewhere
// Lines of at most that width, broken between words.
std::vector<std::string> wrapped(const std::string& text, std::size_t room);

// Colours only show the direction: orange is worse, and blue is better. They're off unless stdout is a terminal and
// NO_COLOR is unset.
enum class Direction { none, better, worse };
std::string coloured(const std::string& text, Direction direction);
// As visible(), with the colour that coloured() gave it.
std::string visible_cell(const std::string& cell);

// "[+1.2 %, +3.4 %]", "exact", or "" if nothing was measured.
inline constexpr std::string_view exact_interval = "exact";
inline constexpr const char* unknown_interval = "unknown";  // if there are too few values
std::string interval_text(const Verdict& verdict);
// "▲ slower", or "^ slower" without UTF-8. The second function decides by the locale.
std::string verdict_word(Word<Shown> verdict, bool utf8);
std::string verdict_word(Word<Shown> verdict);
// Returns the word that people read for a verdict or a regression's state. Files and JSON have "acknowledged".
template <class Enum>
std::string screen_word(Word<Enum> word) {
  return word == Enum::acknowledged ? "accepted" : word.text();
}

}  // namespace harness
