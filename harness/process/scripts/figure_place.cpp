#include "harness/process/scripts/figure_place.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <utility>

#include "harness/process/scripts/amounts.h"

namespace harness {
namespace {

using Tokens = std::span<const OutputToken>;

// Returns the rest of the pattern if it begins with this text.
std::optional<std::string_view> after_text(std::string_view pattern, std::string_view text) {
  for (const char c : text) {
    if (c == ' ') continue;
    if (!pattern.starts_with(c)) return std::nullopt;
    pattern.remove_prefix(1);
  }
  return pattern;
}

std::string without_spaces(std::string pattern) {
  std::erase(pattern, ' ');
  return pattern;
}

class PatternMatcher {
 public:
  enum class End { anywhere, of_cell, of_line };

  PatternMatcher(Tokens tokens, End end) : tokens_(tokens), end_(end) {}

  // The pattern must have no spaces.
  bool matches(std::string_view pattern, std::size_t at = 0) {
    if (pattern.empty()) return may_end_at(at);
    if (pattern[0] == '*' && !tried_.emplace(pattern.size(), at).second) return false;
    if (at < tokens_.size() && matches_token(pattern, at)) return true;
    return pattern[0] == '*' && matches(pattern.substr(1), at);
  }

  std::vector<Reading> values;
  std::optional<Reading> duration;

 private:
  bool may_end_at(std::size_t at) const {
    if (at == tokens_.size()) return true;
    return end_ == End::anywhere || (end_ == End::of_cell && (at == 0 || tokens_[at].starts_cell));
  }

  bool matches_token(std::string_view pattern, std::size_t at) {
    const OutputToken& token = tokens_[at];
    if (pattern.starts_with("{}") || pattern.starts_with("{time}")) {
      if (!token.number || !matches(pattern.substr(pattern.find('}') + 1), at + 1)) return false;
      if (pattern[1] == '}') values.push_back(*token.number);
      if (pattern[1] != '}') duration = token.number;
      return true;
    }
    if (const auto rest = after_text(pattern, token.text); rest && matches(*rest, at + 1)) return true;
    const bool is_wildcard = pattern[0] == '#' ? is_number_like(token) : pattern[0] == '*' && !token.number;
    return is_wildcard && matches(pattern.substr(1), at + 1);
  }

  Tokens tokens_;
  End end_;
  std::set<std::pair<std::size_t, std::size_t>> tried_;  // Without this, each * would double the time.
};

// bench.toml may give a bare number its unit, and the word after a number needn't be one.
std::optional<Reading> in_unit_of_figure(Reading reading, const std::string& unit) {
  const bool has_known_unit = Amount{reading}.is_measurement() || reading.unit == "%";
  if (reading.unit.empty() || (unit.empty() && !has_known_unit)) reading.unit = unit;
  return converted(reading, unit);
}

std::optional<Reading> captured_reading(const PatternMatcher& match, const std::string& unit) {
  if (match.duration) {
    const std::optional<Reading> time = converted(*match.duration, "s");
    if (!time || match.values.size() != 1) return std::nullopt;
    const Reading& count = match.values[0];
    const double seconds = std::max(time->value, time->step / 2), rate = count.value / seconds;
    return Reading{rate, unit, (count.step + rate * time->step) / seconds};
  }
  std::vector<Reading> samples;
  for (const Reading& value : match.values) {
    const std::optional<Reading> sample = in_unit_of_figure(value, unit);
    if (!sample) return std::nullopt;
    samples.push_back(*sample);
  }
  std::ranges::sort(samples, {}, &Reading::value);
  return samples.empty() ? std::nullopt : std::optional(samples[(samples.size() - 1) / 2]);
}

// The time after which a scenario gave up isn't a result.
bool has_unexpected_failure(Tokens tokens, const std::string& pattern) {
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const bool is_count = (i > 0 && tokens[i - 1].number && tokens[i - 1].number->unit == tokens[i].text) ||
                          (i + 2 < tokens.size() && tokens[i + 2].number && tokens[i + 2].number->unit.empty());
    if (!is_count && is_failure_word(tokens[i].text) && pattern.find(tokens[i].text) == std::string::npos) return true;
  }
  return false;
}

// Keeps the matches between the figure's headings and the end of their section.
void keep_section(const PrintedNumbers::Place& place, std::span<const OutputLine> lines,
                  std::vector<PlaceMatch>& matches) {
  std::size_t begin = 0, end = 0, headings = 0, heading_lines = 0;
  for (; end < lines.size(); ++end) {
    if (headings < place.under.size() && matches_whole(place.under[headings], lines[end].tokens)) {
      begin = end + 1;
      ++headings;
      heading_lines += begin;
    } else if (headings == place.under.size() && !place.until.empty() &&
               matches_whole(place.until, lines[end].tokens)) {
      break;
    }
  }
  std::erase_if(matches, [&](const PlaceMatch& match) {
    return headings < place.under.size() || match.line < begin || match.line >= end;
  });
  for (PlaceMatch& match : matches) match.heading_lines = heading_lines;
}

// A new line may differ from the figure's only in a number, which its name still has.
void keep_numbers_of_name(const std::string& name, std::span<const OutputLine> lines,
                          std::vector<PlaceMatch>& matches) {
  const std::vector<OutputToken> of_name = tokens_of(name);
  const auto score_of = [&](const PlaceMatch& match) {
    return std::ranges::count_if(lines[match.line].tokens, [&](const OutputToken& token) {
      return is_number_like(token) && std::ranges::count(of_name, token.text, &OutputToken::text) > 0;
    });
  };
  const auto best = score_of(std::ranges::max(matches, {}, score_of));
  std::erase_if(matches, [&](const PlaceMatch& match) { return score_of(match) < best; });
}

}  // namespace

