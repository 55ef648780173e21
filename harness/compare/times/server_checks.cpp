#include "harness/compare/times/server_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <string>

#include "harness/compare/times/confirmation.h"
#include "harness/model/notice.h"
#include "harness/pairing/server_turns.h"
#include "harness/process/starting/private_folders.h"
#include "harness/stats/summary.h"
#include "harness/text/text.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string> responses_differ{
    "W190",
    "the old version sends {} and the new one {} for the same requests; check that its responses are right",
    {"base", "head"}};
constexpr Notice<> responses_uncounted{
    "W191",
    "it's faster, but the size of its responses couldn't be counted, so only the load's own checks show that they're "
    "right",
    {}};
constexpr Notice<double> load_is_bottleneck{
    "W192",
    "the load itself computes for {:.0f} % of its time, so its wall time says little about the server; use a lighter "
    "tool, or more expensive requests",
    {"percent"}};
constexpr Notice<double> load_is_long{
    "W193",
    "one run of the load takes {:.1f} s; with fewer requests, about 0.05 s, the result is quicker and more exact",
    {"seconds"}};
constexpr Notice<> server_ignores_children{"W194",
                                           "the server ignores SIGCHLD, so the CPU time of children that exit is lost, "
                                           "and only the wall time shows their work",
                                           {}};
constexpr Notice<> server_is_reachable{
    "W195", "the server listens on all interfaces, so other machines can reach it; let it listen on 127.0.0.1", {}};

// Returns one version's values of the metric. Launches without the metric are skipped.
std::vector<double> server_metric(const PairedTask& measured, std::size_t side, std::string_view metric) {
  std::vector<double> values;
  for (const auto& pair : measured.pairs) {
    for (const Sample& sample : pair[side].samples) {
      if (sample.series.metric == metric) values.push_back(sample.values[0]);
    }
  }
  return values;
}

// Returns the durations of all turns of one version.
std::vector<double> turn_durations_s(const PairedTask& measured, std::size_t side) {
  std::vector<double> durations;
  for (const auto& pair : measured.pairs) {
    for (const Launch::Batch& turn : pair[side].batches) durations.push_back(turn.end_s - turn.start_s);
  }
  return durations;
}

// Returns the distance between the first and the last decile, as a fraction of the median.
double relative_range(const std::vector<double>& values) {
  return (stats::quantile(values, 0.9) - stats::quantile(values, 0.1)) / stats::median(values);
}

// A load script doesn't report how many requests it sent. If the request bytes vary far more than the script's
// duration, it probably stops after a fixed time.
bool seems_to_run_for_fixed_time(const PairedTask& measured) {
  constexpr double min_range = 0.05, min_range_ratio = 3;
  const Launch& first = measured.pairs[0][0];
  const Sample& time = primary_sample(first);
  const bool counts_requests = time.iterations * std::ssize(time.values) > std::ssize(first.batches);
  if (counts_requests) return false;
  std::vector<double> bytes, durations;
  for (const std::size_t side : {0u, 1u}) {
    std::ranges::copy(server_metric(measured, side, server_metrics::request_bytes), std::back_inserter(bytes));
    std::ranges::copy(turn_durations_s(measured, side), std::back_inserter(durations));
  }
  if (bytes.empty() || durations.empty() || stats::median(bytes) <= 0) return false;
  return relative_range(bytes) > std::max(min_range, min_range_ratio * relative_range(durations));
}

std::string peak_memory_note(const PairedTask& measured) {
  std::array<std::vector<double>, 2> peaks;
  for (const auto& pair : measured.pairs) {
    for (const std::size_t side : {0u, 1u}) peaks[side].push_back(double(pair[side].peak_rss_bytes));
  }
  return fmt::format("peak memory {} before, {} now", with_unit(stats::median(peaks[0]), "B"),
                     with_unit(stats::median(peaks[1]), "B"));
}

// Whether the first load after the start does work that later ones are spared, and that may matter.
bool keeps_answers(const TimeState& state) {
  std::array<double, 2> first_ms = {}, later_ms = {};
  for (const std::size_t side : {0U, 1U}) {
    const std::vector<double> first = server_metric(state.measured, side, server_metrics::first_load_ms);
    if (first.empty()) return false;
    first_ms[side] = stats::median(first);
    later_ms[side] = stats::median(server_metric(state.measured, side, server_metrics::later_load_ms));
  }
  // The first load goes through a relay, which takes wall time. The CPU time of children comes in steps of 10 ms.
  constexpr double clear_ratio = 2, clear_ms = 20, min_ratio = 1.2, min_growth = 1.1, min_growth_ms = 2;
  const bool is_clear = state.measured.task.base.clock != wall_clock &&
                        first_ms[1] >= std::max(clear_ratio * later_ms[1], later_ms[1] + clear_ms);
  const bool may_hide_slowdown = first_ms[1] >= min_ratio * later_ms[1] && !is_confirmed_slower(state) &&
                                 first_ms[1] >= std::max(min_growth * first_ms[0], first_ms[0] + min_growth_ms);
  return is_clear || may_hide_slowdown;
}

