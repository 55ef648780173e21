// The state of one incarnation of an agent, from its start to its end or restart: its pending wait and its unread
// messages. Context changes it for the agent's code, and AgentSlot when a message arrives, both during the agent's
// turn.
#pragma once

#include <algorithm>
#include <atomic>
#include <memory>
#include <optional>
#include <span>

#include "workloads/runtime/agents/behaviour.h"
#include "workloads/runtime/agents/coroutine.h"
#include "workloads/runtime/agents/heap.h"
#include "workloads/runtime/agents/message.h"

namespace workloads::agents {

class AgentSlot;

// Special tickets: an agent waits for `any_message` in receive(), and for `any_dismissal` if a request to end should
// resume it. Ordinary tickets lie between the two.
inline constexpr std::uint64_t any_message = 0, any_dismissal = ~any_message;

// A linked list of the messages that arrived while the agent was waiting for something else.
struct UnreadQueue {
  swarm::MessageHeader *first = nullptr, *last = nullptr;
  std::size_t count = 0;

  void add(std::unique_ptr<TicketMessage> message) {
    message->next = nullptr;
    (first == nullptr ? first : last->next) = message.get();
    last = message.release();
    ++count;
  }
  std::unique_ptr<TicketMessage> take() {
    std::unique_ptr<TicketMessage> message(static_cast<TicketMessage*>(first));
    first = message->next;
    --count;
    return message;
  }
};

struct Life {
  Life(Core& owner, Quotas& quotas, AgentSlot& slot, Address agent, std::uint64_t first_ticket,
       const SpawnOptions& options)
      : core(owner),
        seat(slot),
        address(agent),
        background(options.background),
        record(options.record ? options.record->name : std::string()),
        last_ticket(first_ticket),
        heap(quotas, agent) {}
  bool awaits(std::uint64_t candidate) const {
    return waiting && (ticket == candidate ||
                       std::find(more_tickets.begin(), more_tickets.end(), candidate) != more_tickets.end());
  }

  Core& core;
  AgentSlot& seat;
  const Address address;
  const bool background;
  const std::string record;  // Empty if the agent has no record.
  std::uint64_t last_ticket;
  Heap heap;

  bool is_dismissed = false;
  bool holds = false;                         // Whether the pending wait keeps System::run() from returning.
  std::atomic<bool> is_lost{false};           // Whether its thread was abandoned because it hung...
  std::shared_ptr<Behaviour> lost_behaviour;  // ...in which case that thread may still be running this.
  UnreadQueue unread;

  // If `waiting` is set, these describe the pending wait. `arrived` is the message that ends it.
  std::coroutine_handle<> waiting;
  std::byte* waiting_frame = nullptr;
  std::uint64_t ticket = 0, until_ns = 0;
  std::span<const std::uint64_t> more_tickets;
  std::unique_ptr<TicketMessage> arrived;

  Agent coroutine;  // Declared last, because destructors in the coroutine may use the other members.
};

}  // namespace workloads::agents

#include "compat/names/life.h"
