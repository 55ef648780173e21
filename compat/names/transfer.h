// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/transfer.h"

namespace harness {

using Moved = TransferResult;
using FileIs = FileRole;

}  // namespace harness
