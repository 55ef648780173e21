// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/upload_state.h"

namespace harness {

using Sent = UploadState;

}  // namespace harness
