#include "harness/process/starting/private_folders.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <tuple>
#include <vector>

#include "harness/process/errors/last_words.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// These tools keep what they downloaded or compiled below XDG_CACHE_HOME, and most can't work offline without it.
struct ToolCache {
  const char *tool, *variable, *folder;
};
constexpr ToolCache tool_caches[] = {{"bazelisk", "BAZELISK_HOME", "bazelisk"},
                                     {"ccache", "CCACHE_DIR", "ccache"},
                                     {"corepack", "COREPACK_HOME", "node/corepack"},
                                     {"cs", "COURSIER_CACHE", "coursier/v1"},
                                     {"deno", "DENO_DIR", "deno"},
                                     {"go", "GOCACHE", "go-build"},
                                     {"hf", "HF_HOME", "huggingface"},
                                     {"pdm", "PDM_CACHE_DIR", "pdm"},
                                     {"pip", "PIP_CACHE_DIR", "pip"},
                                     {"playwright", "PLAYWRIGHT_BROWSERS_PATH", "ms-playwright"},
                                     {"poetry", "POETRY_CACHE_DIR", "pypoetry"},
                                     {"torch", "TORCH_HOME", "torch"},
                                     {"uv", "UV_CACHE_DIR", "uv"},
                                     {"zig", "ZIG_GLOBAL_CACHE_DIR", "zig"}};

fs::path users_cache_folder() {
  const char *const xdg_cache_home = std::getenv("XDG_CACHE_HOME"), *const home = std::getenv("HOME");
  if (xdg_cache_home != nullptr && *xdg_cache_home == '/') return xdg_cache_home;
  return home == nullptr ? fs::path() : fs::path(home) / ".cache";
}

void keep_tool_caches(Command& command, const SuiteSpec& suite) {
  const fs::path cache = users_cache_folder(), program = program_path(suite.command);
  if (cache.empty()) return;
  for (const auto& [tool, variable, folder] : tool_caches) {
    const bool is_measured = program.filename() == tool && program.has_parent_path() && program.is_relative();
    std::error_code ignored;
    if (!is_measured && std::getenv(variable) == nullptr && fs::is_directory(cache / folder, ignored))
      command.added[variable] = cache / folder;
  }
}

class OwnFolders {
 public:
  OwnFolders() {
    const fs::path folder = temporary.path, link = "/tmp" / folder.filename();
    std::error_code fs_error;
    fs::permissions(folder, fs::status(folder.parent_path(), fs_error).permissions(),
                    fs_error);  // a server may switch to another user
    // A socket's path has at most 107 characters, and a socket name that fits in the user's TMPDIR has to fit in this
    // folder, too.
    if (folder.parent_path().native().size() <= link.native().size()) return;
    fs::create_directory_symlink(folder, link, fs_error);
    if (!fs_error) link_ = link;
  }
  OwnFolders(const OwnFolders&) = delete;
  OwnFolders& operator=(const OwnFolders&) = delete;
  ~OwnFolders() {
    std::error_code ignored;
    if (!link_.empty()) fs::remove(link_, ignored);
  }
  const std::string& short_temporary_path() const { return link_.empty() ? temporary.path : link_; }

  // Returns a copy of the user's home, which consists of links.
  const std::string& home_with_own_cache(const fs::path& users_home) const {
    std::call_once(has_home_, [&] {
      const fs::path home = home_.emplace().path;
      std::error_code ignored;
      fs::create_directory_symlink(cache.path, home / ".cache", ignored);
      for (const fs::directory_entry& entry : fs::directory_iterator(users_home, ignored))
        fs::create_symlink(entry.path(), home / entry.path().filename(), ignored);
    });
    return home_->path;
  }

  const TemporaryFolder temporary, cache;

 private:
  mutable std::once_flag has_home_;
  mutable std::optional<TemporaryFolder> home_;
  std::string link_;
};

enum class FolderUse { usual, second_process, first_run };

