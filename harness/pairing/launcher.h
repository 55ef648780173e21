// Launches a benchmark: one version alone, or both as a pair. The processes run on the measuring core. The session's
// random number generator chooses which version starts first, and supplies every seed.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <span>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/pairing/counts.h"
#include "harness/process/clocks/no_sharing_reason.h"
#include "harness/process/machine/file_lock.h"
#include "harness/process/protocol/samples.h"
#include "harness/process/suite.h"

namespace harness {

// A suite of one build in one lane. A single launch measures one arm, and a pair measures two.
struct Arm {
  SuiteSpec suite;
  Listing listing;
  std::vector<std::string> lane_arguments;
};

// How long one launch measures. The scheduler switches between twins at least once in a batch of 5 ms. In lockstep, the
// arms take turns after each batch. A lockstep batch is long enough for several V8 garbage collections, and to evict
// the other arm's data from the caches.
struct Effort {
  double batch_s = 0.005;
  double lockstep_batch_s = 0.016;
  std::int64_t batches = 12;
};

// When a benchmark shares its processes with others of its suite (groups.h).
enum class Grouping { if_start_is_slow, always, never };

// These speeds let a tool make the same number of calls in both versions (equal_calls.h).
struct EqualCalls {
  double base_call_s = 0;
  double time_ratio = 1;      // head's time for a call, divided by base's
  bool takes_number = false;  // Otherwise, the tool only takes a time.
};

// How long one call of a benchmark really takes (call_cost.h).
struct CallCost {
  double timed_s = 0;
  double untimed_s = 0;              // It's 0 unless most of a call runs with the timer stopped.
  bool tool_counts_untimed = false;  // Both parts fill the time that the tool is asked for.
};

// The benchmarks that share a process in a plain run of a suite, in the order in which they run.
struct SuiteOrder {
  std::vector<std::array<Benchmark, 2>> benchmarks = {};  // base, head
  bool is_single_threaded = true;                         // Each of them could share a core.
  bool runs_side_by_side = false;  // Both versions run at once, and the scheduler gives each a core of its own.
};

// A benchmark and its calibration. If there's nothing to compare, head is unused.
struct Task {
  Benchmark base, head;
  const Arm* base_arm = nullptr;
  const Arm* head_arm = nullptr;
  std::int64_t iterations = 0;  // per batch; 0: the suite chooses
  std::int64_t batches = 1;
  std::int64_t parts = 1;  // processes per version in a pair (alignment_parts.h)
  double min_time_s = 0.06;
  double measured_s = 0;            // about how long a launch measures; 0 before calibration
  double prepared_s = 0;            // about how long it spends preparing data, if that's slow
  std::optional<double> seen = {};  // an exact metric's value during calibration
  Word<Pairing> pairing;
  NoSharingReason turns_for = NoSharingReason::nothing;  // why the versions can't share a core, if known
  // The layouts of base and head. If unset, each launch gets a random layout.
  std::optional<std::array<std::size_t, 2>> held_layouts;
  // Head's time divided by base's, if calibration launched both. It's too rough for a verdict.
  double pilot_ratio = 1;
  double operation_s = 0;  // how long one operation took during calibration; 0 if unknown
  Grouping grouping = Grouping::if_start_is_slow;
  bool is_plain = false;  // each launch is one unbroken run, judged by its mean (batch_length.h)
  // Google Benchmark's clock is the main thread's CPU time, but the benchmark is judged by real time instead. These are
  // base's and head's CPU times as fractions of their real times.
  std::optional<std::array<double, 2>> cpu_shares = {};
  // Calibration and plain runs check whether real time differs from CPU time. Calibration turns this off if the two
  // can't differ.
  bool compares_clocks = false;
  bool is_long = false;  // a plain run that lasts long enough to include rare costs
  // The benchmark's own files are known to be equal in both versions. If it reports another number of bytes or items,
  // the code under test has caused that, so its times aren't scaled.
  bool has_equal_files = false;
  // The survey's runs of base and head, if they can serve as the calibration. The versions' footprints own them.
  std::array<const Launch*, 2> surveyed = {};
  std::string judged_metric = {};  // If set, this metric is judged instead of the primary one.
  std::optional<EqualCalls> equal_calls = {};
  CallCost call_cost = {};
  std::size_t min_pairs =
      0;  // A quick program gets more than the usual first pairs, to show a cost in some of its runs.
  bool is_first_load = false;  // Only the first load after a server's start is measured.
  // It's set for plain pairs (plain_pair.h). Their processes also run the benchmarks that come before this one.
  std::shared_ptr<const SuiteOrder> order = {};
};

using Random = std::mt19937_64;

// Whether each launch needs only one core, so that other tasks can be measured at the same time.
bool fits_one_core(const Task& task);

// Chooses twins for single-threaded work, and lockstep for other work if both suites can take turns. Otherwise, the
// arms alternate.
Pairing best_pairing(const Task& task);
// Whether both arms support this pairing. Every arm supports alternating.
bool can_pair(const Task& task, Pairing pairing);

// Observes a process while it runs, for example to profile it.
class Tap {
 public:
  virtual ~Tap() = default;
  virtual Command instead_of(const Command& command) = 0;  // returns the command to run instead
  virtual void started() = 0;                              // called after the process has started
};

// Called while the launch's processes run.
using Meanwhile = std::function<void()>;

// The result of launching each version alone, to see whether they can share a core.
struct CoreSharingCheck {
  NoSharingReason why = NoSharingReason::nothing;
  std::vector<Launch> base = {}, head = {};  // one for each task; none if the version wasn't launched, or can't share
};

struct AllocationRound;  // allocation_round.h

using Deadline = std::chrono::steady_clock::time_point;

// Supplies a session's measurements: from real processes (process_launcher.h), from a simulation, or from a file.
class Launcher {
 public:
  virtual ~Launcher() = default;
  // Lists the benchmarks of the suite in the lane that these arguments choose.
  virtual Listing list(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) = 0;
  // Launches the base arm alone.
  virtual Launch alone(const Task& task, std::int64_t round, Random& random, const Meanwhile& meanwhile) = 0;
  // Launches both arms, and returns base and head.
  virtual std::array<Launch, 2> pair(const Task& task, std::int64_t round, Random& random,
                                     const Meanwhile& meanwhile) = 0;
  // Like alone() and pair(), but one launch measures all tasks, which have to belong to one group (groups.h).
  virtual std::vector<Launch> alone_together(std::span<const Task* const> tasks, Random& random);
  virtual std::vector<std::array<Launch, 2>> pair_together(std::span<const Task* const> tasks, Random& random,
                                                           const Meanwhile& meanwhile);
  // Like alone() or pair(), depending on the task, with a tap on each process. Throws Error(no_verdict) unless a
  // subclass supports it.
  virtual std::vector<Launch> watched(const Task& task, std::int64_t round, Random& random, std::array<Tap*, 2> taps);
  // Returns why counted() doesn't work here, and what would help; "" if it works.
  virtual std::string counting_obstacle() const;
  // Counts the instructions that `operations` operations execute in each arm, and returns base and head, or only base
  // if there's no head. A launch that takes longer than `limit_s` fails.
  virtual std::vector<CountedLaunch> counted(const Task& task, std::int64_t round, std::int64_t operations,
                                             Misses misses, double limit_s);
  // Launches both arms to count their allocations, and fills in the round's results. Returns false if this launcher
  // can't count them. Call it on one of untimed_places().
  virtual bool count_allocations(AllocationRound& /*round*/) { return false; }
  // All deadlines use this clock.
  virtual Deadline now() const { return Deadline::clock::now(); }
  // Returns false if no new measurements can be taken, as when they come from a file.
  virtual bool measures() const { return true; }
  // Returns one launcher per core. They can work at the same time.
  virtual std::vector<Launcher*> places() { return {this}; }
  // Returns per-core launchers for work that isn't timed, and therefore needn't reserve cores. The work runs at low
  // priority, if possible on unclaimed cores. The next call invalidates the launchers.
  virtual std::vector<Launcher*> untimed_places() { return places(); }
  // The session calls this periodically with its estimated remaining time, which is shown to other sessions that are
  // waiting for this machine.
  virtual void will_take(double /*seconds*/) {}
  // Reserves up to `most_cores` cores for as long as the result lives, so that several comparisons can share the
  // machine.
  virtual std::unique_ptr<const FileLock> claim_cores(std::size_t /*most_cores*/,
                                                      const std::function<void(const std::string&)>& say) {
    return claim_machine(say);
  }
  // Reserves the whole machine for as long as the result lives.
  virtual std::unique_ptr<const FileLock> claim_machine(const std::function<void(const std::string&)>& /*say*/) {
    return nullptr;
  }
  // Returns why the versions of these tasks, which belong to one group, can't share a core, even though their programs
  // load the shared-core clock. Called before the first pair if a suite measures by the wall clock.
  virtual NoSharingReason turns_for(std::span<const Task* const> /*tasks*/, Random& /*random*/) {
    return NoSharingReason::nothing;
  }
  // Like turns_for(), but it also returns the launches, so that calibration can reuse them.
  virtual CoreSharingCheck try_sharing(std::span<const Task* const> tasks, Random& random) {
    return {turns_for(tasks, random)};
  }
  // Whether a suite without a declaration accepts a number of iterations.
  virtual bool takes_iterations(const Arm& /*arm*/) { return false; }
  // Whether the versions of a long pair get long turns on a shared core (long_slices.h).
  virtual bool has_long_turns() const { return true; }
  // The core that measures single-threaded work.
  virtual int core() const { return 0; }
};

// These use the launcher's clock.
Deadline after(const Launcher& launcher, double seconds);
double seconds_until(const Launcher& launcher, Deadline deadline);
double seconds_since(const Launcher& launcher, Deadline start);

// Launches the base arm once, briefly, to choose the iterations and batches of all later launches of both arms. If a
// benchmark is slow to prepare its data, later launches may call it less often; a second launch then shows how long
// that takes. Returns the last launch; if it failed, the task has failed. If turns_for() gives a reason, the versions
// take turns from now on instead of sharing a core.
Launch calibrate(Task& task, const Effort& effort, Launcher& launcher, Random& random);

// Like calibrate(), but for several tasks of one group (groups.h), in one launch. Each benchmark that fails in that
// launch is retried alone.
std::vector<Launch> calibrate_together(std::span<Task* const> tasks, const Effort& effort, Launcher& launcher,
                                       Random& random);

// Returns the extra seconds that a launch takes, compared with the last calibration launch, if it measures for
// `measured_s`.
double longer_than_calibration_s(const Task& task, double measured_s);

// Like calibrate(), but launches the head arm, for a benchmark that fails in base.
Launch calibrate_head(Task task, const Effort& effort, Launcher& launcher, Random& random);

// Launches the base arm alone on the core.
Launch launch_alone(const Task& task, std::int64_t round, int core, Random& random, const Meanwhile& meanwhile = {},
                    Tap* tap = nullptr);

// Launches each arm alone, to see whether its times would be right if it shared the core with the other one.
CoreSharingCheck launch_each_alone(std::span<const Task* const> tasks, int core, Random& random);

// Launches both arms: simultaneously on one core (twin), taking turns after each batch (lockstep), or one after the
// other (alternate). Launches and taps are in the order base, head. Lockstep supports no taps.
std::array<Launch, 2> launch_pair(const Task& task, std::int64_t round, int core, Random& random,
                                  const Meanwhile& meanwhile = {}, std::array<Tap*, 2> taps = {});

// Like launch_alone() and launch_pair(), but for several benchmarks in one launch. The caller sets their rounds.
std::vector<Launch> launch_alone_together(std::span<const Task* const> tasks, int core, Random& random,
                                          const Meanwhile& meanwhile = {}, Tap* tap = nullptr);
std::vector<std::array<Launch, 2>> launch_pair_together(std::span<const Task* const> tasks, int core, Random& random,
                                                        const Meanwhile& meanwhile = {}, std::array<Tap*, 2> taps = {});

}  // namespace harness
