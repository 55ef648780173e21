// The two coroutine types: Agent, which the runtime runs, and Task, a subroutine of an agent that returns a value.
//
//   Task<std::string> look_up(Context& self, Address catalogue, std::string name) {
//     Message answer = co_await self.ask(catalogue, std::move(name), 100ms);
//     co_return answer ? answer.take() : "";
//   }
//
// Parameters are copied into the coroutine, but an object that is passed by reference must outlive the coroutine. A
// spawned lambda lives as long as its agent, so its captures are safe.
#pragma once

#include <coroutine>
#include <cstddef>
#include <exception>
#include <memory_resource>
#include <optional>
#include <utility>

#include "workloads/runtime/agents/block_cache.h"

#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13
#error "This g++ destroys temporaries inside co_await twice. Use g++ 16 or newer."
#endif

namespace workloads::agents {

// The return type of an agent's function. It owns the coroutine.
class Agent {
 public:
  struct promise_type {
    // The coroutine frame counts against the agent's quota.
    static void* operator new(std::size_t bytes);
    static void operator delete(void* memory, std::size_t bytes) noexcept;
    Agent get_return_object() { return Agent(std::coroutine_handle<promise_type>::from_promise(*this)); }
    std::suspend_always initial_suspend() const noexcept { return {}; }
    std::suspend_always final_suspend() const noexcept { return {}; }
    void return_void() const noexcept {}
    void unhandled_exception() noexcept { failure = std::current_exception(); }
    std::exception_ptr failure;
  };

  Agent() = default;
  Agent(Agent&& other) noexcept : frame_(std::exchange(other.frame_, nullptr)) {}
  Agent& operator=(Agent&& other) noexcept {
    std::swap(frame_, other.frame_);
    return *this;
  }
  ~Agent() {
    if (frame_) frame_.destroy();
  }

  // The runtime calls this to run the agent until it first suspends. has_ended() and failure() require has_begun().
  void begin() { frame_.resume(); }
  bool has_begun() const { return frame_ != nullptr; }
  bool has_ended() const { return frame_.done(); }
  const std::exception_ptr& failure() const { return frame_.promise().failure; }

 private:
  explicit Agent(std::coroutine_handle<promise_type> frame) : frame_(frame) {}
  std::coroutine_handle<promise_type> frame_;
};

// While this object exists, Agent frames that are created on this thread are allocated from the given heap.
class AgentHeapScope {
 public:
  explicit AgentHeapScope(std::pmr::memory_resource& heap);
  ~AgentHeapScope();
  AgentHeapScope(const AgentHeapScope&) = delete;

 private:
  std::pmr::memory_resource* before_;
};

namespace detail {

// Resumes the coroutine `to`. The coroutine `from` has just suspended, and may be destroyed before this returns.
// Returning `to` from await_suspend() would do the same, but only with tail calls: without them, each await leaves a
// stack frame behind.
void transfer(std::coroutine_handle<> from, std::coroutine_handle<> to) noexcept;
[[noreturn]] void throw_task_already_awaited();

// The part of a task's promise that doesn't depend on the result type.
struct TaskPromise {
  static void* operator new(std::size_t bytes) { return allocate_block(bytes); }
  static void operator delete(void* frame, std::size_t bytes) noexcept { free_block(frame, bytes); }
  // Resumes the coroutine that awaits the task.
  struct Final {
    bool await_ready() const noexcept { return false; }
    template <class Promise>
    void await_suspend(std::coroutine_handle<Promise> frame) const noexcept {
      transfer(frame, frame.promise().awaiting);
    }
    void await_resume() const noexcept {}
  };
  std::suspend_always initial_suspend() const noexcept { return {}; }
  Final final_suspend() const noexcept { return {}; }
  void unhandled_exception() noexcept { failure = std::current_exception(); }
  std::coroutine_handle<> awaiting;
  std::exception_ptr failure;
};

template <class Result>
struct ValuePromise : TaskPromise {
  template <class Value>
  void return_value(Value&& value) {
    result.emplace(std::forward<Value>(value));
  }
  Result take() { return std::move(*result); }
  std::optional<Result> result;
};

struct VoidPromise : TaskPromise {
  void return_void() const noexcept {}
  void take() const noexcept {}
};

}  // namespace detail

// A task starts when it's awaited. Awaiting it a second time throws std::logic_error.
template <class Result = void>
class [[nodiscard]] Task {
 public:
  struct promise_type : std::conditional_t<std::is_void_v<Result>, detail::VoidPromise, detail::ValuePromise<Result>> {
    Task get_return_object() { return Task(std::coroutine_handle<promise_type>::from_promise(*this)); }
  };

  Task(Task&& other) noexcept : frame_(std::exchange(other.frame_, nullptr)) {}
  Task& operator=(Task&&) = delete;
  ~Task() {
    if (frame_) frame_.destroy();
  }

  bool await_ready() const noexcept { return false; }
  void await_suspend(std::coroutine_handle<> awaiting) {
    if (!frame_ || frame_.promise().awaiting) detail::throw_task_already_awaited();
    frame_.promise().awaiting = awaiting;
    detail::transfer(awaiting, frame_);
  }
  Result await_resume() {
    if (frame_.promise().failure) std::rethrow_exception(frame_.promise().failure);
    return frame_.promise().take();
  }

 private:
  explicit Task(std::coroutine_handle<promise_type> frame) : frame_(frame) {}
  std::coroutine_handle<promise_type> frame_;
};

}  // namespace workloads::agents
