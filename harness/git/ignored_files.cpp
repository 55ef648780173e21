#include "harness/git/ignored_files.h"

#include <filesystem>
#include <fstream>
#include <map>
#include <utility>

#include "harness/git/checked_git.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* ignored_list_file = "/swarmperf-ignored";
constexpr const char* ignored_files_action = "looking for ignored files";

using IgnoreRules = std::map<std::string, std::string>;  // the blob of each .gitignore, by its path

IgnoreRules ignore_rules_of(const std::string& root, const std::string& commit) {
  IgnoreRules rules;
  for (const std::string& entry : split_at_nul(checked_git("ls-tree -r -z " + commit, root, ignored_files_action))) {
    // An entry is "100644 blob HASH", a tab, and the path. Git doesn't read a .gitignore that is a link.
    const std::size_t tab = entry.find('\t'), blob = entry.rfind(' ', tab) + 1;
    if (entry.starts_with("100") && (entry.ends_with("\t.gitignore") || entry.ends_with("/.gitignore")))
      rules[entry.substr(tab + 1)] = entry.substr(blob, tab - blob);
  }
  return rules;
}

// Git only reads ignore rules from a work tree, so create a work tree that contains nothing else.
std::vector<std::string> ignored_by_rules(const IgnoreRules& rules, const std::vector<std::string>& paths,
                                          const std::string& root, const std::string& git_folder) {
  const TemporaryFolder tree;
  for (const auto& [path, blob] : rules) {
    const fs::path copy = fs::path(tree.path) / path;
    fs::create_directories(copy.parent_path());
    checked_git("cat-file blob " + blob + " > " + quoted(copy.string()), root, ignored_files_action);
  }
  std::vector<std::string> queries;
  std::map<std::string, std::string> path_by_query;
  for (const std::string& path : paths) {
    queries.push_back("./" + path);  // a colon at the start would have a special meaning
    if (path.ends_with('/')) {
      queries.back().pop_back();
      std::error_code ignored_error;
      fs::create_directories(fs::path(tree.path) / path, ignored_error);
    }
    path_by_query[queries.back()] = path;
  }
  const ShellResult result = git_with_paths("check-ignore --no-index -z --stdin", queries, tree.path,
                                            {{"GIT_DIR", git_folder}, {"GIT_WORK_TREE", tree.path}});
  if (result.exit == 1 && result.errors.empty()) return {};  // no path is ignored
  std::vector<std::string> ignored;
  for (const std::string& path : split_at_nul(checked_output(result, root, ignored_files_action)))
    ignored.push_back(path_by_query.at(path));
  return ignored;
}

// Folders in `listed` end with a slash, and cover all of their contents.
bool is_listed_or_inside(const std::string& path, const std::set<std::string>& listed) {
  for (std::size_t slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    if (listed.contains(path.substr(0, slash + 1))) return true;
  }
  return listed.contains(path);
}

}  // namespace

IgnoredFiles::IgnoredFiles(std::string root, std::string git_folder, std::vector<std::string> commits)
    : root_(std::move(root)), git_folder_(std::move(git_folder)), commits_(std::move(commits)) {}

std::set<std::string> IgnoredFiles::among(const std::vector<std::string>& paths) const {
  if (paths.empty()) return {};
  const std::vector<std::string> recorded = split_at_nul(whole_file(git_folder_ + ignored_list_file).value_or(""));
  const std::set<std::string> remembered(recorded.begin(), recorded.end());
  std::set<std::string> ignored;
  for (const std::string& path : paths) {
    if (is_listed_or_inside(path, remembered)) ignored.insert(path);
  }
  std::set<IgnoreRules> distinct;
  for (const std::string& commit : std::set<std::string>(commits_.begin(), commits_.end()))
    distinct.insert(ignore_rules_of(root_, commit));
  for (const IgnoreRules& rules : distinct) {
    for (std::string& path : ignored_by_rules(rules, paths, root_, git_folder_)) ignored.insert(std::move(path));
  }
  return ignored;
}

void IgnoredFiles::remember(const std::vector<std::string>& extra_files) const {
  // With "matching", git only lists a folder if a rule matches it, not because it happens to hold only ignored files.
  const std::string status =
      checked_git("status --porcelain -z --no-renames --ignore-submodules --untracked-files=all --ignored=matching",
                  root_, ignored_files_action);
  const std::string list_file = git_folder_ + ignored_list_file, partial_file = list_file + ".new";
  std::ofstream file(partial_file);
  for (const std::string& entry : split_at_nul(status)) {
    if (entry.starts_with("!! ")) file << entry.substr(3) << '\0';
  }
  for (const std::string& path : extra_files) file << path << '\0';
  file.close();
  std::error_code rename_error;
  if (file) fs::rename(partial_file, list_file, rename_error);
  if (file && !rename_error) return;
  throw_if_disk_is_full("can't write " + list_file, git_folder_);
  throw Error(Exit::usage, "can't write " + list_file + "; make its folder writable");
}

}  // namespace harness
