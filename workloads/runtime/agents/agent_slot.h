// A slot hosts one agent at a time, and keeps its mailbox when that agent ends. Every event that concerns the agent
// arrives as a message and is handled in the slot's turn, so the agent's state needs no lock.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "workloads/runtime/agents/alarms.h"
#include "workloads/runtime/agents/offers.h"
#include "workloads/runtime/agents/restart_policy.h"
#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/scheduler/coordinator.h"

namespace workloads::agents {

// The parts of an agent that survive restarts.
struct AgentSpec {
  SpawnOptions options;
  std::shared_ptr<Behaviour> behaviour;
  Address parent = nobody;   // The agent that spawned it.
  bool is_internal = false;  // Set for the runtime's own agents, whose exit isn't reported.
};

// Counts a slot's messages. As a base class, it shares the mailbox's cache line, which senders need anyway.
class MessageCounts {
 public:
  std::atomic<std::uint64_t> sent_to{0};  // How many messages for receive() came while the slot was busy.

  // Returns the number of unread messages. The read count is loaded first: every message is counted as sent before it's
  // read, so the difference can't be negative.
  std::uint64_t unread_messages() const {
    const std::uint64_t read = read_.load(std::memory_order_acquire);
    return sent_to.load(std::memory_order_relaxed) + sent_while_idle_.load(std::memory_order_relaxed) - read;
  }
  // Returns whether the slot really has `capacity` unread messages. unread_messages() also counts those that came and
  // went between its loads, so a refusal is checked again in the other order, which can only count too few.
  bool is_full(std::uint64_t capacity) const {
    if (unread_messages() < capacity) [[likely]]
      return false;
    const auto sent = sent_to.load(std::memory_order_acquire) + sent_while_idle_.load(std::memory_order_acquire);
    const auto read = read_.load(std::memory_order_acquire);
    return sent >= read && sent - read >= capacity;
  }
  // The sender that wakes the slot needs no locked instruction (Coordinator::send).
  void count_sent(bool is_exclusive) {
    if (is_exclusive)
      return sent_while_idle_.store(sent_while_idle_.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    sent_to.fetch_add(1, std::memory_order_relaxed);
  }
  void count_read(std::uint64_t messages) {  // Call it only during this slot's turn.
    read_.store(read_.load(std::memory_order_relaxed) + messages, std::memory_order_release);
  }

 protected:
  std::atomic<std::uint64_t> read_{0}, sent_while_idle_{0};
};

class alignas(64) AgentSlot : public swarm::Receiver, public MessageCounts, public Alarm {
 public:
  explicit AgentSlot(Core& core) : core_(core) {
    set_kind(alarm_message_, Kind::alarm);
    set_kind(arrival_, Kind::arrival);
  }
  ~AgentSlot() override;
  void receive(swarm::MessageHeader& message, swarm::Coordinator&) override;

  // Starts the agent that `spec` describes. Thread-safe.
  void occupy(Address address);
  // Makes the slot check its deadlines in its next turn. Thread-safe.
  void ring();
  // abandon() gives up on the hung thread that runs this slot, and returns the messages that its turn hasn't handled.
  struct UnfinishedTurn {
    swarm::MessageHeader* first;
    std::size_t received;
  };
  UnfinishedTurn abandon();

  // Destroys the suspended agent. The workers must have stopped.
  void close() { context_.reset(); }

  // Returns how many times the agent has been restarted. Call it only during this slot's turn.
  std::uint64_t restarts() const { return restart_policy_ ? restart_policy_->restarts() : 0; }

  // These maintain the list of agents to dismiss when this one ends. The caller holds Core's lock.
  void adopt(AgentSlot& child);
  void leave_parent();
  void release_children(std::vector<Address>& addresses);

 private:
  void handle(swarm::MessageHeader& message);
  void handle(std::unique_ptr<TicketMessage> message);
  void watch(std::unique_ptr<TicketMessage> watcher);
  void notify_watchers();
  void accept(std::unique_ptr<TicketMessage> message);
  void admit_offers();
  void handle_alarm();
  void handle_dismissal();
  void handle_result(std::unique_ptr<TicketMessage> message);
  void resume();
  template <class Code>
  std::exception_ptr run(const Code& code);
  void set_holding(bool holds);
  std::exception_ptr begin(Duration pause = Duration(0));
  void handle_exit(std::exception_ptr failure);
  std::optional<Duration> report_restart(ExitReason how, const std::exception_ptr& failure);
  void leave(ExitReason how, const std::exception_ptr& failure);
  AgentExit describe_exit(ExitReason how, const std::exception_ptr& failure, bool restarts) const;
  void notify_parent(Address parent, const AgentExit& exit);

  // Every message uses the members from here to `offers_`, so they stand together.
  Core& core_;
  std::unique_ptr<Context> context_;
  Address address_ = nobody;  // Unlike `now`, it changes only in this slot's turn.
  unsigned incarnations_ = 0;
  bool is_lost_ = false;
  bool is_dismissed_ = false;                 // A copy of the context's flag that survives a hang.
  bool is_pausing_ = false;                   // Whether the context is just pausing before a restart.
  bool holds_ = false;                        // Whether the slot keeps System::run() from returning.
  std::atomic<bool> alarm_in_flight_{false};  // Whether alarm_message_ has been sent.
  swarm::MessageHeader* rest_ = nullptr;      // The remaining messages of the current turn.
  std::size_t handled_in_turn_ = 0;           // The messages handled so far in this turn.
  std::unique_ptr<OfferQueue> offers_;        // It only exists while senders wait.
  swarm::MessageHeader alarm_message_, arrival_;

  // Few agents need these, so they are created on first use. `watchers_` holds the agents to notify when this one ends,
  // keyed by the watcher's address and whether it's linked.
  std::unique_ptr<std::map<std::pair<Address, bool>, std::unique_ptr<TicketMessage>>> watchers_;
  std::unique_ptr<RestartPolicy> restart_policy_;

  // The list of children. `link_to_this_` is the parent's or a sibling's pointer to this slot.
  AgentSlot *first_child_ = nullptr, *next_sibling_ = nullptr, **link_to_this_ = nullptr;

 public:
  // Core manages the members below. It writes `spec` only while the slot is free.
  Address next = 0;      // The next agent's address: the slot index and a generation counter.
  Address now = nobody;  // The current agent.
  AgentSpec spec;
};

}  // namespace workloads::agents
