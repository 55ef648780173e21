// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/sent.h"

namespace harness {

using Sent = UploadState;

}  // namespace harness
