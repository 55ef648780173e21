#include "harness/builds/pip_cache.h"

#include <cstdlib>
#include <set>

#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

fs::path users_pip_cache() {
  for (const auto& [variable, below] :
       {std::pair("PIP_CACHE_DIR", ""), std::pair("XDG_CACHE_HOME", "pip"), std::pair("HOME", ".cache/pip")}) {
    if (const char* const value = std::getenv(variable); value != nullptr && *value != 0)
      return fs::path(value) / below;
  }
  return {};
}

}  // namespace

std::map<std::string, std::string> prepare_pip_cache(const fs::path& folder) {
  std::error_code ignored;
  fs::create_directories(folder);
  for (const char* downloads : {"http", "http-v2"}) {
    const fs::path users = users_pip_cache() / downloads, own = folder / downloads;
    if (fs::is_symlink(own, ignored)) fs::remove(own);  // A restored cache may have the link of another machine.
    if (users.is_absolute() && fs::is_directory(users, ignored)) fs::create_directory_symlink(users, own, ignored);
  }
  std::set<fs::path> local;
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(folder / "wheels", ignored)) {
    if (file.path().extension() != ".whl") continue;
    // Before version 22.2, pip doesn't record where a wheel came from.
    const auto origin = whole_file(file.path().parent_path() / "origin.json");
    if (!origin || origin->find("\"file:") != std::string::npos) local.insert(file.path().parent_path());
  }
  for (const fs::path& entry : local) fs::remove_all(entry);
  return {{"PIP_CACHE_DIR", folder}, {"PIPENV_CACHE_DIR", folder}};
}

}  // namespace harness
