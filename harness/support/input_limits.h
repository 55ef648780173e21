// The limits of everything that swarmperf reads: result files, settings, patterns, and the output of suites. Parsers
// recurse, so input that's nested too deeply has to be refused before they see it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace harness {

inline constexpr std::size_t most_file_mib = 256;   // 2 million launches as JSON; also applies after unpacking
inline constexpr int deepest_nesting = 256;         // for JSON, TOML and regular expressions
inline constexpr std::size_t longest_name = 10000;  // in bytes; for benchmarks, metrics and patterns

// Reads a user's file like whole_file(), but throws Error(usage) if it's larger than the limit.
std::optional<std::string> limited_file(const std::string& path);

// These return the number of the first line that's nested too deeply, if there is one. In TOML, each part of a dotted
// key is a level.
std::optional<std::size_t> too_deep_json_line(std::string_view text);
std::optional<std::size_t> too_deep_toml_line(std::string_view text);

// Returns whether a regular expression is too long, or nested too deeply, to be compiled.
bool exceeds_pattern_limits(std::string_view pattern);

}  // namespace harness
