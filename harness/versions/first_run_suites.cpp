#include "harness/versions/first_run_suites.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "harness/process/private_folders.h"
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

}  // namespace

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
