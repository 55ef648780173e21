// Decides which of a script's numbers are its figures. With a fast clock, times grow, rates shrink, and everything else
// stays. Units only decide if no number follows the clock.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/init/aligned_runs.h"

namespace setup {

// Why a number isn't compared.
enum class Omission {
  none,
  size,
  ignores_clock,
  constant,
  no_unit,
  other_form,
  count,
  spread,
  difference,
  log,
  warning,
  unstable,
  zero,
  ambiguous
};

// Completes the sentence "It's left out, because ...".
std::string reason_for(Omission omission);

// A number that's a figure, or that a reader might take for one.
struct FigureCandidate {
  std::size_t line = 0, token = 0;
  harness::Reading reading;
  std::string label = {};  // its column, or the words that set it apart from the other numbers of its line
  Omission omission = Omission::none;
  std::optional<harness::Better> better = {};
  bool follows_clock = false;
  std::vector<std::size_t> further_samples = {};  // tokens of the same line
  std::optional<std::size_t> duration = {};       // A count is divided by this token.
};

// With `takes_any`, the user has said that the script has results, so sizes and numbers without a unit are better than
// nothing. The result is in the order of the output.
std::vector<FigureCandidate> choose_figures(const AlignedRuns& runs, bool takes_any);

// Joins the tokens from `begin` to `end`, with their spaces.
std::string text_between(const harness::OutputLine& line, std::size_t begin, std::size_t end);

// Whether the label only says how long the whole program took, as "Done in" does.
bool is_summary_label(const std::string& label);

// Whether the label names the usual value of a scenario, as "mean" does.
bool is_typical_label(const std::string& label);

}  // namespace setup
