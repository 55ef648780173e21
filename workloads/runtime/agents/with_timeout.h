// Puts a time limit on a task, including everything that it waits for:
//
//   const std::string page = co_await with_timeout(200ms, download(self, url));
//
// When the time is up, the task is cancelled (cancel.h). Once the task has ended, TimedOut is thrown in place of any
// exception of its own. If the task still returns a result, for example because it was only saving, you get that
// result.
#pragma once

#include <optional>
#include <stdexcept>
#include <type_traits>
#include <utility>

#include "workloads/runtime/agents/task_group.h"

namespace workloads::agents {

// Thrown by with_timeout() if the task didn't end in time.
struct TimedOut : std::runtime_error {
  TimedOut() : std::runtime_error("the task was cancelled, because it didn't end within the limit of with_timeout()") {}
};

// Returns the result of a task, or of Context::ask, receive, sleep or ended. Throws TimedOut.
template <detail::Combinable Awaitable>
Task<detail::AwaitResult<Awaitable>> with_timeout(Duration limit, Awaitable awaitable) {
  std::optional<detail::ResultOf<Awaitable>> result;
  std::optional<std::monostate> expiry;
  detail::TaskGroup group(detail::TaskGroup::Until::first_ends_or_is_cancelled);
  Sleep timer = group.context().sleep(limit);
  group.add(detail::store_result(awaitable, result));
  // The timer ignores a dismissal, so that the limit still applies if the task calls Context::stay() and continues.
  if (limit != forever) group.add(detail::store_result(timer, expiry)).ignores_parent = true;
  co_await group.run();
  if (!result) {
    group.rethrow();
    group.context().throw_if_dismissed();
    throw TimedOut();
  }
  if constexpr (!std::is_void_v<detail::AwaitResult<Awaitable>>) co_return std::move(*result);
}

}  // namespace workloads::agents
