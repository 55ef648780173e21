#include "harness/profile/profiling.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <memory>

#include "harness/impact/code_comparison.h"
#include "harness/model/notices.h"
#include "harness/model/platforms.h"
#include "harness/pairing/call_cost.h"
#include "harness/pairing/extrapolation.h"
#include "harness/process/language.h"
#include "harness/process/machine/background_load.h"
#include "harness/process/machine/quiet_machine.h"
#include "harness/process/protocol/emscripten.h"
#include "harness/profile/cause_reading.h"
#include "harness/profile/own_lines.h"
#include "harness/profile/profile_summary.h"
#include "harness/profile/profiler.h"
#include "harness/profile/script_slowdown.h"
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

constexpr double run_s = 1;                                           // for each launch, which gives 1,000 samples
constexpr Effort profiling_effort{.batch_s = 0.005, .batches = 200};  // the same, for a task without a plain run
constexpr double min_busy_share = 0.25;

constexpr Notice<double> profiled_on_busy_machine{
    notices::busy_machine.code,
    "other programs used {:.0f} % of the processors meanwhile, so these times may be too high; the shares suffer less",
    {"others_percent"}};

bool runs_webassembly(const Task& task) {
  const Arm& arm = *task.base_arm;
  return is_webassembly(arm.listing.lane) || runs_with_emscripten(arm.suite, arm.listing);
}

bool samples_machine_code(const Task& task) {
  return !runs_webassembly(task) && language_of(task.base_arm->suite.kind).make_stack_sampler == nullptr;
}

[[noreturn]] void refuse_browser(const std::string& lane) {
  throw Error(
      Exit::usage,
      fmt::format("profile cannot look into a browser ({}); choose a platform of Node, such as node/simd", lane));
}

bool has_own_frame(const StackSample& sample) {
  return std::ranges::any_of(sample.frames, [](const SourceFrame& frame) { return !frame.file.empty(); });
}

// A tool's own loop also waits for the other version, which isn't part of the measured time. The engine's work, such
// as "[garbage collector]", is.
void leave_out_tools_loop(StackProfile& stacks) {
  if (std::ranges::none_of(stacks.samples, has_own_frame)) return;
  std::erase_if(stacks.samples, [](const StackSample& sample) {
    return !has_own_frame(sample) && (sample.frames.empty() || !sample.running_function.starts_with('['));
  });
}

