// What an agent can do. Everything that it waits for it awaits, and meanwhile its worker runs other agents:
//
//   Agent echo(Context& self) {
//     while (Message message = co_await self.receive()) self.reply(message, message.body());
//   }
//
// first_of.h waits for the first of several things. Only the agent itself, and tasks that it awaits, may use its
// Context.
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

// There is no place for another agent.
struct Full : std::runtime_error {
  Full() : std::runtime_error("every place for an agent is taken; Plan::agents sets how many there are") {}
};

// The agent that a message is for has not read so many others (Plan::letters) that there is no room for it.
struct CrowdedOut : std::runtime_error {
  CrowdedOut() : std::runtime_error("the message's addressee has as many unread ones as Plan::letters allows") {}
};

// Suspends an agent until a message with this ticket has come, or for so long.
struct Wait {
  Wait(Context& waits, std::uint64_t number, Duration time) : self(waits), ticket(number), within(time) {}
  bool await_ready() const noexcept { return false; }
  void await_suspend(std::coroutine_handle<> frame) const { suspend(frame, holds()); }
  // Nothing where the time has passed.
  std::unique_ptr<TicketMessage> await_resume() const;

  // The parts of await_suspend(), for first_of(), which waits for several.
  void suspend(std::coroutine_handle<> frame, bool holds) const;
  bool holds() const { return ticket != any_message || within != forever; }  // whether System::run() goes on meanwhile
  void begin() const {}

  Context& self;
  std::uint64_t ticket;
  Duration within;
};

// One that also ends when the agent is asked to end (Context::is_dismissed).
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
using NextLetter = NextMessage;  // its name in earlier versions

struct Answer : Wait {
  Answer(Context& asks, std::uint64_t number, Duration time, std::unique_ptr<Question> asked)
      : Wait(asks, number, time), question(std::move(asked)) {}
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

struct Ending : Answer {
  using Answer::Answer;
  void await_suspend(std::coroutine_handle<> frame);
  bool await_resume() const { return Answer::await_resume().missing() == Missing::gone; }
  bool holds() const;
};

struct Sleep : Wait {
  using Wait::Wait;
  void await_resume() const { Wait::await_resume(); }
};

// Sending never waits. Programs may await this all the same, which does nothing.
struct Sent : std::suspend_never {};

// An agent that it spawns (Starts, in behaviour.h) is at home with the same worker. When the one that spawned it ends
// or is started again, it is asked to end (System::dismiss), unless Care::outlives_parent is set.
class Context : public Starts {
 public:
  Context(Core& core, Seat& seat, Address address, std::uint64_t first_ticket, const Care& care);
  ~Context() override;
  Context(const Context&) = delete;

  Address address() const { return life_.address; }
  // Whether it is asked to end. From then on, it doesn't wait for messages, language models or answers over HTTP.
  bool is_dismissed() const { return life_.is_dismissed; }
  // Goes on as if nobody had asked it to end.
  void stay() { life_.is_dismissed = false; }

  // The next message. None where none came in time, or where the agent is asked to end and has read all.
  NextMessage receive(Duration within = forever) { return {*this, any_message, within}; }
  // Sends a message: text, or a value of your own type (typed.h). To an agent that has gone it is lost. Throws
  // CrowdedOut.
  Sent send(Address to, std::string body);
  // Answers whoever waits for one; to a message that was only sent, sends one back.
  Sent reply(Message& message, std::string body);
  // Sends a question and waits for the answer; none where it did not come in time, or cannot come.
  Answer ask(Address to, std::string body, Duration within);
  template <Typed T>
  Sent send(Address to, const T& value) {
    return send(to, pack(value));
  }
  template <Typed T>
  Sent send(Address to, T&& value) {
    return send(to, pack(std::move(value)));
  }
  template <Typed T>
  Sent reply(Message& message, const T& value) {
    return reply(message, pack(value));
  }
  template <Typed T>
  Sent reply(Message& message, T&& value) {
    return reply(message, pack(std::move(value)));
  }
  template <class T>
  requires Typed<std::decay_t<T>> Answer ask(Address to, T&& value, Duration within) {
    return ask(to, pack(std::forward<T>(value)), within);
  }
  // Waits until an agent has ended, of this process or another; at once where it has. False where the time has passed
  // before. An agent that is started again has not ended; one whose process was killed has.
  Ending ended(Address agent, Duration within = forever);
  // From now on, when one of the two ends the other is asked to end (System::dismiss).
  void link(Address other);
  Sleep sleep(Duration time) { return {*this, new_ticket(), time}; }
  // Runs `work()` on a thread for calls that block (Plan::helpers), for as long as it takes, and returns its result, or
  // throws what it throws.
  template <class Work>
  Task<std::invoke_result_t<std::decay_t<Work>&>> elsewhere(Work&& work) {
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13
    static_assert(std::is_lvalue_reference_v<Work> || std::is_trivially_destructible_v<Work>,
                  "g++ 12 destroys twice what a lambda has captured by value inside of a co_await; name it first: "
                  "auto work = [...] {...}; co_await self.elsewhere(work)");
#endif
    return run_elsewhere(std::decay_t<Work>(std::forward<Work>(work)));
  }

  // Memory within the agent's quota. What it takes there it gives back before it ends.
  std::pmr::memory_resource& heap() { return life_.heap; }
  // Keeps text, or a value of your own type, by its key: in memory while there is room and then in files, if
  // Plan::memory names a folder. False where there is no room, or the value is larger than the agent's quota has room
  // for. What it keeps outlives restarts, and goes with the agent.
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

  // Saves the agent's state as the record Care::record, and returns when a kill of the process cannot lose it any
  // more. Throws where it cannot be written.
  Task<> save(std::string state) {
    braces::own(state);
    return write(std::move(state));
  }
  template <class T>
  requires Typed<std::decay_t<T>> Task<> save(T&& value) { return write(pack_state(std::forward<T>(value))); }
  // What was saved last as that record, by an earlier process too.
  std::optional<std::string> saved();
  // The same as a struct. Throws StateMismatch if the record holds anything else, so that it isn't overwritten.
  template <Typed T>
  std::optional<T> saved() {
    return unpack_state<T>(saved().value_or(""), "record", record());
  }
  const std::string& record() const { return life_.record; }  // "": it has none

  // For what completes elsewhere, a socket say: whoever has the ticket calls Core::wake() with it, or sends a
  // TicketMessage that has more to say.
  std::uint64_t new_ticket() { return ++life_.last_ticket; }
  Core& core() { return life_.core; }
  Life& life() { return life_; }

 private:
  Address begin(const Care& care, std::shared_ptr<Behaviour> behaviour) override;
  template <class Work>
  Task<std::invoke_result_t<Work&>> run_elsewhere(Work work);
  Task<> write(std::string state);
  Task<> join_elsewhere(std::function<void()> call);

  Life life_;
};

template <class Work>
Task<std::invoke_result_t<Work&>> Context::run_elsewhere(Work work) {
  using Result = std::invoke_result_t<Work&>;
  // Shared, because a call that hangs may outlive this. Named, because of the error in g++ 12 that elsewhere() tells
  // of.
  auto kept = std::make_shared<Work>(std::move(work));
  if constexpr (std::is_void_v<Result>) {
    std::function<void()> call = [kept = std::move(kept)] { (*kept)(); };
    co_await join_elsewhere(std::move(call));
  } else {
    auto result = std::make_shared<std::optional<Result>>();
    std::function<void()> call = [kept = std::move(kept), result] { result->emplace((*kept)()); };
    co_await join_elsewhere(std::move(call));
    co_return std::move(**result);
  }
}

}  // namespace workloads::agents
