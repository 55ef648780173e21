#include "harness/profile/cause_search.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <iterator>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <numeric>
#include <optional>
#include <set>
#include <utility>

#include "harness/binary/debug_sections.h"
#include "harness/binary/elf_file.h"
#include "harness/builds/builder.h"
#include "harness/git/file_kinds.h"
#include "harness/git/line_history.h"
#include "harness/model/figure.h"
#include "harness/model/platforms.h"
#include "harness/pairing/batch_length.h"
#include "harness/process/language.h"
#include "harness/process/starting/started_program.h"
#include "harness/profile/extra_time.h"
#include "harness/profile/heaviest_stacks.h"
#include "harness/profile/native_stack_sampler.h"
#include "harness/profile/program_stack_sampler.h"
#include "harness/profile/project_sources.h"
#include "harness/profile/renames.h"
#include "harness/profile/script_slowdown.h"
#include "harness/profile/suspect_clues.h"
#include "harness/profile/wasm_sources.h"
#include "harness/stats/summary.h"
#include "harness/support/error.h"
#include "harness/support/trimmed.h"
#include "harness/text/rate.h"
#include "harness/text/step_listener.h"
#include "harness/text/utf8.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

constexpr std::size_t max_reported_causes = 3;
constexpr std::int64_t max_extra_rounds_for_samples = 10;
constexpr double max_wait_for_samples_s = 2;
constexpr std::size_t min_samples_per_cause = 5, max_samples_per_cause = 3000;  // for each version
constexpr std::int64_t max_rounds_per_cause = 60;  // Whole programs may give only a few samples each.
constexpr std::size_t max_line_text_columns = 120;

double timed_seconds_of(const Launch& launch) {
  const Sample& sample = primary_sample(launch);
  return double(sample.iterations) * std::accumulate(sample.values.begin(), sample.values.end(), 0.0);
}

// A suite that follows the protocol might merely relay numbers that were measured elsewhere. It's recognised by always
// reporting a single operation that is either too short to be sampled, or more than twice as long as the suite's own
// process.
bool only_reports_times(const PairedTask& measured) {
  if (measured.task.head_arm->suite.kind != SuiteKind::benchmark) return false;
  const auto is_implausible = [](const Launch& launch) {
    const double timed_s = timed_seconds_of(launch);
    return primary_sample(launch).iterations == 1 &&
           (timed_s < 5 * sample_period_s || timed_s > 2e-9 * double(launch.elapsed_ns));
  };
  return std::ranges::all_of(measured.pairs, [&](const std::array<Launch, 2>& pair) {
    return is_implausible(pair[0]) && is_implausible(pair[1]);
  });
}

// Benchmarks have a common cause if they differ only in their parameters, or if each reaches just one changed function,
// and it's the same function.
bool have_common_cause(const Verdict& a, const Verdict& b) {
  const auto family_of = [](const std::string& name) {
    const std::size_t test = name.rfind("::", name.find('['));  // A test's file path has slashes, too.
    const std::size_t bracket = name.find_first_of("[(<");
    if (bracket != std::string::npos || test != std::string::npos) return name.substr(0, bracket);
    return name.substr(0, name.rfind('/'));
  };
  return family_of(a.series.benchmark) == family_of(b.series.benchmark) ||
         (a.changed_functions.size() == 1 && a.changed_functions == b.changed_functions);
}

bool is_interpreter(const std::filesystem::path& program) {
  const std::string name = program.filename();
  return name.starts_with("python") || name.starts_with("libpython") || name == "node" || name == "java";
}

// Returns whether the file is machine code without line numbers. If so, records that in `cause`.
bool lacks_line_numbers(const std::filesystem::path& file, Cause& cause) {
  const DebugLevel level = debug_level(bytes_of(file));
  if (level == DebugLevel::unknown || level == DebugLevel::lines) return false;
  cause.missing = level == DebugLevel::stripped ? NoCause::stripped : NoCause::no_debug_information;
  cause.detail = file.filename();
  return true;
}

std::string shortened_line(const std::string& line) {
  const std::string text = trimmed(line, " \t\r"), shown(first_columns(text, max_line_text_columns));
  return shown.size() < text.size() ? shown + " ..." : shown;
}

