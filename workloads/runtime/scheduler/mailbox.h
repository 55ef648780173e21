// A mailbox that many write and one reads, and that knows whether its agent is scheduled. Both are one atomic word:
//   idle        nobody wrote since the agent was last found finished: the next writer schedules it
//   nullptr     scheduled, nothing new
//   otherwise   scheduled, a stack of messages, newest first
// The writer that schedules the agent puts its message aside, so that a turn with one message needn't swap the word.
// With a separate flag there is a moment between "is the mailbox empty?" and "not scheduled any more" in which a
// message can arrive and wake nobody. Here that moment does not exist.
#pragma once

#include <atomic>
#include <cstdint>
#include <utility>

namespace workloads::swarm {

using AgentId = std::uint32_t;

// What the scheduler needs of a message; derive from it to carry more. Whoever made it owns its memory and must keep it
// until it was received. It can be in one mailbox at a time.
struct MessageHeader {
  AgentId from = 0, to = 0;
  std::uint32_t kind = 0;         // left to those who send and receive
  MessageHeader* next = nullptr;  // the mailbox's
};

class Mailbox {
 public:
  // Adds a message; returns true if the caller must now schedule the agent. Any thread.
  bool post(MessageHeader& message) {
    MessageHeader* newest = newest_.load(std::memory_order_relaxed);
    do {
      message.next = newest == idle() ? nullptr : newest;
    } while (!newest_.compare_exchange_weak(newest, newest == idle() ? nullptr : &message, std::memory_order_acq_rel,
                                            std::memory_order_relaxed));
    if (newest != idle()) return false;
    first_ = &message;
    return true;
  }

  // Like post(), but does nothing and returns false unless the agent is idle.
  bool post_if_idle(MessageHeader& message) {
    MessageHeader* newest = newest_.load(std::memory_order_relaxed);
    if (newest != idle() || !newest_.compare_exchange_strong(newest, nullptr, std::memory_order_acq_rel)) return false;
    message.next = nullptr;
    first_ = &message;
    return true;
  }

  // Returns all messages, oldest first, linked by next. Only whoever runs the scheduled agent.
  MessageHeader* take() {
    MessageHeader* const first = std::exchange(first_, nullptr);
    if (newest_.load(std::memory_order_relaxed) == nullptr) return first;
    MessageHeader* newest = newest_.exchange(nullptr, std::memory_order_acquire);
    MessageHeader* oldest = nullptr;
    while (newest != nullptr) {
      MessageHeader* older = newest->next;
      newest->next = oldest;
      oldest = newest;
      newest = older;
    }
    if (first == nullptr) return oldest;
    first->next = oldest;
    return first;
  }

  // The same when nobody runs the agent any more, scheduled or not.
  MessageHeader* drain() { return newest_.load(std::memory_order_acquire) == idle() ? nullptr : take(); }

  // Ends the agent's turn; false if messages have come, and then it stays scheduled. What the agent did is visible to
  // whoever runs it next.
  bool finish() {
    if (first_ != nullptr) return false;
    MessageHeader* empty = nullptr;
    return newest_.compare_exchange_strong(empty, idle(), std::memory_order_release, std::memory_order_relaxed);
  }

 private:
  // An address that no message has.
  MessageHeader* idle() { return reinterpret_cast<MessageHeader*>(this); }

  std::atomic<MessageHeader*> newest_{idle()};
  MessageHeader* first_ = nullptr;  // Scheduling the agent hands this over to the thread that runs it.
};

}  // namespace workloads::swarm
