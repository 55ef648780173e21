// Writes the pattern of one line of a script's output, and the name that goes with it.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/init/figure_choice.h"

namespace setup {

// At first, everything that may change is a wildcard: numbers, versions, marks such as [ok], and the words that
// differed between runs.
class LinePattern {
 public:
  // `results` are the candidates of this line, if it has any.
  LinePattern(const AlignedRuns& runs, std::size_t line, std::span<const FigureCandidate> results = {});

  std::size_t size() const { return wildcards_.size(); }
  // Returns the index of the line's first result. What comes before it is its label.
  std::size_t label_end() const { return label_end_; }

  bool is_literal(std::size_t token) const { return wildcards_[token].empty(); }
  // Whether the token is a wildcard, although it was the same in all runs.
  bool can_be_literal(std::size_t token) const;
  // "" makes the token literal.
  void set_wildcard(std::size_t token, std::string wildcard) { wildcards_[token] = std::move(wildcard); }
  void make_all_literal();
  void mark_as_result(std::size_t token);
  // Whether the token is a number in the scenario's name, as in "sort 100", and not a rank or a detail.
  bool is_named_number(std::size_t token) const;

  // Returns the pattern of the tokens before `end`.
  std::string text(std::size_t end) const;

  // Returns the name of the row, if the pattern ends there. Counts and marks are only part of it if they're literal.
  std::string row_name(std::size_t end) const;

 private:
  std::size_t trailing_name_begin() const;

  const harness::OutputLine* line_;
  const std::vector<AlignedToken>* aligned_;
  std::vector<std::string> wildcards_;
  std::vector<bool> is_result_;
  std::size_t label_end_;
};

}  // namespace setup
