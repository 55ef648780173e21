// Launches processes with a different code layout each time (layout_deck.h).
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "harness/pairing/alignment_parts.h"
#include "harness/pairing/layout_deck.h"
#include "harness/pairing/process_launcher.h"

namespace harness {

class ShuffledLauncher final : public Launcher {
 public:
  ShuffledLauncher();
  ~ShuffledLauncher() override;
  Listing list(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) override {
    return processes_.list(suite, lane_arguments);
  }
  Launch alone(const Task& task, std::int64_t round, Random& random, const Meanwhile& meanwhile) override {
    return processes_.alone(dealt(task, random), round, random, meanwhile);
  }
  std::array<Launch, 2> pair(const Task& task, std::int64_t round, Random& random,
                             const Meanwhile& meanwhile) override {
    return pair_on(processes_, task, round, random, meanwhile);
  }
  std::vector<Launch> alone_together(std::span<const Task* const> tasks, Random& random) override;
  std::vector<std::array<Launch, 2>> pair_together(std::span<const Task* const> tasks, Random& random,
                                                   const Meanwhile& meanwhile) override;
  std::vector<Launch> watched(const Task& task, std::int64_t round, Random& random, std::array<Tap*, 2> taps) override {
    return processes_.watched(dealt(whole(task), random), round, random, taps);
  }
  std::string counting_obstacle() const override { return processes_.counting_obstacle(); }
  // Counts don't depend on the code layout.
  std::vector<CountedLaunch> counted(const Task& task, std::int64_t round, std::int64_t operations, Misses misses,
                                     double limit_s) override {
    return processes_.counted(task, round, operations, misses, limit_s);
  }
  std::vector<Launcher*> places() override;
  std::vector<Launcher*> untimed_places() override { return processes_.untimed_places(); }  // layout changes only times
  void will_take(double seconds) override { processes_.will_take(seconds); }
  std::unique_ptr<const FileLock> claim_cores(std::size_t most_cores,
                                              const std::function<void(const std::string&)>& say) override {
    deck_ = {};  // for the arms of a new session
    return processes_.claim_cores(most_cores, say);
  }
  std::unique_ptr<const FileLock> claim_machine(const std::function<void(const std::string&)>& say) override {
    deck_ = {};  // for the arms of a new session
    return processes_.claim_machine(say);
  }
  NoSharingReason turns_for(std::span<const Task* const> tasks, Random& random) override {
    return processes_.turns_for(tasks, random);
  }
  CoreSharingCheck try_sharing(std::span<const Task* const> tasks, Random& random) override {
    return processes_.try_sharing(tasks, random);
  }
  bool takes_iterations(const Arm& arm) override { return processes_.takes_iterations(arm); }
  bool has_long_turns() const override { return processes_.has_long_turns(); }
  int core() const override { return processes_.core(); }

 private:
  class CoreLauncher;
  // Each part of a pair has layouts of its own.
  std::array<Launch, 2> pair_on(Launcher& processes, const Task& task, std::int64_t round, Random& random,
                                const Meanwhile& meanwhile);
  std::vector<std::array<Launch, 2>> pair_together_on(Launcher& processes, std::span<const Task* const> tasks,
                                                      Random& random, const Meanwhile& meanwhile);
  std::vector<Launch> alone_together_on(Launcher& processes, std::span<const Task* const> tasks, Random& random);
  std::vector<Task> dealt_in_parts(std::span<const Task* const> tasks) {
    const std::lock_guard lock(deck_mutex_);
    return deck_.dealt_in_parts(tasks);
  }
  Task dealt(const Task& task, Random& random) {
    const std::lock_guard lock(deck_mutex_);
    return deck_.dealt(task, random);
  }

  ProcessLauncher processes_;
  std::mutex deck_mutex_;  // all cores deal from one deck
  LayoutDeck deck_;
  std::vector<std::unique_ptr<CoreLauncher>> places_;
};

}  // namespace harness
