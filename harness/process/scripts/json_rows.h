// Turns the JSON among a script's output into rows, so that its numbers are found like those of a table.
#pragma once

#include <string>
#include <vector>

#include "harness/process/scripts/output_lines.h"

namespace harness {

// Returns a row for each object that has numbers, and removes the JSON from the text.
std::vector<OutputLine> take_json_rows(std::string& text);

}  // namespace harness
