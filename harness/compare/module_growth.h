// Says which parts of a WebAssembly module have grown.
#pragma once

#include <span>

#include "harness/versions/version_pair.h"

namespace harness {

// Adds that to the note of each row that shows a larger module.
void explain_module_growth(std::span<Verdict> verdicts, const VersionPair& sides);

}  // namespace harness
