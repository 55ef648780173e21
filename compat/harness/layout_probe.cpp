// Implements probe_layouts() for programs that were written for an earlier version.
#include "harness/compare/times/layout_probe.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/gate/notes.h"
#include "harness/layouts/layouts.h"
#include "harness/model/notices.h"
#include "harness/stats/contrast.h"
#include "harness/stats/noise_source.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr std::size_t probe_pairs = 8;

bool needs_layout_probe(const BenchmarkState& state) {
  const Task& task = state.measured.task;
  const bool has_layouts = !task.base_arm->suite.layouts.empty() || !task.head_arm->suite.layouts.empty();
  return has_layouts && !state.is_control && state.measured.failure.empty() &&
         state.measured.pairs.size() >= probe_pairs && !state.needs_long_run && gate::may_be_layout(state.judged);
}

// Returns a random layout among those that are already linked.
std::size_t random_linked_layout(const Arm& arm, Random& random) {
  return arm.suite.layouts.empty() ? 0 : random() % std::min(layouts_in_lot, arm.suite.layouts.size());
}

// Returns two tasks per benchmark: one with random layouts, and one with fixed ones. Earlier pairs can't serve as the
// baseline, because other noise, such as the pages that a process gets, changes within minutes.
std::vector<PairedTask> layout_probe_tasks(std::span<BenchmarkState* const> probed, Random& random) {
  std::vector<PairedTask> tasks;
  for (const BenchmarkState* state : probed) {
    Task task = state->measured.task;
    tasks.push_back({.task = task, .wanted = probe_pairs, .pair_s = state->measured.pair_s});
    task.held_layouts = {random_linked_layout(*task.base_arm, random), random_linked_layout(*task.head_arm, random)};
    tasks.push_back({.task = std::move(task), .wanted = probe_pairs, .pair_s = state->measured.pair_s});
  }
  return tasks;
}

}  // namespace

std::vector<Finding> probe_layouts(std::span<BenchmarkState> states, Launcher& launcher, Random& random, double limit_s,
                                   Listener& listener, const std::function<void(std::span<const Launch>)>& keep) {
  std::vector<BenchmarkState*> probed;
  double planned_s = 0;
  for (BenchmarkState& state : states) {
    // An unfinished probe is useless, so only start the probes that fit within the limit.
    const double probe_s = 2 * double(probe_pairs) * state.measured.pair_s;
    if (!needs_layout_probe(state) || planned_s + probe_s > limit_s) continue;
    probed.push_back(&state);
    planned_s += probe_s;
  }
  std::vector<Finding> findings;
  if (probed.empty()) return findings;
  std::vector<PairedTask> tasks = layout_probe_tasks(probed, random);
  std::vector<PairedTask*> all;
  all.reserve(tasks.size());
  for (PairedTask& task : tasks) all.push_back(&task);
  listener.say(fmt::format("layout  {} more pairs for {}, to see how much of the noise is code layout", 2 * probe_pairs,
                           probed.size()));
  const PairEvent on_pair = [&](const PairedTask& task, std::span<const Launch> pair, double done, double left_s) {
    std::vector<Launch> probe_launches(pair.begin(), pair.end());
    for (Launch& launch : probe_launches) {
      if (launch.failure.empty()) set_aside(launch, Aside::apart, "taken to see what layouts do");
    }
    keep(probe_launches);
    listener.show(done, left_s, task.name());
  };
  const Deadline end = after(launcher, limit_s);
  take_pairs(all, launcher, random, end, progress_callback(all, on_pair, &launcher, end));
  for (std::size_t i = 0; i < probed.size(); ++i) {
    const PairedTask &with_random_layouts = tasks[2 * i], &with_fixed_layouts = tasks[2 * i + 1];
    if (std::min(with_random_layouts.pairs.size(), with_fixed_layouts.pairs.size()) < probe_pairs) continue;
    const auto differences = [&](const PairedTask& task) {
      return gate::judge(contrast_of(task), probed[i]->tolerance, true).differences;
    };
    const auto layout_noise = stats::layout_spread(differences(with_random_layouts), differences(with_fixed_layouts));
    probed[i]->layout_spread = layout_noise.value_or(0);
    if (!layout_noise) continue;
    const gate::Contrast contrast = contrast_of(with_random_layouts);
    const MetricKind kind = contrast.series.kind;
    const double base = stats::median(contrast.base);
    const std::string size = stats::has_shares(kind, base)
                                 ? fmt::format("{:.1f} %", 100 * stats::tolerance_of_scale(*layout_noise, kind, base))
                                 : fmt::format("{:.3g}", *layout_noise);
    std::string& remark = probed[i]->remark;
    remark += (remark.empty() ? "layout ±" : "; layout ±") + size;
    findings.push_back(notices::depends_on_layout(contrast.series.benchmark, size));
  }
  return findings;
}

}  // namespace harness
