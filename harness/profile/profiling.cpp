#include "harness/profile/profiling.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <memory>

#include "harness/impact/code_comparison.h"
#include "harness/model/notices.h"
#include "harness/model/platforms.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/extrapolation.h"
#include "harness/process/language.h"
#include "harness/process/machine/background_load.h"
#include "harness/process/machine/quiet_machine.h"
#include "harness/profile/call_stacks.h"
#include "harness/profile/cause_search.h"
#include "harness/profile/hottest_lines.h"
#include "harness/profile/native_stack_sampler.h"
#include "harness/profile/own_lines.h"
#include "harness/profile/profile_summary.h"
#include "harness/profile/program_stack_sampler.h"
#include "harness/profile/renames.h"
#include "harness/profile/sampled_runtime.h"
#include "harness/profile/script_profile.h"
#include "harness/profile/self_time.h"
#include "harness/profile/suite_sampler.h"
#include "harness/runs/open_session.h"
#include "harness/stats/summary.h"
#include "harness/support/error.h"
#include "harness/versions/benchmark_lookup.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/in_place_build.h"
#include "harness/versions/local_build.h"
#include "harness/versions/local_rebuild.h"
#include "harness/versions/unlisted_suites.h"
#include "harness/versions/version_pair.h"

namespace harness {
namespace {

constexpr double min_stored_share = 0.002;      // two samples per second; rarer stacks and lines aren't worth a row
constexpr double max_lost_sample_share = 0.05;  // losing a larger fraction of the samples is reported
constexpr Effort profiling_effort{.batch_s = 0.005, .batches = 200};  // one second, or 1000 samples

constexpr double min_busy_share = 0.25;

constexpr Notice<double> profiled_on_busy_machine{
    notices::busy_machine.code,
    "other programs used {:.0f} % of the processors meanwhile, so these times may be too high; the shares suffer less",
    {"others_percent"}};

// Script code is compiled at run time, and only the JavaScript engine knows its names.
bool runs_scripts(const Task& task) { return is_self_profiling(task.base_arm->listing.lane); }

bool runs_webassembly(const Task& task) { return is_webassembly(task.base_arm->listing.lane); }

[[noreturn]] void refuse_browser(const std::string& lane) {
  throw Error(
      Exit::usage,
      fmt::format("profile cannot look into a browser ({}); choose a platform of Node, such as node/simd", lane));
}

// Names a function as "parse (parse.py)". A method of Java has its class instead.
SelfTime self_time_of_stacks(const StackProfile& profile) {
  SelfTime found{count_samples(profile), {}};
  double total = 0;
  for (const StackSample& sample : profile.samples) total += sample.weight;
  for (const StackSample& sample : profile.samples) {
    const SourceFrame frame = sample.frames.empty() ? SourceFrame{"[interpreter]"} : sample.frames.front();
    const bool names_file = !frame.file.empty() && !frame.file.ends_with(".java");
    const std::string file = names_file ? " (" + frame.file.substr(frame.file.rfind('/') + 1) + ")" : "";
    if (sample.weight > 0) found.shares[frame.function + file] += sample.weight / total;
  }
  return found;
}

class Profiling {
 public:
  Profiling(const ProfileRequest& request, Tools& tools)
      : request_(request),
        tools_(tools),
        benchmark_(request.benchmark),
        seed_(request.measuring.seed.value_or(drawn_seed())),
        random_(seed_) {}

  ProfileResult run() {
    // Check this before any suite is started, because the browser's suite may not be built.
    const std::vector<std::string>& lanes = request_.measuring.lanes;
    if (!lanes.empty() && std::all_of(lanes.begin(), lanes.end(), is_browser_platform)) refuse_browser(lanes.front());
    NewSession new_session{.kind = SessionKind::profile, .parent = {}, .base = {}, .head = {}, .seed = seed_};
    Task task = request_.sides ? prepare_two_builds(new_session) : prepare_one_build(new_session);
    const auto claim = tools_.launcher.claim_machine([this](const std::string& line) { tools_.listener.say(line); });
    OpenSession session(tools_.store, new_session);
    throw_if_failed(calibrate(task, profiling_effort, tools_.launcher, random_));
    result_.benchmark = task.base.name;
    result_.lane = task.base_arm->listing.lane;
    const BackgroundLoad load;
    profile_all_rounds(task, session.id());
    if (const double others = load.share().value_or(0); others >= min_busy_share && !assumes_quiet_machine())
      result_.findings.push_back(profiled_on_busy_machine("", 100 * others));
    result_.hottest_lines = hottest_lines_.by_function();
    if (request_.sides) find_cause(task, session.id());
    report_limitations(session.id());
    tools_.store.conclude(
        session.id(), {.result = Result::none, .headline = profile_summary(result_, true)});  // for the report's page
    session.done();
    result_.session = session.record();
    return std::move(result_);
  }

