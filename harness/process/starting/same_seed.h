// Gives both versions of a pair the same seed for the values that language runtimes randomise at startup.
//
// Python, Perl and V8 seed their string hashes in each process, to resist attacks. The seed decides which keys collide,
// and so how fast a table is: looking up 20 words in a V8 Map takes 157 ns in one process and 176 ns in the next. Each
// pair gets a new seed, so the result doesn't depend on a single seed.
#pragma once

#include <cstdint>

#include "harness/process/process.h"

namespace harness {

// Sets the hash seed variables of Python and Perl, unless they're set in the harness's environment. V8 has no such
// variable; see node_options.h.
void set_hash_seeds(Command& command, std::uint32_t seed);

}  // namespace harness
