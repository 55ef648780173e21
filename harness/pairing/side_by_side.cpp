#include "harness/pairing/side_by_side.h"

#include <sched.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <span>
#include <string>

#include "harness/process/clocks/shared_core.h"
#include "harness/process/machine/process_tree.h"
#include "harness/process/supervised_run.h"

namespace harness {
namespace {

// That's as long as a turn of a long pair, in which filling the caches again hardly counts.
constexpr std::chrono::milliseconds time_on_one_core(40);

// Keeps a thread on one core while this object lives, unless the thread has chosen cores that don't include it.
class MoveToCore {
 public:
  MoveToCore(int thread, int core) : thread_(thread) {
    cpu_set_t only = {};
    CPU_SET(std::size_t(core), &only);
    has_moved_ = sched_getaffinity(thread, sizeof allowed_, &allowed_) == 0 &&
                 CPU_ISSET(std::size_t(core), &allowed_) && sched_setaffinity(thread, sizeof only, &only) == 0;
  }
  MoveToCore(const MoveToCore&) = delete;
  MoveToCore& operator=(const MoveToCore&) = delete;
  ~MoveToCore() {
    if (has_moved_) sched_setaffinity(thread_, sizeof allowed_, &allowed_);
  }

 private:
  const int thread_;
  cpu_set_t allowed_ = {};
  bool has_moved_ = false;
};

// The threads get all their processors back at once, so that a program which counts them finds the usual number, except
// in those microseconds. The scheduler leaves a busy thread where it is.
void swap_cores(int first_process, int second_process) {
  const std::optional<RunningThread> first = only_running_thread(first_process),
                                     second = only_running_thread(second_process);
  if (!first || !second || first->core == second->core) return;
  const MoveToCore first_move(first->id, second->core), second_move(second->id, first->core);
}

}  // namespace

std::vector<Outcome> run_side_by_side(const std::array<Command, 2>& commands, const std::array<Limits, 2>& limits,
                                      const std::function<void()>& started) {
  const auto supervise = [&](std::span<const int> running) -> std::string {
    if (std::ranges::any_of(commands, has_reported_several_threads)) return "other threads did a part of the work";
    if (running.size() == 2) swap_cores(running[0], running[1]);
    return "";
  };
  return run_supervised({commands[0], commands[1]}, {limits[0], limits[1]}, started, {time_on_one_core, supervise});
}

}  // namespace harness
