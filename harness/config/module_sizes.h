// Each WebAssembly module that a build makes gets a suite, which reports its size as it is and compressed.
#pragma once

#include <algorithm>
#include <array>
#include <string>

#include "harness/process/suite.h"

namespace harness {

// Whether a file that a build has made is one of the project's modules. CMake tries its compiler in CMakeFiles, cargo
// keeps copies in deps, and the other folders hold dependencies.
inline bool is_own_module(const std::string& path) {
  const auto is_below = [&](const std::string& folder) { return ("/" + path).contains("/" + folder + "/"); };
  return path.ends_with(".wasm") &&
         std::ranges::none_of(std::array{"CMakeFiles", "deps", "_deps", "node_modules", "site-packages"}, is_below);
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

inline bool is_size_suite(const SuiteSpec& suite) { return suite.command == size_suite_of(suite.name).command; }

}  // namespace harness
