// Takes pairs of many benchmarks in rounds: one pair of each in random order, so that one noisy minute cannot hit one
// benchmark alone.
#pragma once

#include <array>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "harness/launches/launcher.h"
#include "harness/stats/comparable.h"
#include "harness/stats/contrast.h"

namespace harness {

struct ToCome;  // time_left.h

struct PairedTask {
  Task task;
  std::vector<std::array<Launch, 2>> pairs = {};  // base, head
  std::size_t wanted = 0;                         // pairs to take
  std::size_t expected = 0;                       // in all, if more are likely to be wanted later
  std::string failure = {};                       // "" or which side failed, and how
  std::string base_failure = {};                  // how it failed, if that was base
  std::string common_failure = {};                // how both fail, if each does so alone and alike
  double pair_s = 0;                              // what a pair costs the session, from the last one
  std::size_t together = 1;                       // benchmarks that shared the last pair's processes
  std::size_t repeated = 0;                       // pairs that were taken again because something disturbed them
  std::size_t disturbed = 0;                      // pairs that count although something did
  std::string disturbance = {};                   // the last one's, in words
  bool fills_time = false;                        // a version has measured for as long as it should
  std::size_t cores = 1;                          // on which pairs like the last one run at once
  double pace = 1;                                // how many times as long as planned they take
  bool may_have_collided = false;                 // a version that worked before failed while other processes ran
};

// Called for every pair, in order, with both launches: while the next one runs, or before take_pairs() returns or
// throws.
using OnPair = std::function<void(PairedTask&, std::span<const Launch>)>;

// The cost of a pair if its processes measure `together` benchmarks: a share of their start, and its own time.
double pair_cost_s(const PairedTask& task, std::size_t together);
double start_cost_s(const PairedTask& task);  // of the whole start
double own_cost_s(const PairedTask& task);
// Tells time_left() that this task will take so many more pairs.
ToCome to_come(const PairedTask& task, double pairs);

// Expects benchmarks without a pair to exceed their plans by as much as the others did, as on a busy machine.
void expect_by_pace(std::span<PairedTask* const> tasks);

// Like OnPair, but it also gets the share of all pairs that is taken, and the seconds that are left, estimated from the
// last pair of each benchmark. Expected pairs count, too.
using PairEvent = std::function<void(const PairedTask&, std::span<const Launch> pair, double done, double left_s)>;
// The arguments must outlive the returned function. By the launcher's clock, no pair begins after `end`.
OnPair telling(std::span<PairedTask* const> tasks, const PairEvent& event, const Launcher* launcher = nullptr,
               Deadline end = {});

// Takes pairs until every task has those that it wants or has failed; false when the deadline came first. A disturbed
// pair (overlap.h) is told with a failure that says so and taken again, at most a quarter of those wanted; then it
// counts as it is.
bool take_pairs(std::span<PairedTask* const> tasks, Launcher& launcher, Random& random, Deadline deadline,
                const OnPair& on_pair);
// The same of one task.
bool take_pairs(PairedTask& task, Launcher& launcher, Random& random, Deadline deadline, const OnPair& on_pair = {});

// The values of the primary series: the median of each launch's batches, which people see, and the values that
// comparable() makes of them.
using PairedValues = stats::Contrast;
PairedValues primary_values(const PairedTask& task);
using stats::comparable;
// The sample of a launch's primary series.
const Sample& primary_sample(const Launch& launch);

}  // namespace harness
