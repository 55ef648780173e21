// The API that an agent uses. An agent awaits everything that takes time, and its worker runs other agents meanwhile:
//
//   Agent echo(Context& self) {
//     while (Message message = co_await self.receive()) self.reply(message, message.body());
//   }
//
// A wait in cancelled code throws Cancelled (cancel.h), unless the function's comment states otherwise. To combine
// waits, see first_of.h, when_all.h and with_timeout.h. Only the agent itself, and the tasks that it awaits, may use
// its Context.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <type_traits>

#include "workloads/runtime/agents/behaviour.h"
#include "workloads/runtime/agents/cancel.h"
#include "workloads/runtime/agents/life.h"
#include "workloads/runtime/agents/waits.h"

namespace workloads::agents {

// Thrown by spawn() if the limit SystemOptions::agents has been reached.
struct TooManyAgents : std::runtime_error {
  TooManyAgents()
      : std::runtime_error("every place for an agent is taken; SystemOptions::agents sets how many there are") {}
};

// Thrown by send() if the recipient already has the maximum number of unread messages (SystemOptions::letters).
struct MailboxFull : std::runtime_error {
  MailboxFull()
      : std::runtime_error("the message's addressee has as many unread ones as SystemOptions::letters allows") {}
};

// Sending never blocks. Awaiting the result is allowed, but does nothing.
struct SendResult : std::suspend_never {};

namespace detail {

// Calls the work of Context::elsewhere(), with the stop token if it needs one.
template <class Work>
decltype(auto) call_work(Work& work, const std::stop_token& stop) {
  if constexpr (std::is_invocable_v<Work&>) {
    return work();
  } else {
    return work(stop);
  }
}
// The type that the work returns.
template <class Work>
using WorkResult = decltype(call_work(std::declval<Work&>(), std::stop_token()));

// The agent whose code this thread is running.
inline thread_local constinit Context* running_context = nullptr;

}  // namespace detail

// Agents that are started with spawn() (AgentSpawner, in behaviour.h) get the same home worker as their parent. When
// the parent ends or restarts, they are asked to end (System::dismiss), unless SpawnOptions::outlives_parent is set.
class Context : public AgentSpawner, public detail::CacheAllocated {
 public:
  Context(Core& core, AgentSlot& seat, Address address, std::uint64_t first_ticket, const SpawnOptions& options);
  ~Context() override;
  Context(const Context&) = delete;

  // Returns the address at which other agents reach this one.
  Address address() const { return life_.address; }
  // Returns whether the calling code is cancelled: the agent was asked to end, or this task is no longer needed.
  bool is_dismissed() const { return life_.cancellation(*life_.running) != Cancellation::none; }
  // Throws Cancelled if is_dismissed().
  void throw_if_dismissed() const {
    if (is_dismissed()) throw Cancelled();
  }
  // Withdraws the request to end. It has no effect on a task that first_of(), when_all() or with_timeout() has
  // cancelled.
  void stay() { life_.is_dismissed = false; }
  // Asks a local agent to end, like System::dismiss().
  void dismiss(Address agent);
  // Returns how often this agent has been restarted.
  std::uint64_t restarts() const;

  // Returns the next message. The message is empty after a timeout, or if the agent was asked to end and has read all
  // messages.
  [[nodiscard("receive() does nothing without co_await")]] NextMessage receive(Duration timeout = forever) {
    return {*this, any_message, timeout};
  }
  // Sends text, or a value of your own type (typed.h). If the recipient has ended, the message is dropped. Throws
  // MailboxFull, or RemoteError if NATS refuses a message to another process (remote/remote.h).
  SendResult send(Address to, std::string body);
  // Answers a question. If `message` came from send() instead of ask(), the reply is an ordinary message.
  SendResult reply(Message& message, std::string body);
  // Sends a question and waits for the answer. The result is empty after a timeout, or if no answer can arrive.
  [[nodiscard("ask() sends nothing without co_await")]] Answer ask(Address to, std::string body, Duration timeout);
  // Like send(), but waits while the recipient's mailbox is full. Waiting senders are served in order. After a timeout,
  // it throws MailboxFull. If it throws, the message is never delivered. It doesn't wait for an agent in another
  // process.
  Task<> send_when_room(Address to, std::string body, Duration timeout = forever) {
    return offer(to, std::move(body), timeout);
  }
  // These overloads take values of your own types.
  template <class T>
  requires Typed<std::decay_t<T>> Task<> send_when_room(Address to, T&& value, Duration timeout = forever) {
    return offer(to, pack(std::forward<T>(value)), timeout);
  }
  template <Typed T>
  SendResult send(Address to, const T& value) {
    return send(std::make_unique<TextMessage>(address(), to, value));
  }
  template <Typed T>
  SendResult reply(Message& message, const T& value) {
    return reply(message, pack(value));
  }
  template <class T>
  [[nodiscard("ask() sends nothing without co_await")]] Answer ask(Address to, T&& value,
                                                                   Duration timeout) requires Typed<std::decay_t<T>> {
    return ask(to, pack(std::forward<T>(value)), timeout);
  }
  // Waits until a local or remote agent has ended, and returns at once if it already has. Returns false after a
  // timeout. A restart doesn't count as an end, but killing the agent's process does.
  [[nodiscard("ended() does nothing without co_await")]] ExitWait ended(Address agent, Duration timeout = forever);
  // Links two agents: when either ends, the other is asked to end (System::dismiss).
  void link(Address other);
  // Waits for at least the given time.
  [[nodiscard("sleep() does nothing without co_await")]] Sleep sleep(Duration time) {
    return {*this, new_ticket(), time};
  }
  // Runs `work()` on the thread pool for blocking calls (SystemOptions::helpers), without a time limit. Returns its
  // result, or rethrows its exception. On cancellation, a call that hasn't started never will, and a running call gets
  // a stop request, which `work` sees if it takes a std::stop_token. elsewhere() then throws Cancelled, either at once
  // or after the call has returned, depending on `on_cancel`.
  template <class Work>
  Task<detail::WorkResult<std::decay_t<Work>>> elsewhere(Work&& work, OnCancel on_cancel = OnCancel::wait) {
    return run_elsewhere(std::decay_t<Work>(std::forward<Work>(work)), on_cancel);
  }

