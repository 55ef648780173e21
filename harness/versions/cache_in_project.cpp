#include "harness/versions/cache_in_project.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <set>

#include "harness/git/artefacts.h"
#include "harness/support/error.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// `path` starts at a folder above the cache.
bool may_be_tool_settings(const fs::path& path) {
  static const std::set<std::string> endings = {".cfg",   ".gradle", ".ini",  ".json", ".kts",  ".mod",
                                                ".props", ".toml",   ".work", ".xml",  ".yaml", ".yml"};
  const std::string name = *path.begin();
  if (name.starts_with(".git") || name == "bench.toml") return false;
  if (name.starts_with('.') || name == "node_modules") return true;
  return !path.has_parent_path() && (endings.contains(path.extension()) || name == "conftest.py" ||
                                     name == "rust-toolchain" || name.find(".config.") != std::string::npos);
}

}  // namespace

std::string changed_settings_above_cache(Repository& repository, const Checkout& base, const Checkout& head) {
  const fs::path root = repository.root(), cache = fs::path(repository.lock_file()).parent_path();
  if (!lies_in(root, cache)) return "";
  std::set<std::string> files = repository.files_of(base);
  files.merge(repository.files_of(head));
  for (const std::string& file : files) {
    const fs::path path = root / file;
    fs::path folder = path.parent_path();
    while (!lies_in(folder, cache)) folder = folder.parent_path();
    if (!may_be_tool_settings(path.lexically_relative(folder)) || !fs::exists(path)) continue;
    const std::string from_project = path.lexically_relative(root / repository.inside());
    if (repository.file_of(base, from_project) != repository.file_of(head, from_project)) return file;
  }
  return "";
}

Repository with_cache_outside(const Repository& repository, const std::string& store, const std::string& settings) {
  for (const auto& [variable, below] : {std::pair("XDG_CACHE_HOME", "swarmperf"), {"HOME", ".cache/swarmperf"}}) {
    const char* const value = std::getenv(variable);
    if (value == nullptr || *value != '/') continue;
    std::error_code failed;
    const fs::path cache = fs::weakly_canonical(fs::path(value) / below, failed);
    if (failed || lies_in(repository.root(), cache)) continue;
    fs::create_directories(cache, failed);
    if (!failed) return {fs::path(repository.root()) / repository.inside(), cache, store};
  }
  throw Error(Exit::no_verdict,
              fmt::format("the change edits {}, but the cache is inside your checkout, so both versions would get that "
                          "file from there; set SWARMPERF_CACHE to a folder outside of {}",
                          settings, repository.root()));
}

}  // namespace harness
