#include "harness/compare/metrics/counting.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <set>

#include "harness/compare/unmeasured_reasons.h"
#include "harness/gate/policy.h"
#include "harness/model/notices.h"
#include "harness/model/platforms.h"
#include "harness/pairing/callgrind.h"
#include "harness/pairing/counted.h"
#include "harness/pairing/extrapolation.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr std::size_t repeats = 2;

bool is_counted(Metric metric) { return metric == Metric::instructions || metric == Metric::allocations; }

// Ignores suites that can't be listed, because the caller reports them.
std::vector<std::unique_ptr<Arm>> listable_arms(Launcher& launcher, const std::vector<SuiteSpec>& suites,
                                                const std::vector<std::string>& lanes) {
  std::vector<UnlistedSuite> unlisted;
  return arms_of(launcher, suites, lanes, &unlisted);
}

// Returns the timed lanes that can be counted, with native/avx2 standing in for native/avx512.
std::vector<std::string> countable_lanes(Launcher& launcher, const std::vector<SuiteSpec>& suites,
                                         const std::vector<std::string>& requested) {
  std::set<std::string> lanes;
  for (const auto& arm : listable_arms(launcher, suites, requested)) {
    const std::string& lane = arm->listing.lane;
    const auto& all = arm->listing.lanes;
    const bool has_avx2 =
        std::any_of(all.begin(), all.end(), [](const auto& named) { return named.first == avx2_platform; });
    if (is_native_platform(lane) || lane == process_platform)
      lanes.insert(lane == avx512_platform && has_avx2 ? avx2_platform : lane);
  }
  if (lanes.empty()) {
    throw Error(Exit::usage,
                "instructions and allocations can be counted in native code only; choose a native platform",
                Setting::metrics);
  }
  return {lanes.begin(), lanes.end()};
}

// Collects both versions' values of one metric from all rounds.
gate::Contrast contrast_of(const std::vector<std::vector<CountedLaunch>>& rounds, const std::string& metric) {
  gate::Contrast c;
  for (const auto& pair : rounds) {
    for (std::size_t side = 0; side < 2; ++side) {
      for (const Sample& sample : pair[side].launch.samples) {
        if (sample.series.metric != metric) continue;
        (side == 0 ? c.base : c.head).push_back(sample.values.at(0));
        c.series = sample.series;
      }
    }
  }
  return c;
}

double relative_count_range(const std::vector<double>& values) {
  const auto [least, most] = std::minmax_element(values.begin(), values.end());
  return *most > 0 ? (*most - *least) / *most : 0;
}

std::string change_note(double change, double base) {
  if (change == 0) return "equal";
  if (base <= 0) return "none in the old version";
  const double percent = 100 * change / base;
  return std::abs(percent) < 0.01 ? "within 0.01 %" : fmt::format("{:+.2f} %", percent);
}

// Names the function whose own instruction count changed most, if its change is 0.5 to 1.5 times the total change.
// Functions that were only renamed or inlined change by more than that, in opposite directions.
std::string most_changed_function_note(const std::vector<CountedLaunch>& pair, double change) {
  const std::map<std::string, double> changes = changed_functions(pair[0].counts, pair[1].counts);
  const auto largest = std::max_element(changes.begin(), changes.end(), [](const auto& a, const auto& b) {
    return std::abs(a.second) < std::abs(b.second);
  });
  if (largest == changes.end() || largest->second / change < 0.5 || largest->second / change > 1.5) return "";
  return fmt::format(", {:+.6g} in {}", largest->second, largest->first);
}

// `benchmarks` is the number of affected benchmarks, and `name` is the first of them.
Finding not_counted(const std::string& name, std::size_t benchmarks, const std::string& why) {
  return benchmarks == 1 ? notices::not_counted(name, why) : notices::several_not_counted(name, benchmarks - 1, why);
}

// Removes the tasks that can't be counted, and reports them in `findings`. Returns one of the reasons, or "".
std::string leave_out_uncountable(std::vector<Task>& tasks, std::vector<Finding>& findings) {
  std::map<std::string, std::vector<std::string>> left_out;
  std::erase_if(tasks, [&](const Task& task) {
    const std::string why = uncountable(task);
    if (!why.empty()) left_out[why].push_back(task.base.name);
    return !why.empty();
  });
  for (const auto& [why, names] : left_out) findings.push_back(not_counted(names[0], names.size(), why));
  return left_out.empty() ? "" : left_out.begin()->first;
}

