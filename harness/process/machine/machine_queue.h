// A queue that assigns the machine's cores to the processes that measure. Comparisons can share the machine, because
// both versions of a benchmark share a core and are disturbed equally. A run for the history needs the whole machine,
// because its times are compared with times from other days.
//
// Each process that measures or waits has a file in one folder, numbered in order of arrival. The process holds a lock
// on that file, which the kernel releases however the process ends; unlocked files are ignored. Containers see each
// other if they share the folder (SWARMPERF_LOCK).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/process/machine/file_lock.h"

namespace harness {

// An entry of the queue.
struct MachineUser {
  std::int64_t number = 0;
  std::int64_t process = 0;
  std::string command = {};  // such as "gate"
  std::string folder = {};
  bool alone = false;              // whether it needs the whole machine
  std::vector<int> cores = {};     // the cores that it measures on; empty while it waits
  std::int64_t until_s = 0;        // its expected end in Unix time; 0 if unknown
  std::vector<int> siblings = {};  // the other hardware threads of its cores
};

// Returns up to `max_cores` of `cores` for `queue[self]`, or none if it has to wait. No user can jump the queue, and a
// user with several cores gives some back as soon as others need them.
std::vector<int> granted_cores(std::span<const MachineUser> queue, std::size_t self, std::span<const int> cores,
                               std::size_t max_cores);

// Returns the `cores` that aren't being used for measuring. The siblings of measuring cores are left out, too, unless
// nothing else remains.
std::vector<int> unclaimed(std::span<const MachineUser> queue, std::vector<int> cores);

// Chooses cores for work that isn't timed, and so doesn't queue: the `measuring` cores that nobody has claimed, or else
// one other core of the `allowed` ones. If all are claimed, the work has to share the measuring cores.
std::vector<int> cores_for_untimed(std::span<const MachineUser> queue, const std::vector<int>& measuring,
                                   const std::vector<int>& allowed);

// Describes a user, such as "the gate in ~/parser (process 4711), about 2 min left".
std::string user_text(const MachineUser& user, std::int64_t now_s);

// Describes which user `queue[self]` waits for, for how long, and how many others are ahead of it.
std::string waiting_text(std::span<const MachineUser> queue, std::size_t self, std::int64_t now_s);
// Returns waiting_text() and adds the named process to `announced`. If that process was already announced, returns ""
// unless a minute has passed since `last_message_s`, which is the time of the last message or the start of the wait.
std::string waiting_news(std::span<const MachineUser> queue, std::size_t self, std::int64_t now_s,
                         std::set<std::int64_t>& announced, std::int64_t& last_message_s);

// Returns all users that measure or wait, in order.
std::vector<MachineUser> machine_users();

// Holds a position in the queue until it's destroyed.
class MachineClaim final : public FileLock {
 public:
  using Say = std::function<void(const std::string&)>;
  // The constructor waits until the machine, or one core of it, is free. It reports through `say` which user it waits
  // for, or that nothing is locked because the folder is unusable. Throws Error when interrupted.
  static constexpr std::size_t whole_machine = 0;
  MachineClaim(std::size_t most_cores, const Say& say);
  ~MachineClaim() override;

  // Returns the cores to measure on now. They can change from one call to the next.
  const std::vector<int>& cores();
  // Publishes the expected remaining time to waiting users.
  void will_take(double seconds);

 private:
  void wait(const Say& say);
  void write() const;

  MachineUser self_;
  std::size_t most_cores_;
  int file_ = -1;                                    // -1 if nothing is locked
  std::chrono::steady_clock::time_point told_ = {};  // when will_take() last published an estimate
};

}  // namespace harness
