#include "harness/profile/compared_sources.h"

#include <nlohmann/json.hpp>

#include "harness/builds/builder.h"
#include "harness/profile/renames.h"
#include "harness/support/error.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

ChangedLines changed_lines_of(const VersionPair& sides, Tools& tools, double limit_s) try {
  const auto checkout_of = [](const Version& version) {
    Checkout tree;
    tree.tree = nlohmann::json::parse(version.build.details).at("tree").get<std::string>();
    return tree;
  };
  return ChangedLines(
      repository_here(tools.store.path()).line_changes(checkout_of(sides.base), checkout_of(sides.head), limit_s));
} catch (const Error& error) {
  if (error.is_interrupt()) throw;
  return {};
}

}  // namespace

ProjectSources project_sources_of(const Version& version) {
  if (!version.footprints) return {};
  std::vector<std::string> tracked;
  for (const auto& [path, entry] : version.footprints->manifest()) {
    if (entry.is_tracked) tracked.push_back(path);
  }
  const VersionFolders& folders = version.footprints->folders();
  return {folders.root, folders.cache + "/source", tracked};
}

ComparedSources::ComparedSources(const VersionPair& sides, Tools& tools, double limit_s)
    : base(project_sources_of(sides.base)), head(project_sources_of(sides.head)) {
  if (!sides.base.footprints || !sides.head.footprints) return;
  all_changes = changed_lines_of(sides, tools, limit_s);
  changes = without_renames(all_changes, reader());
}

SourceReader ComparedSources::reader() {
  return [this](bool is_head, const std::string& file) -> const std::vector<std::string>& {
    return is_head ? head.lines_of(file) : base.lines_of(all_changes.old_path(file));
  };
}

}  // namespace harness
