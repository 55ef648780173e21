// A slot hosts one agent at a time, and keeps its mailbox when that agent ends. Every event that concerns the agent
// arrives as a message and is handled in the slot's turn, so the agent's state needs no lock.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "workloads/runtime/agents/alarms.h"
#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/scheduler/coordinator.h"

namespace workloads::agents {

// The parts of an agent that survive restarts.
struct AgentSpec {
  Address address = nobody;
  SpawnOptions options;
  std::shared_ptr<Behaviour> behaviour;
  bool is_internal = false;  // The end of the runtime's own agents isn't reported.
};

class AgentSlot : public swarm::Receiver, public Alarm {
 public:
  explicit AgentSlot(Core& core) : core_(core) {
    set_kind(alarm_message_, Kind::alarm);
    set_kind(arrival_, Kind::arrival);
  }
  ~AgentSlot() override;
  void receive(swarm::MessageHeader& message, swarm::Coordinator&) override;

  // Starts an agent in this slot, which must be free. Thread-safe.
  void occupy(AgentSpec&& spec);
  void ring();
  // abandon() gives up the hung thread that runs this slot, and returns the messages that its turn hasn't handled.
  struct UnfinishedTurn {
    swarm::MessageHeader* first;
    std::size_t received;
  };
  UnfinishedTurn abandon();

  // Destroys the suspended agent. The workers must have stopped.
  void close() { context_.reset(); }

  // Core manages these members.
  Address next = 0;                       // The next agent's address: the slot index and a generation counter.
  Address now = nobody, parent = nobody;  // The current agent, and the agent that spawned it.
  std::string name;                       // The current agent's SpawnOptions::name.
  std::atomic<std::uint64_t> sent_to{0};  // How many messages for receive() were sent to this slot.

  // Loads the count of read messages first. Each of them was counted as sent earlier, so the difference can't be
  // negative.
  std::uint64_t unread_messages() const {
    const std::uint64_t read = read_.load(std::memory_order_acquire);
    return sent_to.load(std::memory_order_relaxed) - read;
  }
  void count_read(std::uint64_t messages) {  // Only in this slot's turn.
    read_.store(read_.load(std::memory_order_relaxed) + messages, std::memory_order_release);
  }

 private:
  void handle(swarm::MessageHeader& message);
  void handle(std::unique_ptr<TicketMessage> message);
  void watch(std::unique_ptr<TicketMessage> watcher);
  void notify_watchers();
  void resume(std::unique_ptr<TicketMessage> message);
  template <class Code>
  void run(const Code& code);
  void handle_exit(std::exception_ptr failure);
  std::exception_ptr begin(std::unique_ptr<Context> previous);
  bool may_restart();
  void leave(ExitReason how, const std::exception_ptr& failure);

  Core& core_;
  std::atomic<std::uint64_t> read_{0};
  AgentSpec spec_;
  std::unique_ptr<Context> context_;
  // The agents to notify when this one ends. The key is the watcher's address, and whether it's linked.
  std::unique_ptr<std::map<std::pair<Address, bool>, std::unique_ptr<TicketMessage>>> watchers_;
  unsigned restarts_ = 0, incarnations_ = 0;
  std::uint64_t first_restart_ns_ = 0;
  bool is_lost_ = false;
  swarm::MessageHeader* rest_ = nullptr;      // The remaining messages of the current turn.
  std::size_t handled_in_turn_ = 0;           // The messages handled so far in this turn.
  std::atomic<bool> alarm_in_flight_{false};  // Whether alarm_message_ has been sent.
  swarm::MessageHeader alarm_message_, arrival_;
  AgentSpec arriving_;
};

}  // namespace workloads::agents
