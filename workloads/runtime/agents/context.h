// The API that an agent uses. An agent awaits everything that takes time, and its worker runs other agents meanwhile:
//
//   Agent echo(Context& self) {
//     while (Message message = co_await self.receive()) self.reply(message, message.body());
//   }
//
// To wait for the first of several events, see first_of.h. Only the agent itself, and the tasks that it awaits, may use
// its Context.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <type_traits>

#include "workloads/runtime/agents/behaviour.h"
#include "workloads/runtime/agents/life.h"

namespace workloads::agents {

inline constexpr Duration forever = Duration::max();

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

// An awaitable that suspends an agent until a message with the given ticket arrives, or the timeout `within` expires.
struct Wait {
  Wait(Context& context, std::uint64_t number, Duration time) : self(context), ticket(number), within(time) {}
  bool await_ready() const noexcept { return false; }
  void await_suspend(std::coroutine_handle<> frame) const { suspend(frame, holds()); }
  // Returns null after a timeout.
  std::unique_ptr<TicketMessage> await_resume() const;

  // The steps of await_suspend() are separate functions, so that first_of() can combine several awaitables.
  void suspend(std::coroutine_handle<> frame, bool holds) const;
  bool holds() const { return ticket != any_message || within != forever; }  // Whether System::run() must keep running.
  void begin() const {}

  Context& self;
  std::uint64_t ticket;
  Duration within;
};

// A Wait that also ends when the agent is asked to end (Context::is_dismissed).
struct Interruptible : Wait {
  using Wait::Wait;
  bool await_ready() const noexcept;
  void await_suspend(std::coroutine_handle<> frame) const;
};

struct NextMessage : Wait {
  using Wait::Wait;
  bool await_ready() const noexcept;
  Message await_resume() const;
};
using NextLetter = NextMessage;  // The earlier name.

struct Answer : Wait {
  Answer(Context& context, std::uint64_t number, Duration time, std::unique_ptr<Question> request)
      : Wait(context, number, time), question(std::move(request)) {}
  Answer(Answer&& other) noexcept : Wait(other) {
    other.own();
    question = std::move(other.question);
  }
  void await_suspend(std::coroutine_handle<> frame);
  Message await_resume() const;
  void begin();
  void own() noexcept {
    if (Answer* original = place.original_of(this)) (void)original->question.release();
  }

  std::unique_ptr<Question> question;
  braces::Place place;
};

struct ExitWait : Answer {
  using Answer::Answer;
  void await_suspend(std::coroutine_handle<> frame);
  bool await_resume() const { return Answer::await_resume().missing() == Missing::gone; }
  bool holds() const;
};

struct Sleep : Wait {
  using Wait::Wait;
  void await_resume() const { Wait::await_resume(); }
};

// Sending never blocks. Awaiting the result is allowed, but does nothing.
struct SendResult : std::suspend_never {};

// Agents that are started with spawn() (AgentSpawner, in behaviour.h) get the same home worker as their parent. When
// the parent ends or restarts, they are asked to end (System::dismiss), unless SpawnOptions::outlives_parent is set.
class Context : public AgentSpawner {
 public:
  Context(Core& core, AgentSlot& seat, Address address, std::uint64_t first_ticket, const SpawnOptions& options);
  ~Context() override;
  Context(const Context&) = delete;

  Address address() const { return life_.address; }
  // Returns whether the agent was asked to end. If so, it no longer waits for messages, language models or HTTP.
  bool is_dismissed() const { return life_.is_dismissed; }
  // Cancels the request to end.
  void stay() { life_.is_dismissed = false; }

