#include "harness/profile/profiling.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <memory>

#include "harness/compare/open_session.h"
#include "harness/error.h"
#include "harness/impact/code_comparison.h"
#include "harness/languages/javascript/script_profile.h"
#include "harness/languages/language.h"
#include "harness/languages/platforms.h"
#include "harness/languages/python/python_profile.h"
#include "harness/notices.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/extrapolation.h"
#include "harness/profile/call_stacks.h"
#include "harness/profile/profile_summary.h"
#include "harness/profile/self_time.h"
#include "harness/stats/summary.h"
#include "harness/versions/benchmark_lookup.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/local_build.h"
#include "harness/versions/local_rebuild.h"
#include "harness/versions/unlisted_suites.h"
#include "harness/versions/version_pair.h"

namespace harness {
namespace {

constexpr double least_chain = 0.002;  // two samples per second; rarer stacks aren't worth a row
constexpr double most_lost = 0.05;     // losing a larger fraction of the samples is reported
constexpr Effort long_launches{.batch_s = 0.005, .batches = 200};  // one second, or 1000 samples

// Script code is compiled at run time, and only the JavaScript engine knows its names.
bool runs_scripts(const Task& task) { return is_self_profiling(task.base_arm->listing.lane); }

[[noreturn]] void refuse_webassembly(const std::string& lane) {
  throw Error(Exit::usage, fmt::format("{} is WebAssembly, which profile cannot read; choose a native platform", lane));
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
    // Check this before any suite is started, because Node's suite may not be built.
    const std::vector<std::string>& lanes = request_.measuring.lanes;
    if (!lanes.empty() && std::all_of(lanes.begin(), lanes.end(), is_webassembly)) refuse_webassembly(lanes.front());
    NewSession wanted{.kind = SessionKind::profile, .parent = {}, .base = {}, .head = {}, .seed = seed_};
    Task task = request_.sides ? two_builds(wanted) : one_build(wanted);
    const auto claim = tools_.launcher.claim_machine([this](const std::string& line) { tools_.listener.say(line); });
    OpenSession session(tools_.store, wanted);
    refuse_failed(calibrate(task, long_launches, tools_.launcher, random_));
    result_.benchmark = task.base.name;
    result_.lane = task.base_arm->listing.lane;
    take_rounds(task, session.id());
    report_limitations(session.id());
    tools_.store.conclude(
        session.id(), {.result = Result::none, .headline = profile_summary(result_, true)});  // for the report's page
    session.done();
    result_.session = session.record();
    return std::move(result_);
  }

 private:
  Selection selection() const {
    Selection wanted;
    wanted.filter = Filter({filter_for(benchmark_)});
    wanted.own_only = true;
    return wanted;
  }

  Task one_build(NewSession& wanted) {
    rebuild_suites_here(request_.suite, Rebuild::always, tools_.listener);
    suites_ = suites_here(request_.suite, request_.measuring);
    limit_launches(request_.measuring, suites_);
    base_arms_ = arms_for(benchmark_, tools_, suites_, request_.measuring.lanes);
    benchmark_ = resolve_benchmark_name(benchmark_, base_arms_);
    wanted.head = build_here(suites_, tools_.store.path());
    return single_task(tasks_of(base_arms_, selection()));
  }

