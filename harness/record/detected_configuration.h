// Names the configuration (runs/configuration.h) in which commits are built and run here, if the user hasn't.
#pragma once

#include <optional>
#include <string>

#include "harness/config/config.h"

namespace harness {

// Returns the flags in the environment and the interpreter's version, such as "CFLAGS=-O3, Python 3.12".
std::string detected_configuration(const std::optional<Config>& config);

}  // namespace harness
