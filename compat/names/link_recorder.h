// Earlier names for the declarations of the header below.
#pragma once

#include "harness/refs/link_watch.h"

namespace harness {

using LinkWatch = LinkRecorder;

}  // namespace harness
