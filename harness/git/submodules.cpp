#include "harness/git/submodules.h"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <sstream>

namespace harness {
namespace {

namespace fs = std::filesystem;

// Whether git keeps a clone in that folder.
bool is_clone(const fs::path& folder) {
  std::error_code none;
  return fs::exists(folder / "HEAD", none) && fs::exists(folder / "objects", none);
}

class SubmoduleFinder {
 public:
  SubmoduleFinder(std::string root, std::string own_objects) : root_(std::move(root)), own_(std::move(own_objects)) {}

  // Adds what `tree` of `outer` names, and what is inside of it; `path` leads there from the root.
  void add(const std::string& tree, const Clone& outer, const std::string& path) {
    const Environment at = environment_of(outer);
    std::map<std::string, std::string> names;
    const std::string listing = "ls-tree -r -z " + tree + " | grep -z '^160000 '";  // MODE TYPE ID<tab>PATH
    for (const std::string& line : split_at_nul(git(listing, root_, at, 3600, Command::Keep::whole).output)) {
      const std::size_t tab = line.find('\t'), id = line.rfind(' ', tab) + 1;
      const std::string inside = line.substr(tab + 1), commit = line.substr(id, tab - id);
      if (names.empty()) names = names_in(tree, at);
      const auto name = names.find(inside);
      const Clone clone = clone_with(commit, outer, path + inside, name == names.end() ? inside : name->second);
      found.push_back({path + inside, commit, clone});
      if (!clone.objects.empty()) add(commit, clone, path + inside + "/");
    }
  }

  std::vector<Submodule> found;

 private:
  Environment environment_of(const Clone& clone) const {
    Environment environment = borrowing(clone, own_);
    environment["GIT_DIR"] = clone.folder;
    return environment;
  }

  // The name of each sub-module by its path. It keeps its name, and its clone the folder of that name, when it moves.
  std::map<std::string, std::string> names_in(const std::string& tree, const Environment& at) const {
    std::map<std::string, std::string> names;
    const std::string asked = "config -z --blob " + tree + ":.gitmodules --get-regexp '^submodule[.].*[.]path$'";
    for (const std::string& entry : split_at_nul(git(asked, root_, at).output)) {  // submodule.NAME.path<newline>PATH
      constexpr std::size_t before = 10, after = 5;
      const std::size_t line = entry.find('\n');
      if (line != std::string::npos) names[entry.substr(line + 1)] = entry.substr(before, line - before - after);
    }
    return names;
  }

  Clone clone_with(const std::string& commit, const Clone& outer, const std::string& path, const std::string& name) {
    // In the work tree; or where git keeps the clones of those that are not there now. A linked work tree has its own.
    const fs::path common = git("rev-parse --git-common-dir", root_, {{"GIT_DIR", outer.folder}}).output;
    const fs::path kept[] = {fs::path(outer.folder) / "modules", fs::path(root_) / common / "modules"};
    for (const fs::path& folder : {fs::path(root_) / path / ".git", kept[0] / name, kept[1] / name}) {
      if (const Clone clone = opened(folder, commit); !clone.objects.empty()) return clone;
    }
    // Under another name, if it was removed and added again, or in another work tree.
    for (const fs::path& modules : {kept[0], kept[1], fs::path(root_) / common / "worktrees"}) {
      std::error_code none;
      for (auto at = fs::recursive_directory_iterator(modules, none); at != fs::recursive_directory_iterator();
           at.increment(none)) {
        if (!at->is_directory(none) || !is_clone(at->path())) continue;
        at.disable_recursion_pending();
        if (const Clone clone = opened(at->path(), commit); !clone.objects.empty()) return clone;
      }
    }
    return {};
  }

  // The clone in that folder, or none where it lacks the commit.
  Clone opened(const fs::path& folder, const std::string& commit) const {
    std::error_code none;
    if (!fs::exists(folder, none)) return {};
    const Environment at = {{"GIT_DIR", folder.string()}};
    const std::string real = git("rev-parse --absolute-git-dir", root_, at).output;
    const Clone clone = {real, (fs::path(root_) / git("rev-parse --git-path objects", root_, at).output).string()};
    const bool has = !real.empty() && git("cat-file -e " + commit + "^{tree}", root_, environment_of(clone)).exit == 0;
    return has ? clone : Clone{};
  }

  const std::string root_, own_;
};

}  // namespace

std::vector<Submodule> submodules_of(const std::string& root, const std::string& tree, const Clone& clone,
                                     const std::string& own_objects) {
  SubmoduleFinder finder(root, own_objects);
  finder.add(tree, clone, "");
  return std::move(finder.found);
}

std::string empty_submodules(const std::vector<Submodule>& submodules) {
  std::string said;
  for (const Submodule& module : submodules) {
    if (!module.clone.objects.empty()) continue;
    said += fmt::format("{}submodule {} is empty in the build, because its commit {} was not fetched",
                        said.empty() ? "" : "; ", module.path, module.commit.substr(0, 10));
  }
  return said.empty() ? "" : said + "; fetch it: git submodule update --init --recursive";
}

std::vector<std::string> edited_submodules(const std::string& root, const Environment& environment) {
  std::vector<std::string> paths;
  const std::string status = "status --porcelain=v2 -z --untracked-files=no --no-renames";
  for (const std::string& line : split_at_nul(git(status, root, environment, 3600, Command::Keep::whole).output)) {
    std::istringstream fields(line);  // "1 .M S.M. 160000 160000 160000 ID ID PATH"
    std::string kind, change, submodule, other, path;
    fields >> kind >> change >> submodule;
    if (kind != "1" || submodule[0] != 'S' || submodule[2] != 'M') continue;
    for (int i = 0; i < 5; ++i) fields >> other;
    fields.ignore();
    std::getline(fields, path, '\0');
    paths.push_back(path);
  }
  return paths;
}

}  // namespace harness
