// Adds swarmperf's flags to a build, through scripts that have the compilers' names and come first in PATH. CFLAGS
// can't do that: for setuptools, configure scripts and many Makefiles, it replaces a default such as -O2.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace harness {

// If this variable names a folder, the scripts save the inputs of each link in it (link_recorder.h).
inline constexpr const char* link_inputs_variable = "SWARMPERF_LINK_INPUTS";

class CompilerWrappers {
 public:
  // Writes the scripts next to the checkout `source`. They stay there, because CMake and Meson remember their paths.
  CompilerWrappers(const std::filesystem::path& source, std::string flags);

  // Changes the environment of a build command, so that it calls the scripts.
  void add_to(std::map<std::string, std::string>& variables, const std::string& command) const;

 private:
  std::filesystem::path folder_;
  std::string flags_;
};

// Replaces the paths of the scripts in a build system's file with those of the compilers, for a copy of that file.
std::string without_wrappers(std::string text, const std::filesystem::path& source);

// Writes an executable file, and the folders above it.
void write_script(const std::filesystem::path& file, const std::string& text);

}  // namespace harness
