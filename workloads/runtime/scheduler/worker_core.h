// Keeps a worker that begins to work off the cores of the other workers.
//
// Linux doesn't always look for an idle core, and finds none while the thread that wakes the workers still runs. It
// then queues one worker behind another for milliseconds, although a core is idle. That halves a burst's speed on two
// cores.
#pragma once

#include <atomic>

#ifdef __linux__
#include <sched.h>
#include <sys/types.h>
#endif

namespace workloads::swarm {

// A set of the machine's cores. It's always empty in WebAssembly, because the engine places the threads.
struct CoreSet {
#ifdef __linux__
  cpu_set_t cores{};
#endif
};

// Each worker has one. A lock has to order the calls that concern its sleep.
class WorkerCore {
 public:
  static constexpr int unknown = -1;

  // The worker itself calls these four. After leave_sleep(), it stays where it is, but may use all of its cores again.
  void note_core();
  void enter_sleep();
  void leave_sleep();
  void move_away_from(const CoreSet& busy);

  // Returns the core that the worker was last seen on, or `unknown` until it has left its sleep.
  int core() const { return core_.load(std::memory_order_relaxed); }
  void add_core_to(CoreSet& set) const;
  // Whether the worker hasn't left its sleep, and hasn't been told to avoid any cores yet.
  bool can_be_steered() const { return is_in_sleep_ && !is_steered_; }
  // Makes the worker wake up on none of these cores, unless it has no other.
  void steer_away_from(const CoreSet& busy);

 private:
  std::atomic<int> core_{unknown};
  bool is_in_sleep_ = false, is_steered_ = false;
#ifdef __linux__
  pid_t thread_ = 0;
  cpu_set_t allowed_{};
#endif
};

}  // namespace workloads::swarm
