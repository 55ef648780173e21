// A thread pool for blocking calls, such as file I/O or a slow library (Context::elsewhere). On a worker, such a call
// would stall all of its agents. A thread is created when none is idle, up to SystemOptions::helpers; further calls are
// queued. A thread exits after it has been idle for a while.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {

class BlockingPool : public Service {
 public:
  explicit BlockingPool(Core& core) : core_(core), desk_(std::make_shared<Desk>()) {}
  ~BlockingPool() override { stop(); }
  // Waits for running calls. In case one hangs, it waits at most five seconds, or SystemOptions::turn_limit if that is
  // shorter. If turn_limit is 0, it waits indefinitely. Queued calls never start.
  void stop() override;

  // Sends Done with this ticket to the agent, once `call` has returned and been destroyed.
  void run(std::function<void()> call, Address agent, std::uint64_t ticket);
  // Removes a call from the queue. Returns false if it has already started.
  bool withdraw(Address agent, std::uint64_t ticket);

  // The message that reports the end of a call.
  struct Done : TicketMessage {
    using TicketMessage::TicketMessage;
    std::exception_ptr failure;  // The exception that the call threw, if any.
  };

 private:
  struct Call {
    std::function<void()> function;
    Address agent = nobody;
    std::uint64_t ticket = 0;
  };
  // The work queue. It's shared, so that it stays valid for a thread that hangs.
  struct Desk {
    std::mutex mutex;  // Guards the members below.
    std::condition_variable changed, left;
    std::deque<Call> calls;
    std::size_t threads = 0, idle = 0;
    bool ends = false;
  };
  static void work(Core& core, const std::shared_ptr<Desk>& queue);

  Core& core_;
  const std::shared_ptr<Desk> desk_;
};

}  // namespace workloads::agents
