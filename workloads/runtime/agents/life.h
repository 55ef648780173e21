// The state of one incarnation of an agent, from its start to its end or restart: its pending waits and its unread
// messages. Context modifies this state on behalf of the agent's code, and AgentSlot modifies it when a message
// arrives. Both do so only during the agent's turn.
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
namespace detail {
class TaskGroup;
}

// Special tickets: an agent waits for `any_message` in receive(), and no message ever has the ticket `no_ticket`.
// Ordinary tickets lie between the two.
inline constexpr std::uint64_t any_message = 0, no_ticket = ~any_message;

// A linked list of the messages that arrived while the agent was waiting for something else.
struct UnreadQueue {
  swarm::MessageHeader *first = nullptr, *last = nullptr;
  std::size_t count = 0;

  // Appends a message.
  void add(std::unique_ptr<TicketMessage> message) {
    message->next = nullptr;
    (first == nullptr ? first : last->next) = message.get();
    last = message.release();
    ++count;
  }
  // Removes the oldest message. The queue must not be empty.
  std::unique_ptr<TicketMessage> take() {
    std::unique_ptr<TicketMessage> message(static_cast<TicketMessage*>(first));
    first = message->next;
    --count;
    return message;
  }
};

// A chain of coroutines that await each other, so a branch has at most one pending wait. An agent is one branch, and
// each task of first_of(), when_all() or with_timeout() is another. The branches of an agent take turns on its thread.
struct Branch {
  // Returns whether the branch waits for this ticket.
  bool awaits(std::uint64_t candidate) const {
    return waiting && (ticket == candidate ||
                       std::find(more_tickets.begin(), more_tickets.end(), candidate) != more_tickets.end());
  }

  // If `waiting` is set, these describe the pending wait. `arrived` is the message that ends it.
  std::coroutine_handle<> waiting;
  std::uint64_t ticket = 0, until_ns = 0;
  std::span<const std::uint64_t> more_tickets;
  std::unique_ptr<TicketMessage> arrived;
  bool holds = false;           // Whether the wait keeps System::run() from returning.
  bool is_cancellable = false;  // Whether cancelling ends the wait.

  bool is_cancelled = false;              // Whether its group has cancelled it.
  bool ignores_parent = false;            // If set, only its own group can cancel it.
  unsigned shields = 0;                   // The number of active CancelShield objects in this branch.
  Branch* parent = nullptr;               // The branch that waits for this branch's group.
  detail::TaskGroup* children = nullptr;  // The group that this branch waits for.
};

// The reason why a branch's waits end at once.
enum class Cancellation { none, task, dismissal };

// One incarnation of an agent. It derives from Branch because it's also the root of the agent's tree of branches.
struct Life : Branch {
  Life(Core& owner, Quotas& quotas, AgentSlot& slot, Address agent, std::uint64_t first_ticket,
       const SpawnOptions& options);
  ~Life();

  // Returns whether the branch is cancelled, and why.
  Cancellation cancellation(const Branch& branch) const {
    if (&branch == this && !is_dismissed) return Cancellation::none;
    for (const Branch* each = &branch; each != nullptr; each = each->parent) {
      if (each->shields > 0) return Cancellation::none;
      if (each->is_cancelled) return Cancellation::task;
      if (each->ignores_parent) return Cancellation::none;
    }
    return is_dismissed ? Cancellation::dismissal : Cancellation::none;
  }

  // Describes a wait: the tickets that end it, its timeout, and the flags of the same names in Branch.
  struct WaitOptions {
    std::uint64_t ticket = no_ticket;
    Duration timeout = Duration::max();
    bool holds = false, is_cancellable = false;
    std::span<const std::uint64_t> more_tickets = {};
  };
  // Makes the running branch wait. `frame` is the coroutine to resume.
  void suspend(std::coroutine_handle<> frame, const WaitOptions& options) {
    Branch& branch = *running;
    branch.waiting = frame;
    branch.ticket = options.ticket;
    branch.more_tickets = options.more_tickets;
    branch.holds = options.holds;
    branch.is_cancellable = options.is_cancellable;
    branch.until_ns = ~std::uint64_t(0);
    holding_waits += options.holds;
    if (options.timeout != Duration::max()) set_deadline(branch, options.timeout);
    if (&branch != this) index_child(branch);
  }
  // Returns the branch that has waited longest for this ticket, or null.
  Branch* waiter_for(std::uint64_t candidate) {
    if (children != nullptr) [[unlikely]]
      return child_waiting_for(candidate);
    return awaits(candidate) ? this : nullptr;
  }
  // Ends the branch's wait. The branch resumes in the next run_ready().
  void wake(Branch& branch) {
    holding_waits -= std::exchange(branch.holds, false);
    branch.is_cancellable = false;
    if (&branch != this) [[unlikely]]
      return wake_child(branch);
    is_ready = true;
  }
  // Wakes the branches whose deadline has passed, the earliest first. Returns the next deadline, if any.
  std::optional<std::uint64_t> wake_late(std::uint64_t now_ns);
  // Wakes this branch and its descendants, if they are cancelled and their waits are cancellable.
  void wake_cancelled(Branch& branch);
  // Returns whether run_ready() has something to do.
  bool has_ready() const;
  // Schedules a new branch.
  void start_child(Branch& branch);
  // Runs the agent's code until all branches wait, or the agent has ended.
  void run_ready() {
    if (children != nullptr) run_children();
    while (std::exchange(is_ready, false)) {
      resume(*this);
      if (children != nullptr) run_children();
    }
  }

  Core& core;
  AgentSlot& seat;
  const Address address;
  const bool background;
  bool is_dismissed = false;
  bool is_ready = false;             // Whether the root's wait has ended, but the root hasn't resumed yet.
  bool has_remembered = false;       // Whether the agent has used Context::remember().
  unsigned holding_waits = 0;        // The number of waits that keep System::run() from returning.
  std::atomic<bool> is_lost{false};  // Whether its thread was abandoned because it hung.
  Branch* running = this;            // The branch whose code runs now, or ran last.
  UnreadQueue unread;
  // Every message uses the members above, so they share their cache lines.
  const std::string record;  // Empty if the agent has no record.
  std::uint64_t last_ticket;
  Heap heap;
  std::shared_ptr<Behaviour> lost_behaviour;  // An abandoned thread may still be running this behaviour.

 private:
  struct ChildIndex;
  Branch* child_waiting_for(std::uint64_t candidate);
  void set_deadline(Branch& branch, Duration timeout);
  void index_child(Branch& branch);
  void wake_child(Branch& branch);
  void run_children();
  void resume(Branch& branch) {
    running = &branch;
    std::exchange(branch.waiting, nullptr).resume();
  }
  std::unique_ptr<ChildIndex> index_;  // Created on demand, because most agents have only the root branch.

 public:
  Agent coroutine;  // Declared last, because destructors in the coroutine may use the other members.
};

}  // namespace workloads::agents
