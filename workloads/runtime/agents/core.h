// The internals of System: the slots in which agents run (agent_slot.h), and the services that they share.
#pragma once

#include <pthread.h>

#include <deque>
#include <map>
#include <mutex>
#include <set>
#include <unordered_map>
#include <vector>

#include "workloads/runtime/agents/alarms.h"
#include "workloads/runtime/agents/hang_detector.h"
#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/scheduler/coordinator.h"
#include "workloads/runtime/scheduler/spin_lock.h"

namespace workloads::agents {

// Writes a line to standard error, for problems that can't be reported to a caller.
void print_warning(const std::string& text);
std::string format_duration(Duration time);
// Returns the message of an exception of any type, or "" for a null pointer.
std::string exception_message(const std::exception_ptr& exception);

struct AgentSpec;
class AgentSlot;

// Background threads that complete operations for agents. A service is created when an agent first needs it. stop() is
// called before the agents are destroyed, and the destructor afterwards.
class Service {
 public:
  virtual ~Service() = default;
  virtual void stop() = 0;
};

// Delivers messages to agents in other processes, whose addresses are outside this process's slots (remote/remote.h).
class Carrier : public Service {
 public:
  // Throws if a message of the kind `message` can't be sent. A question goes back to its sender instead.
  virtual void carry(std::unique_ptr<TicketMessage> message) = 0;
  // Called when a local agent has ended.
  virtual void left(Address) {}
  // Returns false for an address that has been evicted.
  virtual bool knows(Address) const { return true; }
};

// Measures how long a message waits before it's handled.
class Probe : public swarm::Receiver {
 public:
  // Sends the probe message, unless it's still in flight. Only one thread may call this.
  void send(swarm::Coordinator& coordinator);
  void receive(swarm::MessageHeader& message, swarm::Coordinator&) override;
  // Returns the latency of the last message, or of the one in flight if that is already higher.
  std::uint64_t latency_ns() const;

 private:
  swarm::MessageHeader message_;
  std::atomic<std::uint64_t> sent_ns_{0}, latency_ns_{0};
};

class Core {
 public:
  explicit Core(SystemOptions options);
  ~Core() { close(); }
  Core(const Core&) = delete;

  // Delivers a message. If the recipient doesn't exist or its mailbox is full, a question is returned to its sender.
  // Returns false if the mailbox was full. Thread-safe.
  bool send(std::unique_ptr<TicketMessage> message);
  // Returns false if the agent is local, and its mailbox is full.
  bool has_room(Address agent) const;
  // Like send(), but ignores the mailbox limit.
  void deliver(std::unique_ptr<TicketMessage> message);
  // Returns an unanswered message to its sender if the sender is waiting for it, and otherwise drops the message.
  void give_back(std::unique_ptr<TicketMessage> question, Kind why = Kind::returned);
  // Resumes an agent that waits for this ticket.
  void wake(Address agent, std::uint64_t ticket) {
    send(std::make_unique<TicketMessage>(Kind::answer, nobody, agent, ticket));
  }
  // Throws TooManyAgents. `home` is the preferred worker. The agent is dismissed when `parent` ends, if it has one.
  Address spawn(const SpawnOptions& options, std::shared_ptr<Behaviour> behaviour, std::size_t home,
                Address parent = nobody);
  // Spawns an internal agent of the runtime, whose end isn't reported.
  Address spawn_own(std::shared_ptr<Behaviour> behaviour);
  bool lives(Address agent) const;
  // Like lives(), but also returns true for a remote agent whose address is still known.
  bool may_hear(Address agent) const;
  // Returns the calling worker, or picks one if the caller isn't a worker.
  std::size_t home_here();
  void run() { coordinator_.run(); }
  void stop() { coordinator_.interrupt(); }
  std::size_t agents() const;
  bool caller_works() const { return plan_.caller_works; }
  const SystemOptions& plan() const { return plan_; }
  // Returns the single instance of a service, and creates it on first use.
  template <class Kind>
  std::shared_ptr<Kind> service() {
    const std::lock_guard lock(services_mutex_);
    for (const std::shared_ptr<Service>& existing : services_) {
      if (auto found = std::dynamic_pointer_cast<Kind>(existing)) return found;
    }
    auto created = std::make_shared<Kind>(*this);
    services_.push_back(created);
    return created;
  }
  // Installs the carrier, which must happen before any remote address is used. Returns false if there already is one.
  bool carry_by(const std::shared_ptr<Carrier>& carrier);
  // Returns the first slot index that local agents don't use.
  std::size_t places() const { return seats_.size() + 1; }
  double memory_share() const { return quotas_.used_share(); }
  std::uint64_t latency_ns() const { return probe_->latency_ns(); }
  std::uint64_t failures() const { return failures_.load(std::memory_order_relaxed); }
  // Returns the number of agents that failed or hung, and weren't restarted.
  std::size_t failed() const { return failed_.load(std::memory_order_relaxed); }
  // last_failures() returns the most recent failures and hangs, oldest first.
  struct Failure {
    AgentExit ended;
    std::uint64_t at_ns = 0;
  };
  std::vector<Failure> last_failures() const;
  // named() returns totals for each agent name, and omits unnamed agents.
  struct Named {
    std::size_t agents = 0;
    std::uint64_t unread_messages = 0;
  };
  std::map<std::string, Named> named() const;
  // load() returns, for each worker, how many agents are queued and how often it has resumed an agent.
  struct Load {
    std::size_t waiting = 0;
    std::uint64_t wakeups = 0;
  };
  std::vector<Load> load() const;
  // Ends all agents. Further calls do nothing.
  void close();
  // Returns the number of hung threads, which can't be stopped.
  std::size_t lost_threads() const { return lost_threads_; }
  void lose_threads(std::size_t count) { lost_threads_ += count; }

