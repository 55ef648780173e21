// Finds the WebAssembly modules of two versions whose sizes have to be compared, although no suite of both has them.
#pragma once

#include "harness/versions/version_pair.h"

namespace harness {

// Adds a suite for each committed module that differs, because many builds overwrite one. Gives a module of the base
// the name that it has in the head, if the name has changed: bundlers put a hash of the content into it.
void pair_modules(VersionPair& sides);

}  // namespace harness
