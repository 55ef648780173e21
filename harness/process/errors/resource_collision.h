// Recognises the errors of a program that can't run at the same time as another copy of itself, because both need the
// same port, file or lock.
#pragma once

#include <string>

namespace harness {

// Returns the first line of the text that contains such an error, or "". A wrong guess is harmless: a program that
// failed for another reason fails again when it runs alone.
std::string find_collision_error(const std::string& text);

}  // namespace harness
