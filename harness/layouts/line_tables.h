// Decides which builds omit the line tables that layout_flags.h adds. Line tables don't change the code, but make files
// larger.
#pragma once

#include <map>
#include <string>

namespace harness {

struct Config;

// Whether a suite reports its own metrics, which may include the size of a program. A list of times and rates doesn't.
bool may_measure_file_sizes(const Config& config);

// Emscripten interprets the line tables flag as a request not to minify its JavaScript.
bool builds_webassembly(const std::string& command);

// Removes the line tables flag from CFLAGS and CXXFLAGS.
void remove_line_tables(std::map<std::string, std::string>& variables);

}  // namespace harness
