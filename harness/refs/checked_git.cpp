#include "harness/refs/checked_git.h"

#include <fmt/format.h>

#include <cstdint>
#include <filesystem>
#include <fstream>

#include "harness/error.h"
#include "harness/suite/temporary.h"

namespace harness {
namespace {

constexpr double longest_git_s = 3600;

// A program that fails removes its temporary files, so a full disk has a little room again afterwards.
constexpr std::uintmax_t room_of_full_disk = 256 * 1024;

[[noreturn]] void throw_full_disk(const std::string& failed, const std::string& folder) {
  throw Error(Exit::store, fmt::format("{}; the disk of {} is full: free some space", failed, folder));
}

}  // namespace

void throw_if_disk_is_full(const std::string& failed, const std::string& folder) {
  std::error_code unknown;
  const std::filesystem::space_info space = std::filesystem::space(folder, unknown);
  if (!unknown && space.capacity > 0 && space.available < room_of_full_disk) throw_full_disk(failed, folder);
}

std::string checked_output(const ShellResult& result, const std::string& folder, const std::string& doing) {
  if (result.exit == 0) return result.output;
  const std::string failed = fmt::format("{}: git: {}", doing, git_reason(result));
  for (const char* words : {"No space left on device", "Out of diskspace", "Disk quota exceeded"}) {
    if (result.errors.find(words) != std::string::npos) throw_full_disk(failed, folder);
  }
  throw_if_disk_is_full(failed, folder);
  throw Error(Exit::usage, failed);
}

std::string checked_git(const std::string& arguments, const std::string& folder, const std::string& doing,
                        const Environment& added) {
  return checked_output(git(arguments, folder, added, longest_git_s, Command::Keep::whole), folder, doing);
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
  return git(arguments + " < " + quoted(list), folder, added, longest_git_s, Command::Keep::whole);
}

}  // namespace harness
