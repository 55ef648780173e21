// Recognises exports of supported tools that lack the data that we need, so that the error can name a better format.
#pragma once

#include <string>

namespace harness {

// Returns advice on which format to export instead, or "" if the file isn't recognised.
std::string export_format_advice(const std::string& text);

}  // namespace harness

#include "compat/names/unsupported_exports.h"
