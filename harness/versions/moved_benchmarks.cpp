#include "harness/versions/moved_benchmarks.h"

#include <filesystem>

namespace harness {
namespace {

// Returns the path, and what's left of it without its first folder, its first two, and so on.
std::vector<std::string> path_endings(const std::string& path, std::string_view separator, bool has_extension) {
  const std::filesystem::path file =
      has_extension ? std::filesystem::path(path) : std::filesystem::path(path).replace_extension();
  std::vector<std::string> endings;
  for (const std::filesystem::path& part : file) {
    for (std::string& ending : endings) ending.append(separator).append(part.string());
    endings.push_back(part.string());
  }
  return endings;
}

}  // namespace

std::vector<std::string> names_after_move(const std::string& name, const std::vector<Rename>& moved_files) {
  std::vector<std::string> names;
  for (const auto& [from, to] : moved_files) {
    if (name.find(std::filesystem::path(from).stem().string()) == std::string::npos) continue;
    for (const auto& [separator, has_extension] : {std::pair("/", true), {"/", false}, {".", false}, {"::", false}}) {
      for (const std::string& before : path_endings(from, separator, has_extension)) {
        const std::size_t at = name.find(before);
        if (at == std::string::npos) continue;
        for (const std::string& after : path_endings(to, separator, has_extension))
          names.push_back(std::string(name).replace(at, before.size(), after));
      }
    }
  }
  return names;
}

}  // namespace harness