 private:
  Selection selection() const {
    Selection selected;
    selected.filter = Filter({filter_for(benchmark_)});
    selected.own_only = true;
    return selected;
  }

  Task prepare_one_build(NewSession& new_session) {
    MeasurementOptions measuring = request_.measuring;
    measuring.filter = Filter({benchmark_});
    const std::optional<Version> built = build_work_tree(request_.suite, measuring, tools_);
    suites_ = built ? built->suites : suites_here(request_.suite, request_.measuring);
    limit_launches(request_.measuring, suites_);
    base_arms_ = arms_for(benchmark_, tools_, suites_, request_.measuring.lanes);
    benchmark_ = resolve_benchmark_name(benchmark_, base_arms_);
    Build& build = new_session.head.emplace(built ? built->build : build_here(suites_, tools_.store.path()));
    if (built) {
      sources_ = project_sources_of(*built);
    } else if (const auto stale = leave_out_doubtful_commit(suites_, tools_.store, build)) {
      result_.findings.push_back(*stale);
    }
    return single_task(tasks_of(base_arms_, selection()));
  }

  Task prepare_two_builds(NewSession& new_session) {
    Request sides = *request_.sides;
    sides.kind = SessionKind::profile;
    sides.measuring = request_.measuring;
    sides.measuring.filter = Filter({benchmark_});
    sides_ = prepare_versions(sides, tools_);
    base_sources_ = project_sources_of(sides_.base);
    sources_ = project_sources_of(sides_.head);
    own_lines_ = OwnLines(changes_between_versions(sides));
    std::ranges::copy_if(sides_.findings, std::back_inserter(result_.findings),
                         [](const Finding& finding) { return finding.code == notices::stale_program.code; });
    auto [base_arms, head_arms] =
        arms_for(benchmark_, tools_, sides_.base.suites, sides_.head.suites, request_.measuring.lanes);
    base_arms_ = std::move(base_arms);
    head_arms_ = std::move(head_arms);
    benchmark_ = resolve_benchmark_name(benchmark_, base_arms_, head_arms_);
    // Lockstep is off, because the time spent waiting for a turn would be sampled, too. Lockstep stays off even if
    // calibration finds that the versions can't share a core.
    for (const auto* arms : {&base_arms_, &head_arms_}) {
      for (const auto& arm : *arms) {
        arm->listing.lockstep = false;
        arm->suite.layouts.clear();  // Only the program as it was built has debug information.
      }
    }
    new_session.base = sides_.base.build;
    new_session.head = sides_.head.build;
    Selection with_renames = selection();
    with_renames.renames = sides_.renames;
    MatchedBenchmarks matched = match(base_arms_, head_arms_, with_renames);
    if (matched.tasks.empty()) refuse_incomparable(*matched.unmatched.at(0).obstacle, sides);
    Task task = single_task(std::move(matched.tasks));
    if (sides.base.kind == Source::Kind::ref) find_changed_functions(task);
    return task;
  }

  std::optional<ChangedLines> changes_between_versions(const Request& sides) {
    constexpr double limit_s = 60;
    if (sides.base.kind != Source::Kind::ref) return std::nullopt;
    const ChangedLines changes = changed_lines_of(sides_, tools_, limit_s);
    return without_renames(changes, [&](bool is_head, const std::string& file) -> const std::vector<std::string>& {
      return is_head ? sources_.lines_of(file) : base_sources_.lines_of(changes.old_path(file));
    });
  }

