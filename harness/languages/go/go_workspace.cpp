#include "harness/languages/go/go_workspace.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/git/repository.h"
#include "harness/languages/go/go_code.h"
#include "harness/model/notice.h"
#include "harness/process/starting/shell.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

constexpr Notice<std::string> workspace_left_out{
    "W129",
    "{} isn't committed, so both versions were built without it, and changes to the modules that it adds aren't "
    "judged; commit it, or create it in [build] commands",
    {"file"},
    Urgency::urgent};

}  // namespace

GoWorkspace read_go_workspace(const std::filesystem::path& file) {
  const std::string text =
      shell("go work edit -json " + harness::quoted(file.string()), "", {}, 60, Command::Keep::whole).output;
  const nlohmann::json parsed = nlohmann::json::parse(text, nullptr, false);
  GoWorkspace workspace;
  if (!parsed.is_object()) return workspace;
  for (const nlohmann::json& use : parsed.value("Use", nlohmann::json()))
    workspace.modules.push_back(use.value("DiskPath", ""));
  workspace.has_replacements = !parsed.value("Replace", nlohmann::json()).empty();
  return workspace;
}

void warn_of_missing_workspaces(VersionPair& sides, Repository& repository, const Checkout&, const Checkout& head) {
  namespace fs = std::filesystem;
  if (std::ranges::none_of(sides.head.suites, is_go_suite) || !sides.head.footprints) return;
  const fs::path root = repository.root();
  std::set<fs::path> workspaces;
  for (const std::string& tracked : repository.files_of(head)) {
    if (fs::path(tracked).filename() != "go.mod") continue;
    fs::path folder = (root / tracked).parent_path();
    while (!fs::exists(folder / "go.work") && folder != folder.root_path()) folder = folder.parent_path();
    if (fs::exists(folder / "go.work")) workspaces.insert((folder / "go.work").lexically_relative(root));
  }
  for (const fs::path& file : workspaces) {
    const bool is_in_version = *file.begin() != ".." && fs::exists(sides.head.footprints->folders().root / file);
    if (!is_in_version && read_go_workspace(root / file).affects_builds())
      sides.findings.push_back(workspace_left_out("", file.string()));
  }
}

}  // namespace harness
