#include "harness/versions/lost_figures.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>

#include "harness/process/scripts/script_suite.h"
#include "harness/source/comments.h"
#include "harness/support/secrets.h"
#include "harness/support/trimmed.h"
#include "harness/support/whole_file.h"
#include "harness/versions/benchmark_files.h"
#include "harness/versions/command_edits.h"
#include "harness/versions/command_files.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

std::multiset<std::string> code_lines_of(const fs::path& file) {
  std::multiset<std::string> lines;
  for (const std::string& line : lines_with_code(file, whole_file(file).value_or("")))
    lines.insert(trimmed(line, " \t\r"));
  return lines;
}

// Returns the sources that the command names, and those that are named like benchmarks, from which it may be built.
std::set<std::string> script_sources(const SuiteSpec& suite, const Version& version) {
  std::set<std::string> files;
  for (const SimpleCommand& command : simple_commands(fmt::format("{}", fmt::join(suite.command, " ")), ".")) {
    if (!command.program.starts_with('/')) files.insert(command.path_of(command.program));
    for (const std::string& argument : command.arguments) {
      if (is_source_code(argument)) files.insert(command.path_of(argument));
    }
  }
  if (!version.footprints) return files;
  const fs::path root = version.footprints->folders().root;
  const Manifest& manifest = version.footprints->manifest();
  // A program that the build makes differs whenever the code under test does.
  std::erase_if(files, [&](const std::string& file) {
    const auto found = manifest.find((fs::path(suite.folder) / file).lexically_normal().lexically_relative(root));
    return found == manifest.end() || !found->second.is_tracked;
  });
  for (const auto& [path, entry] : manifest) {
    if (!entry.is_tracked) continue;
    const std::string file = (root / path).lexically_relative(suite.folder);
    if (is_named_like_benchmark(file) && is_source_code(file)) files.insert(file);
  }
  return files;
}

// An edit that only adds lines, or only touches comments, removes no scenario.
bool may_have_removed_scenarios(const SuiteSpec& before, const SuiteSpec& now, const VersionPair& sides) {
  const bool has_other_command =
      sides.base.footprints ? suites_with_edited_commands(sides).contains(now.name) : before.command != now.command;
  if (has_other_command || before.numbers.pattern != now.numbers.pattern) return true;
  return std::ranges::any_of(script_sources(before, sides.base), [&](const std::string& file) {
    return !std::ranges::includes(code_lines_of(fs::path(now.folder) / file),
                                  code_lines_of(fs::path(before.folder) / file));
  });
}

void fail_lost_figures_of(const Arm& base, const Arm& head, std::vector<gate::Evidence>& rows,
                          const VersionPair& sides) {
  std::optional<bool> is_edited;
  for (const Benchmark& figure : base.listing.benchmarks) {
    const auto row = std::ranges::find_if(rows, [&](const gate::Evidence& other) {
      return other.obstacle->kind == VerdictKind::missing && other.contrast.series.benchmark == figure.name;
    });
    if (row == rows.end() || !is_script_figure(figure)) continue;
    const auto skip = std::ranges::find(head.listing.skipped, figure.suite_name, &ListedSkip::name);
    const bool is_listed = skip != head.listing.skipped.end();
    if (!is_listed && !head.suite.numbers.figures.empty()) continue;  // The change took it out of bench.toml.
    if (!is_edited) is_edited = may_have_removed_scenarios(base.suite, head.suite, sides);
    if (is_listed && is_ambiguous_figure(*skip)) {
      row->obstacle = gate::Obstacle{VerdictKind::failed, "head: " + skip->reason};
    } else if (!*is_edited) {
      row->obstacle = gate::Obstacle{
          VerdictKind::failed,
          fmt::format("head: the script no longer reports it; run {} to see why. If that's intended, {} in bench.toml",
                      masked(fmt::format("{}", fmt::join(head.suite.command, " "))),
                      is_listed ? "update `figures`" : "list the remaining ones under `figures`")};
    }
  }
}

}  // namespace

void fail_lost_figures(ListedVersions& listed, const VersionPair& sides) {
  for (const auto& base : listed.base_arms) {
    for (const auto& head : listed.head_arms) {
      if (base->suite.kind == SuiteKind::metric && base->suite.name == head->suite.name)
        fail_lost_figures_of(*base, *head, listed.matched.unmatched, sides);
    }
  }
}

}  // namespace harness