// Returns the running function's line in the project, or "". A line of an inlined helper from another file would say
// little about that function.
std::string running_line(const StackSample& sample) {
  const auto frames = std::span(sample.frames).first(std::min(sample.running_frames, sample.frames.size()));
  const auto outermost =
      std::find_if(frames.rbegin(), frames.rend(), [](const SourceFrame& f) { return !f.file.empty(); });
  if (outermost == frames.rend()) return "";
  const SourceFrame& frame = *std::ranges::find(frames, outermost->file, &SourceFrame::file);
  return frame.line > 0 ? fmt::format("{}:{}", frame.file, frame.line) : "";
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
    const CallCost head_cost = cost_of_new_calls(task);
    if (const Launch launch = calibrate(task, profiling_effort, tools_.launcher, random_); !launch.failure.empty())
      throw Error(Exit::benchmark, launch.side + ": " + launch.failure);
    task.call_cost = std::ranges::max(task.call_cost, head_cost, {}, overrun_factor);
    result_.benchmark = task.base.name;
    result_.lane = task.base_arm->listing.lane;
    const BackgroundLoad load;
    profile_all_rounds(task, session.id());
    if (const double others = load.share().value_or(0); others >= min_busy_share && !assumes_quiet_machine())
      result_.findings.push_back(profiled_on_busy_machine("", 100 * others));
    for (const auto& [function, lines] : samples_by_line_)
      result_.hottest_lines[function] =
          std::ranges::max_element(lines, {}, [](const auto& line) { return line.second; })->first;
    if (request_.sides) find_cause(task);
    report_limitations(task);
    save_for_report(session.record());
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

  // A calibration only times the old version, but the new one may pause its timer for far longer.
  CallCost cost_of_new_calls(Task task) {
    if (task.head_arm == nullptr || task.head_arm->suite.kind != SuiteKind::benchmark) return {};
    if (task.head_arm->listing.declared) return {};
    task.base = task.head;
    task.base_arm = task.head_arm;
    calibrate(task, profiling_effort, tools_.launcher, random_);
    return task.call_cost;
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
      sources_.head = project_sources_of(*built);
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
    constexpr double diff_limit_s = 60;
    sources_ = ComparedSources(sides_, tools_, diff_limit_s);
    own_lines_ = OwnLines(sides.base.kind == Source::Kind::ref ? std::optional(sources_.changes) : std::nullopt);
    std::ranges::copy_if(sides_.findings, std::back_inserter(result_.findings),
                         [](const Finding& finding) { return finding.code == notices::stale_program.code; });
    auto [base_arms, head_arms] =
        arms_for(benchmark_, tools_, sides_.base.suites, sides_.head.suites, request_.measuring.lanes);
    base_arms_ = std::move(base_arms);
    head_arms_ = std::move(head_arms);
    benchmark_ = resolve_benchmark_name(benchmark_, base_arms_, head_arms_);
    // Without lockstep, single threads can still share a core. Only the program as it was built has debug information.
    for (const auto* arms : {&base_arms_, &head_arms_}) {
      for (const auto& arm : *arms) {
        arm->listing.lockstep = false;
        arm->suite.layouts.clear();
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

  std::vector<ProfiledLaunch> first_round_with(SamplingMethod method, const Task& task) {
    profiles_ = {.lines_of = sources_.reader()};
    return profiler_.emplace(task, method, run_s, sources_, tools_.launcher, profiles_).take_round();
  }

  // Only the first samples show whether a program is a script, or lacks debug information.
  std::vector<ProfiledLaunch> first_round(const Task& task) {
    sources_.named_modules.link_for(task, sides_, request_.measuring.time_limit_s.value_or(module_link_limit_s));
    std::vector<ProfiledLaunch> round = first_round_with(SamplingMethod::usual, task);
    const std::optional<Runtime> runtime = round.back().stacks.runtime;
    if (!runtime) {
      const bool lacks_lines =
          samples_machine_code(task) && std::ranges::none_of(round.back().stacks.samples, has_own_frame);
      return lacks_lines ? first_round_with(SamplingMethod::symbols, task) : round;
    }
    if (runtime->has_profiler_hook && is_whole_program(task.base_arm->suite.kind)) {
      round = first_round_with(SamplingMethod::script_hooks, task);
      if (!round.back().stacks.samples.empty()) return round;
      round = first_round_with(SamplingMethod::usual, task);  // It ignores its environment, as "python -I" does.
    }
    const char* const remedy = runtime->has_profiler_hook
                                   ? "start it so that it reads PYTHONPATH or NODE_OPTIONS, without -I, -E or -S"
                                   : "use Java 17 or newer";
    if (!runtime->has_function_names)
      result_.findings.push_back(notices::functions_of_runtime(benchmark_, runtime->name, remedy));
    return round;
  }

  void profile_all_rounds(const Task& task, std::int64_t session) {
    const Deadline start = tools_.launcher.now();
    const double limit_s = request_.measuring.time_limit_s.value_or(std::numeric_limits<double>::infinity());
    for (std::int64_t round = 0; round < request_.launches; ++round) {
      const double spent_s = seconds_since(tools_.launcher, start);
      if (round > 0 && spent_s / double(round) * double(round + 1) > limit_s) break;
      tools_.listener.show(double(round) / double(request_.launches),
                           extrapolate_left_s(spent_s, std::size_t(round), std::size_t(request_.launches)),
                           "profiling " + task.base.name);
      std::vector<ProfiledLaunch> profiled = profiler_ ? profiler_->take_round() : first_round(task);
      const bool has_tools_loop = !samples_machine_code(task) && !is_whole_program(task.base_arm->suite.kind);
      std::vector<Launch> launches(profiled.size());
      for (std::size_t side = profiled.size(); side-- > 0;) {  // head first, so that functions have their new names
        if (has_tools_loop) leave_out_tools_loop(profiled[side].stacks);
        launches[side] = with_function_times(std::move(profiled[side].launch), profiled[side].stacks);
      }
      tools_.store.add(session, launches);
      result_.launches.insert(result_.launches.end(), launches.begin(), launches.end());
    }
  }

  // Adds the times of functions, stacks and lines to the launch, and moves all of its samples into profile series.
  Launch with_function_times(Launch launch, const StackProfile& stacks) {
    if (stacks.samples.empty()) {
      const std::string why = stacks.why_empty.empty() ? "its runtime's profiler reported none" : stacks.why_empty;
      throw Error(Exit::no_verdict, fmt::format("{}: no sample was taken in {}: {}", launch.side, benchmark_, why));
    }
    result_.samples += count_samples(stacks);
    lost_ += stacks.lost;
    for (const StackSample& sample : stacks.samples) {
      const std::string line = launch.side == Side::base ? "" : running_line(sample);
      if (!line.empty()) samples_by_line_[sample.running_function][line] += sample.count;
    }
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
    const CodeShares shares = own_lines_.shares(stacks, launch.side == Side::base);
    add(own_time, shares.functions, 0);
    add(call_time, shares.chains, min_stored_share);
    add(line_time, shares.lines, min_stored_share);
    launch.mode = Mode::profile;
    for (Sample& sample : launch.samples) sample.series.mode = Mode::profile;
    return launch;
  }

  // Reads the samples as a failing gate does, so that both blame the same line.
  void find_cause(const Task& task) {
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
    const Slowdown slowdown{&verdict, &measured};
    ProfiledCause found{{verdict.series.benchmark, verdict.series.lane}, std::move(profiles_)};
    found.profiles.ratio = profiled_time_ratio(slowdown);
    found.profiles.is_reproduced = true;
    found.profiles.head.has_untimed_work |= is_slowdown_of_script(slowdown);
    read_location(slowdown, locate_extra_time(found.profiles, sources_.changes), sources_, found);
    const Cause cause =
        with_commit_and_suspects(std::move(found), slowdown, sides_, sources_, tools_.launcher, cause_allowance_s(0));
    if (cause.missing != NoCause::none && cause.suspects.empty()) return;
    result_.cause = cause;
  }

  void report_limitations(const Task& task) {
    const bool reports_batches = !result_.launches.back().batches.empty();
    if (samples_machine_code(task) && !reports_batches && !is_whole_program(task.base_arm->suite.kind))
      result_.findings.push_back(notices::whole_process(benchmark_));
    const double lost = double(lost_) / double(lost_ + result_.samples);
    if (lost > max_lost_sample_share) result_.findings.push_back(notices::lost_samples(benchmark_, 100 * lost));
  }

  void save_for_report(const Session& session) {
    ComparisonResult stored(session);
    stored.session.conclusion.headline = profile_summary(result_, true);
    stored.findings = result_.findings;
    stored.profiled_cause = result_.cause;
    if (result_.cause) stored.findings.insert(stored.findings.begin(), finding_of(*result_.cause));
    tools_.store.save(stored);
  }

  const ProfileRequest& request_;
  Tools& tools_;
  std::string benchmark_;  // its full name, once that is known
  const std::uint64_t seed_;
  Random random_;
  std::vector<SuiteSpec> suites_;
  VersionPair sides_;
  std::vector<std::unique_ptr<Arm>> base_arms_, head_arms_;
  ComparedSources sources_;
  ComparedProfiles profiles_;
  std::optional<Profiler> profiler_;
  OwnLines own_lines_;
  std::map<std::string, std::map<std::string, std::size_t>> samples_by_line_;  // by function
  std::size_t lost_ = 0;
  ProfileResult result_;
};

}  // namespace

ProfileResult profile(const ProfileRequest& request, Tools& tools) { return Profiling(request, tools).run(); }

}  // namespace harness
