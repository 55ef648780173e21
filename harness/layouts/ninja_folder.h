// Finds the Ninja build folder of a program, which records its link command.
#pragma once

#include <filesystem>
#include <string>

namespace harness {

// Returns the nearest parent folder of `file` that has a build.ninja, or "" if there is none.
inline std::string ninja_folder(const std::filesystem::path& file) {
  for (auto folder = file.parent_path(); folder != folder.root_path(); folder = folder.parent_path()) {
    if (std::filesystem::exists(folder / "build.ninja")) return folder.string();
  }
  return "";
}

// Returns the file that the linker writes. CMake appends an executable's VERSION to its name, and creates a symlink
// with the plain name.
inline std::string linked_file(const std::string& executable) {
  std::error_code error;
  const std::filesystem::path file = executable, target = std::filesystem::read_symlink(file, error);
  return error || target.empty() ? executable : (file.parent_path() / target).lexically_normal().string();
}

}  // namespace harness
