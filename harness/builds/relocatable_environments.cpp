#include "harness/builds/relocatable_environments.h"

#include <fmt/format.h>

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "harness/git/artefacts.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> entries_in(const fs::path& folder) {
  std::error_code missing;
  return {fs::directory_iterator(folder, missing), fs::directory_iterator()};
}

// The file may be a hard link into uv's cache, so a new file takes its place.
void replace_file(const fs::path& file, const std::string& text) {
  if (whole_file(file) == text) return;
  const fs::perms permissions = fs::status(file).permissions();
  fs::remove(file);
  std::ofstream(file, std::ios::binary) << text;
  fs::permissions(file, permissions);
}

// Python resolves a relative line of a .pth file against that file's folder.
void relocate_path_file(const fs::path& file, const fs::path& root) {
  std::istringstream lines(whole_file(file).value_or(""));
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    const bool is_inside = line.starts_with('/') && lies_in(root, line);
    text += (is_inside ? fs::path(line).lexically_relative(file.parent_path()).string() : line) + "\n";
  }
  replace_file(file, text);
}

// setuptools and hatchling may write a module that maps each package to its folder.
void relocate_import_hook(const fs::path& file, const fs::path& root) {
  const std::string literal = "'" + root.string(),
                    computed = fmt::format("__import__('os').path.normpath(__file__ + '/../{}') + '",
                                           root.lexically_relative(file.parent_path()).string());
  std::string text = whole_file(file).value_or("");
  for (std::size_t at = 0; (at = text.find(literal, at)) != std::string::npos; at += computed.size())
    text.replace(at, literal.size(), computed);
  replace_file(file, text);
}

// The new first lines are valid both for the shell and for Python. Installers use that form, too, if a path is long.
void relocate_script(const fs::path& file) {
  const std::string python = (file.parent_path() / "python").string(), shell_start = "#!/bin/sh\n'''exec' ",
                    shell_end = "\n' '''\n", text = whole_file(file).value_or("");
  const bool uses_shell = text.starts_with(shell_start);
  const std::size_t end = text.find(uses_shell ? shell_end : "\n");
  if (!text.starts_with("#!") || end == std::string::npos || text.find(python) > end) return;
  replace_file(file, shell_start + R"sh("$(dirname -- "$(realpath -- "$0")")/python" "$0" "$@")sh" + shell_end +
                         text.substr(end + (uses_shell ? shell_end.size() : 1)));
}

void relocate_environment(const fs::path& environment, const fs::path& root) {
  for (const fs::path& file : entries_in(environment / "bin")) {
    if (fs::is_regular_file(fs::symlink_status(file))) relocate_script(file);
  }
  for (const fs::path& library : entries_in(environment / "lib")) {
    for (const fs::path& file : entries_in(library / "site-packages")) {
      if (file.extension() == ".pth") relocate_path_file(file, root);
      if (file.extension() == ".py" && file.filename().string().find("editable") != std::string::npos)
        relocate_import_hook(file, root);
    }
  }
}

}  // namespace

void make_environments_relocatable(const fs::path& root) {
  const fs::path real_root = fs::canonical(root);
  for (fs::recursive_directory_iterator at(real_root, fs::directory_options::skip_permission_denied), end; at != end;
       ++at) {
    if (at->is_symlink() || !at->is_directory()) continue;
    const bool is_environment = fs::exists(at->path() / "pyvenv.cfg");
    if (is_environment) relocate_environment(at->path(), real_root);
    if (is_environment || at->path().filename() == "node_modules" || at->path().filename() == ".git")
      at.disable_recursion_pending();
  }
}

}  // namespace harness