// A whole program may be machine code, a script, or both.
enum class Profiler { usual, of_scripts };

struct ProfiledCause {
  Cause cause;
  ComparedProfiles profiles = {};

  int precision() const {
    return cause.line > 0 ? 3 : !cause.function.empty() ? 2 : int(NoCause(cause.missing) <= NoCause::unclear);
  }
};

double profiled_run_s(const Slowdown& slowdown) {
  return time_ratio(*slowdown.verdict) >= 1.5 ? 0.3 : 0.6;  // A large slowdown needs fewer samples.
}

// Estimates how long it takes to profile both versions once.
double profile_round_s(const Slowdown& slowdown) {
  const Task& task = slowdown.measured->task;
  const double start_s = start_cost_s(*slowdown.measured);
  if (!has_plain_run(task)) return start_s + 2 * task.measured_s;
  constexpr double min_calls = 2;  // One of them warms up.
  const double calls_s = min_calls * task.operation_s * (1 + time_ratio(*slowdown.verdict));
  return std::max(start_s + 2 * profiled_run_s(slowdown), calls_s);
}

class CauseSearch {
 public:
  CauseSearch(const VersionPair& sides, Tools& tools, double limit_s)
      : sides_(sides), tools_(tools), deadline_(after(tools.launcher, limit_s)) {}

  bool has_time_for(const Slowdown& slowdown) const { return profile_round_s(slowdown) < profiling_share * left_s(); }

  Cause find(const Slowdown& slowdown) {
    load_changed_lines();
    ProfiledCause best = best_profile(slowdown);
    Cause& cause = best.cause;
    if (cause.line == 0 && sides_.base.footprints && sides_.head.footprints) add_suspects(slowdown, best);
    const CommitName& only_commit = sides_.commits.only;
    if (sides_.commits.count == 1 && is_committed() && is_descendant())
      cause.commit = {only_commit.id, only_commit.subject, 1, 1};
    if (!cause.commit && sides_.commits.count > 1 && is_committed() && is_descendant()) {
      const auto ids = commits_editing_code(checkout(), sides_.base.build.commit, sides_.head.build.commit);
      if (ids.size() == 1) cause.commit = commit_in_branch(ids[0]);
    }
    return cause;
  }

 private:
  static constexpr double profiling_share = 0.85;  // The rest of the time is for the suspects.

  double left_s() const { return seconds_until(tools_.launcher, deadline_); }
  bool is_committed() const { return !sides_.base.build.dirty && !sides_.head.build.dirty; }
  std::string checkout() const { return sides_.head.footprints->folders().checkout; }

  // If base has commits that head lacks, their absence may be the cause.
  bool is_descendant() const {
    return branch_commits(checkout(), sides_.head.build.commit, sides_.base.build.commit).empty();
  }

  // The diff shows best which profiler to try first. If both are needed, the more precise answer wins.
  ProfiledCause best_profile(const Slowdown& slowdown) {
    const Deadline end = after(tools_.launcher, profiling_share * left_s());
    const SuiteSpec& suite = slowdown.measured->task.head_arm->suite;
    if (!is_whole_program(suite.kind)) return profile_with(Profiler::usual, slowdown, end);
    const std::vector<std::string> files = changes_.files();
    const bool edits_machine_code = std::ranges::any_of(files, is_compiled_source);
    const bool edits_scripts = std::ranges::any_of(all_languages(), [&](const Language& language) {
      const auto is_its_own = [&](const std::string& file) { return language.is_source_or_header(file); };
      return !language.is_linked && std::ranges::any_of(files, is_its_own);
    });
    const bool edits_both = edits_scripts && edits_machine_code, begins_with_scripts = edits_scripts && !edits_both;
    const Deadline first_end = edits_both ? after(tools_.launcher, seconds_until(tools_.launcher, end) / 2) : end;
    ProfiledCause first =
        profile_with(begins_with_scripts ? Profiler::of_scripts : Profiler::usual, slowdown, first_end);
    if (first.cause.line > 0 || (first.precision() > 0 && !edits_both) || first.cause.missing == NoCause::no_time)
      return first;
    ProfiledCause second = profile_with(begins_with_scripts ? Profiler::usual : Profiler::of_scripts, slowdown, end);
    // If neither works, the usual profiler can say better why.
    return second.precision() + int(begins_with_scripts) > first.precision() ? std::move(second) : std::move(first);
  }

