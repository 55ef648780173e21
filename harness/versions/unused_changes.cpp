#include "harness/versions/unused_changes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <span>
#include <vector>

#include "harness/git/git.h"
#include "harness/git/sources.h"
#include "harness/model/listener.h"
#include "harness/process/language.h"
#include "harness/source/file_kinds.h"
#include "harness/support/error.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/listed_versions.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

std::string first_few_of(const std::vector<std::string>& files) {
  constexpr std::size_t max_named = 3;
  return fmt::format("{}{}", fmt::join(std::span(files).first(std::min(files.size(), max_named)), ", "),
                     files.size() > max_named ? fmt::format(" and {} more", files.size() - max_named) : "");
}

bool may_be_compiled(const std::string& file) {
  return std::ranges::any_of(all_languages(),
                             [&](const Language& language) { return language.is_source_or_header(file); });
}

// Whether a benchmark is new, reads one of the files, or reads something that may have been built from one.
bool is_any_used(const std::vector<std::string>& files, const Request& request, const VersionPair& sides,
                 Tools& tools) {
  const ListedVersions listed = list_versions(request, sides, tools.launcher);
  const auto is_in_one_version = [](const gate::Evidence& row) {
    return row.obstacle->kind == VerdictKind::added || row.obstacle->kind == VerdictKind::missing;
  };
  if (std::ranges::any_of(listed.matched.unmatched, is_in_one_version)) return true;
  Footprints& head = *sides.head.footprints;
  std::vector<Task> unseen = listed.matched.tasks;
  std::erase_if(unseen, [&](const Task& task) { return head.surveyed(*task.head_arm, task.head) != nullptr; });
  trace_briefly(sides, unseen, tools.launcher.untimed_places().size(), tools.listener);
  std::set<std::string> wanted(files.begin(), files.end());
  if (std::ranges::any_of(files, may_be_compiled))
    wanted = differing_paths(sides.base.footprints->manifest(), head.manifest());
  for (const auto& arm : listed.head_arms) {
    for (const Footprint* trial : head.all_of(*arm)) {
      if (std::ranges::any_of(wanted, [&](const std::string& path) { return trial->read.contains(path); })) return true;
    }
  }
  return false;
}

}  // namespace

bool may_all_be_unused(const std::string& root, const std::string& store) {
  const std::vector<std::string> added = added_sources(root, store);
  const std::set<std::string> new_files(added.begin(), added.end());
  return std::ranges::all_of(changed_sources(root, store),
                             [&](const std::string& file) { return new_files.contains(file) || is_document(file); });
}

void name_uncommitted_changes(const std::string& root, Tools& tools) {
  const std::vector<std::string> files = changed_sources(root, tools.store.path());
  if (!files.empty()) tools.listener.say("judging uncommitted changes, not the last commit: " + first_few_of(files));
}

bool would_hide_last_commit(const Request& request, const VersionPair& sides, Tools& tools) {
  const bool has_default_base =
      request.base.kind == Source::Kind::ref && request.base.text.empty() && request.head.text.empty();
  const bool is_only_uncommitted = sides.head.build.dirty && sides.base.build.commit == sides.head.build.commit;
  if (!has_default_base || !is_only_uncommitted || request.has_only_unused_changes || !sides.head.footprints)
    return false;
  const std::string store = tools.store.path();
  const std::vector<std::string> files = changed_sources(".", store);
  if (files.empty() || !may_all_be_unused(".", store)) return false;
  bool is_hidden = git("rev-parse --verify -q HEAD~1", ".").exit == 0;
  try {
    is_hidden = is_hidden && !is_any_used(files, request, sides, tools);
  } catch (const Error& error) {
    if (error.exit != Exit::benchmark && error.exit != Exit::usage) throw;
    is_hidden = false;  // The comparison will report it.
  }
  if (is_hidden)
    tools.listener.say(fmt::format("no benchmark uses {}, so the last commit is judged", first_few_of(files)));
  if (!is_hidden) name_uncommitted_changes(".", tools);
  return is_hidden;
}

}  // namespace harness
