// Runs several tasks of one agent concurrently, each in a Branch (life.h) of its own. first_of(), when_all() and
// with_timeout() are built on it. A group ends only when all its tasks have ended, so they may refer to the variables
// of the coroutine that awaits it.
#pragma once

#include <coroutine>
#include <exception>
#include <optional>
#include <span>
#include <type_traits>
#include <variant>
#include <vector>

#include "workloads/runtime/agents/context.h"

namespace workloads::agents::detail {

// A Task, or an awaitable of Context.
template <class T>
concept Combinable = std::is_base_of_v<Wait, T> || typed::is_a<T, Task>;

// The type that awaiting a T returns.
template <class T>
using AwaitResult = std::decay_t<decltype(std::declval<T&>().await_resume())>;
// Like AwaitResult, with std::monostate in place of void.
template <class T>
using ResultOf = std::conditional_t<std::is_void_v<AwaitResult<T>>, std::monostate, AwaitResult<T>>;

// The coroutine at the top of a branch: it awaits one awaitable, and stores the result.
template <class Awaitable>
Agent store_result(Awaitable& awaitable, std::optional<ResultOf<Awaitable>>& result) {
  Awaitable own = std::move(awaitable);  // A task's parameters are destroyed as soon as it has ended.
  if constexpr (std::is_void_v<AwaitResult<Awaitable>>) {
    co_await own;
    result.emplace();
  } else {
    auto value = co_await own;
    result.emplace(std::move(value));
  }
}

// The tasks that one branch waits for.
class TaskGroup {
 public:
  // Selects the task that decides the outcome. When that task ends, the others are cancelled. With `first_ends`, a task
  // that ends with Cancelled doesn't count, because another one may still have a result, as receive() does in a
  // dismissed agent.
  enum class Until { first_ends, first_fails, first_ends_or_is_cancelled };
  // One task of the group.
  struct Member : Branch {
    Agent coroutine;
  };
  // The awaitable of run().
  struct Join {
    // Returns true for an empty group.
    bool await_ready() const noexcept { return group.members_.empty(); }
    // Schedules the tasks.
    void await_suspend(std::coroutine_handle<> frame) const { group.start(frame); }
    // Does nothing: see winner() and rethrow().
    void await_resume() const noexcept {}
    TaskGroup& group;
  };

  // Throws std::logic_error outside of an agent.
  explicit TaskGroup(Until until);
  TaskGroup(const TaskGroup&) = delete;

  // Returns the agent that runs the tasks.
  Context& context() const { return self_; }
  // Adds a task; call it before run(). The returned reference is valid until the next call.
  Member& add(Agent coroutine);
  // Returns an awaitable that runs the tasks, from the first to the last, until all have ended.
  Join run() { return {*this}; }
  // Returns the index of the task that decided the outcome, if any.
  std::optional<std::size_t> decider() const { return decider_; }
  // Rethrows the exception of the deciding task, if it has one.
  void rethrow() const;
  // Returns the index of the deciding task if that task has a result. Otherwise, throws the task's exception, or
  // Cancelled if no task decided.
  std::size_t winner() const;

  // Returns the tasks, for Life.
  std::span<Member> members() { return members_; }
  // Life calls this when a task has ended, or will never start.
  void finish(Member& member);

 private:
  void start(std::coroutine_handle<> frame);
  bool decides(const std::exception_ptr& failure) const;

  Context& self_;
  const Until until_;
  std::vector<Member> members_;
  std::size_t unfinished_ = 0;
  std::optional<std::size_t> decider_;
  std::exception_ptr failure_;
};

}  // namespace workloads::agents::detail
