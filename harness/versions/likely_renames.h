// Guesses which benchmarks were renamed: one disappears from a version, and another appears with a similar name and the
// same arguments.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/config/policy.h"

namespace harness {

// Returns entries for [[rename]] in bench.toml, one for each family, such as BM_Parse/* for BM_Parse/8 and
// BM_Parse/64. No benchmark occurs in two entries.
std::vector<Rename> likely_renames(std::span<const std::string> removed, std::span<const std::string> added);

}  // namespace harness