  ProfiledCause profile_with(Profiler profiler, const Slowdown& slowdown, Deadline end) {
    const Series& series = slowdown.verdict->series;
    ProfiledCause result{{series.benchmark, series.lane}, {.ratio = profiled_time_ratio(slowdown)}};
    result.profiles.head.has_untimed_work = is_slowdown_of_script(slowdown);  // It has the other scenarios, too.
    result.profiles.lines_of = source_lines();
    profiler_ = profiler;
    try {
      if (can_sample(slowdown.measured->task, result.cause)) profile(slowdown, end, result.profiles, result.cause);
    } catch (const std::exception& error) {
      const auto* const harness_error = dynamic_cast<const Error*>(&error);
      if (harness_error != nullptr && harness_error->is_interrupt()) throw;
      const std::string message = error.what();
      result.cause = {series.benchmark, series.lane, NoCause::failed, message.substr(0, message.find('\n'))};
    }
    if (result.cause.file == webassembly_file) {
      const std::string file = file_defining(result.cause.function, sources_[1].paths(), sources_[1], changes_);
      if (!file.empty()) result.cause.file = file;
    }
    return result;
  }

  void add_suspects(const Slowdown& slowdown, ProfiledCause& found) {
    SuspectClues clues;
    try {
      clues = collect_clues(slowdown, sides_.head, tools_.launcher.measures() ? left_s() : 0);
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
    }
    const ComparedProfiles& profiles = found.profiles;
    clues.waits_longer =
        found.cause.missing == NoCause::waiting || profiles.head.seen_share < 0.8 * profiles.base.seen_share;
    clues.project_files = sources_[1].paths();
    // A deleted file was only read by the old version.
    const Task& task = slowdown.measured->task;
    if (const Footprint* const before = sides_.base.footprints->surveyed(*task.base_arm, task.base))
      clues.files.insert(before->read.begin(), before->read.end());
    locate_webassembly_frames(found);
    found.cause.suspects = find_suspects(changes_, profiles, clues);
    // An edit that only looks like a rename is better than no suspect.
    if (found.cause.suspects.empty()) found.cause.suspects = find_suspects(all_changes_, profiles, clues);
    for (Suspect& suspect : found.cause.suspects) suspect.text = shortened_line(suspect.text);
  }

  void locate_webassembly_frames(ProfiledCause& found) {
    const std::vector<std::string> files = sources_[1].paths();
    std::map<std::string, std::string> known;  // by function
    for (StackProfile* profile : {&found.profiles.base, &found.profiles.head}) {
      for (StackSample& sample : profile->samples) {
        for (SourceFrame& frame : sample.frames) {
          if (frame.file != webassembly_file) continue;
          const auto [file, is_new] = known.try_emplace(frame.function);
          if (is_new) file->second = file_defining(frame.function, files, sources_[1], changes_);
          if (!file->second.empty()) frame.file = file->second;
        }
      }
    }
  }

  bool can_sample(const Task& task, Cause& cause) {
    uses_symbols_ = false;
    if (profiler_ == Profiler::of_scripts) return true;
    if (is_browser_platform(cause.lane)) cause.missing = NoCause::webassembly;
    if (is_webassembly(cause.lane)) return !is_browser_platform(cause.lane);
    if (language_of(task.head_arm->suite.kind).make_stack_sampler != nullptr) return true;
    for (const Arm* arm : {task.head_arm, task.base_arm}) {
      // A program from PATH, such as a shell or a build tool, may start the real program.
      const std::string program = program_path(arm->suite.command);
      const bool is_project_program = program.find('/') != std::string::npos && !program.starts_with("/usr/") &&
                                      !program.starts_with("/bin/") && !is_interpreter(program);
      if (!is_project_program || !lacks_line_numbers(std::filesystem::path(arm->suite.folder) / program, cause))
        continue;
      // Executables have no diff, and so no changed line. Their symbols are enough to name the function.
      uses_symbols_ = cause.missing == NoCause::no_debug_information && !sides_.head.footprints;
      if (!uses_symbols_) return false;
    }
    cause.detail = Sampler::obstacle();
    if (!cause.detail.empty()) cause.missing = NoCause::no_permission;
    return cause.detail.empty();
  }

