// Notices a script whose clock keeps running during the other version's turns, for example because it calls `date`, or
// times child processes. On a shared core, its figures would depend on what the other version is doing.
#pragma once

#include <array>
#include <span>

#include "harness/pairing/pairs.h"

namespace harness {

// Call this with one pair for each task of a group. If the script's first pair shows such a clock, the versions run one
// after the other from then on. Returns whether these pairs have to be discarded.
bool separate_if_clock_is_unfair(std::span<PairedTask* const> group, std::span<const std::array<Launch, 2>> pairs);

}  // namespace harness
