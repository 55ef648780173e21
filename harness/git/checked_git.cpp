#include "harness/git/checked_git.h"

#include <fmt/format.h>

#include <cstdint>
#include <filesystem>
#include <fstream>

#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

constexpr double git_time_limit_s = 3600;

// A failing program removes its temporary files, so even a full disk has a little free space afterwards.
constexpr std::uintmax_t full_disk_threshold = 256 * 1024;

[[noreturn]] void throw_full_disk(const std::string& message, const std::string& folder) {
  throw Error(Exit::store, fmt::format("{}; the disk of {} is full: free some space", message, folder));
}

}  // namespace

void throw_if_disk_is_full(const std::string& message, const std::string& folder) {
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(folder, error);
  if (!error && space.capacity > 0 && space.available < full_disk_threshold) throw_full_disk(message, folder);
}

std::string checked_output(const ShellResult& result, const std::string& folder, const std::string& action) {
  if (result.exit == 0) return result.output;
  const std::string message = fmt::format("{}: git: {}", action, git_reason(result));
  for (const char* words : {"No space left on device", "Out of diskspace", "Disk quota exceeded"}) {
    if (result.errors.find(words) != std::string::npos) throw_full_disk(message, folder);
  }
  throw_if_disk_is_full(message, folder);
  throw Error(Exit::usage, message);
}

std::string checked_git(const std::string& arguments, const std::string& folder, const std::string& action,
                        const Environment& added) {
  return checked_output(git(arguments, folder, added, git_time_limit_s, Command::Keep::whole), folder, action);
}

ShellResult git_with_paths(const std::string& arguments, const std::vector<std::string>& paths,
                           const std::string& folder, const Environment& added) {
  const TemporaryFolder temporary;
  const std::string list = temporary.path + "/paths";
  std::ofstream file(list);
  for (const std::string& path : paths) file << path << '\0';
  file.close();
  if (!file) {
    refuse_full_disk("can't write " + list);
    throw Error(Exit::store, fmt::format("can't write {}; set TMPDIR to another folder", list));
  }
  return git(arguments + " < " + quoted(list), folder, added, git_time_limit_s, Command::Keep::whole);
}

}  // namespace harness
