// Applies the changes between two versions to a third one. It merges file by file, because git only does that without a
// work tree from version 2.40 on.
#include <fmt/format.h>

#include <array>
#include <fstream>
#include <map>
#include <sstream>

#include "harness/git/repository.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {

Checkout Repository::with_changes(const Checkout& onto, const Checkout& before, const Checkout& after,
                                  bool skips_conflicts) {
  const TemporaryFolder folder;
  Environment environment = borrowing(clone_, objects_);
  environment["GIT_INDEX_FILE"] = folder.path + "/index";
  const auto run_git = [&](const std::string& arguments) {
    const ShellResult result = git(arguments, root_, environment, 3600, Command::Keep::whole);
    if (result.exit != 0) throw Error(Exit::build, "applying the change to an earlier commit: " + git_reason(result));
    return result.output;
  };
  run_git(fmt::format("read-tree -i -m --aggressive {} {} {}", before.tree, onto.tree, after.tree));

  struct Entry {
    std::string mode, blob;
  };
  std::map<std::string, std::array<Entry, 3>> conflicts;  // by path: before, onto, after
  for (const std::string& record : split_at_nul(run_git("ls-files --unmerged -z"))) {
    Entry entry;
    std::size_t stage = 0;
    std::istringstream(record) >> entry.mode >> entry.blob >> stage;
    conflicts[record.substr(record.find('\t') + 1)].at(stage - 1) = entry;
  }
  for (const auto& [path, entries] : conflicts) {
    Entry merged = entries[skips_conflicts ? 1 : 2];
    if (entries[0].mode.starts_with("100") && entries[1].mode.starts_with("100") &&
        entries[2].mode.starts_with("100")) {
      std::array<std::string, 3> files;
      for (std::size_t i = 0; i < files.size(); ++i) {
        const std::string file = fmt::format("{}/{}", folder.path, i);
        files[i] = harness::quoted(file);
        run_git("cat-file blob " + entries[i].blob + " > " + files[i]);
      }
      // Git cannot merge binary files, so we take them from the side that wins.
      if (git(fmt::format("merge-file --{} {} {} {}", skips_conflicts ? "ours" : "theirs", files[1], files[0],
                          files[2]),
              root_)
              .exit == 0)
        merged.blob = run_git("hash-object -w --no-filters " + files[1]);
    }
    run_git("update-index --force-remove -- " + harness::quoted(path));
    if (!merged.blob.empty())
      run_git(fmt::format("update-index --add --cacheinfo {} {} {}", merged.mode, merged.blob, harness::quoted(path)));
  }
  Checkout mixed = after;
  mixed.label = fmt::format("{} with only this change", onto.label);
  mixed.dirty = true;
  mixed.tree = run_git("write-tree");
  return mixed;
}

}  // namespace harness
