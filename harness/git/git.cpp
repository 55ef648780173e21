#include "harness/git/git.h"

#include <fmt/format.h>

#include <cstdlib>
#include <sstream>

namespace harness {
namespace {

// None of these settings affects which files a commit has.
constexpr const char* git_config_overrides[] = {
    // These affect the output: gpg's messages, the root commit, renamed files, the encoding and colours.
    "log.showSignature=false", "log.showRoot=true", "log.follow=false", "i18n.logOutputEncoding=UTF-8",
    "color.ui=false",
    // These keep git from writing to the user's clones, or starting programs there.
    "submodule.recurse=false", "core.splitIndex=false", "core.hooksPath=/dev/null", "core.fsmonitor=false",
    "maintenance.auto=false", "gc.auto=0",
    // With this check, git would reject files that a snapshot of the work tree may contain.
    "core.safecrlf=false"};

// Returns the git directory and the work tree that git finds, one on each line, or "" if there is none.
std::string locate_repository(const std::string& folder, const Environment& added) {
  const ShellResult result = shell("git rev-parse --absolute-git-dir --show-toplevel", folder, added, 60);
  return result.exit == 0 ? result.output : "";
}

// Returns the absolute GIT_DIR and GIT_WORK_TREE that our own environment selects. Git also sets GIT_DIR for hooks, but
// without the work tree, so every folder would count as the top level. In that case nothing is returned, because git
// finds the same repository by itself.
Environment repository_from_environment(const std::string& folder) {
  Environment git_variables;
  for (const char* name : {"GIT_DIR", "GIT_WORK_TREE"}) {
    if (const char* value = std::getenv(name); value && *value) git_variables[name] = value;
  }
  if (git_variables.empty()) return {};
  const std::string selected = locate_repository("", git_variables), discovered = locate_repository(folder, {});
  const std::size_t line_end = selected.find('\n');
  if (line_end == std::string::npos || selected == discovered) return {};
  const bool is_same_repository = discovered.starts_with(selected.substr(0, line_end + 1));
  if (is_same_repository && !git_variables.contains("GIT_WORK_TREE")) return {};
  return {{"GIT_DIR", selected.substr(0, line_end)}, {"GIT_WORK_TREE", selected.substr(line_end + 1)}};
}

}  // namespace

bool is_hash(const std::string& name) {
  return name.size() >= 7 && name.find_first_not_of("0123456789abcdef") == std::string::npos;
}

ShellResult git(const std::string& arguments, const std::string& folder, const Environment& added, double limit_s,
                Command::Keep kept) {
  std::string line = "exec git";  // Git has to end if we are killed, and only our direct child does.
  for (const char* setting : git_config_overrides) line += fmt::format(" -c {}", setting);
  Environment environment = added;
  // We parse git's messages, nobody is there to type a password, and read-only commands shouldn't take locks.
  environment.insert({{"LANGUAGE", "C"}, {"GIT_TERMINAL_PROMPT", "0"}, {"GIT_OPTIONAL_LOCKS", "0"}});
  if (!added.contains("GIT_DIR")) environment.merge(repository_from_environment(folder));
  return shell(line + " " + arguments, folder, environment, limit_s, kept);
}

std::vector<std::string> split_at_nul(const std::string& output) {
  std::vector<std::string> parts;
  for (std::size_t at = 0, end; (end = output.find('\0', at)) != std::string::npos; at = end + 1)
    parts.push_back(output.substr(at, end - at));
  return parts;
}

std::string git_reason(const ShellResult& result) {
  if (result.errors.find("promisor remote") != std::string::npos) {
    return "this is a partial clone, and the files that it lacks can't be fetched now; clone without --filter, or "
           "fetch them while origin can be read: git fetch --refetch --no-filter origin";
  }
  // The first "fatal:" line has the reason. Advice may follow it, and warnings may precede it.
  std::istringstream lines(result.errors);
  std::string reason, last;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t begin = line.find_first_not_of(" \t");
    if (begin == std::string::npos) continue;
    last = line.substr(begin);
    if (last.starts_with("fatal: ")) {
      reason += (reason.empty() ? "" : "; ") + last.substr(7);
    } else if (!reason.empty()) {
      reason += (reason.ends_with(":") ? " " : "; ") + last;
    }
  }
  if (!reason.empty()) return reason;
  if (last.starts_with("error: ")) last.erase(0, 7);
  return last.empty() ? fmt::format("exit code {}", result.exit) : last;
}

Environment borrowing(const Clone& clone, const std::string& own_objects) {
  // Use C-style quoting, because a colon would otherwise separate two folders.
  std::string folder;
  for (const char c : clone.objects) folder += (c == '"' || c == '\\' ? "\\" : "") + std::string(1, c);
  return {{"GIT_OBJECT_DIRECTORY", own_objects}, {"GIT_ALTERNATE_OBJECT_DIRECTORIES", "\"" + folder + "\""}};
}

}  // namespace harness
