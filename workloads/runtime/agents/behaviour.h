// Declares spawn() and its options. An agent's behaviour is a function that takes a Context, followed by copies of its
// other arguments.
#pragma once

#include <chrono>
#include <concepts>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>

#include "workloads/runtime/agents/coroutine.h"
#include "workloads/runtime/agents/message.h"

namespace workloads::agents {

class Context;
using Duration = std::chrono::nanoseconds;

// The key under which an agent saves its state. A number is converted to a name: 17 is the same as "17".
struct Record {
  Record(std::integral auto number) : name(std::to_string(number)) {}
  Record(std::string text) : name(std::move(text)) {}
  Record(const char* text) : name(text) {}
  std::string name;
};

// The restart policy and other options of one agent.
struct SpawnOptions {
  unsigned restarts = 0;                               // The maximum number of restarts after failures...
  Duration restarts_within = std::chrono::minutes{1};  // ...in this period. One more failure ends the agent.
  std::optional<Record> record = {};                   // The key of its state in SystemOptions::records.
  bool background = false;                             // If set, System::run() doesn't wait for this agent.
  bool outlives_parent = false;                        // If set, it isn't dismissed when its parent ends.
  std::string name = {};                               // Shown on the live page, and in AgentExit.
  // The first restart is immediate. If the agent fails again, it pauses for this long, and the pause doubles with each
  // further failure, up to the maximum. The backoff resets once the agent has handled a message without failing, or
  // runs for longer than the maximum.
  Duration restart_pause = std::chrono::milliseconds{10};
  Duration restart_pause_max = std::chrono::seconds{5};
  bool reports_exit = false;  // If set, its parent gets a ChildExit (system.h) when the agent ends or restarts.
};

// An agent's function and arguments. They are kept for the agent's whole lifetime, including restarts.
class Behaviour {
 public:
  virtual ~Behaviour() = default;
  // Calls the function, which creates the coroutine.
  virtual Agent begin(Context& self) = 0;
};
template <class Function, class... Arguments>
std::shared_ptr<Behaviour> behaviour(Function function, Arguments... arguments) {
  struct Bound : Behaviour {
    Bound(Function&& f, Arguments&&... a) : function(std::move(f)), arguments(std::move(a)...) {}
    Agent begin(Context& self) override {
      return std::apply([&](auto&... each) { return std::invoke(function, self, each...); }, arguments);
    }
    Function function;
    std::tuple<Arguments...> arguments;
  };
  return std::allocate_shared<Bound>(detail::CacheAllocator<Bound>(), std::move(function), std::move(arguments)...);
}
// A function that spawn() can start with these arguments.
template <class Function, class... Arguments>
concept AgentFunction = std::is_invocable_r_v<Agent, Function&, Context&, Arguments&...>;

// The base class that provides spawn(), both to System (for outside callers) and to Context (for agents).
class AgentSpawner {
 public:
  // Starts an agent and returns its address. Throws TooManyAgents (context.h).
  template <class Function, class... Arguments>
  requires AgentFunction<Function, Arguments...> Address spawn(Function function, Arguments... arguments) {
    return spawn(SpawnOptions{}, std::move(function), std::move(arguments)...);
  }
  template <class Function, class... Arguments>
  requires AgentFunction<Function, Arguments...> Address spawn(const SpawnOptions& options, Function function,
                                                               Arguments... arguments) {
    return begin(options, behaviour(std::move(function), std::move(arguments)...));
  }

 protected:
  virtual ~AgentSpawner() = default;

 private:
  virtual Address begin(const SpawnOptions& options, std::shared_ptr<Behaviour> behaviour) = 0;
};

}  // namespace workloads::agents
