// Earlier names for the declarations of the header below.
#pragma once

#include "harness/versions/layouts/link_recorder.h"

namespace harness {

using LinkWatch = LinkRecorder;

}  // namespace harness
