// Earlier names for the declarations of the header below.
#pragma once

#include "harness/layouts/link_recorder.h"

namespace harness {

using LinkWatch = LinkRecorder;

}  // namespace harness
