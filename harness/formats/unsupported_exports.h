// Recognises files from a supported tool in an export format that we can't use, so that the error can suggest another
// format.
#pragma once

#include <string>

namespace harness {

// Returns advice on which format to export instead, or "" if the file isn't recognised.
std::string export_format_advice(const std::string& text);

}  // namespace harness
