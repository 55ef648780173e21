// Finds a figure by the place that bench.toml gives it (docs/scripts.md). Its patterns are plain text, in which
// spaces don't count, with these wildcards:
//   {}      the figure, with its unit. If there are several, they're samples, and the median counts
//   {time}  a duration, by which the figure is divided
//   #       any other number, or a version
//   *       one word or mark, or none
// `line` has to match the beginning of a line. Headings and the titles of columns have to match as a whole.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/process/scripts/output_lines.h"
#include "harness/process/suite.h"

namespace harness {

struct PlaceMatch {
  std::size_t line = 0;           // an index of the lines
  Reading reading;                // in the figure's unit
  std::size_t heading_lines = 0;  // the sum of the positions of the figure's headings; more means that they're nearer
};

// Returns every line that fits the figure's `line`, `column` and `unit`, whatever its headings are.
std::vector<PlaceMatch> matching_lines(const PrintedNumbers::Figure& figure, std::span<const OutputLine> lines);

// Returns those of them that are in the figure's section.
std::vector<PlaceMatch> matches_in_section(const PrintedNumbers::Figure& figure, std::span<const OutputLine> lines);

// Returns the one match that has the figure, none if it isn't there, or several if its place is ambiguous.
std::vector<PlaceMatch> find_placed_figure(const PrintedNumbers::Figure& figure, std::span<const OutputLine> lines);

bool matches_whole(const std::string& pattern, std::span<const OutputToken> tokens);

// Whether the token is a number, or a word that's likely to change with a release or a machine, such as a version.
bool is_number_like(const OutputToken& token);

}  // namespace harness
