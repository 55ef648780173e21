// Decides which builds do without the line tables of layout_flags.h. They don't change the code, but make files larger.
#pragma once

#include <map>
#include <string>

namespace harness {

struct Config;

// Whether a suite prints its own numbers, one of which may be the size of a program.
bool may_measure_file_sizes(const Config& config);

// Emscripten reads the same flag as a request not to minify its JavaScript.
bool builds_webassembly(const std::string& command);

// Takes the flag out of CFLAGS and CXXFLAGS.
void remove_line_tables(std::map<std::string, std::string>& variables);

}  // namespace harness
