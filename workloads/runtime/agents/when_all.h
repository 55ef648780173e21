// Waits for several things at the same time, and returns all their results:
//
//   auto [price, stock] = co_await when_all(look_up_price(self, "tea"), self.ask(store, "tea", 1s));
//
// The arguments are tasks, and results of Context::ask, receive, sleep and ended. They run inside the calling agent:
// one continues while the others wait, so they can share its variables without locks. If one throws, the others are
// cancelled (cancel.h), and when_all() rethrows that exception once the others have ended.
#pragma once

#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "workloads/runtime/agents/task_group.h"

namespace workloads::agents {

namespace detail {

// Runs each awaitable in a branch of its own, until all have ended.
template <std::size_t... i, class... Awaitables>
Task<std::tuple<ResultOf<Awaitables>...>> gather(std::index_sequence<i...>, Awaitables... awaitables) {
  std::tuple<std::optional<ResultOf<Awaitables>>...> outcomes;
  TaskGroup group(TaskGroup::Until::first_fails);
  (group.add(store_result(awaitables, std::get<i>(outcomes))), ...);
  co_await group.run();
  group.rethrow();
  co_return std::tuple<ResultOf<Awaitables>...>(std::move(*std::get<i>(outcomes))...);
}

}  // namespace detail

// Returns a std::tuple of the results, with std::monostate for arguments that return nothing.
template <detail::Combinable... Awaitables>
Task<std::tuple<detail::ResultOf<Awaitables>...>> when_all(Awaitables... awaitables) {
  return detail::gather(std::index_sequence_for<Awaitables...>(), std::move(awaitables)...);
}

// Returns the results in the order of the vector. Pass it with std::move.
template <detail::Combinable Awaitable>
Task<std::vector<detail::ResultOf<Awaitable>>> when_all(std::vector<Awaitable> awaitables) {
  std::vector<std::optional<detail::ResultOf<Awaitable>>> outcomes(awaitables.size());
  detail::TaskGroup group(detail::TaskGroup::Until::first_fails);
  for (std::size_t i = 0; i < awaitables.size(); ++i) group.add(detail::store_result(awaitables[i], outcomes[i]));
  co_await group.run();
  group.rethrow();
  std::vector<detail::ResultOf<Awaitable>> results;
  results.reserve(outcomes.size());
  for (auto& outcome : outcomes) results.push_back(std::move(*outcome));
  co_return results;
}

}  // namespace workloads::agents
