// Runs agents that each take and save a given number of steps with a tool. compare.py measures the process.
//   tool_load URL AGENTS STEPS FILE      prints when the first new step was saved, in ms since the start
#include <atomic>
#include <cstdio>
#include <cstdlib>

#include "workloads/runtime/latency.h"
#include "workloads/runtime/llm/conversation.h"

using namespace workloads::agents;

namespace {

struct WeatherQuery {
  std::string city;
};

std::atomic<std::uint64_t> first_step_ns{0};
std::atomic<int> finished{0};

Agent assistant(Context& self, LanguageModel model, int steps) {
  const std::vector<Tool> tools = {tool("weather", "Tells the weather in a city.",
                                        [](const WeatherQuery& query) { return "sunny in " + query.city; })};
  const auto on_step = [](const ChatMessage&) {
    std::uint64_t unset = 0;
    first_step_ns.compare_exchange_strong(unset, workloads::now_ns());
  };
  Conversation conversation(self, model, {.tools = tools, .limits = {.steps = steps + 1}, .on_step = on_step});
  co_await conversation.ask("How is the weather?");
  finished += int(conversation.said().size()) == 2 * steps;
}

}  // namespace

int main(int count, char** arguments) {
  const std::uint64_t start_ns = workloads::now_ns();
  if (count != 5) {
    std::fputs("tool_load: want URL AGENTS STEPS FILE\n", stderr);
    return 2;
  }
  const int agents = std::atoi(arguments[2]), steps = std::atoi(arguments[3]);
  System system({.records = arguments[4]});
  const LanguageModel model(system, {.url = arguments[1], .name = "steps-" + std::to_string(steps), .calls = 64});
  for (int i = 0; i < agents; ++i) system.spawn({.record = i}, assistant, model, steps);
  system.run();
  std::printf("%.1f\n", double(first_step_ns - start_ns) * 1e-6);
  return finished == agents ? 0 : 1;
}