  void load_changed_lines() {
    if (std::exchange(has_changed_lines_, true) || !sides_.base.footprints || !sides_.head.footprints) return;
    sources_ = {project_sources_of(sides_.base), project_sources_of(sides_.head)};
    constexpr double min_limit_s = 2;  // The diff names suspects even if there's no time for a profile.
    all_changes_ = changed_lines_of(sides_, tools_, std::max(left_s(), min_limit_s));
    changes_ = without_renames(all_changes_, source_lines());
  }

  SourceReader source_lines() {
    return [this](bool is_head, const std::string& file) -> const std::vector<std::string>& {
      return sources_[is_head].lines_of(is_head ? file : all_changes_.old_path(file));
    };
  }

  void profile(const Slowdown& slowdown, Deadline end, ComparedProfiles& profiles, Cause& cause) {
    const auto remaining_s = [&] { return seconds_until(tools_.launcher, end); };
    Task task = slowdown.measured->task;
    task.pilot_ratio = 2 * profiles.ratio;  // With fixed iterations, the new version then runs at most twice as long.
    if (has_plain_run(task)) task = as_plain_run(task, profiled_run_s(slowdown));
    // Lockstep can't be sampled. On a shared core, the samples of a whole script would include the other's turns.
    if (task.pairing == Pairing::lockstep || profiler_ == Profiler::of_scripts) task.pairing = Pairing::alternate;
    // Only the program as it was built has debug information; its copies with other layouts don't.
    std::array<Arm, 2> arms = {*task.base_arm, *task.head_arm};
    for (Arm& arm : arms) arm.suite.layouts.clear();
    task.base_arm = &arms[0];
    task.head_arm = &arms[1];
    task.held_layouts.reset();

    double round_s = profile_round_s(slowdown);
    ExtraTime found{.missing = NoCause::no_time, .needs_more_samples = true};
    if (remaining_s() > 0 && std::exchange(announced_, cause.benchmark) != cause.benchmark)
      announce_step(tools_.listener, "profiling " + cause.benchmark);
    if (round_s >= remaining_s()) {
      cause.missing = NoCause::no_time;
      return profile_beginning(task, arms[1], remaining_s(), profiles);
    }
    const double first_left_s = left_s();
    for (std::int64_t round = 0; found.needs_more_samples && round < max_rounds_per_cause; ++round) {
      if (round_s >= remaining_s() || count_samples(profiles.head) >= max_samples_per_cause) break;
      const Deadline start = tools_.launcher.now();
      // If they take turns, the new version needs more of the time.
      const double head_share = std::min(0.8, profiles.ratio / (1 + profiles.ratio));
      const bool is_fixed_work = is_whole_program(arms[1].suite.kind);
      for (const bool is_head : {false, true}) {
        const double share = !is_fixed_work ? 0.5 : is_head ? head_share : 1 - head_share;
        arms[is_head].suite.limit_s = remaining_s() * (task.pairing == Pairing::twin ? 1 : share);
      }
      if (!profile_one_round(task, round, profiles)) break;
      const bool runs_no_script = profiler_ == Profiler::of_scripts && profiles.head.samples.empty();
      // A program that runs for a few milliseconds may get no sample in its first rounds, above all on a busy machine.
      const bool has_few_samples =
          std::min(count_samples(profiles.base), count_samples(profiles.head)) < min_samples_per_cause;
      const bool may_get_more =
          round < max_extra_rounds_for_samples && left_s() > first_left_s - max_wait_for_samples_s;
      if (!has_few_samples || !may_get_more || runs_no_script) {
        if (lacks_project_samples(profiles, cause)) return;
        found = locate_extra_time(profiles, changes_);
      }
      round_s = seconds_since(tools_.launcher, start);
    }
    // A file that nobody edited may have a good half of the extra time only because the compiler inlines differently.
    constexpr double min_share_in_unedited_file = 0.7;
    const std::vector<std::string>& lines = sources_[1].lines_of(found.file);
    // In a script, such a file may belong to another scenario, whose share varies from run to run.
    const bool is_doubtful = found.share < min_share_in_unedited_file || is_slowdown_of_script(slowdown);
    if (!lines.empty() && is_doubtful && lines == sources_[0].lines_of(found.file))
      found = {.missing = NoCause::unclear};
    fill_in_cause(found, cause);
    cause.stacks = heaviest_stacks(profiles, found, cause);
    if (cause.file == unknown_source_file)
      cause.file = std::filesystem::path(program_path(arms[1].suite.command)).filename();
  }

