#include "harness/profile/cause_search.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <optional>
#include <utility>

#include "harness/binary/debug_sections.h"
#include "harness/binary/elf_file.h"
#include "harness/model/platforms.h"
#include "harness/pairing/batch_length.h"
#include "harness/process/language.h"
#include "harness/process/protocol/emscripten.h"
#include "harness/process/starting/started_program.h"
#include "harness/profile/cause_reading.h"
#include "harness/profile/profiler.h"
#include "harness/profile/script_slowdown.h"
#include "harness/source/file_kinds.h"
#include "harness/support/error.h"
#include "harness/text/rate.h"
#include "harness/text/step_listener.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

constexpr std::size_t max_reported_causes = 3;
constexpr std::int64_t max_extra_rounds_for_samples = 10;
constexpr double max_wait_for_samples_s = 2;
constexpr std::size_t min_samples_per_cause = 5, max_samples_per_cause = 3000;  // for each version
constexpr std::int64_t max_rounds_per_cause = 60;  // Whole programs may give only a few samples each.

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

// A line is the most precise answer, then a function, and then a profile that found neither.
int precision_of(const Cause& cause) {
  return cause.line > 0 ? 3 : !cause.function.empty() ? 2 : int(NoCause(cause.missing) <= NoCause::unclear);
}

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
  CauseSearch(const VersionPair& sides, Tools& tools, double limit_s, LinkTime link_time)
      : sides_(sides), tools_(tools), link_time_(link_time), deadline_(after(tools.launcher, limit_s)) {}

  bool has_time_for(const Slowdown& slowdown) const { return profile_round_s(slowdown) < profiling_share * left_s(); }

  Cause find(const Slowdown& slowdown) {
    constexpr double min_diff_limit_s = 2;  // The diff names suspects even if there's no time for a profile.
    if (!has_sources_) sources_ = ComparedSources(sides_, tools_, std::max(left_s(), min_diff_limit_s));
    has_sources_ = true;
    link_named_modules(slowdown.measured->task);
    ProfiledCause best = best_profile(slowdown);
    return with_commit_and_suspects(std::move(best), slowdown, sides_, sources_, tools_.launcher, left_s());
  }

 private:
  static constexpr double profiling_share = 0.85;  // The rest of the time is for the suspects.

  double left_s() const { return seconds_until(tools_.launcher, deadline_); }

  void link_named_modules(const Task& task) {
    const double before_s = left_s();
    if (before_s <= 0) return;
    const bool is_beyond_limit = link_time_ == LinkTime::beyond_limit;
    sources_.named_modules.link_for(task, sides_, is_beyond_limit ? module_link_limit_s : before_s / 2);
    if (is_beyond_limit) deadline_ = after(tools_.launcher, before_s);
  }

  // A whole program may be machine code, a script, or both. The diff shows best which method to try first. If both are
  // needed, the more precise answer wins.
  ProfiledCause best_profile(const Slowdown& slowdown) {
    const Deadline end = after(tools_.launcher, profiling_share * left_s());
    const SuiteSpec& suite = slowdown.measured->task.head_arm->suite;
    if (!is_whole_program(suite.kind)) return profile_with(SamplingMethod::usual, slowdown, end);
    const std::vector<std::string> files = sources_.changes.files();
    const bool edits_machine_code = std::ranges::any_of(files, is_compiled_source);
    const bool edits_scripts = std::ranges::any_of(
        files, [](const std::string& file) { return is_source_file(file) && !is_compiled_source(file); });
    const bool edits_both = edits_scripts && edits_machine_code, begins_with_scripts = edits_scripts && !edits_both;
    std::array methods = {SamplingMethod::usual, SamplingMethod::script_hooks};
    if (begins_with_scripts) std::ranges::reverse(methods);
    const Deadline first_end = edits_both ? after(tools_.launcher, seconds_until(tools_.launcher, end) / 2) : end;
    ProfiledCause first = profile_with(methods[0], slowdown, first_end);
    const int precision = precision_of(first.cause);
    if (first.cause.line > 0 || (precision > 0 && !edits_both) || first.cause.missing == NoCause::no_time) return first;
    ProfiledCause second = profile_with(methods[1], slowdown, end);
    // If neither works, the usual method can say better why.
    return precision_of(second.cause) + int(begins_with_scripts) > precision ? std::move(second) : std::move(first);
  }

  ProfiledCause profile_with(SamplingMethod wanted, const Slowdown& slowdown, Deadline end) {
    const Series& series = slowdown.verdict->series;
    ProfiledCause found{{series.benchmark, series.lane},
                        {.ratio = profiled_time_ratio(slowdown), .lines_of = sources_.reader()}};
    found.profiles.head.has_untimed_work = is_slowdown_of_script(slowdown);  // It has the other scenarios, too.
    try {
      Task task = slowdown.measured->task;
      const std::optional<SamplingMethod> method = possible_method(wanted, task, found.cause);
      if (!method) return found;
      // With fixed iterations, the new version then runs at most twice as long.
      task.pilot_ratio = 2 * found.profiles.ratio;
      Profiler profiler(task, *method, profiled_run_s(slowdown), sources_, tools_.launcher, found.profiles);
      if (const auto located = sample_until_located(profiler, *method, slowdown, end, found))
        read_location(slowdown, *located, sources_, found);
    } catch (const std::exception& error) {
      const auto* const harness_error = dynamic_cast<const Error*>(&error);
      if (harness_error != nullptr && harness_error->is_interrupt()) throw;
      const std::string message = error.what();
      found.cause = {series.benchmark, series.lane, NoCause::failed, message.substr(0, message.find('\n'))};
    }
    return found;
  }

  // If the task can't be sampled, this records the reason in `cause`.
  std::optional<SamplingMethod> possible_method(SamplingMethod method, const Task& task, Cause& cause) const {
    if (method == SamplingMethod::script_hooks) return method;
    if (is_browser_platform(cause.lane)) {
      cause.missing = NoCause::webassembly;
      return std::nullopt;
    }
    if (runs_with_emscripten(task.head_arm->suite, task.head_arm->listing)) return SamplingMethod::script_hooks;
    if (is_webassembly(cause.lane) || language_of(task.head_arm->suite.kind).make_stack_sampler != nullptr)
      return method;
    for (const Arm* arm : {task.head_arm, task.base_arm}) {
      // A program from PATH, such as a shell or a build tool, may start the real program.
      const std::string program = program_path(arm->suite.command);
      const bool is_project_program = program.find('/') != std::string::npos && !program.starts_with("/usr/") &&
                                      !program.starts_with("/bin/") && !is_interpreter(program);
      if (!is_project_program || !lacks_line_numbers(std::filesystem::path(arm->suite.folder) / program, cause))
        continue;
      // Executables have no diff, and so no changed line. Their symbols are enough to name the function.
      if (cause.missing != NoCause::no_debug_information || sides_.head.footprints) return std::nullopt;
      method = SamplingMethod::symbols;
    }
    cause.detail = Sampler::obstacle();
    if (cause.detail.empty()) return method;
    cause.missing = NoCause::no_permission;
    return std::nullopt;
  }

  // Returns nothing if the samples can't show a location, and records the reason in the cause.
  std::optional<ExtraTime> sample_until_located(Profiler& profiler, SamplingMethod method, const Slowdown& slowdown,
                                                Deadline end, ProfiledCause& found) {
    const auto remaining_s = [&] { return seconds_until(tools_.launcher, end); };
    const ComparedProfiles& profiles = found.profiles;
    if (remaining_s() > 0 && std::exchange(announced_, found.cause.benchmark) != found.cause.benchmark)
      announce_step(tools_.listener, "profiling " + found.cause.benchmark);
    double round_s = profile_round_s(slowdown);
    if (round_s >= remaining_s()) {
      found.cause.missing = NoCause::no_time;
      profiler.sample_beginning(remaining_s());
      return std::nullopt;
    }
    ExtraTime located{.missing = NoCause::no_time, .needs_more_samples = true};
    const double first_left_s = left_s();
    for (std::int64_t round = 0; located.needs_more_samples && round < max_rounds_per_cause; ++round) {
      if (round_s >= remaining_s() || count_samples(profiles.head) >= max_samples_per_cause) break;
      const Deadline start = tools_.launcher.now();
      if (profiler.take_round(remaining_s()).empty()) break;
      round_s = seconds_since(tools_.launcher, start);
      const bool runs_no_script = method == SamplingMethod::script_hooks && profiles.head.samples.empty();
      // A program that runs for a few milliseconds may get no sample in its first rounds, above all on a busy machine.
      const bool has_few_samples =
          std::min(count_samples(profiles.base), count_samples(profiles.head)) < min_samples_per_cause;
      const bool may_get_more =
          round < max_extra_rounds_for_samples && left_s() > first_left_s - max_wait_for_samples_s;
      if (has_few_samples && may_get_more && !runs_no_script) continue;
      if (lacks_project_samples(profiles, method, found.cause)) return std::nullopt;
      located = locate_extra_time(profiles, sources_.changes);
    }
    return located;
  }

  // Nobody can be asked to build the system's interpreter or shell with debug information.
  bool is_built_by_project(const std::string& program) const {
    if (!sides_.head.footprints) return !program.starts_with("/usr/") && !program.starts_with("/bin/");
    return program.starts_with(sides_.head.footprints->folders().cache) && !is_interpreter(program);
  }

  // If only the new version had frames, all of its time would look new.
  bool lacks_project_samples(const ComparedProfiles& profiles, SamplingMethod method, Cause& cause) const {
    const auto has_project_frames = [](const StackSample& sample) { return !sample.frames.empty(); };
    for (const StackProfile* profile : {&profiles.head, &profiles.base}) {
      if (std::ranges::any_of(profile->samples, has_project_frames)) continue;
      if (is_built_by_project(profile->program) && lacks_line_numbers(profile->program, cause)) return true;
      // The old version may have no samples in project code because it does next to nothing. But unless it's much
      // faster, missing line tables are the more likely explanation.
      constexpr double min_ratio_for_idle_base = 5;
      const bool may_be_idle = method == SamplingMethod::script_hooks || profiles.ratio >= min_ratio_for_idle_base;
      if (profile == &profiles.base && !profile->samples.empty() && may_be_idle) continue;
      cause.missing = is_webassembly(cause.lane) ? NoCause::webassembly : NoCause::no_samples;
      return true;
    }
    return false;
  }

  const VersionPair& sides_;
  Tools& tools_;
  const LinkTime link_time_;
  Deadline deadline_;
  std::string announced_;  // the benchmark of the last progress line
  ComparedSources sources_;
  bool has_sources_ = false;  // They're only read if a cause isn't known yet.
};

}  // namespace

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
                               const std::vector<Cause>& known, LinkTime link_time) {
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
  CauseSearch search(sides, tools, limit_s, link_time);
  std::vector<Cause> causes;
  std::vector<const Verdict*> searched;
  for (const Slowdown& slowdown : slowdowns) {
    const auto is_related = [&](const Verdict* other) {
      // WebAssembly and native code may be built from different sources, and only the latter's profile has lines.
      return is_native_platform(other->series.lane) == is_native_platform(slowdown.verdict->series.lane) &&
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
