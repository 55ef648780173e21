#include "harness/git/git_folder.h"

#include <fmt/format.h>

#include <cerrno>
#include <fstream>

#include "harness/git/checked_git.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// A linked work tree shares the settings and the history of the main one.
fs::path common_folder(const Clone& clone) {
  const std::string way = whole_file(clone.folder + "/commondir").value_or(".");
  return fs::path(clone.folder) / way.substr(0, way.find('\n'));
}

// The result has the format of git's file packed-refs.
std::string tags_of(const Clone& clone) {
  const std::string tags = checked_git("for-each-ref --format='%(objectname) %(refname)' refs/tags", clone.folder,
                                       "listing the tags", {{"GIT_DIR", clone.folder}});
  return tags.empty() ? "" : tags + "\n";
}

std::string config_value(const std::string& text) {
  std::string escaped;
  for (const char c : text) escaped += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return '"' + escaped + '"';
}

// The user's settings are included rather than copied, because they may hold credentials, and CI services upload the
// cache.
std::string config_text(const fs::path& users_config, const std::string& commit) {
  constexpr std::size_t sha256_digits = 64;
  return fmt::format(
      "[include]\n\tpath = {}\n"
      "[core]\n\trepositoryformatversion = {}\n\tbare = false\n\tsparseCheckout = false\n\tfsmonitor = false\n"
      "[gc]\n\tauto = 0\n[maintenance]\n\tauto = false\n",
      config_value(users_config),
      commit.size() == sha256_digits ? "1\n[extensions]\n\tobjectformat = sha256\n[core]" : "0");
}

void write_file(const fs::path& file, const std::string& text) {
  if (!(std::ofstream(file) << text << std::flush))
    throw fs::filesystem_error("can't write", file, std::error_code(errno, std::generic_category()));
}

}  // namespace

std::string history_of(const Clone& clone) {
  return tags_of(clone) + whole_file(common_folder(clone) / "shallow").value_or("");
}

void write_git_folder(const fs::path& folder, const std::string& commit, const Clone& clone,
                      const std::string& own_objects) {
  const fs::path users = common_folder(clone);
  for (const char* part : {"hooks", "info", "objects/info", "refs/heads", "refs/tags"})
    fs::create_directories(folder / part);
  write_file(folder / "HEAD", commit + "\n");
  write_file(folder / "config", config_text(users / "config", commit));
  write_file(folder / "objects/info/alternates", clone.objects + "\n" + own_objects + "\n");
  write_file(folder / "packed-refs", tags_of(clone));
  for (const char* name : {"info/attributes", "info/exclude", "shallow"}) {
    fs::remove(folder / name);
    if (const auto text = whole_file(users / name)) write_file(folder / name, *text);
  }
}

}  // namespace harness