  std::unique_ptr<StackSampler> make_sampler(const Arm& arm) {
    if (profiler_ == Profiler::of_scripts) return std::make_unique<ProgramStackSampler>(arm.suite.kind);
    if (is_webassembly(arm.listing.lane)) return std::make_unique<HookStackSampler>();
    if (const auto make = language_of(arm.suite.kind).make_stack_sampler) return make();
    return std::make_unique<NativeStackSampler>(debug_files_, arm.suite.kind, uses_symbols_);
  }

  // Samples only the new version, and ends it early. That may miss the slow part, so it's only good for suspects.
  void profile_beginning(Task task, Arm& head, double limit_s, ComparedProfiles& profiles) {
    constexpr double sampled_s = 2.5, min_sampled_s = 0.6;
    head.suite.limit_s = std::min(limit_s, head.listing.start_s + sampled_s);
    if (head.suite.limit_s < head.listing.start_s + min_sampled_s || head.suite.kind == SuiteKind::server) return;
    task.base = task.head;
    task.base_arm = &head;
    task.head_arm = nullptr;
    const std::unique_ptr<StackSampler> sampler = make_sampler(head);
    const std::vector<Launch> launches = tools_.launcher.watched(task, 0, random_, {sampler.get(), nullptr});
    add_round(sampler->take(launches.at(0), head.suite.limit_s), 0, true, profiles);
  }

  // Returns false if time ran out.
  bool profile_one_round(const Task& task, std::int64_t round, ComparedProfiles& profiles) {
    const std::array samplers = {make_sampler(*task.head_arm), make_sampler(*task.head_arm)};
    const std::vector<Launch> launches =
        tools_.launcher.watched(task, round, random_, {samplers[0].get(), samplers[1].get()});
    for (const bool is_head : {false, true}) {
      const Launch& launch = launches[is_head];
      if (launch.failure.empty()) continue;
      if (1e-9 * double(launch.elapsed_ns) < 0.9 * (is_head ? task.head_arm : task.base_arm)->suite.limit_s)
        throw Error(Exit::benchmark, launch.failure);
      if (round == 0) add_round(samplers[1]->take(launches[1], task.head_arm->suite.limit_s), 0, true, profiles);
      return false;
    }
    for (const bool is_head : {false, true}) {
      // Some tools don't report how many operations they timed.
      const double min_timed_s = task.iterations > 0 ? 0 : 0.6 * task.min_time_s;
      const double timed_s = std::max(timed_seconds_of(launches[is_head]), min_timed_s);
      add_round(samplers[is_head]->take(launches[is_head], timed_s), round, is_head, profiles);
    }
    const auto operation_s = [&](bool is_head) { return stats::median(primary_sample(launches[is_head]).values); };
    const Figure figure(primary_sample(launches[1]).series);  // A script may report a rate.
    log_ratio_sum_ =
        (round == 0 ? 0 : log_ratio_sum_) + figure.turned(std::log(operation_s(true) / operation_s(false)));
    profiles.is_reproduced = log_ratio_sum_ / double(round + 1) >= std::log(profiles.ratio) / 3;
    return true;
  }

  void add_round(StackProfile round_profile, std::int64_t round, bool is_head, ComparedProfiles& profiles) {
    keep_project_paths(round_profile, sources_[is_head]);
    for (StackSample& sample : round_profile.samples) {
      for (SourceFrame& frame : sample.frames) frame.file = is_head ? frame.file : changes_.new_path(frame.file);
      profiles.with_libraries[is_head].push_back(sample);
      std::erase_if(sample.frames, [](const SourceFrame& frame) { return frame.file.empty(); });
    }
    StackProfile& all = is_head ? profiles.head : profiles.base;
    std::ranges::move(round_profile.samples, std::back_inserter(all.samples));
    all.seen_share = (all.seen_share * double(round) + round_profile.seen_share) / double(round + 1);
    all.elapsed_s += round_profile.elapsed_s;
    all.has_untimed_work |= round_profile.has_untimed_work;
    all.program = std::move(round_profile.program);
  }

