#include "harness/text/text.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cmath>
#include <cstdlib>

#include "harness/model/figure.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/rounding.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

bool use_colour() {
  static const bool use = [] {
    const char* forced = std::getenv("CLICOLOR_FORCE");
    if (std::getenv("NO_COLOR") != nullptr) return false;
    return (forced != nullptr && std::string(forced) != "0") || isatty(STDOUT_FILENO) == 1;
  }();
  return use;
}

constexpr std::string_view worse_colour = "\033[38;5;208m", better_colour = "\033[38;5;33m", no_colour = "\033[0m";

}  // namespace

std::string with_unit(double value, const std::string& unit) { return quantity(value, unit).text(); }

double change_value(double change, const Series& series) {
  return Figure(series).is_ratio() ? std::expm1(change) : change;
}

std::string change_text(double change, const Series& series, double base) {
  return change_quantity(change, series, base).text();
}

std::string change_text(double change, const Series& series) { return change_text(change, series, 0); }

std::string change_text(double change, const Verdict& verdict) { return rounded_change(change, verdict).text(); }

std::string duration_text(double seconds) {
  const auto whole = std::llround(seconds);
  if (whole < 1) return "under 1 s";
  if (whole < 60) return fmt::format("{} s", whole);
  if (whole < 3600) return fmt::format("{} m {:02} s", whole / 60, whole % 60);
  if (whole < 2 * 86400) return fmt::format("{} h {:02} m", whole / 3600, whole % 3600 / 60);
  return fmt::format("{} days", whole / 86400);
}

std::size_t width(const std::string& text) {
  std::size_t positions = 0;
  bool is_colour = false;
  for (std::string_view rest = text; !rest.empty();) {
    const Character c = first_character(rest);
    rest.remove_prefix(c.bytes);
    is_colour = is_colour || c.code == '\033';
    if (!is_colour) positions += character_width(c.code);
    if (c.code == 'm') is_colour = false;
  }
  return positions;
}

std::string coloured(const std::string& text, Direction direction) {
  if (direction == Direction::none || !use_colour()) return text;
  return std::string(direction == Direction::worse ? worse_colour : better_colour) + text + std::string(no_colour);
}

std::string visible_cell(const std::string& cell) {
  for (const std::string_view colour : {worse_colour, better_colour}) {
    if (!cell.starts_with(colour) || !cell.ends_with(no_colour)) continue;
    const std::size_t inside = cell.size() - colour.size() - no_colour.size();
    return std::string(colour) + visible(std::string_view(cell).substr(colour.size(), inside)) + std::string(no_colour);
  }
  return visible(cell);
}

std::string interval_text(const Verdict& v) {
  const auto range = change_range(v);
  if (!range) return "";
  if (!range->is_known) return unknown_interval;
  return range->is_exact ? std::string(exact_interval)
                         : fmt::format("[{}, {}]", range->least.text(), range->most.text());
}

std::string verdict_word(Word<Shown> verdict, bool utf8) {
  const auto symbol = [&]() -> const char* {
    switch (verdict) {
      case Shown::slower:
      case Shown::acknowledged:
        return utf8 ? "▲" : "^";
      case Shown::faster:
        return utf8 ? "▼" : "v";
      case Shown::same:
        return "=";
      case Shown::unsure:
        return "?";
      case Shown::added:
        return "+";
      case Shown::skipped:
        return "-";
      case Shown::failed:
      case Shown::missing:
      case Shown::incomparable:
        return "!";
    }
    return "";
  };
  return std::string(symbol()) + " " + screen_word(verdict);
}

std::string verdict_word(Word<Shown> verdict) { return verdict_word(verdict, utf8_locale()); }

}  // namespace harness