Task first_load_of(Task task) {
  task.is_first_load = true;
  task.is_plain = task.is_long = false;
  for (const auto& [benchmark, arm] : {std::pair(&task.base, task.base_arm), std::pair(&task.head, task.head_arm)}) {
    const std::size_t end_of_suite = arm->suite.prefix.size() + arm->suite.name.size();
    benchmark->name.insert(std::min(end_of_suite, benchmark->name.size()), first_run_suffix);
  }
  return task;
}

// These findings apply to both benchmarks of a load (CPU time and wall time), and are reported once.
std::vector<Finding> setup_findings(const PairedTask& measured, const std::string& load) {
  constexpr double long_turn_s = 1;
  std::vector<Finding> findings;
  const auto has_flag = [&](std::string_view metric) { return !server_metric(measured, 1, metric).empty(); };
  if (const std::vector<double> turns = turn_durations_s(measured, 0);
      !turns.empty() && stats::median(turns) > long_turn_s && measured.task.base.clock != wall_clock)
    findings.push_back(load_is_long(load, stats::median(turns)));
  if (has_flag(server_metrics::ignores_children)) findings.push_back(server_ignores_children(load));
  if (has_flag(server_metrics::listens_beyond_loopback))
    findings.push_back(server_is_reachable(measured.task.head_arm->suite.name));
  return findings;
}

}  // namespace

std::vector<Task> first_loads_to_measure(std::span<const TimeState> states) {
  std::vector<Task> tasks;
  for (const TimeState& state : states) {
    const Task& task = state.measured.task;
    if (!is_server(task) || measures_first_load(task) || !state.is_measurable() || !keeps_answers(state)) continue;
    Task first = first_load_of(task);
    // A server that also keeps files has that row already.
    if (std::ranges::count(states, first.base.name, &TimeState::name) == 0) tasks.push_back(std::move(first));
  }
  return tasks;
}

std::vector<Finding> check_server(gate::Evidence& evidence, const PairedTask& measured, const Policy& policy) {
  constexpr double max_size_ratio = 1.2, bottleneck_cpu_fraction = 0.9;
  const Task& task = measured.task;
  if (!is_server(task) || measures_first_load(task) || !measured.failure.empty() || measured.pairs.empty()) return {};
  const std::string load = task.head.name.substr(0, task.head.name.rfind('/'));
  std::vector<Finding> findings = setup_findings(measured, load);
  if (task.base.clock != wall_clock) {
    evidence.remark += {Reason::memory, peak_memory_note(measured)};
  } else if (const auto shares = server_metric(measured, 1, server_metrics::load_cpu_share);
             !shares.empty() && stats::median(shares) > bottleneck_cpu_fraction && !task.is_plain) {
    findings.push_back(load_is_bottleneck(task.head.name, 100 * std::min(1.0, stats::median(shares))));
  }
  const VerdictKind verdict = gate::decide(evidence, policy, today()).verdict;
  if (verdict != VerdictKind::slower && seems_to_run_for_fixed_time(measured)) {
    evidence = unmeasured(task, {VerdictKind::incomparable,
                                 "the load seems to run for a fixed time; give it a fixed number of requests, or add a "
                                 "pattern that reads the number from its output"});
    return findings;
  }
  const std::vector<double> base = server_metric(measured, 0, server_metrics::response_bytes),
                            head = server_metric(measured, 1, server_metrics::response_bytes);
  if (base.empty() || head.empty()) {
    if (verdict == VerdictKind::faster) findings.push_back(responses_uncounted(load));
    return findings;
  }
  const double base_bytes = stats::median(base), head_bytes = stats::median(head);
  if (std::max(base_bytes, head_bytes) <= max_size_ratio * std::min(base_bytes, head_bytes)) return findings;
  if (verdict != VerdictKind::faster) {
    if (task.base.clock != wall_clock)
      findings.push_back(responses_differ(load, with_unit(base_bytes, "B"), with_unit(head_bytes, "B")));
    return findings;
  }
  evidence = unmeasured(
      task, {VerdictKind::incomparable,
             fmt::format("it takes less time, but sends {} instead of {}, so it may answer with errors: swarmperf "
                         "explain W190",
                         with_unit(head_bytes, "B"), with_unit(base_bytes, "B"))});
  return findings;
}

}  // namespace harness
