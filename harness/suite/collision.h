// Recognises the errors of a program that can't run beside another copy of itself, because both need one port, file or
// lock.
#pragma once

#include <string>

namespace harness {

// Returns the first line of the text that has such an error, or "". A wrong guess is harmless: what fails for another
// reason fails again when it runs alone.
std::string collision_in(const std::string& text);

}  // namespace harness
