// Reads the keys of a [[suite]] with kind = "server".
#pragma once

#include "harness/process/suite.h"

namespace harness {

class TomlReader;

inline constexpr const char* request_pattern_example = R"((\d+) requests)";

ServerSettings read_server_settings(TomlReader& reader);

}  // namespace harness
