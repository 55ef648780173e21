#include "harness/pairing/shuffled_launcher.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/pairing/groups.h"

namespace harness {
namespace {

// A process has only one layout, which is taken from the group's first task.
std::vector<const Task*> with_first_task(const Task& first, std::span<const Task* const> tasks) {
  std::vector<const Task*> all(tasks.begin(), tasks.end());
  all[0] = &first;
  return all;
}

// Runs the tasks that were dealt the same layout in one pair of processes.
std::vector<std::array<Launch, 2>> pair_by_layout(Launcher& processes, const std::vector<Task>& dealt, Random& random,
                                                  const Meanwhile& meanwhile) {
  std::map<decltype(Task::held_layouts), std::vector<const Task*>> groups;
  for (const Task& task : dealt) groups[task.held_layouts].push_back(&task);
  std::vector<std::array<Launch, 2>> pairs(dealt.size());
  for (const auto& [layouts, group] : groups) {
    auto measured = processes.pair_together(group, random, meanwhile);
    for (std::size_t i = 0; i < group.size(); ++i) pairs[std::size_t(group[i] - dealt.data())] = std::move(measured[i]);
  }
  return pairs;
}

}  // namespace

// A launcher for one core. It gets its layouts from the parent's deck.
class ShuffledLauncher::CoreLauncher final : public Launcher {
 public:
  CoreLauncher(ShuffledLauncher& all, Launcher& processes) : all_(all), processes_(processes) {}

  Listing list(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) override {
    return processes_.list(suite, lane_arguments);
  }
  Launch alone(const Task& task, std::int64_t round, Random& random, const Meanwhile& meanwhile) override {
    return processes_.alone(all_.dealt(task, random), round, random, meanwhile);
  }
  std::array<Launch, 2> pair(const Task& task, std::int64_t round, Random& random,
                             const Meanwhile& meanwhile) override {
    return all_.pair_on(processes_, task, round, random, meanwhile);
  }
  std::vector<Launch> alone_together(std::span<const Task* const> tasks, Random& random) override {
    return all_.alone_together_on(processes_, tasks, random);
  }
  std::vector<std::array<Launch, 2>> pair_together(std::span<const Task* const> tasks, Random& random,
                                                   const Meanwhile& meanwhile) override {
    return all_.pair_together_on(processes_, tasks, random, meanwhile);
  }
  bool takes_iterations(const Arm& arm) override { return processes_.takes_iterations(arm); }
  int core() const override { return processes_.core(); }

 private:
  ShuffledLauncher& all_;
  Launcher& processes_;
};

ShuffledLauncher::ShuffledLauncher() = default;
ShuffledLauncher::~ShuffledLauncher() = default;

std::vector<Launcher*> ShuffledLauncher::places() {
  const std::vector<Launcher*> cores = processes_.places();
  if (cores.size() == 1) return {this};
  places_.clear();
  std::vector<Launcher*> places;
  for (Launcher* core : cores) {
    places_.push_back(std::make_unique<CoreLauncher>(*this, *core));
    places.push_back(places_.back().get());
  }
  return places;
}

std::vector<Launch> ShuffledLauncher::alone_together(std::span<const Task* const> tasks, Random& random) {
  return alone_together_on(processes_, tasks, random);
}

std::vector<std::array<Launch, 2>> ShuffledLauncher::pair_together(std::span<const Task* const> tasks, Random& random,
                                                                   const Meanwhile& meanwhile) {
  return pair_together_on(processes_, tasks, random, meanwhile);
}

std::vector<Launch> ShuffledLauncher::alone_together_on(Launcher& processes, std::span<const Task* const> tasks,
                                                        Random& random) {
  std::unique_lock lock(deck_mutex_);
  const Task first = deck_.dealt_together(tasks);
  lock.unlock();
  return processes.alone_together(with_first_task(first, tasks), random);
}

std::array<Launch, 2> ShuffledLauncher::pair_on(Launcher& processes, const Task& task, std::int64_t round,
                                                Random& random, const Meanwhile& meanwhile) {
  const std::vector<Task> parts = dealt_in_parts(std::array{&task});
  std::size_t next = 0;
  return pair_in_parts(task, [&] { return processes.pair(parts[next++], round, random, meanwhile); });
}

std::vector<std::array<Launch, 2>> ShuffledLauncher::pair_together_on(Launcher& processes,
                                                                      std::span<const Task* const> tasks,
                                                                      Random& random, const Meanwhile& meanwhile) {
  // Some benchmarks of a sweep have had more pairs than others, so no single layout is the next one for all. If starts
  // are cheap, each gets its own next one, and its first four pairs cover all alignments.
  if (tasks[0]->grouping == Grouping::always && tasks[0]->is_plain && tasks[0]->parts == 1 &&
      start_s(*tasks[0]) < slow_start_s) {
    std::vector<Task> all;
    all.reserve(tasks.size());
    for (const Task* task : tasks) all.push_back(dealt(*task, random));
    return pair_by_layout(processes, all, random, meanwhile);
  }
  const auto has_failed = [](const std::array<Launch, 2>& pair) {
    return !pair[0].failure.empty() || !pair[1].failure.empty();
  };
  std::vector<std::vector<std::array<Launch, 2>>> parts;
  for (const Task& first : dealt_in_parts(tasks)) {
    parts.push_back(processes.pair_together(with_first_task(first, tasks), random, meanwhile));
    if (std::ranges::all_of(parts.back(), has_failed)) break;  // a timeout, for example, would recur
  }
  std::vector<std::array<Launch, 2>> pairs;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    std::size_t next = 0;
    pairs.push_back(pair_in_parts(*tasks[0], [&] { return std::move(parts[next++][i]); }));
  }
  return pairs;
}

}  // namespace harness
