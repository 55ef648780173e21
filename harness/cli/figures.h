// Draws figures for papers from the report's data, with Python and matplotlib (reports/figures.py).
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace cli {

// Writes the figures into the folder, creating the folder if necessary. Throws an Error that names anything that's
// missing.
void draw_figures(const nlohmann::json& facts, const std::string& folder);

// Describes the Python that draws the figures, for `doctor`: "python3: matplotlib 3.6.3", or "" if there is none.
std::string figure_python_version();

}  // namespace cli