bool is_number_like(const OutputToken& token) {
  constexpr std::size_t shortest_hash = 7;
  const std::string& text = token.text;
  const std::size_t digit = text.find_first_of("0123456789");
  if (token.number || digit == std::string::npos) return token.number.has_value();
  const bool is_hash = text.size() >= shortest_hash && text.find_first_not_of("0123456789abcdef") == std::string::npos;
  return text.find_first_of(" /") == std::string::npos &&
         (digit == 0 || is_hash || text.find('.') != std::string::npos);
}

bool matches_whole(const std::string& pattern, std::span<const OutputToken> tokens) {
  return PatternMatcher(tokens, PatternMatcher::End::of_line).matches(without_spaces(pattern));
}

std::vector<PlaceMatch> matching_lines(const PrintedNumbers::Figure& figure, std::span<const OutputLine> lines) {
  std::vector<PlaceMatch> matches;
  if (!figure.place) return matches;
  const std::string pattern = without_spaces(figure.place->line), &column = figure.place->column;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const Tokens tokens = lines[i].tokens;
    PatternMatcher matcher(tokens, column.empty() ? PatternMatcher::End::anywhere : PatternMatcher::End::of_cell);
    if (!matcher.matches(pattern) || has_unexpected_failure(tokens, pattern)) continue;
    if (const std::optional<Reading> reading = captured_reading(matcher, figure.unit)) matches.push_back({i, *reading});
    for (const OutputToken& token : tokens) {
      if (column.empty() || token.column.empty() || !token.number) continue;
      const std::optional<Reading> reading = in_unit_of_figure(*token.number, figure.unit);
      if (reading && (token.column == column || matches_whole(column, tokens_of(token.column))))
        matches.push_back({i, *reading});
    }
  }
  return matches;
}

std::vector<PlaceMatch> matches_in_section(const PrintedNumbers::Figure& figure, std::span<const OutputLine> lines) {
  std::vector<PlaceMatch> matches = matching_lines(figure, lines);
  if (figure.place && !matches.empty()) keep_section(*figure.place, lines, matches);
  return matches;
}

std::vector<PlaceMatch> find_placed_figure(const PrintedNumbers::Figure& figure, std::span<const OutputLine> lines) {
  std::vector<PlaceMatch> matches = matches_in_section(figure, lines);
  if (!figure.place || matches.empty()) return matches;
  const PrintedNumbers::Place& place = *figure.place;
  if (place.of > 0) {
    if (matches.size() == place.of) return {matches[place.nth - 1]};
    return matches.size() > place.of ? matches : std::vector<PlaceMatch>();
  }
  if (matches.size() > 1) keep_numbers_of_name(figure.name, lines, matches);
  if (matches.size() > 1 && !place.prefer.empty()) keep_section({.under = {place.prefer}}, lines, matches);
  // The later ones belong to sections that were added since.
  if (matches.size() > 1 && (!place.under.empty() || !place.prefer.empty())) matches.resize(1);
  return matches;
}

}  // namespace harness