  // Nobody can be asked to build the system's interpreter or shell with debug information.
  bool is_built_by_project(const std::string& program) const {
    if (!sides_.head.footprints) return !program.starts_with("/usr/") && !program.starts_with("/bin/");
    return program.starts_with(sides_.head.footprints->folders().cache) && !is_interpreter(program);
  }

  // If only the new version had frames, all of its time would look new.
  bool lacks_project_samples(const ComparedProfiles& profiles, Cause& cause) const {
    const auto has_project_frames = [](const StackSample& sample) { return !sample.frames.empty(); };
    for (const StackProfile* profile : {&profiles.head, &profiles.base}) {
      if (std::ranges::any_of(profile->samples, has_project_frames)) continue;
      if (is_built_by_project(profile->program) && lacks_line_numbers(profile->program, cause)) return true;
      // The old version may have no samples in project code because it does next to nothing. But unless it's much
      // faster, missing line tables are the more likely explanation.
      constexpr double min_ratio_for_idle_base = 5;
      const bool may_be_idle = profiler_ == Profiler::of_scripts || profiles.ratio >= min_ratio_for_idle_base;
      if (profile == &profiles.base && !profile->samples.empty() && may_be_idle) continue;
      cause.missing = is_webassembly(cause.lane) ? NoCause::webassembly : NoCause::no_samples;
      return true;
    }
    return false;
  }

  void fill_in_cause(const ExtraTime& found, Cause& cause) {
    cause.missing = found.missing;
    cause.function = found.function;
    cause.file = found.file;
    cause.share = found.share;
    const std::vector<std::string>& lines = sources_[1].lines_of(found.file);
    if (found.line < 1 || std::size_t(found.line) > lines.size()) return;
    cause.line = found.line;
    cause.line_text = shortened_line(lines[std::size_t(found.line - 1)]);
    constexpr int neighbours = 3;
    for (int line = std::max(1, found.line - neighbours); line <= found.line + neighbours; ++line) {
      if (std::size_t(line) > lines.size()) break;
      const std::string shown(first_columns(lines[std::size_t(line - 1)], max_line_text_columns));
      if (line == found.line) cause.indented_line = shown;
      if (line != found.line) (line < found.line ? cause.lines_before : cause.lines_after).push_back(shown);
    }
    if (sides_.commits.count > 1 && is_committed()) cause.commit = commit_of_lines(found.changed_lines);
  }

  // If several commits edit these lines, only a bisection can tell which commit matters.
  std::optional<CauseCommit> commit_of_lines(const std::vector<std::pair<std::string, int>>& lines) const {
    const std::string &base = sides_.base.build.commit, &head = sides_.head.build.commit;
    std::set<std::string> editing_commits;
    for (const auto& [file, line] : lines) {
      const auto ids = commits_editing_line(checkout(), base, head, file, line, std::max(1.0, left_s()));
      if (ids.empty()) return std::nullopt;
      editing_commits.insert(ids.begin(), ids.end());
    }
    if (editing_commits.size() != 1) return std::nullopt;
    return commit_in_branch(*editing_commits.begin());
  }

  std::optional<CauseCommit> commit_in_branch(const std::string& id) const {
    const std::vector<std::string> all = branch_commits(checkout(), sides_.base.build.commit, sides_.head.build.commit);
    const auto position = std::ranges::find(all, id);
    const std::vector<CommitName> names = commit_names(checkout(), {id});
    if (position == all.end() || names.empty()) return std::nullopt;
    return CauseCommit{names[0].id, names[0].subject, std::size_t(position - all.begin()) + 1, all.size()};
  }

