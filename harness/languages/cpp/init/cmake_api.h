// Configures a CMake project, and reads its targets and cache through CMake's file API.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace setup {

struct CMakeExecutable {
  std::string target;
  std::string path;  // relative to the build folder
  bool links_google_benchmark = false;
  std::vector<std::string> sources = {};
  std::string folder = {};            // the folder of the first source, relative to the project
  std::set<std::string> inputs = {};  // each source with the options that it's compiled with
  std::string link_options = {};      // including the libraries
  bool is_optimised = false;          // That holds for its sources, and for those of the targets that it needs.
};

// One entry of the cache that can be set by -D.
struct CMakeEntry {
  std::string name, value;
};

struct CMakeProject {
  std::vector<CMakeExecutable> executables;  // the project's own, without those of its dependencies
  std::vector<CMakeEntry> cache;
  std::string error;  // why it could not be configured, or ""
};

// A configuration to try: the source folder, the build folder, and the arguments for CMake.
struct CMakeRequest {
  std::string source, build;
  std::vector<std::string> arguments;
  bool uses_emscripten = false;
};

// Returns the command that configures the project, as it's written to bench.toml.
std::string configure_command(const CMakeRequest& request);
// Returns the command that then builds these targets, or all of them if the list is empty.
std::string build_command(const CMakeRequest& request, const std::vector<std::string>& targets);

// Returns whether the project is built with Ninja rather than make.
bool uses_ninja(const CMakeRequest& request);

// Configures the build folder from scratch, keeping only earlier downloads, and returns CMake's view of the project.
CMakeProject query_cmake(const CMakeRequest& request);

}  // namespace setup
