// Launches real processes on this machine.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/process/machine/machine.h"
#include "harness/process/machine/machine_queue.h"
#include "harness/support/error.h"

namespace harness {

class ProcessLauncher final : public Launcher {
 public:
  // With `gives_way`, single (unpaired) launches run at low priority. A per-core launcher queries suites through `all`,
  // the launcher for all cores, so that each suite is queried once.
  explicit ProcessLauncher(int core = measuring_core(), bool gives_way = false, ProcessLauncher* all = nullptr)
      : core_(core), gives_way_(gives_way), all_(all) {}

  // Caches the result per suite and lane, because listing starts a process, and a session lists builds several times.
  Listing list(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) override;
  Launch alone(const Task& task, std::int64_t round, Random& random, const Meanwhile& meanwhile) override;
  std::array<Launch, 2> pair(const Task& task, std::int64_t round, Random& random, const Meanwhile& meanwhile) override;
  std::vector<Launch> alone_together(std::span<const Task* const> tasks, Random& random) override;
  std::vector<std::array<Launch, 2>> pair_together(std::span<const Task* const> tasks, Random& random,
                                                   const Meanwhile& meanwhile) override;
  std::vector<Launch> watched(const Task& task, std::int64_t round, Random& random, std::array<Tap*, 2> taps) override;
  std::string counting_obstacle() const override;
  std::vector<CountedLaunch> counted(const Task& task, std::int64_t round, std::int64_t operations, Misses misses,
                                     double limit_s) override;
  bool count_allocations(AllocationRound& round) override;
  std::vector<Launcher*> places() override;
  std::vector<Launcher*> untimed_places() override;
  void will_take(double seconds) override;
  // Both also move this process off the measuring cores.
  std::unique_ptr<const FileLock> claim_cores(std::size_t most_cores,
                                              const std::function<void(const std::string&)>& say) override;
  std::unique_ptr<const FileLock> claim_machine(const std::function<void(const std::string&)>& say) override;
  NoSharingReason turns_for(std::span<const Task* const> tasks, Random& random) override {
    return try_sharing(tasks, random).why;
  }
  CoreSharingCheck try_sharing(std::span<const Task* const> tasks, Random& random) override;
  bool takes_iterations(const Arm& arm) override;
  bool has_long_turns() const override;
  int core() const override { return core_; }

 private:
  using SuiteKey = std::tuple<std::string, std::string, std::vector<std::string>,
                              std::vector<std::string>>;  // name, folder, command, lane
  void measure_on(const std::vector<int>& cores);

  int core_;
  bool gives_way_;
  ProcessLauncher* all_;
  std::optional<bool> has_right_clock_;                   // checked on first use
  std::vector<std::unique_ptr<ProcessLauncher>> places_;  // one per core, if there are several
  std::vector<std::unique_ptr<ProcessLauncher>> untimed_places_;
  std::weak_ptr<MachineClaim> claim_;
  std::map<SuiteKey, Listing> listings_;
  std::mutex query_mutex_;  // several cores may query at once
  std::map<SuiteKey, bool> take_iterations_;
  std::map<SuiteKey, Error> listing_errors_;  // so that a hanging suite is waited for only once
};

}  // namespace harness
