#include "harness/discovery/build_folder.h"

#include <filesystem>
#include <fstream>

#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

namespace fs = std::filesystem;

constexpr const char* marker_file = ".swarmperf";

}  // namespace

std::string free_build_folder() {
  std::error_code ignored_error;
  const bool is_free = !fs::exists("build", ignored_error) ||
                       fs::exists("build/.cmake/api/v1/query/client-swarmperf", ignored_error) ||
                       fs::exists(fs::path("build") / marker_file, ignored_error);
  return is_free ? "build" : own_build_folder;
}

void mark_build_folder(const std::string& folder) {
  std::error_code ignored_error;
  fs::create_directories(folder, ignored_error);
  std::ofstream(fs::path(folder) / marker_file) << "made by swarmperf init, which may build here again\n";
}

void refuse_users_folder(const std::string& folder) {
  std::error_code ignored_error;
  if (!fs::exists(folder, ignored_error) || fs::is_empty(folder, ignored_error)) return;
  if (fs::exists(fs::path(folder) / marker_file, ignored_error)) return;
  // The build commands of an earlier init replace the folder, and its marker with it.
  const std::string settings = harness::whole_file("bench.toml").value_or("");
  if (settings.find(" " + folder + " ") != settings.npos || settings.find(folder + "/") != settings.npos) return;
  throw harness::Error(harness::Exit::usage,
                       folder + " wasn't made by init, which would replace it; rename it, and run init again");
}

}  // namespace setup
