// Removes options from a suite's command that would keep an adapter from reading the results, such as another format,
// or that a tool rejects if the adapter gives them, too.
#pragma once

#include <initializer_list>
#include <string_view>

#include "harness/process/process.h"

namespace harness {

// Removes options that have a value, written as "--name=value" or "--name value".
void remove_options(Command& command, std::initializer_list<std::string_view> names);
// Removes options that have no value.
void remove_flags(Command& command, std::initializer_list<std::string_view> names);

}  // namespace harness