struct FoldersInUse {
  std::mutex mutex;
  std::map<std::tuple<std::string, std::vector<std::string>, FolderUse>, OwnFolders> all;

  // The key is a build's folder. Commands that the user typed have no folder, so they're keyed by the command, as first
  // runs are.
  static auto key_of(const SuiteSpec& suite, FolderUse use) {
    const bool by_command = suite.folder.empty() || use == FolderUse::first_run;
    return std::tuple(suite.folder, by_command ? suite.command : std::vector<std::string>(), use);
  }
};

FoldersInUse& folders_in_use() {
  static FoldersInUse folders;
  return folders;
}

const OwnFolders& folders_of_version(const SuiteSpec& suite, FolderUse use = FolderUse::usual) {
  const std::lock_guard lock(folders_in_use().mutex);
  return folders_in_use().all[FoldersInUse::key_of(suite, measures_first_runs(suite) ? FolderUse::first_run : use)];
}

bool belongs_to_runtime(const fs::path& entry) {
  const std::string name = entry.filename();
  return name == "node-compile-cache" || name.starts_with("v8-compile-cache") || name.starts_with("hsperfdata_");
}

}  // namespace

void use_own_folders(Command& command, const SuiteSpec& suite) {
  const OwnFolders& folders = folders_of_version(suite);
  std::error_code ignored;
  for (const TemporaryFolder* folder : {&folders.temporary, &folders.cache})
    fs::create_directory(folder->path, ignored);  // the suite may have removed it
  command.added["TMPDIR"] = folders.short_temporary_path();
  command.added["XDG_CACHE_HOME"] = folders.cache.path;
  if (const char* const home = std::getenv("HOME"); home != nullptr && measures_first_runs(suite))
    command.added["HOME"] = folders.home_with_own_cache(home);
  keep_tool_caches(command, suite);
  command.measured = true;  // Only the launcher finds and ends a child that has called setsid().
  // Git sets these for its hooks. They would lead a benchmark from its version's repository to the user's.
  command.removed.insert(command.removed.end(), {"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"});
}

std::string second_temporary_folder(const SuiteSpec& suite) {
  return folders_of_version(suite, FolderUse::second_process).short_temporary_path();
}

bool is_cache_of_tool(const std::string& path) {
  return std::ranges::any_of(
      tool_caches, [&](const ToolCache& each) { return (path + "/").starts_with(each.folder + std::string("/")); });
}

bool has_left_own_files(const SuiteSpec& suite) {
  const OwnFolders& folders = folders_of_version(suite);
  for (const TemporaryFolder* folder : {&folders.cache, &folders.temporary}) {
    std::error_code ignored;
    for (const fs::directory_entry& entry : fs::directory_iterator(folder->path, ignored)) {
      if (!belongs_to_runtime(entry.path())) return true;
    }
  }
  return false;
}

std::string run_prepare(const SuiteSpec& suite, const Command& command) {
  if (suite.prepare.empty()) return "";
  if (measures_first_runs(suite)) {
    const OwnFolders& folders = folders_of_version(suite);
    for (const TemporaryFolder* folder : {&folders.temporary, &folders.cache}) {
      std::error_code fs_error;
      for (const fs::directory_entry& entry : fs::directory_iterator(folder->path, fs_error)) {
        fs::remove_all(entry.path(), fs_error);
        if (fs_error) return "what it left in " + entry.path().string() + " can't be removed: " + fs_error.message();
      }
    }
    if (suite.prepare == empty_own_folders) return "";
  }
  Command prepare;
  prepare.arguments = {"/bin/sh", "-c", suite.prepare};
  prepare.folder = command.folder;
  prepare.added = command.added;
  prepare.removed = command.removed;
  const std::string failure = how_it_ended(run(prepare, {suite.limit_s, "", 0, {}, suite.limit_from}));
  return failure.empty() ? "" : "its prepare command failed: " + failure;
}

}  // namespace harness