  [[noreturn]] void refuse_incomparable(const gate::Obstacle& obstacle, const Request& sides) const {
    if (obstacle.kind == VerdictKind::missing)
      throw Error(Exit::incomparable, "only the old version has " + benchmark_ + ", so there's nothing to compare");
    if (obstacle.kind != VerdictKind::added) throw Error(Exit::incomparable, benchmark_ + ": " + obstacle.why);
    throw Error(Exit::incomparable, "only the new version has " + benchmark_ + ", so there's nothing to compare",
                sides.base.kind == Source::Kind::ref ? Setting::only_in_head : Setting::none);
  }

  void find_changed_functions(const Task& task) {
    CodeImpact code = CodeComparison(sides_.base, sides_.head).of(task);
    result_.runs_unchanged_code = code.is_unchanged;
    result_.doubt = std::move(code.doubt);
    result_.changed_functions = sides_.edited.likeliest_first(code.changed);
  }

  Task single_task(std::vector<Task> tasks) const {
    const std::string lane = tasks.at(0).base_arm->listing.lane;
    std::erase_if(tasks, [](const Task& task) { return is_browser_platform(task.base_arm->listing.lane); });
    // Native code is preferred, because it has lines.
    if (!std::ranges::all_of(tasks, runs_webassembly)) std::erase_if(tasks, runs_webassembly);
    if (tasks.empty()) refuse_browser(lane);
    std::vector<std::string> lanes;
    lanes.reserve(tasks.size());
    for (const Task& task : tasks) lanes.push_back(task.base_arm->listing.lane);
    refuse_several(benchmark_, lanes);
    return std::move(tasks[0]);
  }

  static void throw_if_failed(const Launch& launch) {
    if (!launch.failure.empty()) throw Error(Exit::benchmark, launch.side + ": " + launch.failure);
  }

  std::vector<Launch> profile_round(Task& task, std::int64_t round) {
    try {
      return runs_webassembly(task)  ? sample_scripts<HostProfile>(task, round)
             : runs_scripts(task)    ? sample_scripts<ScriptProfile>(task, round)
             : has_own_sampler(task) ? sample_with_hooks(task, round)
                                     : sample_native(task, round);
    } catch (const Error& error) {
      Launch failed;
      failed.failure = error.what();
      const bool ran_concurrently = task.head_arm != nullptr && task.pairing != Pairing::alternate;
      if (error.exit != Exit::benchmark || !ran_concurrently || !separate_if_collided(task, std::span(&failed, 1)))
        throw;
      return profile_round(task, round);
    }
  }

  void profile_all_rounds(Task& task, std::int64_t session) {
    const Deadline start = tools_.launcher.now();
    const double limit_s = request_.measuring.time_limit_s.value_or(std::numeric_limits<double>::infinity());
    for (std::int64_t round = 0; round < request_.launches; ++round) {
      const double spent_s = seconds_since(tools_.launcher, start);
      if (round > 0 && spent_s / double(round) * double(round + 1) > limit_s) break;
      tools_.listener.show(double(round) / double(request_.launches),
                           extrapolate_left_s(spent_s, std::size_t(round), std::size_t(request_.launches)),
                           "profiling " + task.base.name);
      const std::vector<Launch> launches = profile_round(task, round);
      tools_.store.add(session, launches);
      result_.launches.insert(result_.launches.end(), launches.begin(), launches.end());
    }
  }

  std::vector<Launch> sample_native(const Task& task, std::int64_t round) {
    const SuiteKind kind = task.base_arm->suite.kind;
    std::array<SuiteSampler, 2> samplers = {SuiteSampler(kind), SuiteSampler(kind)};
    std::vector<Launch> launches = tools_.launcher.watched(task, round, random_, {&samplers[0], &samplers[1]});
    // Call take() even if a launch failed, because it removes the files that runtimes wrote to /tmp.
    std::array<Watched, 2> watched_by_side;
    for (std::size_t side = 0; side < launches.size(); ++side) watched_by_side[side] = samplers[side].take();
    std::ranges::for_each(launches, throw_if_failed);
    for (std::size_t side = launches.size(); side-- > 0;) {
      Watched& watched = watched_by_side[side];
      if (round == 0 && side + 1 == launches.size()) {
        runtime_ = runtime_of(watched);
        if (has_own_sampler(task)) return sample_with_hooks(task, round);
      }
      stacks_.name_by_calls(watched);
      const SelfTime found = self_time(watched, launches[side].batches, names_);
      if (found.hits == 0) throw_no_samples(launches[side], why_no_hits(watched, launches[side]));
      if (side + 1 == launches.size()) hottest_lines_.add(watched, launches[side], names_, sources_);
      lost_ += watched.lost;
      whole_process_ |= launches[side].batches.empty() && kind != SuiteKind::command;
      CodeShares code = code_shares(native_stacks(watched, launches[side], false), launches[side]);
      if (code.lines.empty() && !runtime_)
        code = own_lines_.shares(native_stacks(watched, launches[side], true), false);
      if (code.lines.empty()) code.chains = stacks_.shares(watched, launches[side].batches, found);
      add_function_times(launches[side], found, code);
    }
    return launches;
  }

