#include "harness/process/starting/preloaded.h"

#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "harness/process/machine/machine.h"

namespace harness {
namespace {

constexpr const char* preload_variable = "LD_PRELOAD";

}  // namespace

bool can_preload(const std::string& library) {
  return std::getenv(preload_variable) == nullptr && !beside_this_executable(library).empty();
}

void preload(Command& command, const std::string& library, const std::string& folder) {
  const std::string path = beside_this_executable(library), link = folder + "/" + library;
  // The variable separates paths by spaces and colons, and has no way to quote them.
  if (path.find_first_of(" :") == std::string::npos) return preload_installed(command, path);
  std::error_code ignored;
  std::filesystem::create_symlink(path, link, ignored);
  preload_installed(command, link);
}

void preload_installed(Command& command, const std::string& library) {
  std::string& libraries = command.added[preload_variable];
  libraries += (libraries.empty() ? "" : ":") + library;
}

void remove_preload(Command& command, const std::string& library) {
  const auto previous = command.added.extract(preload_variable);
  std::istringstream paths(previous ? previous.mapped() : "");
  for (std::string path; std::getline(paths, path, ':');) {
    if (std::filesystem::path(path).filename() != library) preload_installed(command, path);
  }
}

}  // namespace harness
