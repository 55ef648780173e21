// The loop that times benchmarks without a comparison of versions. Each round first runs jobs on all cores, and then
// gives the machine to one job at a time. A subclass is a schedule, which decides what each round measures:
// solo_timing.cpp stops when a time is precise enough, and target_timing.cpp when a target is decided.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "harness/pairing/deferred.h"
#include "harness/record/round_plan.h"
#include "harness/record/solo_timing.h"

namespace harness {

struct JobLaunch {
  std::size_t task;  // a position in the list of tasks
  Launch launch;
  bool is_calibration = false;  // only measured how long an operation takes; its values don't count
};

// Whether a calibration can count as a launch. A calibration is shorter, which only matters for metrics of a whole
// process, such as a 99th percentile.
bool can_count_as_launch(const Launch& calibration);

class RoundLoop {
 public:
  RoundLoop(Tools& tools, Random& random, double limit_s) : tools_(tools), random_(random), limit_s_(limit_s) {}
  virtual ~RoundLoop() = default;

  // Takes all rounds, stores their launches, and returns the benchmarks that failed or were skipped.
  std::vector<BenchmarkFailure> run();

 protected:
  // Chooses what the next round measures. Returns false if there's nothing left.
  virtual bool choose_round() = 0;
  // Returns the round's jobs for all cores or, once those have ended, its quiet jobs.
  virtual std::vector<RoundJob> jobs(bool are_quiet) = 0;
  // These two run in one thread per core, unless the job is quiet.
  virtual bool may_begin_job() const { return true; }
  virtual std::vector<JobLaunch> launch(const RoundJob& job, Launcher& launcher, Random& random,
                                        const Meanwhile& meanwhile) = 0;
  // Takes the results of a job, and returns the launches to store.
  virtual std::vector<Launch> record(const RoundJob& job, std::vector<JobLaunch> results) = 0;

  // Gives the task the next position. It has to stay at its address.
  void track(TimedTask& task) { tallies_.push_back({&task}); }
  // Returns false if the launch failed, or if it was set aside because of a collision or a disturbance.
  bool accept(std::size_t task, Launch& launch, const RoundJob& job);
  // Counts an accepted launch towards the task's value.
  void count(std::size_t task, const Launch& launch);
  bool has_failed(std::size_t task) const { return tallies_[task].has_failed; }
  void store(std::int64_t session, std::vector<Launch> launches);
  // Returns "3 benchmarks". Like the summary, it counts names, whatever their platforms.
  std::string benchmarks_text(std::span<const std::size_t> tasks) const;
  double elapsed_s() const { return seconds_since(tools_.launcher, start_); }
  bool is_in_time() const { return limit_s_ == 0 || elapsed_s() <= limit_s_; }

  Tools& tools_;
  Random& random_;
  const double limit_s_;  // 0: no limit
  std::vector<Launcher*> cores_ = tools_.launcher.places();
  Deferred pending_write_;
  double left_s_ = std::numeric_limits<double>::infinity();  // the schedule's forecast, for the listener
  double concurrent_s_ = 0, quiet_s_ = 0;                    // the two parts of the last round
  // A disturbed launch is repeated within these limits. There's a warning if a benchmark keeps a larger share of
  // disturbed launches than the tolerated one.
  std::int64_t repeats_per_task_ = 1, repeats_left_ = std::numeric_limits<std::int64_t>::max();
  double tolerated_disturbed_share_ = 0;

 private:
  struct Tally {
    TimedTask* task;
    std::int64_t repeats = 0, disturbed = 0;
    bool has_failed = false;
  };

  void take_round();
  std::vector<JobLaunch> run_job(const RoundJob& job, Launcher& launcher, Random& random, const Meanwhile& meanwhile);
  void finish_job(const RoundJob& job, std::vector<JobLaunch> results);
  void show(const RoundJob& job);
  void report_disturbances();

  const Deadline start_ = tools_.launcher.now();
  std::vector<Tally> tallies_;
  std::vector<BenchmarkFailure> failures_;
};

}  // namespace harness