  template <class Profile>
  std::vector<Launch> sample_scripts(const Task& task, std::int64_t round) {
    std::array<Profile, 2> profiles;
    std::vector<Launch> launches = tools_.launcher.watched(task, round, random_, {&profiles[0], &profiles[1]});
    std::for_each(launches.rbegin(), launches.rend(), throw_if_failed);
    for (std::size_t side = launches.size(); side-- > 0;) {  // head first, so that line numbers are the new version's
      const ScriptTime found = profiles[side].take(script_names_);
      if (found.own.hits == 0)
        throw_no_samples(launches[side], "V8's profiler reported none; see whether 'node --cpu-prof' does");
      CodeShares code = code_shares(profiles[side].stacks(), launches[side]);
      if (code.lines.empty()) code.chains = found.chains;
      add_function_times(launches[side], found.own, code);
    }
    return launches;
  }

  bool has_own_sampler(const Task& task) const {
    const SuiteKind kind = task.base_arm->suite.kind;
    if (has_hook_failed_) return false;
    return is_whole_program(kind) ? runtime_ && runtime_->has_profiler_hook
                                  : language_of(kind).make_stack_sampler != nullptr;
  }

  // Uses the sampler that also finds the cause of a slowdown.
  std::vector<Launch> sample_with_hooks(const Task& task, std::int64_t round) {
    const SuiteKind kind = task.base_arm->suite.kind;
    std::array<std::unique_ptr<StackSampler>, 2> samplers;
    for (auto& sampler : samplers)
      sampler =
          is_whole_program(kind) ? std::make_unique<ProgramStackSampler>(kind) : language_of(kind).make_stack_sampler();
    std::vector<Launch> launches =
        tools_.launcher.watched(task, round, random_, {samplers[0].get(), samplers[1].get()});
    std::ranges::for_each(launches, throw_if_failed);
    for (std::size_t side = launches.size(); side-- > 0;) {
      StackProfile stacks = samplers[side]->take(launches[side], 0);
      if (stacks.samples.empty() && round == 0) {
        has_hook_failed_ = true;  // An interpreter may ignore its environment, as "python -I" does.
        return sample_native(task, round);
      }
      // A tool's own loop also waits for the other version, which isn't part of the measured time.
      ProjectSources& sources = launches[side].side == Side::base ? base_sources_ : sources_;
      const auto is_outside = [&](const StackSample& sample) {
        return std::ranges::all_of(sample.frames,
                                   [&](const SourceFrame& f) { return sources.path_of(f.file).empty(); });
      };
      if (!is_whole_program(kind) && !std::ranges::all_of(stacks.samples, is_outside))
        std::erase_if(stacks.samples, is_outside);
      const SelfTime found = self_time_of_stacks(stacks);
      add_function_times(launches[side], found, code_shares(std::move(stacks), launches[side]));
    }
    return launches;
  }

  StackProfile native_stacks(const Watched& watched, const Launch& launch, bool uses_symbols) {
    StackProfile profile;
    for (const StackCopy& copy : watched.stacks) {
      if (is_timed(watched.hits[copy.hit], launch.batches))
        profile.samples.push_back({frames_of_stack(copy, watched, names_, debug_files_, uses_symbols), copy.periods});
    }
    return profile;
  }

  CodeShares code_shares(StackProfile profile, const Launch& launch) {
    const bool is_base = launch.side == Side::base;
    keep_project_paths(profile, is_base ? base_sources_ : sources_);
    return own_lines_.shares(profile, is_base);
  }

