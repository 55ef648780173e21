// Recognises exports of supported tools that lack the data that we need, so that the error can name a better format.
#pragma once

#include <string>

namespace harness {

// Returns advice on which format to export instead, or "" if the file isn't recognised.
std::string better_form(const std::string& text);

}  // namespace harness
