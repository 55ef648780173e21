// Earlier names for the declarations of the header below.
#pragma once

#include "harness/gate/verdict.h"

namespace gate {

using Recheck = ConfirmationResult;

}  // namespace gate