  Task two_builds(NewSession& wanted) {
    Request sides = *request_.sides;
    sides.kind = SessionKind::profile;
    sides.measuring = request_.measuring;
    sides.measuring.filter = Filter({benchmark_});
    sides_ = prepare_versions(sides, tools_);
    auto [base_arms, head_arms] =
        arms_for(benchmark_, tools_, sides_.base.suites, sides_.head.suites, request_.measuring.lanes);
    base_arms_ = std::move(base_arms);
    head_arms_ = std::move(head_arms);
    benchmark_ = resolve_benchmark_name(benchmark_, base_arms_, head_arms_);
    // Lockstep is off, because the time spent waiting for a turn would be sampled, too. Lockstep stays off even if
    // calibration finds that the versions can't share a core.
    for (const auto* arms : {&base_arms_, &head_arms_}) {
      for (const auto& arm : *arms) arm->listing.lockstep = false;
    }
    wanted.base = sides_.base.build;
    wanted.head = sides_.head.build;
    Selection both = selection();
    both.renames = sides_.renames;
    MatchedBenchmarks matched = match(base_arms_, head_arms_, both);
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
    std::erase_if(tasks, [](const Task& task) { return is_webassembly(task.base_arm->listing.lane); });
    if (tasks.empty()) refuse_webassembly(lane);
    std::vector<std::string> lanes;
    lanes.reserve(tasks.size());
    for (const Task& task : tasks) lanes.push_back(task.base_arm->listing.lane);
    refuse_several(benchmark_, lanes);
    return std::move(tasks[0]);
  }

  static void refuse_failed(const Launch& launch) {
    if (!launch.failure.empty()) throw Error(Exit::benchmark, launch.side + ": " + launch.failure);
  }

  std::vector<Launch> take_round(Task& task, std::int64_t round) {
    try {
      return runs_scripts(task) ? sample_scripts(task, round)
             : py_spy_.empty()  ? sample_native(task, round)
                                : sample_python(task, round);
    } catch (const Error& error) {
      Launch failed;
      failed.failure = error.what();
      const bool ran_at_once = task.head_arm != nullptr && task.pairing != Pairing::alternate;
      if (error.exit != Exit::benchmark || !ran_at_once || !separate_if_collided(task, std::span(&failed, 1))) throw;
      return take_round(task, round);
    }
  }

  void take_rounds(Task task, std::int64_t session) {
    const Deadline start = tools_.launcher.now();
    const double limit_s = request_.measuring.time_limit_s.value_or(std::numeric_limits<double>::infinity());
    for (std::int64_t round = 0; round < request_.launches; ++round) {
      const double spent_s = seconds_since(tools_.launcher, start);
      if (round > 0 && spent_s / double(round) * double(round + 1) > limit_s) break;
      tools_.listener.show(double(round) / double(request_.launches),
                           extrapolate_left_s(spent_s, std::size_t(round), std::size_t(request_.launches)),
                           task.base.name);
      const std::vector<Launch> taken = take_round(task, round);
      tools_.store.add(session, taken);
      result_.launches.insert(result_.launches.end(), taken.begin(), taken.end());
    }
  }

  std::vector<Launch> sample_native(const Task& task, std::int64_t round) {
    std::array<Sampler, 2> samplers;
    std::vector<Launch> taken = tools_.launcher.watched(task, round, random_, {&samplers[0], &samplers[1]});
    std::array<Watched, 2> both;  // always taken, because take() removes the files that runtimes wrote to /tmp
    for (std::size_t side = 0; side < taken.size(); ++side) both[side] = samplers[side].take();
    std::ranges::for_each(taken, refuse_failed);
    for (std::size_t side = 0; side < taken.size(); ++side) {
      Watched& watched = both[side];
      if (round == 0 && side == 0) {
        runtime_ = runtime_of(watched);
        if (runtime_ && runtime_->is_python && !has_py_spy_failed_) py_spy_ = find_py_spy(task.base_arm->suite);
        if (!py_spy_.empty()) return sample_python(task, round);
      }
      stacks_.name_by_calls(watched);
      const SelfTime found = self_time(watched, taken[side].batches, names_);
      if (found.hits == 0) refuse_unsampled(taken[side], why_no_hits(watched, taken[side]));
      lost_ += watched.lost;
      whole_process_ = whole_process_ || taken[side].batches.empty();
      attribute(taken[side], found, stacks_.shares(watched, taken[side].batches, found));
    }
    return taken;
  }

