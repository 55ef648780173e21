// Writes a copy of an executable that exits as soon as it enters one of the given functions. If the copy runs to
// completion, it entered none of them, so a single run shows whether a benchmark executes changed code.
#pragma once

#include <set>
#include <string>

namespace harness {

// A copy's name is the original name, this suffix, and a number.
inline constexpr const char* trapped_ending = ".trapped-";

// `functions` are mangled names. Returns false if the copy wasn't written, for example because one of them is missing.
bool write_trapped(const std::string& executable, const std::set<std::string>& functions, const std::string& copy);

}  // namespace harness
