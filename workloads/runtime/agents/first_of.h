// Waits for the first of several events. The index of the returned variant shows which one occurred:
//
//   auto first = co_await first_of(self.ask(slow, "question", 10s), self.receive(), self.sleep(1s));
//   if (first.index() == 0 && std::get<0>(first)) std::cout << std::get<0>(first).body();  // an answer came in time
//
// The arguments are results of Context::ask, receive, sleep and ended. If a message is already waiting, the other
// operations don't start. Late results of the others, such as an answer, are dropped, but messages stay in the mailbox.
#pragma once

#include <array>
#include <span>
#include <tuple>
#include <variant>

#include "workloads/runtime/agents/context.h"

namespace workloads::agents {

namespace detail {

// Returns false if the agent doesn't need to suspend.
bool suspend_for_any(Context& self, std::coroutine_handle<> frame, std::span<const std::uint64_t> tickets,
                     Duration timeout, bool holds);
// Returns the index of the awaitable that completed. `earliest` is the index of the one with the earliest deadline.
std::size_t which_came(Context& self, std::span<const std::uint64_t> tickets, std::size_t earliest);

}  // namespace detail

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
          if (!detail::suspend_for_any(self(), frame, tickets_, within_, (awaitables.holds() || ...))) return false;
          (awaitables.begin(), ...);
          return true;
        },
        things_);
  }
  auto await_resume() { return result<0>(detail::which_came(self(), tickets_, earliest_)); }

 private:
  template <class Awaitable>
  using Result = std::conditional_t<std::is_void_v<decltype(std::declval<Awaitable&>().await_resume())>, std::monostate,
                                    std::decay_t<decltype(std::declval<Awaitable&>().await_resume())>>;
  using Results = std::variant<Result<Awaitables>...>;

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

template <class... Awaitables>
FirstOf<Awaitables...> first_of(Awaitables... awaitables) {
  return FirstOf<Awaitables...>(std::move(awaitables)...);
}

}  // namespace workloads::agents
