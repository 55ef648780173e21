// Earlier names for the declarations of the header below.
#pragma once

#include "harness/text/bidi_control.h"

namespace harness {

constexpr bool turns_direction(char32_t code) { return is_bidi_control(code); }

}  // namespace harness