  const VersionPair& sides_;
  Tools& tools_;
  const Deadline deadline_;
  Random random_;
  bool has_changed_lines_ = false;
  std::string announced_;  // the benchmark of the last progress line
  Profiler profiler_ = Profiler::usual;
  bool uses_symbols_ = false;              // in the current profile, for both versions
  ChangedLines all_changes_, changes_;     // The second leaves out lines in which only names differ.
  std::array<ProjectSources, 2> sources_;  // base, head
  SourceFramesByFile debug_files_;
  double log_ratio_sum_ = 0;  // over the rounds of the current profile
};

}  // namespace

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

ProjectSources project_sources_of(const Version& version) {
  if (!version.footprints) return {};
  std::vector<std::string> tracked;
  for (const auto& [path, entry] : version.footprints->manifest()) {
    if (entry.is_tracked) tracked.push_back(path);
  }
  const VersionFolders& folders = version.footprints->folders();
  return {folders.root, folders.cache + "/source", tracked};
}

bool needs_cause(const Verdict& verdict) {
  const Series& series = verdict.series;
  const bool is_printed_rate = series.lane == process_platform && series.better == Better::more && is_rate(series.unit);
  // A slowdown so large that time ran out fails the gate without a confirmation.
  return shown_as(verdict) == Shown::slower && verdict.confirmed.has_value() && verdict.change.value_or(0) > 0 &&
         (series.kind == MetricKind::time || is_printed_rate) && series.primary && series.impl == own_impl;
}

double cause_allowance_s(double spent_s) {
  // A profile needs at least one pair of processes, and that can take longer than a fifth of a quick gate.
  constexpr double share = 0.2, min_allowance_s = 10;
  return std::max(share * spent_s, min_allowance_s);
}

std::vector<Cause> find_causes(std::vector<Slowdown> slowdowns, const VersionPair& sides, Tools& tools, double limit_s,
                               const std::vector<Cause>& known) {
  // A METRIC line may have any number, such as a time that was measured on another machine.
  std::erase_if(slowdowns, [](const Slowdown& slowdown) {
    if (slowdown.measured->task.head_arm->suite.kind == SuiteKind::metric) return !is_slowdown_of_script(slowdown);
    return slowdown.verdict->series.kind != MetricKind::time || only_reports_times(*slowdown.measured);
  });
  std::ranges::stable_sort(slowdowns, std::greater(), [](const Slowdown& s) { return time_ratio(*s.verdict); });
  const auto known_cause = [&](const Slowdown& slowdown) {
    return std::ranges::find_if(known, [&series = slowdown.verdict->series](const Cause& cause) {
      return cause.benchmark == series.benchmark && cause.lane == series.lane;
    });
  };
  std::stable_partition(slowdowns.begin(), slowdowns.end(),
                        [&](const Slowdown& s) { return known_cause(s) != known.end(); });
  CauseSearch search(sides, tools, limit_s);
  std::vector<Cause> causes;
  std::vector<const Verdict*> searched;
  for (const Slowdown& slowdown : slowdowns) {
    const auto is_related = [&](const Verdict* other) {
      // WebAssembly and native code may be built from different sources, and only the latter's profile has lines.
      return is_webassembly(other->series.lane) == is_webassembly(slowdown.verdict->series.lane) &&
             have_common_cause(*other, *slowdown.verdict);
    };
    if (searched.size() == max_reported_causes || std::ranges::any_of(searched, is_related)) continue;
    searched.push_back(slowdown.verdict);
    const auto earlier = known_cause(slowdown);
    // If the worst one takes too long, the same benchmark with smaller parameters shows the same cause.
    const auto affordable = [&] {
      const auto found = std::ranges::find_if(slowdowns, [&](const Slowdown& other) {
        return other.verdict->series.lane == slowdown.verdict->series.lane &&
               have_common_cause(*other.verdict, *slowdown.verdict) && search.has_time_for(other);
      });
      return found == slowdowns.end() ? slowdown : *found;
    };
    Cause cause = earlier != known.end() ? *earlier : search.find(affordable());
    // One line is enough for an obstacle that several benchmarks share.
    const auto has_same_obstacle = [&](const Cause& other) {
      return NoCause(cause.missing) > NoCause::unclear && other.missing == cause.missing &&
             other.detail == cause.detail && suspects_text(other) == suspects_text(cause);
    };
    if (std::ranges::none_of(causes, has_same_obstacle)) causes.push_back(std::move(cause));
  }
  return causes;
}

}  // namespace harness
