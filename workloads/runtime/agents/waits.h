// The awaitables that Context returns, and the base classes that other parts of the runtime use for their own waits.
// For each co_await, the compiler calls await_ready(), await_suspend() and await_resume(). Include context.h instead of
// this file, because context.h defines the inline members.
#pragma once

#include <coroutine>
#include <cstdint>
#include <memory>

#include "workloads/runtime/agents/life.h"

namespace workloads::agents {

// A timeout that never expires.
inline constexpr Duration forever = Duration::max();

// An awaitable that suspends an agent until a message with the given ticket arrives, or the timeout `within` expires.
// It can't be cancelled.
struct Wait {
  Wait(Context& context, std::uint64_t number, Duration time) : self(context), ticket(number), within(time) {}
  // Returns false, because the result can only arrive after this turn.
  bool await_ready() const noexcept { return false; }
  // Registers the wait, and sets the alarm.
  void await_suspend(std::coroutine_handle<> frame) const { suspend(frame, keeps_system_running()); }
  // Returns null after a timeout.
  std::unique_ptr<TicketMessage> await_resume() const;

  // The steps of await_suspend() are separate functions, so that first_of() can combine several awaitables.
  inline void suspend(std::coroutine_handle<> frame, bool holds, bool is_cancellable = false) const;
  bool keeps_system_running() const { return ticket != any_message || within != forever; }
  void begin() const {}

  Context& self;
  std::uint64_t ticket;
  Duration within;
};

// A Wait that also returns null if it's cancelled (Context::is_dismissed).
struct Interruptible : Wait {
  using Wait::Wait;
  // Returns true if the code is already cancelled.
  bool await_ready() const noexcept;
  // Registers a cancellable wait.
  void await_suspend(std::coroutine_handle<> frame) const { suspend(frame, keeps_system_running(), true); }
};

// A Wait that throws Cancelled if it's cancelled.
struct CancellableWait : Interruptible {
  using Interruptible::Interruptible;
  // Returns null after a timeout.
  std::unique_ptr<TicketMessage> await_resume() const;
};

// The awaitable of Context::receive().
struct NextMessage : Interruptible {
  using Interruptible::Interruptible;
  // Returns true if a message is waiting, or the code is cancelled.
  inline bool await_ready() const noexcept;
  // Returns the oldest unread message, or an empty one.
  inline Message await_resume() const;

 private:
  Message take_unread_or_none() const;
};

// The awaitable of Context::ask(). It owns the question until it's awaited, and cancelled code never sends it.
struct Answer : CancellableWait {
  Answer(Context& context, std::uint64_t number, Duration time, std::unique_ptr<Question> request)
      : CancellableWait(context, number, time), question(std::move(request)) {}
  Answer(Answer&&) noexcept = default;
  // Registers the wait, and sends the question.
  void await_suspend(std::coroutine_handle<> frame);
  // Returns the answer, or an empty Message.
  Message await_resume() const;
  // Sends the question.
  void begin();

  std::unique_ptr<Question> question;
};

// The awaitable of Context::ended().
struct ExitWait : Answer {
  using Answer::Answer;
  // Registers the wait, and starts to watch the agent.
  void await_suspend(std::coroutine_handle<> frame);
  // Returns whether the agent has ended.
  bool await_resume() const { return Answer::await_resume().missing() == Missing::gone; }
  // Returns whether System::run() must keep running.
  bool keeps_system_running() const;
};

// The awaitable of Context::sleep().
struct Sleep : CancellableWait {
  using CancellableWait::CancellableWait;
  // Throws Cancelled if the sleep was cut short.
  void await_resume() const { CancellableWait::await_resume(); }
};

}  // namespace workloads::agents