  // Returns a memory resource within the agent's quota. Allocations must be freed before the agent ends.
  std::pmr::memory_resource& heap() { return life_.heap; }
  // Stores text, or a value of your own type, under a key. Values stay in memory while there is room, and then spill to
  // files if SystemOptions::memory names a folder. Returns false if there is no room, or the value exceeds the agent's
  // quota. Values survive restarts, and are deleted when the agent ends.
  bool remember(std::uint64_t key, const std::string& value);
  template <Typed T>
  bool remember(std::uint64_t key, const T& value) {
    return remember(key, pack(value));
  }
  // Returns the value that is stored under the key, if any.
  std::optional<std::string> recall(std::uint64_t key);
  template <Typed T>
  std::optional<T> recall(std::uint64_t key) {
    const std::optional<std::string> value = recall(key);
    return value ? unpack<T>(*value) : std::nullopt;
  }
  // Deletes the value that is stored under the key.
  void forget(std::uint64_t key);

  // Saves the agent's state under SpawnOptions::record, and returns once the state would survive the process being
  // killed. Throws if the state can't be written. Saving is never cancelled, so a dismissed agent can still save.
  Task<> save(std::string state) { return write(std::move(state)); }
  template <class T>
  requires Typed<std::decay_t<T>> Task<> save(T&& value) { return write(pack_state(std::forward<T>(value))); }
  // Returns the state that was last saved under SpawnOptions::record, possibly by an earlier process.
  std::optional<std::string> saved();
  // Returns the saved state as a struct. Throws StateMismatch if the record holds another type, so that the record
  // isn't overwritten by mistake.
  template <Typed T>
  std::optional<T> saved() {
    return unpack_state<T>(saved().value_or(""), "record", record());
  }
  const std::string& record() const { return life_.record; }  // Empty if the agent has no record.

  // Returns a ticket for an operation that completes on another thread, such as socket I/O. That thread passes it to
  // Core::wake(), or sends a TicketMessage that carries a result.
  std::uint64_t new_ticket() { return ++life_.last_ticket; }
  // These give the rest of the runtime access to the context's internals.
  Core& core() { return life_.core; }
  Life& life() { return life_; }

 private:
  Address begin(const SpawnOptions& options, std::shared_ptr<Behaviour> behaviour) override;
  template <class Work>
  Task<detail::WorkResult<Work>> run_elsewhere(Work work, OnCancel on_cancel);
  Task<> offer(Address to, std::string body, Duration timeout);
  SendResult send(std::unique_ptr<TextMessage> message);
  Task<> write(std::string state);
  Task<> join_elsewhere(std::function<void(const std::stop_token&)> call, OnCancel on_cancel);

  Life life_;
};

// These members of waits.h are inline, because every message passes through them.
inline void Wait::suspend(std::coroutine_handle<> frame, bool holds, bool is_cancellable) const {
  self.life().suspend(frame, {.ticket = ticket, .timeout = within, .holds = holds, .is_cancellable = is_cancellable});
}
inline bool NextMessage::await_ready() const noexcept {
  return self.life().unread.first != nullptr || self.is_dismissed();
}
inline Message NextMessage::await_resume() const {
  std::unique_ptr<TicketMessage>& arrived = self.life().running->arrived;
  if (!arrived) return take_unread_or_none();
  return {self.core(), std::unique_ptr<TextMessage>(static_cast<TextMessage*>(arrived.release()))};
}

// While this object exists, the code that created it isn't cancelled, and nor are the tasks that it awaits. It's for
// cleaning up, and for steps that must not stop halfway. A with_timeout() inside the shield still works.
class CancelShield {
 public:
  explicit CancelShield(Context& self) : branch_(*self.life().running) { ++branch_.shields; }
  ~CancelShield() { --branch_.shields; }
  CancelShield(const CancelShield&) = delete;

 private:
  Branch& branch_;
};

// This is the coroutine behind elsewhere().
template <class Work>
Task<detail::WorkResult<Work>> Context::run_elsewhere(Work work, OnCancel on_cancel) {
  using Result = detail::WorkResult<Work>;
  // The callable is shared, because a call that hangs or is abandoned may outlive this coroutine.
  auto shared_work = std::make_shared<Work>(std::move(work));
  std::function<void(const std::stop_token&)> call;
  if constexpr (std::is_void_v<Result>) {
    call = [shared_work = std::move(shared_work)](const std::stop_token& stop) {
      detail::call_work(*shared_work, stop);
    };
    co_await join_elsewhere(std::move(call), on_cancel);
  } else {
    auto result = std::make_shared<std::optional<Result>>();
    call = [shared_work = std::move(shared_work), result](const std::stop_token& stop) {
      result->emplace(detail::call_work(*shared_work, stop));
    };
    co_await join_elsewhere(std::move(call), on_cancel);
    co_return std::move(**result);
  }
}

}  // namespace workloads::agents
