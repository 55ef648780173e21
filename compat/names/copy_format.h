// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/copy_format.h"

namespace harness {

inline std::string clean(std::string_view text) { return sanitise_utf8(text); }

}  // namespace harness
