// Records, in a file next to a checkout, whether the checkout was built with line tables. Build tools don't notice when
// this flag changes, and mixing objects with and without line tables would give the versions different sizes.
#pragma once

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>

#include "harness/builds/committed_programs.h"
#include "harness/builds/manifest.h"
#include "harness/layouts/line_tables.h"
#include "harness/support/whole_file.h"

namespace harness {

inline std::string line_tables_note(const Config& config) {
  return may_measure_file_sizes(config) ? "without line tables" : "";
}

inline void write_line_tables_note(const std::filesystem::path& checkout, const Config& config) {
  std::ofstream(checkout.string() + ".line-tables") << line_tables_note(config);
}

// Whether the last build left machine code whose line table setting differs from the one that `config` needs. `built`
// lists the files of that build.
inline bool has_other_line_tables(const std::filesystem::path& checkout, const Manifest& built, const Config& config) {
  if (whole_file(checkout.string() + ".line-tables").value_or("") == line_tables_note(config)) return false;
  const auto is_compiled = [&](const auto& entry) {
    const auto& [path, file] = entry;
    return !file.is_tracked && path.find("node_modules/") == std::string::npos && is_machine_code(checkout / path);
  };
  return built.empty() || std::ranges::any_of(built, is_compiled);
}

}  // namespace harness
