// Notices a change that may only matter in an Emscripten build that bench.toml lacks.
#pragma once

#include <optional>
#include <span>

#include "harness/model/changed_file.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Returns a note if the build makes no module, and a changed file that reaches no benchmark mentions Emscripten.
std::optional<Finding> find_unbuilt_webassembly(const Version& head, std::span<const ChangedFile> files);

}  // namespace harness
