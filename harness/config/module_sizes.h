// Each WebAssembly module that a build makes gets a suite, which reports its size as it is and compressed.
#pragma once

#include <algorithm>
#include <array>
#include <filesystem>
#include <string>

#include "harness/process/suite.h"
#include "harness/support/script_files.h"
#include "harness/support/whole_file.h"

namespace harness {

inline bool is_script_or_page(const std::string& path) { return is_javascript_file(path) || path.ends_with(".html"); }

// With -sSINGLE_FILE, Emscripten puts the module into its script. "AGFzbQ" is the beginning of a module in Base64.
inline bool embeds_module(const std::filesystem::path& file) {
  if (!is_script_or_page(file)) return false;
  const std::string text = whole_file(file).value_or("");
  return text.contains("wasmBinary") && (text.contains("AGFzbQ") || text.contains("binaryDecode("));
}

// Whether a file that a build has made is one of the project's modules. CMake tries its compiler in CMakeFiles, cargo
// keeps copies in deps, and the other folders hold dependencies.
inline bool is_own_module(const std::filesystem::path& root, const std::string& path) {
  const auto is_below = [&](const std::string& folder) { return ("/" + path).contains("/" + folder + "/"); };
  return std::ranges::none_of(std::array{"CMakeFiles", "deps", "_deps", "node_modules", "site-packages"}, is_below) &&
         (path.ends_with(".wasm") || embeds_module(root / path));
}

// `module` is relative to bench.toml, and becomes the suite's name.
inline SuiteSpec size_suite_of(const std::string& module) {
  constexpr const char* script =
      R"sh(size=$(wc -c < "$0") && echo "METRIC size=$size" && echo "METRIC gzip=$(gzip -c < "$0" | wc -c)")sh";
  return {.name = module,
          .kind = SuiteKind::metric,
          .command = {"sh", "-c", script, module},
          .numbers = {.all = {{"size", Better::less}, {"gzip", Better::less}}, .unit = "B", .is_exact = true}};
}

// The file of a size suite. The suite of a renamed module has another name.
inline const std::string& module_file_of(const SuiteSpec& suite) { return suite.command.back(); }

inline bool is_size_suite(const SuiteSpec& suite) {
  return !suite.command.empty() && suite.command == size_suite_of(module_file_of(suite)).command;
}

}  // namespace harness
