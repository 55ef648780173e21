// Embeds the benchmarks' code hashes (code_history.h) in a build's details when sessions are exported. The file
// formats then need no section for the hashes, and earlier versions of swarmperf preserve them unchanged.
#pragma once

#include <string>
#include <vector>

#include "harness/store/code_history.h"

namespace harness {

// Adds the hashes to `details`, which is a JSON object. Does nothing if `code` is empty.
void embed_code_hashes(std::string& details, const std::vector<CodeIdentity>& code);
// Removes the hashes from `details`, and returns them. Malformed entries are skipped.
std::vector<CodeIdentity> extract_code_hashes(std::string& details);

}  // namespace harness