[[noreturn]] void throw_nothing_to_count(const std::string& why) {
  throw Error(Exit::usage,
              fmt::format("instructions and allocations cannot be counted for any of the benchmarks: {}",
                          why.empty() ? "no benchmark is in both versions" : why),
              Setting::metrics);
}

// A benchmark's counted launches, two for each side, or the reason why counting failed.
struct CountedRounds {
  std::vector<std::vector<CountedLaunch>> launches;
  std::string why;
  Launch calibration_launch = {};               // an uncounted launch; if it failed, nothing was counted
  Unmeasured reason = Unmeasured::not_counted;  // only meaningful if `why` isn't empty
};

CountedRounds counted_rounds(const CountingContext& context, Task& task) {
  CountedRounds rounds;
  rounds.calibration_launch = calibrate(task, context.effort, context.tools.launcher, context.random);
  rounds.why = rounds.calibration_launch.failure;
  while (rounds.why.empty() && rounds.launches.size() < repeats) {
    const auto round = std::int64_t(rounds.launches.size());
    rounds.launches.push_back(context.tools.launcher.counted(task, round, counted_operations(task, context.effort),
                                                             Misses::ignored, std::numeric_limits<double>::infinity()));
    for (const CountedLaunch& counted : rounds.launches.back()) {
      const Launch& launch = counted.launch;
      // A benchmark that runs natively may be too slow under the counter, or use an unsupported instruction.
      if (!launch.failure.empty()) rounds.why = fmt::format("{}, counted: {}", launch.side, launch.failure);
    }
  }
  // Counting is all or nothing: if the second round fails, the first round's counts aren't stored.
  std::vector<Launch> kept;
  for (const std::vector<CountedLaunch>& round : rounds.launches) {
    for (const CountedLaunch& counted : round) {
      if (rounds.why.empty() || !counted.launch.failure.empty()) kept.push_back(counted.launch);
    }
  }
  context.tools.store.add(context.session, kept);
  return rounds;
}

// Counts the tasks one after the other, until the time limit is reached, and passes each result to `on_result`.
void count_each(const CountingContext& context, std::vector<Task>& tasks, std::vector<Finding>& findings,
                const std::function<void(const Task&, const CountedRounds&)>& on_result) {
  const Deadline start = context.tools.launcher.now();
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    const double spent_s = seconds_since(context.tools.launcher, start);
    if (context.limit_s > 0 && spent_s > context.limit_s) {
      const std::string why = "time ran out";
      findings.push_back(not_counted(tasks[i].base.name, tasks.size() - i, why));
      for (; i < tasks.size(); ++i) on_result(tasks[i], {.launches = {}, .why = why, .reason = Unmeasured::no_time});
      return;
    }
    const double left_s =
        context.more_follows ? std::numeric_limits<double>::infinity() : extrapolate_left_s(spent_s, i, tasks.size());
    context.tools.listener.show(double(i) / double(tasks.size()), left_s, "counting " + tasks[i].base.name);
    const CountedRounds rounds = counted_rounds(context, tasks[i]);
    if (!rounds.why.empty()) findings.push_back(not_counted(tasks[i].base.name, 1, rounds.why));
    on_result(tasks[i], rounds);
  }
}

Series instructions_of(const Task& task) {
  Series series = series_of(task.base, task.base_arm->listing.lane);
  series.metric = series.unit = counted_metrics[0];
  series.kind = MetricKind::count;
  series.mode = Mode::insn;
  return series;
}

