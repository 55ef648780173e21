// The reasons why versions that time themselves by the wall clock take turns instead of sharing a core: they don't load
// the fair clock, read a different clock, or wait for busy threads or processes; or the fair clock is wrong on this
// machine. After a collision, as when both versions need the same port, a benchmark runs alone, whichever clock it
// uses.
#pragma once

namespace harness {

enum class NoSharingReason { nothing, not_loaded, other_clock, several_threads, wrong_clock, collision };

}  // namespace harness

#include "compat/names/no_sharing_reason.h"