  std::vector<Launch> sample_scripts(const Task& task, std::int64_t round) {
    std::array<ScriptProfile, 2> profiles;
    std::vector<Launch> taken = tools_.launcher.watched(task, round, random_, {&profiles[0], &profiles[1]});
    std::for_each(taken.rbegin(), taken.rend(), refuse_failed);
    for (std::size_t side = taken.size(); side-- > 0;) {  // head first, so that line numbers are the new version's
      const ScriptTime found = profiles[side].take(script_names_);
      if (found.own.hits == 0)
        refuse_unsampled(taken[side], "V8's profiler reported none; see whether 'node --cpu-prof' does");
      attribute(taken[side], found.own, found.chains);
    }
    return taken;
  }

  std::vector<Launch> sample_python(const Task& task, std::int64_t round) {
    std::array<PythonProfile, 2> profiles = {PythonProfile(py_spy_), PythonProfile(py_spy_)};
    std::vector<Launch> taken = tools_.launcher.watched(task, round, random_, {&profiles[0], &profiles[1]});
    std::vector<ScriptTime> found(taken.size());
    for (std::size_t side = taken.size(); side-- > 0;) {
      found[side] = profiles[side].take(script_names_);
      if (found[side].own.hits > 0 && taken[side].failure.empty()) continue;
      if (round > 0 || has_collided(taken[side])) refuse_failed(taken[side]);
      has_py_spy_failed_ = true;  // py-spy might not be allowed to read other processes
      py_spy_.clear();
      return sample_native(task, round);
    }
    for (std::size_t side = 0; side < taken.size(); ++side) {
      whole_process_ = whole_process_ || found[side].is_of_whole_process;
      attribute(taken[side], found[side].own, found[side].chains);
    }
    return taken;
  }

  [[noreturn]] void refuse_unsampled(const Launch& launch, const std::string& why) const {
    throw Error(Exit::no_verdict, fmt::format("{}: no sample was taken in {}: {}", launch.side, benchmark_, why));
  }

  // Adds the functions' times to the launch, and moves all of its samples into profile series.
  void attribute(Launch& launch, const SelfTime& found, const std::map<std::string, double>& chains) {
    result_.samples += found.hits;
    const Sample time = time_sample(launch);
    const auto add = [&](std::string_view kind, const std::map<std::string, double>& shares, double least) {
      for (const auto& [name, share] : shares) {
        if (share < least) continue;
        Sample sample = time;
        sample.series.metric = std::string(kind) + name;
        sample.series.primary = sample.series.judged = sample.series.exact = false;
        sample.values = {share * stats::median(time.values)};
        launch.samples.push_back(std::move(sample));
      }
    };
    add(own_time, found.shares, 0);
    add(call_time, chains, least_chain);
    launch.mode = Mode::profile;
    for (Sample& sample : launch.samples) sample.series.mode = Mode::profile;
  }

  // Returns advice on how to see the program's functions instead of its runtime's.
  const char* remedy() const {
    if (!runtime_->is_python) return "use Java 17 or newer";
    return has_py_spy_failed_ ? "let py-spy read other processes; in Docker: --cap-add SYS_PTRACE"
                              : "install py-spy (pip install py-spy), or use Python 3.12 or newer";
  }

  void report_limitations(std::int64_t session) {
    if (runtime_ && !runtime_->has_function_names && py_spy_.empty())
      result_.findings.push_back(notices::functions_of_runtime(benchmark_, runtime_->name, remedy()));
    if (whole_process_) result_.findings.push_back(notices::whole_process(benchmark_));
    const double lost = double(lost_) / double(lost_ + result_.samples);
    if (lost > most_lost) result_.findings.push_back(notices::lost_samples(benchmark_, 100 * lost));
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
  std::optional<Runtime> runtime_;
  std::string py_spy_;  // the path of py-spy, if the program is written in Python
  bool has_py_spy_failed_ = false;
  std::size_t lost_ = 0;
  bool whole_process_ = false;
  ProfileResult result_;
};

}  // namespace

ProfileResult profile(const ProfileRequest& request, Tools& tools) { return Profiling(request, tools).run(); }

}  // namespace harness
