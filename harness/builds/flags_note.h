// Records, in a file next to a checkout, which flags the compiler wrappers added to its last build. Build tools don't
// see them, and a mix of objects with different flags would give the versions different sizes and alignments.
#pragma once

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>

#include "harness/builds/committed_programs.h"
#include "harness/builds/manifest.h"
#include "harness/support/whole_file.h"

namespace harness {

inline void write_flags_note(const std::filesystem::path& checkout, const std::string& flags) {
  std::ofstream(checkout.string() + ".flags") << flags;
}

// Whether the last build left machine code that was compiled with other flags. `built` lists the files of that build.
inline bool has_other_flags(const std::filesystem::path& checkout, const Manifest& built, const std::string& flags) {
  if (whole_file(checkout.string() + ".flags").value_or("") == flags) return false;
  const auto is_compiled = [&](const auto& entry) {
    const auto& [path, file] = entry;
    return !file.is_tracked && path.find("node_modules/") == std::string::npos && is_machine_code(checkout / path);
  };
  return built.empty() || std::ranges::any_of(built, is_compiled);
}

}  // namespace harness