  // Returns the next message. It's empty after a timeout, or if the agent was asked to end and has read all messages.
  NextMessage receive(Duration timeout = forever) { return {*this, any_message, timeout}; }
  // Sends text, or a value of your own type (typed.h). If the recipient has ended, the message is dropped. Throws
  // MailboxFull.
  SendResult send(Address to, std::string body);
  // Answers a question. If `message` came from send() instead of ask(), the reply is an ordinary message.
  SendResult reply(Message& message, std::string body);
  // Sends a question and waits for the answer. The result is empty after a timeout, or if no answer can arrive.
  Answer ask(Address to, std::string body, Duration timeout);
  template <Typed T>
  SendResult send(Address to, const T& value) {
    return send(to, pack(value));
  }
  template <Typed T>
  SendResult send(Address to, T&& value) {
    return send(to, pack(std::move(value)));
  }
  template <Typed T>
  SendResult reply(Message& message, const T& value) {
    return reply(message, pack(value));
  }
  template <Typed T>
  SendResult reply(Message& message, T&& value) {
    return reply(message, pack(std::move(value)));
  }
  template <class T>
  requires Typed<std::decay_t<T>> Answer ask(Address to, T&& value, Duration timeout) {
    return ask(to, pack(std::forward<T>(value)), timeout);
  }
  // Waits until a local or remote agent has ended, and returns at once if it already has. Returns false after a
  // timeout. A restart doesn't count as an end, but a kill of the agent's process does.
  ExitWait ended(Address agent, Duration timeout = forever);
  // Links two agents: when either ends, the other is asked to end (System::dismiss).
  void link(Address other);
  Sleep sleep(Duration time) { return {*this, new_ticket(), time}; }
  // Runs `work()` on the thread pool for blocking calls (SystemOptions::helpers), without a time limit. Returns its
  // result, or rethrows its exception.
  template <class Work>
  Task<std::invoke_result_t<std::decay_t<Work>&>> elsewhere(Work&& work) {
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13
    static_assert(std::is_lvalue_reference_v<Work> || std::is_trivially_destructible_v<Work>,
                  "g++ 12 destroys twice what a lambda has captured by value inside of a co_await; name it first: "
                  "auto work = [...] {...}; co_await self.elsewhere(work)");
#endif
    return run_elsewhere(std::decay_t<Work>(std::forward<Work>(work)));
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
  std::optional<std::string> recall(std::uint64_t key);
  template <Typed T>
  std::optional<T> recall(std::uint64_t key) {
    const std::optional<std::string> value = recall(key);
    return value ? unpack<T>(*value) : std::nullopt;
  }
  void forget(std::uint64_t key);

  // Saves the agent's state under SpawnOptions::record, and returns once it would survive a kill of the process. Throws
  // if it can't be written.
  Task<> save(std::string state) {
    braces::own(state);
    return write(std::move(state));
  }
  template <class T>
  requires Typed<std::decay_t<T>> Task<> save(T&& value) { return write(pack_state(std::forward<T>(value))); }
  // Returns the state that was last saved under that record, possibly by an earlier process.
  std::optional<std::string> saved();
  // Returns it as a struct. Throws StateMismatch if the record holds another type, so that it isn't overwritten.
  template <Typed T>
  std::optional<T> saved() {
    return unpack_state<T>(saved().value_or(""), "record", record());
  }
  const std::string& record() const { return life_.record; }  // Empty if the agent has no record.

  // Returns a ticket for an operation that completes on another thread, such as socket I/O. That thread passes it to
  // Core::wake(), or sends a TicketMessage that carries a result.
  std::uint64_t new_ticket() { return ++life_.last_ticket; }
  Core& core() { return life_.core; }
  Life& life() { return life_; }

 private:
  Address begin(const SpawnOptions& options, std::shared_ptr<Behaviour> behaviour) override;
  template <class Work>
  Task<std::invoke_result_t<Work&>> run_elsewhere(Work work);
  Task<> write(std::string state);
  Task<> join_elsewhere(std::function<void()> call);

  Life life_;
};

template <class Work>
Task<std::invoke_result_t<Work&>> Context::run_elsewhere(Work work) {
  using Result = std::invoke_result_t<Work&>;
  // The callable is shared, because a call that hangs may outlive this coroutine. It has a name because of the g++ 12
  // bug that elsewhere() describes.
  auto shared_work = std::make_shared<Work>(std::move(work));
  if constexpr (std::is_void_v<Result>) {
    std::function<void()> call = [shared_work = std::move(shared_work)] { (*shared_work)(); };
    co_await join_elsewhere(std::move(call));
  } else {
    auto result = std::make_shared<std::optional<Result>>();
    std::function<void()> call = [shared_work = std::move(shared_work), result] { result->emplace((*shared_work)()); };
    co_await join_elsewhere(std::move(call));
    co_return std::move(**result);
  }
}

}  // namespace workloads::agents

#include "compat/names/context.h"
