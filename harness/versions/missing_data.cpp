#include "harness/versions/missing_data.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>

#include "harness/git/artefacts.h"
#include "harness/git/git.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"
#include "harness/versions/benchmark_files.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/pointer_files.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Tools look for their own caches, packages and results, and do the same work without them.
bool belongs_to_tool(const fs::path& path) {
  static const std::set<std::string> names = {
      ".DS_Store", ".asv",        ".benchmarks", ".codspeed",     ".git",          ".gradle",    ".hypothesis",
      ".idea",     ".mypy_cache", ".nox",        ".pytest_cache", ".ruff_cache",   ".tox",       ".venv",
      ".vscode",   "__pycache__", "criterion",   "node_modules",  "site-packages", "pyvenv.cfg", "venv"};
  // Node looks for this file in each folder above a script, and the build of another commit may have left one there.
  if (path.filename() == "package.json") return true;
  return std::any_of(path.begin(), path.end(), [](const fs::path& part) {
    return names.contains(part) || part.extension() == ".egg-info" || part.extension() == ".pyc" ||
           part.string().starts_with("swarmperf");
  });
}

// Tools also look for local settings, lock files and build folders. But a project may keep its data under such a name.
bool may_belong_to_tool(const fs::path& path) {
  static const std::set<std::string> names = {"build",       "coverage", "dist",  "go.work",
                                              "go.work.sum", "public",   "target"};
  return names.contains(path.filename()) || has_path_word(path.filename(), {"lock"}) ||
         std::any_of(path.begin(), path.end(), [](const fs::path& part) { return part.string().starts_with('.'); });
}

// The files and whole folders in the user's folder that neither git nor the new version has.
class LocalFiles {
 public:
  explicit LocalFiles(const Footprints& head)
      : checkout_(head.folders().checkout), data_(head.folders().data), manifest_(head.manifest()) {
    const ShellResult others =
        git("ls-files -z --others --directory --no-empty-directory", checkout_, {}, 600, Command::Keep::whole);
    for (std::string path : split_at_nul(others.output)) {
      if (path.ends_with('/')) path.pop_back();
      if (!belongs_to_tool(path)) untracked_.insert(path);
    }
  }

  bool may_have_data() const {
    return std::ranges::any_of(untracked_, [&](const std::string& path) { return !manifest_.contains(path); });
  }

  bool has(const fs::path& path) const {
    std::error_code ignored;
    if (manifest_.contains(path) || belongs_to_tool(path) || !fs::exists(checkout_ / path, ignored)) return false;
    // If such data is missing, the build has removed it, as it would in the user's folder.
    if (std::ranges::any_of(data_, [&](const std::string& data) { return lies_in(data, checkout_ / path); }))
      return false;
    if (fs::is_directory(checkout_ / path, ignored) && fs::is_empty(checkout_ / path, ignored)) return false;
    for (fs::path at = path; !at.empty(); at = at.parent_path()) {
      if (untracked_.contains(at)) return true;
    }
    return false;
  }

  std::set<fs::path> entries_of(const fs::path& folder) const {
    std::set<fs::path> entries;
    std::error_code ignored;
    for (const fs::directory_entry& entry : fs::directory_iterator(checkout_ / folder, ignored)) {
      if (const fs::path path = folder / entry.path().filename(); has(path)) entries.insert(path);
    }
    return entries;
  }

  // Returns the outermost folder around `path` that the version lacks, so that one entry provides a whole corpus.
  fs::path outermost(fs::path path) const {
    while (has(path.parent_path()) && !may_belong_to_tool(path.parent_path())) path = path.parent_path();
    return path;
  }

 private:
  const fs::path checkout_;
  const std::set<std::string>& data_;
  const Manifest& manifest_;
  std::set<std::string> untracked_;
};

// The project's own code that a trial ran. If it names a path, the project wants that path, and not only a tool.
class TrialCode {
 public:
  TrialCode(const Footprint& footprint, const std::string& root, const SuiteSpec& suite)
      : scripts_(fmt::format("\"{}\"", fmt::join(suite.command, "\" \""))) {
    for (const std::string& file : footprint.read) {
      if (belongs_to_tool(file)) continue;
      if (footprint.loaded.contains(file)) programs_ += whole_file(fs::path(root) / file).value_or("");
      if (!is_source_code(file)) continue;
      scripts_ += whole_file(fs::path(root) / file).value_or("");
      source_folders_.insert(fs::path(file).parent_path());
    }
    std::ranges::replace_if(
        scripts_, [](char c) { return c == '\'' || c == '`' || c == '/' || c == '='; }, '"');
    // pytest, Vitest and `go test` list every folder in their search for benchmarks.
    searches_folders_ = !source_folders_.empty() && !is_whole_program(suite.kind);
  }

