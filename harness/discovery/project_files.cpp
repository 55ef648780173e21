#include "harness/discovery/project_files.h"

#include <algorithm>

#include "harness/git/git.h"

namespace setup {
namespace {

using namespace harness;
namespace fs = std::filesystem;

std::vector<std::string> git_ls_files(const std::string& arguments) {
  return split_at_nul(git("ls-files -z " + arguments, "", {}, 60, Command::Keep::whole).output);
}

std::vector<std::string> files_below(const fs::path& root) {
  std::vector<std::string> files;
  std::error_code iteration_error, ignored_error;
  for (fs::recursive_directory_iterator at(root, fs::directory_options::skip_permission_denied, iteration_error), end;
       !iteration_error && at != end; at.increment(iteration_error)) {
    const std::string name = at->path().filename();
    if (name.starts_with('.') || name == "node_modules") {
      at.disable_recursion_pending();
    } else if (at->is_regular_file(ignored_error)) {
      files.push_back(at->path().lexically_relative(root));
    }
  }
  return files;
}

}  // namespace

std::vector<std::string> project_files() {
  std::vector<std::string> files = git_ls_files("--cached --others --exclude-standard");
  if (files.empty()) files = files_below(".");
  std::sort(files.begin(), files.end());
  return files;
}

std::vector<std::string> unknown_to_git() { return git_ls_files("--others --exclude-standard --directory"); }

std::string folder_of(const std::string& file) {
  const std::string folder = fs::path(file).parent_path();
  return folder.empty() ? "." : folder;
}

}  // namespace setup
