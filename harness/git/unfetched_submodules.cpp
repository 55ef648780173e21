#include "harness/git/unfetched_submodules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

namespace harness {
namespace {

namespace fs = std::filesystem;

std::string command_to_fetch(const std::string& root, const std::string& commit, const Submodule& module) {
  const fs::path folder = fs::path(root) / module.path;
  if (fs::exists(folder / ".git"))
    return fmt::format("git -C {} fetch origin {}", harness::quoted(fs::proximate(folder).string()), module.commit);
  const std::string update = "submodule update --init --recursive";
  if (fs::is_directory(folder) &&
      git("rev-parse :./" + harness::quoted(folder.filename().string()), folder.parent_path()).output == module.commit)
    return "git " + update;
  // In a work tree of that commit, git itself finds the address, even of a submodule that's gone by now.
  const fs::path common = fs::path(root) / git("rev-parse --git-common-dir", root).output;
  const fs::path tree = fs::proximate(common / ("swarmperf-" + commit.substr(0, 10)));
  const std::string name = harness::quoted(tree.string());
  return (fs::exists(tree) ? "" : fmt::format("git worktree add --detach {} {} && ", name, commit)) +
         fmt::format("git -C {} {}", name, update);
}

struct UnfetchedList {
  std::vector<std::string> descriptions = {}, commands = {};

  void add(const std::string& root, const std::string& commit, const Submodule& module) {
    if (!module.clone.objects.empty()) return;
    descriptions.push_back(fmt::format("submodule {} is empty in the build, because its commit {} was not fetched",
                                       module.path, module.commit.substr(0, 10)));
    const std::string command = command_to_fetch(root, commit, module);
    if (std::ranges::count(commands, command) == 0) commands.push_back(command);
  }
  std::string text() const {
    if (commands.empty()) return "";
    return fmt::format("{}; fetch it: {}", fmt::join(descriptions, "; "), fmt::join(commands, " && "));
  }
};

}  // namespace

std::string explain_unfetched(const std::string& root, const std::string& commit,
                              const std::vector<Submodule>& submodules) {
  UnfetchedList list;
  for (const Submodule& module : submodules) list.add(root, commit, module);
  return list.text();
}

std::string explain_unfetched_changes(Repository& repository, const Checkout& base, const Checkout& head) {
  UnfetchedList list;
  for (const auto& [version, other] : {std::pair(&head, &base), std::pair(&base, &head)}) {
    for (const Submodule& module : version->submodules) {
      const bool is_in_both = std::ranges::any_of(other->submodules, [&](const Submodule& one) {
        return one.commit == module.commit && one.clone.objects.empty();
      });
      if (is_in_both || !module.clone.objects.empty()) continue;
      // A repository that was added by mistake has no address, so nobody can fetch it.
      const bool is_nested = std::ranges::any_of(
          version->submodules, [&](const Submodule& outer) { return module.path.starts_with(outer.path + "/"); });
      const std::string settings = (fs::path(repository.root()) / ".gitmodules")
                                       .lexically_relative(fs::path(repository.root()) / repository.inside());
      if (is_nested || repository.file_of(*version, settings).value_or("").find(module.path) != std::string::npos)
        list.add(repository.root(), version->commit, module);
    }
  }
  return list.text();
}

}  // namespace harness
