#include "harness/profile/cause_reading.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "harness/git/line_history.h"
#include "harness/process/starting/started_program.h"
#include "harness/profile/heaviest_stacks.h"
#include "harness/profile/script_slowdown.h"
#include "harness/profile/suspect_clues.h"
#include "harness/profile/wasm_sources.h"
#include "harness/support/error.h"
#include "harness/support/trimmed.h"
#include "harness/text/utf8.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

constexpr std::size_t max_line_text_columns = 120;

std::string shortened_line(const std::string& line) {
  const std::string text = trimmed(line, " \t\r"), shown(first_columns(text, max_line_text_columns));
  return shown.size() < text.size() ? shown + " ..." : shown;
}

void quote_line(const std::vector<std::string>& lines, int number, Cause& cause) {
  constexpr int neighbours = 3;
  if (number < 1 || number > std::ssize(lines)) return;
  cause.line = number;
  cause.line_text = shortened_line(lines[std::size_t(number - 1)]);
  for (int line = std::max(1, number - neighbours); line <= number + neighbours && line <= std::ssize(lines); ++line) {
    const std::string shown(first_columns(lines[std::size_t(line - 1)], max_line_text_columns));
    if (line < number) cause.lines_before.push_back(shown);
    if (line == number) cause.indented_line = shown;
    if (line > number) cause.lines_after.push_back(shown);
  }
}

// V8 doesn't know the files of WebAssembly's functions, so they're looked up by their names.
void locate_webassembly(ProfiledCause& found, ComparedSources& sources) {
  const std::vector<std::string> files = sources.head.paths();
  std::map<std::string, std::string> known;  // by function
  const auto locate = [&](const std::string& function, std::string& file) {
    if (file != webassembly_file) return;
    const auto [entry, is_new] = known.try_emplace(function);
    if (is_new) entry->second = file_defining(function, files, sources.head, sources.changes);
    if (!entry->second.empty()) file = entry->second;
  };
  locate(found.cause.function, found.cause.file);
  for (StackProfile* profile : {&found.profiles.base, &found.profiles.head}) {
    for (StackSample& sample : profile->samples) {
      for (SourceFrame& frame : sample.frames) locate(frame.function, frame.file);
    }
  }
}

std::vector<Suspect> suspects_of(const ProfiledCause& found, const Slowdown& slowdown, const VersionPair& sides,
                                 const ComparedSources& sources, double limit_s) {
  SuspectClues clues;
  try {
    clues = collect_clues(slowdown, sides.head, limit_s);
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
  }
  const ComparedProfiles& profiles = found.profiles;
  clues.waits_longer =
      found.cause.missing == NoCause::waiting || profiles.head.seen_share < 0.8 * profiles.base.seen_share;
  clues.project_files = sources.head.paths();
  // A deleted file was only read by the old version.
  const Task& task = slowdown.measured->task;
  if (const Footprint* const before = sides.base.footprints->surveyed(*task.base_arm, task.base))
    clues.files.insert(before->read.begin(), before->read.end());
  std::vector<Suspect> suspects = find_suspects(sources.changes, profiles, clues);
  // An edit that only looks like a rename is better than no suspect.
  if (suspects.empty()) suspects = find_suspects(sources.all_changes, profiles, clues);
  for (Suspect& suspect : suspects) suspect.text = shortened_line(suspect.text);
  return suspects;
}

// Returns the only commit that edits the cause's lines, or else the only one that edits any code. If there are several,
// only a bisection can tell which one matters.
std::optional<CauseCommit> responsible_commit(const ProfiledCause& found, const VersionPair& sides, double limit_s) {
  if (sides.commits.count == 0 || sides.base.build.dirty || sides.head.build.dirty) return std::nullopt;
  const std::string checkout = sides.head.footprints->folders().checkout;
  const std::string &base = sides.base.build.commit, &head = sides.head.build.commit;
  std::set<std::string> editing;
  for (const auto& [file, line] : found.changed_lines) {
    if (sides.commits.count == 1) break;
    const std::vector<std::string> ids = commits_editing_line(checkout, base, head, file, line, limit_s);
    editing.insert(ids.begin(), ids.end());
    if (ids.empty()) editing.insert("");  // Any commit may have edited this line.
  }
  if (editing.size() != 1 || editing.contains("")) {
    // If base has commits that head lacks, their absence may be the cause.
    if (!branch_commits(checkout, head, base).empty()) return std::nullopt;
    if (sides.commits.count == 1) return CauseCommit{sides.commits.only.id, sides.commits.only.subject, 1, 1};
    const std::vector<std::string> ids = commits_editing_code(checkout, base, head);
    editing = {ids.begin(), ids.end()};
  }
  if (editing.size() != 1) return std::nullopt;
  const std::vector<std::string> all = branch_commits(checkout, base, head);
  const auto position = std::ranges::find(all, *editing.begin());
  const std::vector<CommitName> names = commit_names(checkout, {*editing.begin()});
  if (position == all.end() || names.empty()) return std::nullopt;
  return CauseCommit{names[0].id, names[0].subject, std::size_t(position - all.begin()) + 1, all.size()};
}

}  // namespace

void read_location(const Slowdown& slowdown, const ExtraTime& located, ComparedSources& sources, ProfiledCause& found) {
  // A file that nobody edited may have a good half of the extra time only because the compiler inlines differently.
  constexpr double min_share_in_unedited_file = 0.7;
  // In a script, such a file may belong to another scenario, whose share varies from run to run.
  const bool is_doubtful = located.share < min_share_in_unedited_file || is_slowdown_of_script(slowdown);
  const std::vector<std::string>& lines = sources.head.lines_of(located.file);
  const bool is_unedited = !lines.empty() && lines == sources.base.lines_of(located.file);
  ExtraTime extra = is_doubtful && is_unedited ? ExtraTime{.missing = NoCause::unclear} : located;
  const auto is_unnamed = [](const StackSample& sample) {
    return sample.running_function == unnamed_webassembly_function;
  };
  const std::vector<StackSample>& samples = found.profiles.head.samples;
  const bool lacks_names = extra.function.empty() ? 4 * std::ranges::count_if(samples, is_unnamed) > std::ssize(samples)
                                                  : extra.function == unnamed_webassembly_function;
  if (lacks_names) extra = {.missing = NoCause::webassembly};
  Cause& cause = found.cause;
  cause.missing = extra.missing;
  cause.function = extra.function;
  cause.file = extra.file;
  cause.share = extra.share;
  quote_line(lines, extra.line, cause);
  if (cause.line > 0) found.changed_lines = extra.changed_lines;
  cause.stacks = heaviest_stacks(found.profiles, extra, cause);
  if (cause.file == unknown_source_file)
    cause.file = std::filesystem::path(program_path(slowdown.measured->task.head_arm->suite.command)).filename();
}

Cause with_commit_and_suspects(ProfiledCause found, const Slowdown& slowdown, const VersionPair& sides,
                               ComparedSources& sources, Launcher& launcher, double limit_s) {
  locate_webassembly(found, sources);
  if (!sides.base.footprints || !sides.head.footprints) return found.cause;
  if (found.cause.line == 0)
    found.cause.suspects = suspects_of(found, slowdown, sides, sources, launcher.measures() ? limit_s : 0);
  found.cause.commit = responsible_commit(found, sides, std::max(1.0, limit_s));
  return found.cause;
}

}  // namespace harness
