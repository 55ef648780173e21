// Waits for the first of several events. The index of the returned variant shows which one occurred:
//
//   auto first = co_await first_of(self.ask(slow, "question", 10s), self.receive(), self.sleep(1s));
//   if (first.index() == 0 && std::get<0>(first)) std::cout << std::get<0>(first).body();  // an answer came in time
//
// The arguments are tasks, and results of Context::ask, receive, sleep and ended. They start from left to right, until
// one has a result. If no argument is a task, and receive() already has a message waiting, that message wins and
// nothing starts. Late results of the losers, such as an answer, are dropped, but messages stay in the mailbox.
//
// The tasks that lose are cancelled (cancel.h), and first_of() returns when they have ended. If the first task to end
// throws, so does first_of(). If the agent is dismissed, first_of() returns the result of receive() if that is an
// argument, and otherwise throws Cancelled.
#pragma once

#include <array>
#include <span>
#include <tuple>
#include <variant>

#include "workloads/runtime/agents/context.h"
#include "workloads/runtime/agents/task_group.h"

namespace workloads::agents {

namespace detail {

// Returns false if the agent doesn't need to suspend.
bool suspend_for_any(Context& self, std::coroutine_handle<> frame, std::span<const std::uint64_t> tickets,
                     Duration timeout, bool holds);
// Returns the index of the awaitable that completed. `earliest` is the index of the one with the earliest deadline.
// Throws Cancelled.
std::size_t which_came(Context& self, std::span<const std::uint64_t> tickets, std::size_t earliest);

// Returns the result at the index `winner`.
template <class Results, std::size_t i = 0, class Outcomes>
Results take_winner(Outcomes& outcomes, std::size_t winner) {
  if constexpr (i + 1 < std::variant_size_v<Results>) {
    if (winner != i) return take_winner<Results, i + 1>(outcomes, winner);
  }
  return Results(std::in_place_index<i>, std::move(*std::get<i>(outcomes)));
}

// Runs each awaitable in a branch of its own, until one of them has ended.
template <std::size_t... i, class... Awaitables>
Task<std::variant<ResultOf<Awaitables>...>> race(std::index_sequence<i...>, Awaitables... awaitables) {
  std::tuple<std::optional<ResultOf<Awaitables>>...> outcomes;
  TaskGroup group(TaskGroup::Until::first_ends);
  (group.add(store_result(awaitables, std::get<i>(outcomes))), ...);
  co_await group.run();
  co_return take_winner<std::variant<ResultOf<Awaitables>...>>(outcomes, group.winner());
}

}  // namespace detail

// The awaitable that first_of() returns if no argument is a task. In that case, a single wait is enough.
template <class... Awaitables>
class [[nodiscard]] FirstOf {
 public:
  explicit FirstOf(Awaitables&&... awaitables) : things_(std::move(awaitables)...), tickets_{awaitables.ticket...} {
    const Duration times[] = {awaitables.within...};
    for (std::size_t i = 1; i < sizeof...(Awaitables); ++i) {
      if (times[i] < times[earliest_]) earliest_ = i;
    }
    within_ = times[earliest_];
  }
  bool await_ready() const noexcept { return false; }
  bool await_suspend(std::coroutine_handle<> frame) {
    return std::apply(
        [&](auto&... awaitables) {
          if (!detail::suspend_for_any(self(), frame, tickets_, within_, (awaitables.keeps_system_running() || ...)))
            return false;
          (awaitables.begin(), ...);
          return true;
        },
        things_);
  }
  auto await_resume() { return result<0>(detail::which_came(self(), tickets_, earliest_)); }

 private:
  using Results = std::variant<detail::ResultOf<Awaitables>...>;

  Context& self() { return std::get<0>(things_).self; }
  template <std::size_t i>
  Results result(std::size_t winner) {
    if constexpr (i + 1 < sizeof...(Awaitables)) {
      if (winner != i) return result<i + 1>(winner);
    }
    auto& awaitable = std::get<i>(things_);
    if constexpr (std::is_void_v<decltype(awaitable.await_resume())>) {
      awaitable.await_resume();
      return Results(std::in_place_index<i>);
    } else {
      return Results(std::in_place_index<i>, awaitable.await_resume());
    }
  }

  std::tuple<Awaitables...> things_;
  std::array<std::uint64_t, sizeof...(Awaitables)> tickets_;
  std::size_t earliest_ = 0;
  Duration within_ = forever;
};

// Returns an awaitable whose result is a std::variant, with std::monostate for arguments that return nothing.
template <class... Awaitables>
[[nodiscard("first_of() does nothing without co_await")]] auto first_of(Awaitables... awaitables) {
  if constexpr (sizeof...(Awaitables) == 0 || !(detail::Combinable<Awaitables> && ...)) {
    static_assert(sizeof...(Awaitables) > 0 && (detail::Combinable<Awaitables> && ...),
                  "first_of() takes tasks, and results of ask(), receive(), sleep() and ended(), without co_await");
  } else if constexpr ((std::is_base_of_v<Wait, Awaitables> && ...)) {
    return FirstOf<Awaitables...>(std::move(awaitables)...);
  } else {
    return detail::race(std::index_sequence_for<Awaitables...>(), std::move(awaitables)...);
  }
}

}  // namespace workloads::agents