  [[noreturn]] void throw_no_samples(const Launch& launch, const std::string& why) const {
    throw Error(Exit::no_verdict, fmt::format("{}: no sample was taken in {}: {}", launch.side, benchmark_, why));
  }

  // Adds the functions' times to the launch, and moves all of its samples into profile series.
  void add_function_times(Launch& launch, const SelfTime& found, const CodeShares& code) {
    result_.samples += found.hits;
    const Sample time = time_sample(launch);
    const auto add = [&](std::string_view metric_prefix, const std::map<std::string, double>& shares,
                         double min_share) {
      for (const auto& [name, share] : shares) {
        if (share < min_share) continue;
        Sample sample = time;
        sample.series.metric = std::string(metric_prefix) + name;
        sample.series.primary = sample.series.judged = sample.series.exact = false;
        sample.values = {share * stats::median(time.values)};
        launch.samples.push_back(std::move(sample));
      }
    };
    add(own_time, found.shares, 0);
    add(call_time, code.chains, min_stored_share);
    add(line_time, code.lines, min_stored_share);
    launch.mode = Mode::profile;
    for (Sample& sample : launch.samples) sample.series.mode = Mode::profile;
  }

  // Searches as a failing gate does, so that both blame the same line.
  void find_cause(const Task& task, std::int64_t session) {
    constexpr double min_slowdown = 0.03;
    PairedTask measured{task};
    std::vector<double> changes;
    for (std::size_t i = 0; i + 1 < result_.launches.size(); i += 2) {
      const auto& [base, head] = measured.pairs.emplace_back(std::array{result_.launches[i], result_.launches[i + 1]});
      changes.push_back(std::log(stats::median(time_sample(head).values) / stats::median(time_sample(base).values)));
    }
    const auto faster_rounds = std::ranges::count_if(changes, [](double change) { return change <= 0; });
    if (stats::median(changes) < min_slowdown || 8 * faster_rounds > std::ssize(changes)) return;
    Verdict verdict;
    verdict.series = time_sample(result_.launches[0]).series;
    verdict.change = stats::median(changes);
    for (const Cause& cause : find_causes({{&verdict, &measured}}, sides_, tools_, cause_allowance_s(0))) {
      if (cause.missing != NoCause::none && cause.suspects.empty()) continue;
      result_.cause = cause;
      tools_.store.add(session, finding_of(cause));
    }
  }

  // Returns advice on how to see the program's functions instead of its runtime's.
  const char* remedy() const {
    return runtime_->has_profiler_hook ? "start it so that it reads PYTHONPATH or NODE_OPTIONS, without -I, -E or -S"
                                       : "use Java 17 or newer";
  }

  void report_limitations(std::int64_t session) {
    if (runtime_ && !runtime_->has_function_names && (has_hook_failed_ || !runtime_->has_profiler_hook))
      result_.findings.push_back(notices::functions_of_runtime(benchmark_, runtime_->name, remedy()));
    if (whole_process_) result_.findings.push_back(notices::whole_process(benchmark_));
    const double lost = double(lost_) / double(lost_ + result_.samples);
    if (lost > max_lost_sample_share) result_.findings.push_back(notices::lost_samples(benchmark_, 100 * lost));
    for (const Finding& finding : result_.findings) tools_.store.add(session, finding);
  }

  const ProfileRequest& request_;
  Tools& tools_;
  std::string benchmark_;  // its full name, once that is known
  const std::uint64_t seed_;
  Random random_;
  std::vector<SuiteSpec> suites_;
  VersionPair sides_;
  std::vector<std::unique_ptr<Arm>> base_arms_, head_arms_;
  FunctionNames names_;
  CallStacks stacks_{names_};
  ScriptNames script_names_;
  ProjectSources base_sources_, sources_;
  SourceFramesByFile debug_files_;
  OwnLines own_lines_;
  HottestLines hottest_lines_;
  std::optional<Runtime> runtime_;
  bool has_hook_failed_ = false;
  std::size_t lost_ = 0;
  bool whole_process_ = false;
  ProfileResult result_;
};

}  // namespace

ProfileResult profile(const ProfileRequest& request, Tools& tools) { return Profiling(request, tools).run(); }

}  // namespace harness