// Judges one counted metric. Counts that can't be judged get an unsure verdict, unless time is measured, too.
void judge(const Policy& policy, const CountedRounds& rounds, Metric metric, CountResults& results) {
  const gate::Contrast c = contrast_of(rounds.launches, text_of(metric));
  const gate::Tolerance tolerance = gate::tolerance_of(policy, c.series, c.base);
  const gate::Judged judged = gate::judge(c, tolerance, true);
  if (judged.judgement.error == 0) {
    const double change = judged.judgement.estimate;
    std::string remark = change_note(change, stats::median(c.base));
    if (metric == Metric::instructions && judged.judgement.call != gate::Call::same)
      remark += most_changed_function_note(rounds.launches[0], change);
    results.evidence.push_back(
        {.contrast = c, .judged = judged, .tolerance = tolerance.share, .remark = {Reason::counts, remark}});
    return;
  }
  const double spread_percent = 100 * std::max(relative_count_range(c.base), relative_count_range(c.head));
  results.findings.push_back(notices::unsteady_counts(c.series.benchmark, c.series.metric, spread_percent));
  if (!measures_time(policy.metrics))
    results.evidence.push_back(
        {.contrast = {c.series, {}, {}},
         .obstacle = gate::Obstacle{VerdictKind::unsure, results.findings.back().text, Unmeasured::not_counted}});
}

}  // namespace

bool counts_something(const Launcher& launcher, std::span<const Word<Metric>> metrics) {
  if (std::none_of(metrics.begin(), metrics.end(), is_counted)) return false;
  const std::string obstacle = launcher.counting_obstacle();
  if (obstacle.empty()) return true;
  throw Error(Exit::no_verdict, fmt::format("cannot count {}: {}", fmt::join(metrics, ", "), obstacle));
}

bool counts_instructions(const Launcher& launcher, std::span<const Word<Metric>> metrics) {
  return has_metric(metrics, Metric::instructions) && counts_something(launcher, metrics);
}

std::optional<gate::Evidence> count_allocations_with_valgrind(const CountingContext& context, const Policy& policy,
                                                              Task task) {
  if (!uncountable(task).empty() || !context.tools.launcher.counting_obstacle().empty()) return std::nullopt;
  const CountedRounds rounds = counted_rounds(context, task);
  CountResults results;
  if (rounds.why.empty()) judge(policy, rounds, Metric::allocations, results);
  if (results.evidence.empty() || results.evidence[0].obstacle) return std::nullopt;
  return results.evidence[0];
}

CountResults count_both(const CountingContext& context, const Policy& policy, const VersionPair& sides,
                        const std::vector<std::string>& lanes, const Selection& selection) {
  Launcher& launcher = context.tools.launcher;
  const std::vector<std::string> countable = countable_lanes(launcher, sides.head.suites, lanes);
  const auto base_arms = listable_arms(launcher, sides.base.suites, countable);
  const auto head_arms = listable_arms(launcher, sides.head.suites, countable);
  std::vector<Task> tasks = match(base_arms, head_arms, selection).tasks;
  CountResults results;
  const std::string why = leave_out_uncountable(tasks, results.findings);
  if (tasks.empty() && !measures_time(policy.metrics)) throw_nothing_to_count(why);
  count_each(context, tasks, results.findings, [&](const Task& task, const CountedRounds& rounds) {
    if (!rounds.why.empty()) {
      if (measures_time(policy.metrics)) return;
      results.evidence.push_back(
          {.contrast = {instructions_of(task), {}, {}},
           .obstacle = rounds.calibration_launch.failure.empty()
                           ? gate::Obstacle{VerdictKind::unsure, rounds.why, rounds.reason}
                           : why_not_run(task, rounds.calibration_launch, context.effort, launcher, context.random)});
      return;
    }
    for (const Metric metric : policy.metrics) {
      if (is_counted(metric)) judge(policy, rounds, metric, results);
    }
  });
  return results;
}

SoloCountResults count_alone(const CountingContext& context, const std::vector<SuiteSpec>& suites,
                             const std::vector<std::string>& lanes, const Selection& selection) {
  const auto arms =
      listable_arms(context.tools.launcher, suites, countable_lanes(context.tools.launcher, suites, lanes));
  std::vector<Task> tasks = tasks_of(arms, selection);
  SoloCountResults results;
  const std::string why = leave_out_uncountable(tasks, results.findings);
  if (tasks.empty()) throw_nothing_to_count(why);
  count_each(context, tasks, results.findings, [&](const Task& task, const CountedRounds& rounds) {
    if (!rounds.calibration_launch.failure.empty()) results.failed.emplace_back(task, rounds.calibration_launch);
  });
  return results;
}

}  // namespace harness
