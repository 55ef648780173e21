// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/exported_code_hashes.h"

namespace harness {

inline void put_code(std::string& details, const std::vector<CodeIdentity>& code) { embed_code_hashes(details, code); }
inline std::vector<CodeIdentity> take_code(std::string& details) { return extract_code_hashes(details); }

}  // namespace harness
