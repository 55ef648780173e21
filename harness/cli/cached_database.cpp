#include "harness/cli/cached_database.h"

#include <unistd.h>

#include <filesystem>

#include "harness/builds/builder.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/support/error.h"
#include "harness/support/hash_text.h"

namespace cli {

std::string cached_database_path() {
  std::error_code deleted;
  const std::string folder = std::filesystem::current_path(deleted);
  try {
    return deleted ? "" : harness::cache_folder() + "/databases/folder-" + harness::hash_text(folder) + ".db";
  } catch (const harness::Error&) {
    return "";  // HOME isn't set.
  }
}

void prefer_cached_database(Common& common) {
  const bool is_named = !common.db.empty() || names_database_in_environment();
  std::error_code error;
  if (is_named || store_name(common) != "swarmperf.db" || std::filesystem::exists("swarmperf.db", error)) return;
  const std::filesystem::path path = cached_database_path();
  std::filesystem::create_directories(path.parent_path(), error);
  if (!error && access(path.parent_path().c_str(), W_OK) == 0) common.db = path;
}

}  // namespace cli
