// Turns a function into a tool that a model can call. The function takes one struct, or nothing. The model gets the
// struct's JSON schema (json_type.h).
//
//   struct City { std::string name; };
//   struct Order { std::string item; int count = 1; };
//
//   Task<std::string> weather(Context& self, City city);      // may await whatever an agent can
//   int price(Order order);                                   // or returns at once
//
//   const std::vector<Tool> tools = {
//       tool("weather", "Tells the weather in a city.", weather, {.repeatable = true}),
//       tool("price", "Tells what an order costs, in cents.", price, {.repeatable = true}),
//   };
//
// The function returns a string, a number, or a struct, which the model receives as JSON. If it throws, the model
// receives the error message. Each call runs in its own agent. If the conversation is saved, self.record() is unique to
// each call and stays the same when a call is repeated, so it can serve as an idempotency key. A long call may save()
// its progress.
#pragma once

#include <functional>

#include "workloads/runtime/llm/json_type.h"
#include "workloads/runtime/llm/language_model.h"

namespace workloads::agents {

// Specifies whether a tool's calls are repeated, and how long they may take.
struct ToolOptions {
  // Whether a call may safely run twice. If the program is killed during a call, the next process repeats it only if
  // this is set. Otherwise the model is informed that the outcome of the call is unknown.
  bool repeatable = false;
  // The timeout of one call. When it expires, the model gets an error, and the tool is cancelled at its next wait.
  Duration within = std::chrono::minutes{5};
};

// A function that a model can call. tool() makes one, and so does tools_of() in mcp.h.
struct Tool {
  ToolDefinition definition;
  ToolOptions plan;
  // Takes the arguments as JSON, and returns the result for the model.
  std::function<Task<std::string>(Context& self, const std::string& arguments)> call;
};

// The implementation of tool().
namespace tools {

// True if T is a Task.
template <class T>
inline constexpr bool is_task = false;
template <class T>
inline constexpr bool is_task<Task<T>> = true;
// Result is the type that awaiting T yields, or T itself if it isn't a Task.
template <class T>
struct Awaited {
  using Result = T;
};
// Awaiting a Task yields its value.
template <class T>
struct Awaited<Task<T>> {
  using Result = T;
};

// True if a tool may return T.
template <class T>
inline constexpr bool is_sendable = std::is_void_v<T> || std::is_convertible_v<T, std::string> ||
                                    json_type::is_supported<T>();

// The signature of a function that takes a Context, a struct, both or neither.
template <class Returned, class... Parameters>
struct Shape {
  using Result = Returned;
  // True if one of the parameters is the tool's Context.
  static constexpr bool takes_context = (std::is_same_v<std::decay_t<Parameters>, Context> || ...);
  // The number of other parameters.
  static constexpr std::size_t arguments = sizeof...(Parameters) - takes_context;
  // The arguments of a tool that has none.
  struct Nothing {};
  // Type is the last of the given types, without const and reference.
  template <class...>
  struct Last {
    using Type = Nothing;
  };
  template <class First, class... Rest>
  struct Last<First, Rest...> {
    using Type = std::conditional_t<sizeof...(Rest) == 0, std::decay_t<First>, typename Last<Rest...>::Type>;
  };
  using Arguments = std::conditional_t<arguments == 0, Nothing, typename Last<Parameters...>::Type>;
  // True if the model's arguments can be passed as one struct.
  static constexpr bool has_valid_parameters = arguments <= 1 && Typed<Arguments>;
  // True if the result can be sent to the model.
  static constexpr bool has_valid_result = is_sendable<std::decay_t<typename Awaited<Returned>::Result>>;
  static_assert(has_valid_parameters,
                "a tool takes at most one struct, optionally after a Context&; make each argument a member, as in "
                "struct City { std::string name; }");
  static_assert(has_valid_result,
                "a tool returns nothing, text, a number, a struct or a list, or a Task of one of these");
};
// The Shape of a function pointer or a lambda.
template <class Function>
struct Of : Of<decltype(&Function::operator())> {};
template <class R, class... A, bool is_noexcept>
struct Of<R (*)(A...) noexcept(is_noexcept)> : Shape<R, A...> {};
template <class C, class R, class... A, bool is_noexcept>
struct Of<R (C::*)(A...) noexcept(is_noexcept)> : Shape<R, A...> {};
template <class C, class R, class... A, bool is_noexcept>
struct Of<R (C::*)(A...) const noexcept(is_noexcept)> : Shape<R, A...> {};
// True unless the function is overloaded or generic, in which case its parameters can't be determined.
template <class Function>
concept HasOneSignature = std::is_pointer_v<Function> || requires {
  &Function::operator();
};

// Returns whether the function can be a tool.
template <class Function>
constexpr bool is_valid() {
  if constexpr (HasOneSignature<Function>) {
    return Of<Function>::has_valid_parameters && Of<Function>::has_valid_result;
  } else {
    return false;
  }
}

// Returns text as it is, and any other result as JSON.
template <class T>
std::string as_text(const T& result) {
  if constexpr (std::is_convertible_v<T, std::string>) {
    return result;
  } else {
    std::string json;
    json_type::write(json, result);
    return json;
  }
}

// Parses a call's arguments. Throws std::invalid_argument, with a message for the model.
template <class Arguments>
Arguments read(const std::string& json) {
  try {
    return from_json<Arguments>(json);
  } catch (const std::invalid_argument& e) {
    throw std::invalid_argument(std::string("the arguments don't fit the schema: ") + e.what());
  }
}

// Calls the function with the parameters that it takes.
template <class Function, class Arguments>
decltype(auto) start(Context& self, Function& function, Arguments& arguments) {
  if constexpr (std::is_invocable_v<Function&, Context&, Arguments>) {
    return function(self, std::move(arguments));
  } else if constexpr (std::is_invocable_v<Function&, Context&>) {
    return function(self);
  } else if constexpr (std::is_invocable_v<Function&, Arguments>) {
    return function(std::move(arguments));
  } else {
    return function();
  }
}

// Shares ownership of the function, because a coroutine lambda needs its captures until it ends.
template <class Function, class Arguments>
Task<std::string> run(Context& self, std::shared_ptr<Function> function, Arguments arguments) {
  using Returned = typename Of<Function>::Result;
  using Result = typename Awaited<Returned>::Result;
  if constexpr (is_task<Returned>) {
    Returned task = start(self, *function, arguments);
    if constexpr (std::is_void_v<Result>) {
      co_await task;
      co_return "done";
    } else {
      const Result result = co_await task;
      co_return as_text(result);
    }
  } else if constexpr (std::is_void_v<Result>) {
    start(self, *function, arguments);
    co_return "done";
  } else {
    co_return as_text<Result>(start(self, *function, arguments));
  }
}

}  // namespace tools

// Makes a tool from a function or a lambda. The model sees its name, its description and the schema of its struct.
template <class Function>
Tool tool(std::string name, std::string description, Function function, ToolOptions options = {}) {
  static_assert(tools::HasOneSignature<Function>,
                "a tool needs one signature; write its parameters' types instead of auto");
  if constexpr (tools::is_valid<Function>()) {
    using Arguments = typename tools::Of<Function>::Arguments;
    const auto shared_function = std::make_shared<Function>(std::move(function));
    return {{std::move(name), std::move(description), json_schema<Arguments>()},
            options,
            [shared_function](Context& self, const std::string& json) {
              return tools::run(self, shared_function, tools::read<Arguments>(json));
            }};
  } else {
    return {};  // A static_assert has failed, and more errors would only hide it.
  }
}

}  // namespace workloads::agents
