#include "harness/impact/code_identities.h"

#include <vector>

#include "harness/config/config.h"
#include "harness/git/git.h"
#include "harness/store/code_history.h"

namespace harness {

BuildCode code_in_place(const Version& version) {
  const std::string& folder = version.suites[0].folder;
  const std::string project = find_project(".");
  if (folder.empty() || project.empty()) return BuildCode({});
  // The project's libraries may be in a folder above its bench.toml.
  const std::string repository_root = folder == project ? git("rev-parse --show-toplevel", folder).output : "";
  return BuildCode(version,
                   {repository_root.empty() ? folder : repository_root, read_config(project)->build.artefacts});
}

void keep_code(Store& store, const Build& build, BuildCode& code, std::span<const Task> tasks, Side side) {
  std::vector<CodeIdentity> identities;
  for (const Task& task : tasks) {
    const Arm& arm = side == Side::head ? *task.head_arm : *task.base_arm;
    const Benchmark& benchmark = side == Side::head ? task.head : task.base;
    if (benchmark.impl != own_impl) continue;
    const std::string identity_hash = code.identity(arm, benchmark);
    if (!identity_hash.empty()) identities.push_back({arm.listing.lane, benchmark.name, identity_hash});
  }
  if (!identities.empty()) code_history(store.history()).keep_code(build, identities);
}

}  // namespace harness
