#include "harness/versions/home_cache.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "harness/git/artefacts.h"
#include "harness/process/starting/private_folders.h"

namespace harness {
namespace {

// Returns the canonical path, as a trace has it, or "" if there's no home.
std::filesystem::path home_cache() {
  const char* const home = std::getenv("HOME");
  std::error_code ignored;
  if (home == nullptr || *home != '/') return {};
  return std::filesystem::weakly_canonical(std::filesystem::path(home) / ".cache", ignored);
}

}  // namespace

std::vector<std::string> with_home_cache(std::vector<std::string> watched_folders) {
  if (const std::filesystem::path folder = home_cache(); !folder.empty()) watched_folders.push_back(folder);
  return watched_folders;
}

bool extract_home_cache(WatchedRun& run, const std::vector<std::string>& watched_folders) {
  const std::filesystem::path cache = home_cache();
  if (cache.empty()) return false;
  const auto is_only_in_cache = [&](const std::string& path) {
    return lies_in(cache, path) && path_in_packages(path).empty() &&
           std::ranges::none_of(watched_folders, [&](const std::string& folder) { return lies_in(folder, path); });
  };
  const auto owner_of = [&](const std::filesystem::path& path) { return *path.lexically_relative(cache).begin(); };
  // A folder with machine code that has run, such as ~/.cache/bazel, holds an installation instead of results.
  std::set<std::filesystem::path> installations = {"swarmperf"};
  for (const std::string& path : run.loaded) installations.insert(owner_of(path));
  const auto is_programs_own = [&](const std::string& path) {
    return is_only_in_cache(path) && !installations.contains(owner_of(path)) &&
           !is_cache_of_tool(std::filesystem::path(path).lexically_relative(cache));
  };
  const bool is_used =
      std::ranges::any_of(run.files, is_programs_own) || std::ranges::any_of(run.created, is_programs_own);
  for (std::vector<std::string>* paths :
       {&run.files, &run.folders, &run.probed, &run.loaded, &run.missing, &run.created})
    std::erase_if(*paths, is_only_in_cache);
  return is_used;
}

}  // namespace harness
