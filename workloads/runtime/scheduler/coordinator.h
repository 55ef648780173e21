// Schedules agents on a few threads. To the coordinator, an agent is a Receiver, with an ID, a mailbox and receive().
// An agent runs on one thread at a time, and agents share nothing but messages. By default, the thread that calls run()
// is a worker, so a single worker needs no extra thread.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "workloads/runtime/scheduler/run_queue.h"
#include "workloads/runtime/scheduler/traffic.h"

namespace workloads::swarm {

class Coordinator;
class Placement;  // See placement.h.

class Receiver : private Scheduled {
 public:
  virtual ~Receiver() = default;
  // Handles one message. It may send any number of messages, including this one.
  virtual void receive(MessageHeader& message, Coordinator& coordinator) = 0;
  AgentId id() const { return id_; }

 protected:
  // Returns the linked list of messages that were never received. It's for destructors, after the workers have stopped.
  MessageHeader* unread() { return mailbox.drain(); }

 private:
  friend class Coordinator;
  AgentId id_ = 0;
};

// Whether the caller of run() acts as one of the workers, or only waits for them.
enum class Caller { works, waits };

class Coordinator {
 public:
  // `workers` must be at least 1, and includes the caller of run() if it works. The optional `clock` measures how long
  // the workers wait.
  explicit Coordinator(int workers, RunQueues::Clock clock = nullptr, Caller caller = Caller::works);
  ~Coordinator();
  Coordinator(const Coordinator&) = delete;

  // The low 20 bits of an ID are the agent's slot index, or "place". Code that reuses a slot for successive agents
  // distinguishes them by the high bits (spawner.h).
  static constexpr AgentId most_agents = 1 << 20;
  static constexpr std::size_t place_of(AgentId id) { return id % most_agents; }

  // Adds an agent, up to `most_agents`, and returns its ID: 0, 1, 2 ... No messages may be in flight. Add agents that
  // communicate with each other consecutively, because neighbours share a worker and its cache.
  AgentId add(std::unique_ptr<Receiver> agent);
  // Posts a message to the slot of message.to, or returns false if there is no such slot. Thread-safe.
  bool send(MessageHeader& message);
  // Posts a message to `agent`, and calls count(is_exclusive) before it can be received. `is_exclusive` means that the
  // agent was idle, so that neither its turn nor another such call can run meanwhile.
  template <class Count>
  void send(Receiver& agent, MessageHeader& message, Count count) {
    traffic_.sent();
    const bool was_idle = agent.mailbox.post_if_idle(message);
    count(was_idle);
    if (was_idle || agent.mailbox.post(message)) wake(agent);
  }
  // Runs until every message has been received, including those sent meanwhile. After interrupt(), a waiting caller
  // returns at once, and a working caller as soon as it's idle.
  void run();
  void interrupt();
  // Stops the threads after their current turns. No agent runs afterwards.
  void stop();

  // hold() keeps run() from returning until release(), e.g. while an agent waits for a timer. Call both during the
  // agent's turn.
  void hold() { traffic_.sent(); }
  void release() { traffic_.received(here(), 1); }
  // Returns the index of the calling worker, or the number of workers if the caller isn't one.
  std::size_t here() const { return traffic_.worker_or(workers_); }
  // Returns the home worker of the agent in a slot.
  std::size_t home_of(std::size_t place) const { return std::size_t(place * homes_ >> 32); }
  // Abandons a worker's thread that is stuck in `agent`'s receive(). A new thread finishes the turn, in which
  // `received` messages were handled and `rest` remains. The caller of run() can't be replaced. An agent that the old
  // thread is scheduling at this moment may have to wait for the next message to any agent.
  void replace(std::size_t worker, Receiver& agent, MessageHeader* rest, std::size_t received);

  // Returns how many agents are queued for a worker.
  std::size_t queued(std::size_t worker) const {
    return queues_.size(worker) + (handed_over_.load(std::memory_order_relaxed) != nullptr);
  }
  // Returns the total time that the workers have waited for agents, measured with `clock` (RunQueues::waited).
  std::uint64_t waited() const { return queues_.waited(); }

 private:
  void wake(Receiver& agent);
  void schedule(Receiver& agent);
  void review_placement(std::size_t worker);
  void work(Receiver& agent, MessageHeader* first, std::size_t received, std::size_t worker);
  void work(Scheduled& scheduled, std::size_t worker);
  template <class Done>
  Scheduled* next(std::size_t worker, Done done);
  void announce_if_over(std::size_t worker);
  void help(std::size_t worker);
  void wait();

  std::vector<std::unique_ptr<Receiver>> agents_;
  std::size_t workers_;
  std::uint64_t homes_ = 0;  // Workers per agent, times 2^32.
  RunQueues queues_;
  Traffic traffic_;
  std::unique_ptr<Placement> placement_;  // A single worker has none.
  // With a single worker there is no work stealing, so the worker keeps the next agent here instead of locking its
  // queue twice. Only the worker's original thread ever sets this, because after replace(), that thread may still be in
  // the middle of setting it.
  std::atomic<Receiver*> handed_over_{nullptr};
  std::atomic<bool> hands_over_{workers_ == 1};
  std::atomic<bool> stop_{false};
  const Caller caller_;
  std::mutex over_mutex_;
  std::condition_variable over_;  // Signals completion to waiting callers, and thread exits to stop().
  std::atomic<int> waiting_{0};   // The number of waiting callers.
  std::atomic<bool> is_interrupted_{false};
  std::size_t left_ = 0;              // The number of `helpers_` that have exited.
  std::vector<std::thread> helpers_;  // The worker threads, except the caller of run().
};

}  // namespace workloads::swarm
