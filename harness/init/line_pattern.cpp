#include "harness/init/line_pattern.h"

#include <algorithm>
#include <regex>
#include <set>

#include "harness/process/scripts/figure_place.h"
#include "harness/support/trimmed.h"
#include "harness/text/foreign_unit.h"

namespace setup {
namespace {

using namespace harness;

// A line may begin with a verdict that only changes beyond a budget, which no run of `init` has to cross.
bool is_status_mark(const std::vector<OutputToken>& tokens, std::size_t at) {
  static const std::set<std::string> words = {"FAIL", "FAST", "OK", "PASS", "PASSED", "SLOW", "WARN", "ok"};
  if (at == 1 && tokens.size() > 3 && tokens[0].text == "[" && tokens[2].text == "]") return true;
  const std::string& text = tokens[at].text;
  return at == 0 && tokens.size() > 2 && (words.contains(text) || text[0] == '\xe2' || text[0] == '\xf0');
}

}  // namespace

LinePattern::LinePattern(const AlignedRuns& runs, std::size_t line, std::span<const FigureCandidate> results)
    : line_(&runs.lines[line]),
      aligned_(&runs.tokens[line]),
      is_result_(line_->tokens.size()),
      label_end_(line_->tokens.size()) {
  const std::vector<OutputToken>& tokens = line_->tokens;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const std::optional<Reading> previous = i > 0 ? tokens[i - 1].number : std::nullopt;
    const bool may_be_singular = previous && previous->unit == tokens[i].text && previous->value == 1;
    const bool may_change = !(*aligned_)[i].is_stable || is_status_mark(tokens, i) || may_be_singular;
    wildcards_.emplace_back(is_number_like(tokens[i]) ? "#" : may_change ? "*" : "");
  }
  for (const FigureCandidate& result : results) {
    // A constant, such as the size of the input, may be part of the label.
    const bool is_constant = (*aligned_)[result.token].is_stable && result.omission != Omission::none &&
                             result.omission != Omission::other_form && result.omission != Omission::spread;
    if (!is_constant || result.reading.step < 1) mark_as_result(result.token);
  }
}

void LinePattern::mark_as_result(std::size_t token) {
  is_result_[token] = true;
  label_end_ = std::min(label_end_, token);
}

bool LinePattern::can_be_literal(std::size_t token) const {
  const bool is_wildcard = wildcards_[token] == "#" || wildcards_[token] == "*";
  return is_wildcard && (*aligned_)[token].is_stable && !is_result_[token];
}

void LinePattern::make_all_literal() {
  for (std::size_t i = 0; i < size(); ++i) {
    if (can_be_literal(i)) wildcards_[i].clear();
  }
}

std::string LinePattern::text(std::size_t end) const {
  std::string pattern;
  for (std::size_t i = 0; i < end; ++i) {
    const OutputToken& token = line_->tokens[i];
    for (std::size_t word = 0; word < (*aligned_)[i].words_before; ++word) pattern += " * ";
    if (token.follows_space && !pattern.ends_with(' ')) pattern += ' ';
    pattern += is_literal(i) ? token.text : wildcards_[i];
  }
  return trimmed(pattern, " ");
}

// A rank, a row's index, and the size of an output in brackets may all change with the code.
bool LinePattern::is_named_number(std::size_t token) const {
  const std::vector<OutputToken>& tokens = line_->tokens;
  if (wildcards_[token] != "#" || !can_be_literal(token)) return false;
  const std::optional<Reading>& number = tokens[token].number;
  if (!number) return std::ranges::count(tokens[token].text, '+') == 0;  // Such a version names a commit.
  const auto is_colon = [](const OutputToken& other) { return other.text == ":"; };
  if (token >= label_end_ || std::ranges::any_of(std::span(tokens).first(token), is_colon)) return false;
  const bool has_next = token + 1 < tokens.size();
  const bool is_rank =
      token == 0 && has_next && (tokens[1].text == "." || tokens[1].text == ")" || tokens[1].starts_cell);
  const bool is_size_in_brackets =
      token > 0 && tokens[token - 1].text == "(" && foreign_unit(number->unit).kind == MetricKind::bytes;
  return !is_rank && !is_size_in_brackets;
}

// The words between several results are their labels, so they aren't part of the row's name. Nor is the key in
// "case: small".
std::size_t LinePattern::trailing_name_begin() const {
  const auto last = std::ranges::find_last(is_result_, true);
  const std::size_t begin = last.empty() ? 0 : size() - last.size() + 1;
  const bool has_key =
      std::ranges::count(is_result_, true) > 1 && begin + 3 == size() && line_->tokens[begin + 1].text == ":";
  return has_key ? begin + 2 : begin;
}

std::string LinePattern::row_name(std::size_t end) const {
  const std::vector<OutputToken>& tokens = line_->tokens;
  std::string name;
  std::size_t name_at_separator = 0;
  bool is_over = false;
  const std::size_t trailing_name = end == size() ? trailing_name_begin() : size();
  for (std::size_t i = 0; i < end; ++i) {
    if (tokens[i].starts_cell || (i > 0 && tokens[i - 1].text == ":" && tokens[i].follows_space))
      name_at_separator = is_over ? 0 : name.size();
    // After a colon or a gap, a number or a spread begins the details of the measurement.
    const bool begins_details = (tokens[i].number && !is_literal(i)) || tokens[i].text == "+" || tokens[i].text == "±";
    if (!is_over && name_at_separator > 0 && begins_details && i < label_end_) name.resize(name_at_separator);
    is_over = is_over || (name_at_separator > 0 && begins_details) || i >= label_end_;
    const bool is_needed = is_literal(i) && (is_number_like(tokens[i]) || i >= trailing_name) && !is_result_[i];
    if (is_over ? is_needed : is_literal(i) || is_named_number(i))
      name += (tokens[i].follows_space || is_over ? " " : "") + tokens[i].text;
  }
  static const std::regex empty_brackets(R"(\( *\)|\[ *\]|^[ .)]+|['"])"), loose_mark(R"( ([:,)])|(\(),? )");
  name = std::regex_replace(std::regex_replace(name, empty_brackets, ""), loose_mark, "$1$2");
  return tidy_name(name, name.ends_with(':'));
}

}  // namespace setup
