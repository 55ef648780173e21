// Earlier names for the declarations of the header below.
#pragma once

#include "harness/process/same_seed.h"

namespace harness {

inline void seed_tables(Command& command, std::uint32_t seed) { set_hash_seeds(command, seed); }

}  // namespace harness