  swarm::Coordinator& coordinator() { return coordinator_; }
  Alarms& alarms() { return *alarms_; }
  Quotas& quotas() { return quotas_; }

  // The remaining public members are for AgentSlot. Running holds the state of one worker. `turn` is odd while the
  // worker runs an agent; if the watchdog has seen that turn, both compare-and-swap it, to agree on whether the agent
  // returned in time.
  struct alignas(64) Running {
    // Returns false if the watchdog has abandoned the thread. Most turns need no locked instruction: if this misses
    // `watched_turn`, the watchdog sees `returned_turn` at its next poll, and it never abandons a turn before that.
    bool end_turn(std::uint64_t number) {
      returned_turn.store(number, std::memory_order_relaxed);
      std::atomic_signal_fence(std::memory_order_seq_cst);
      if (watched_turn.load(std::memory_order_relaxed) >= number) [[unlikely]]
        return turn.compare_exchange_strong(number, number + 1);
      turn.store(number + 1, std::memory_order_release);
      return true;
    }
    std::atomic<std::uint64_t> turn{0}, watched_turn{0}, returned_turn{0};
    AgentSlot* seat = nullptr;
    std::atomic<pthread_t> thread{};
    HangDetector watch;
  };
  Running& running_here() { return running_[coordinator_.here()]; }
  // Reports an agent's exit or restart to SystemOptions::on_end. Without that callback, prints hangs and permanent
  // failures.
  void tell(const AgentExit& ended, const SpawnOptions& options);
  void vacate(AgentSlot& slot);
  void dismiss_children(Address parent);

 private:
  Address settle(const SpawnOptions& options, std::shared_ptr<Behaviour>&& behaviour, std::size_t home, Address parent,
                 bool is_internal);
  void post_counted(AgentSlot& slot, TicketMessage& message);
  void dismiss(const std::vector<Address>& agents);
  void warn_of_unread_messages() const;
  void watch();

  const SystemOptions plan_;
  Quotas quotas_;
  swarm::Coordinator coordinator_;
  std::vector<Running> running_;  // Indexed by worker.
  std::vector<AgentSlot*> seats_;
  Probe* probe_ = nullptr;
  std::atomic<std::uint64_t> failures_{0};
  std::atomic<std::size_t> failed_{0};
  std::mutex services_mutex_;
  std::vector<std::shared_ptr<Service>> services_;
  std::atomic<Carrier*> carrier_{nullptr};      // Owned by services_.
  mutable swarm::SpinLock mutex_;               // Guards the members below.
  std::vector<std::deque<AgentSlot*>> vacant_;  // Free slots, indexed by home worker.
  std::size_t next_home_ = 0, in_a_row_ = 0;
  std::atomic<bool> closes_{false};
  std::size_t lost_threads_ = 0;
  std::deque<Failure> last_failures_;
  std::unique_ptr<Alarms> alarms_;  // Declared last, because its thread uses all other members.
};

}  // namespace workloads::agents
