// Earlier names for the declarations of the header below.
#pragma once

#include "harness/suite/runtime_habits.h"

namespace harness {

using RuntimeHabits = RuntimeTraits;
using RuntimeHabitsRegistration = RuntimeTraitsRegistration;

}  // namespace harness
