// The exception that ends a cancelled wait. Code is cancelled if its agent is dismissed, or if it runs in a task that
// first_of(), when_all() or with_timeout() no longer needs. Cancellation is persistent, so every later wait ends at
// once, too.
#pragma once

#include <exception>

namespace workloads::agents {

// Thrown by a wait in cancelled code. Let it propagate: a dismissed agent that ends with this exception has finished,
// not failed. It isn't a std::exception, because a loop that catches std::exception and retries would never end.
struct Cancelled {
  // Returns a description for logs.
  const char* what() const noexcept { return "the wait was cancelled"; }
};

// Returns whether the exception is Cancelled.
bool is_cancellation(const std::exception_ptr& exception);

// Determines what Context::elsewhere() does if it's cancelled while its call is running.
enum class OnCancel {
  wait,    // Waits until the call returns, so the call may use the agent's variables.
  abandon  // Throws at once, while the call keeps running. The call must own everything that it uses.
};

}  // namespace workloads::agents
