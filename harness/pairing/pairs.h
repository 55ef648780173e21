// Measures pairs of many benchmarks in rounds. Each round has one pair of each benchmark, in random order, so that a
// burst of noise is spread over all benchmarks.
#pragma once

#include <array>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/stats/comparable.h"
#include "harness/stats/contrast.h"

namespace harness {

struct RemainingWork;  // time_left.h

struct PairedTask {
  Task task;
  std::vector<std::array<Launch, 2>> pairs = {};  // base, head
  std::size_t wanted = 0;                         // how many pairs to take
  std::size_t expected = 0;                       // the likely total, if more will be wanted later
  std::string failure = {};                       // "" or which side failed, and how
  std::string base_failure = {};                  // how base failed, even if that pair was repeated
  std::string common_failure = {};                // the error, if both versions fail the same way when run alone
  double pair_s = 0;                              // the last pair's cost to the session
  std::size_t together = 1;                       // benchmarks that shared the last pair's processes
  std::size_t repeated = 0;                       // pairs that were taken again because something disturbed them
  std::size_t disturbed = 0;                      // pairs that were kept despite a disturbance
  std::string disturbance = {};                   // describes the last disturbance
  bool fills_time = false;                        // a version has measured for the full requested time
  std::size_t cores = 1;                          // how many such pairs run at once
  double pace = 1;                                // actual duration divided by planned duration
  bool may_have_collided = false;                 // a version that worked before failed while other processes ran
  bool tolerates_crashes = false;                 // see flaky.h; otherwise, only the old version may crash, once
  std::array<std::size_t, 2> crashes = {};        // tolerated crashes of base and head
  std::string head_failure = {};                  // how head crashed last
  // swarmperf has stopped base at the suite's limit. It has stopped head, too, unless `base_failure` is set.
  bool has_timed_out = false;
  bool has_unreadable_results = false;  // in both versions

  const std::string& name() const { return task.base.name; }
};

// Called for every pair, in order, with both launches: while the next pair runs, or before take_pairs() returns or
// throws.
using OnPair = std::function<void(PairedTask&, std::span<const Launch>)>;

// The cost of a pair if its processes measure `together` benchmarks: a share of their start-up time, plus the
// benchmark's own time.
double pair_cost_s(const PairedTask& task, std::size_t together);
double start_cost_s(const PairedTask& task);  // the whole start-up, not one benchmark's share
double own_cost_s(const PairedTask& task);
// Describes `pairs` more pairs of this task for time_left().
RemainingWork remaining_work(const PairedTask& task, double pairs);

// Scales the planned cost of benchmarks that have no pair yet by how much the other benchmarks overran theirs, which
// happens on a busy machine.
void rescale_planned_costs(std::span<PairedTask* const> tasks);

// Like OnPair, but it also gets the fraction of all pairs that is done, and the remaining seconds, estimated from the
// last pair of each benchmark. Expected pairs count, too.
using PairEvent = std::function<void(const PairedTask&, std::span<const Launch> pair, double done, double left_s)>;

// Whether swarmperf has stopped the process, which was still working, at the suite's limit.
bool was_stopped_at_limit(const Launch& launch, const Arm& arm);

// Takes pairs until every task has as many as it wants or has failed. Returns false if the deadline came first. A
// disturbed pair (overlap.h) is reported with the disturbance as its failure, and measured again. Once a quarter of the
// wanted pairs have been repeated, and at least two, disturbed ones are kept.
bool take_pairs(std::span<PairedTask* const> tasks, Launcher& launcher, Random& random, Deadline deadline,
                const OnPair& on_pair);
// An overload for a single task.
bool take_pairs(PairedTask& task, Launcher& launcher, Random& random, Deadline deadline, const OnPair& on_pair = {});

// The values of the primary series: the median of each launch's batches, which is displayed, and the estimates of
// comparable(), which are judged.
using PairedValues = stats::Contrast;
PairedValues primary_values(const PairedTask& task);
using stats::comparable;
// The sample of a launch's primary series.
const Sample& primary_sample(const Launch& launch);
// The sample of the task's judged metric if the launch has it, and otherwise the primary one.
const Sample& judged_sample(const Task& task, const Launch& launch);

}  // namespace harness