  bool names(const std::string& name) const {
    return scripts_.find('"' + name + '"') != std::string::npos ||
           scripts_.find(' ' + name + '"') != std::string::npos || programs_.find(name) != std::string::npos;
  }

  // Whether the code probably listed the entry's folder to find this entry.
  bool wants_listed(const fs::path& entry, const fs::path& start) const {
    const fs::path folder = entry.parent_path();
    const std::string ending = entry.extension();
    if (may_belong_to_tool(entry.filename())) return false;
    if (folder.empty() || folder == start || source_folders_.contains(folder))
      return !ending.empty() && !is_source_code(entry) && (names("*" + ending) || names(ending));
    return !searches_folders_ || names(folder.filename());
  }

 private:
  std::string scripts_, programs_;
  std::set<fs::path> source_folders_;
  bool searches_folders_ = false;
};

void refuse_if_missed(const Footprint& footprint, const std::string& root, const SuiteSpec& suite,
                      const LocalFiles& local) {
  std::set<fs::path> missing, unlisted;
  for (const std::string& path : footprint.missing) {
    if (local.has(path)) missing.insert(path);
  }
  std::set<fs::path> output_folders;
  for (const fs::path path : footprint.created) output_folders.insert(path.parent_path());
  for (const std::string& folder : footprint.listed) {
    if (!output_folders.contains(folder)) unlisted.merge(local.entries_of(folder));
  }
  if (missing.empty() && unlisted.empty()) return;
  const TrialCode code(footprint, root, suite);
  const fs::path start = fs::path(suite.folder).lexically_relative(root).lexically_normal();
  std::erase_if(missing,
                [&](const fs::path& path) { return may_belong_to_tool(path) && !code.names(path.filename()); });
  for (const fs::path& entry : unlisted) {
    if (code.wants_listed(entry, start)) missing.insert(entry);
  }
  if (missing.empty()) return;
  std::set<std::string> data;
  for (const fs::path& path : missing) {
    const fs::path folder = path.parent_path();
    const bool is_in_data_folder = unlisted.contains(path) && !folder.empty() && folder != start;
    data.insert((is_in_data_folder ? folder : local.outermost(path)).lexically_relative(start));
  }
  throw Error(
      Exit::no_verdict,
      fmt::format("suite {} looks in vain for {}: your folder has it, but git doesn't, so the versions lack it, "
                  "and benchmarks may do less than they should; to give it to both versions, add this to "
                  "[build] in bench.toml: data = [\"{}\"]",
                  suite.name, missing.begin()->string(), fmt::join(data, "\", \"")));
}

bool has_trials(const VersionPair& sides) {
  return sides.base.footprints && sides.head.footprints && !sides.is_one_build;
}

}  // namespace

void refuse_missing_data(const VersionPair& sides, const std::vector<std::unique_ptr<Arm>>& base_arms,
                         const std::vector<std::unique_ptr<Arm>>& head_arms) {
  if (!has_trials(sides)) return;
  const LocalFiles local(*sides.head.footprints);
  for (const auto& [version, arms] : {std::pair(&sides.head, &head_arms), std::pair(&sides.base, &base_arms)}) {
    const PointerFiles pointers(*version->footprints);
    for (const std::unique_ptr<Arm>& arm : *arms) {
      for (const Footprint* footprint : version->footprints->all_of(*arm)) {
        refuse_if_missed(*footprint, version->footprints->folders().root, arm->suite, local);
        pointers.refuse_if_read(*footprint, arm->suite.name);
      }
    }
  }
}

void refuse_missing_data_of_listings(const VersionPair& sides) {
  if (!has_trials(sides)) return;
  const Footprints& head = *sides.head.footprints;
  const LocalFiles local(head);
  const PointerFiles pointers(head);
  if (!local.may_have_data() && pointers.empty()) return;
  for (const SuiteSpec& suite : sides.head.suites) {
    if (is_whole_program(suite.kind) || suite.kind == SuiteKind::server) continue;  // bench.toml lists these.
    const Footprint listing = head.of_listing(suite);
    refuse_if_missed(listing, head.folders().root, suite, local);
    pointers.refuse_if_read(listing, suite.name);
  }
}

}  // namespace harness
