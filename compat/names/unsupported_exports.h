// Earlier names for the declarations of the header below.
#pragma once

#include "harness/formats/unsupported_exports.h"

namespace harness {

inline std::string better_form(const std::string& text) { return export_format_advice(text); }

}  // namespace harness
