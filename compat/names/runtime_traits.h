// Earlier names for the declarations of the header below.
#pragma once

#include "harness/process/runtime_traits.h"

namespace harness {

using RuntimeHabits = RuntimeTraits;
using RuntimeHabitsRegistration = RuntimeTraitsRegistration;

}  // namespace harness
