#include "harness/versions/first_run_suites.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "harness/model/notice.h"
#include "harness/process/private_folders.h"
#include "harness/process/shell.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

bool is_unprepared_command(const SuiteSpec& suite) { return suite.kind == SuiteKind::command && suite.prepare.empty(); }

bool keeps_files_for_later(const Version& version, const SuiteSpec& suite) {
  return std::ranges::any_of(version.footprints->all_of({suite, {}, {}}), &Footprint::keeps_files);
}

SuiteSpec first_run_of(SuiteSpec suite) {
  suite.name += " (first run)";
  suite.prepare = empty_own_folders;
  return suite;
}

constexpr Notice<std::string, std::string> reads_own_earlier_output{
    "W128",
    "it reads {}, which its earlier run wrote, so work that it caches there wasn't measured; to start each run without "
    "it, add to its [[suite]]: prepare = \"{}\"",
    {"file", "prepare"},
    Urgency::urgent};

// Returns a file that one run of the command writes into the tree and the next one reads, or "".
std::string file_cached_in_tree(const SuiteSpec& suite, Footprints& footprints) {
  const auto is_bytecode = [](const std::string& path) { return path.find("__pycache__") != std::string::npos; };
  const auto writes = [&](const Footprint* trial) { return !std::ranges::all_of(trial->created, is_bytecode); };
  const std::vector<const Footprint*> trials = footprints.all_of({suite, {}, {}});
  if (std::ranges::none_of(trials, writes)) return "";
  std::set<std::string> written;
  for (const Footprint* trial : trials) written.insert(trial->created.begin(), trial->created.end());
  // The trial may be that of an earlier comparison, whose files are gone. So one run fills the cache, and one reads it.
  const Arm arm = {suite, list_suite(suite), {}};
  trace_benchmarks(arm, arm.listing.benchmarks, footprints.folders());
  const Manifest left = scan_checkout(footprints.folders().root, {}, footprints.manifest());
  for (const std::string& path : trace_benchmarks(arm, arm.listing.benchmarks, footprints.folders()).read) {
    // A file that was renamed into place isn't among the written ones.
    if (left.contains(path) && (written.contains(path) || !footprints.manifest().contains(path))) return path;
  }
  return "";
}

}  // namespace

std::vector<Finding> find_caches_in_tree(const Version& version) {
  std::vector<Finding> findings;
  const Manifest& built = version.footprints->manifest();
  for (const SuiteSpec& suite : version.suites) {
    if (!is_unprepared_command(suite)) continue;
    std::filesystem::path path = file_cached_in_tree(suite, *version.footprints);
    if (path.empty()) continue;
    while (path.has_parent_path() && !built.contains(path.parent_path())) path = path.parent_path();
    const std::string shown = (version.footprints->folders().root / path).lexically_relative(suite.folder);
    const bool is_tracked = built.contains(path) && built.at(path).is_tracked;
    findings.push_back(reads_own_earlier_output(
        suite.name, shown, (is_tracked ? "git checkout -- " : "rm -rf ") + harness::quoted(shown)));
  }
  return findings;
}

void add_first_runs(Version& base, Version& head, Listener& listener) {
  for (const SuiteSpec& now : std::vector(head.suites)) {
    const auto before = std::ranges::find(base.suites, now.name, &SuiteSpec::name);
    if (before == base.suites.end() || !is_unprepared_command(*before) || !is_unprepared_command(now)) continue;
    if (!keeps_files_for_later(base, *before) && !keeps_files_for_later(head, now)) continue;
    listener.remark(fmt::format(
        "note: {} keeps files in TMPDIR or XDG_CACHE_HOME, so it's also compared without them, as \"{} (first run)\"",
        now.name, now.name));
    base.suites.push_back(first_run_of(*before));
    head.suites.push_back(first_run_of(now));
  }
}

}  // namespace harness
