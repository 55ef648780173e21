#include "harness/process/machine/process_tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <string>
#include <vector>

#include "harness/process/starting/file_descriptor.h"

namespace harness {
namespace {

// A process may exit at any moment. These two functions then return what they've read so far, whereas the standard
// library would throw.
std::string proc_text(const std::string& path) {
  const FileDescriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  char part[4096];
  for (ssize_t size = 0; (size = read(file.get(), part, sizeof part)) > 0;) text.append(part, std::size_t(size));
  return text;
}

std::vector<std::string> proc_entries(const std::string& folder) {
  std::vector<std::string> paths;
  DIR* const entries = opendir(folder.c_str());
  if (entries == nullptr) return paths;
  while (const dirent* const entry = readdir(entries)) {
    if (entry->d_name[0] != '.') paths.push_back(folder + "/" + entry->d_name);
  }
  closedir(entries);
  return paths;
}

struct TreeMember {
  int id = 0;
  std::string folder = {};
  std::vector<std::string> threads = {};  // the threads' folders in /proc
};

std::vector<TreeMember> members_of_tree(int root) {
  std::vector<TreeMember> members;
  std::vector<int> pending = {root};
  std::set<int> seen = {root};  // a child that changes its parent may be listed twice
  while (!pending.empty()) {
    TreeMember member{.id = pending.back(), .folder = fmt::format("/proc/{}", pending.back())};
    pending.pop_back();
    member.threads = proc_entries(member.folder + "/task");
    for (const std::string& thread : member.threads) {
      std::istringstream children(proc_text(thread + "/children"));
      for (int child = 0; children >> child;) {
        if (seen.insert(child).second) pending.push_back(child);
      }
    }
    members.push_back(std::move(member));
  }
  return members;
}

// Returns the file `stat` starting at its third field. The second field is the program's name, which may contain
// anything.
std::string stat_after_name(const std::string& folder) {
  const std::string text = proc_text(folder + "/stat");
  const std::size_t end = text.rfind(") ");
  return end == std::string::npos ? "" : text.substr(end + 2);
}

std::vector<std::string> fields_after_name(const std::string& folder) {
  std::istringstream stat(stat_after_name(folder));
  return {std::istream_iterator<std::string>(stat), {}};
}

void add_process_usage(const TreeMember& member, TreeUsage& usage) {
  const std::vector<std::string> fields = fields_after_name(member.folder);
  // These are the field numbers in proc(5).
  constexpr std::size_t first = 3, utime = 14, cutime = 16, sigignore = 33;
  if (fields.size() <= sigignore - first) return;
  const auto user_and_system_ns = [&](std::size_t user) {
    return (std::stoll(fields[user - first]) + std::stoll(fields[user + 1 - first])) *
           (1'000'000'000 / sysconf(_SC_CLK_TCK));
  };
  // The process's clock is exact, and includes threads that have exited.
  clockid_t clock = 0;
  timespec own = {};
  const bool has_clock = clock_getcpuclockid(member.id, &clock) == 0 && clock_gettime(clock, &own) == 0;
  usage.cpu_ns += has_clock ? own.tv_sec * 1'000'000'000LL + own.tv_nsec : user_and_system_ns(utime);
  usage.cpu_ns += user_and_system_ns(cutime);
  usage.reaped_ns += user_and_system_ns(cutime);
  usage.ignores_children |= ((std::stoull(fields[sigignore - first]) >> (SIGCHLD - 1)) & 1) != 0;
}

}  // namespace

bool can_list_children() { return access("/proc/thread-self/children", R_OK) == 0; }

TreeUsage usage_of_tree(int root) {
  TreeUsage usage;
  for (const TreeMember& member : members_of_tree(root)) {
    for (const std::string& thread : member.threads)
      usage.is_busy = usage.is_busy || stat_after_name(thread).starts_with('R');
    add_process_usage(member, usage);
  }
  return usage;
}

std::optional<RunningThread> only_running_thread(int root) {
  constexpr std::size_t first = 3, processor = 39;  // These are the field numbers in proc(5).
  std::optional<RunningThread> found;
  for (const TreeMember& member : members_of_tree(root)) {
    for (const std::string& thread : member.threads) {
      const std::vector<std::string> fields = fields_after_name(thread);
      if (fields.size() <= processor - first || fields[0] != "R") continue;
      if (found) return std::nullopt;
      found = {std::stoi(std::filesystem::path(thread).filename()), std::stoi(fields[processor - first])};
    }
  }
  return found;
}

std::int64_t peak_memory_of_tree(int root) {
  constexpr std::string_view key = "\nVmHWM:";
  std::int64_t bytes = 0;
  for (const TreeMember& member : members_of_tree(root)) {
    const std::string status = proc_text(member.folder + "/status");
    if (const std::size_t at = status.find(key); at != std::string::npos)
      bytes += 1024 * std::stoll(status.substr(at + key.size()));
  }
  return bytes;
}

std::optional<std::set<std::uint64_t>> sockets_of_tree(int root) {
  constexpr std::string_view prefix = "socket:[";
  std::set<std::uint64_t> inodes;
  for (const TreeMember& member : members_of_tree(root)) {
    const std::string folder = member.folder + "/fd";
    if (access(folder.c_str(), R_OK) != 0 && errno == EACCES) return std::nullopt;
    for (const std::string& link : proc_entries(folder)) {
      std::error_code failed;
      const std::string target = std::filesystem::read_symlink(link, failed);
      if (failed == std::errc::permission_denied) return std::nullopt;
      if (target.starts_with(prefix)) inodes.insert(std::stoull(target.substr(prefix.size())));
    }
  }
  return inodes;
}

}  // namespace harness
