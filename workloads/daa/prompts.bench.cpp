// Benchmarks the routing of 4,000 chat prompts to ten agents. One operation routes all of them, starting from empty
// caches with room for a tenth of them. impl=random picks a random agent for each prompt. The metric is the fraction of
// tokens that needn't be recomputed.
#include "harness/bench/bench.h"
#include "workloads/runtime/prompts/chats.h"
#include "workloads/runtime/prompts/router.h"

namespace {

using namespace bench;
using namespace workloads::prompts;

constexpr std::size_t prompts = 4000, agents = 10;
constexpr std::uint64_t cache_tokens_per_agent = 250 * 512;

std::unique_ptr<Work> routing_case(bool is_routed) {
  struct RoutingState {
    std::vector<Prompt> trace = chats(prompts, 400, 1);
    double saved = 0;
  };
  auto state = std::make_shared<RoutingState>();
  return op([=] {
           Router router(is_routed ? agents : 0, cache_tokens_per_agent);
           std::vector<Router> caches(is_routed ? 0 : agents, Router(1, cache_tokens_per_agent));
           std::mt19937 random(1);
           std::uint64_t saved = 0, total = 0;
           for (const Prompt& prompt : state->trace) {
             saved += (is_routed ? router : caches[random() % agents]).route(prompt)->saved_tokens;
             total += prompt.tokens;
           }
           state->saved = double(saved) / double(total);
           return state->saved;
         })
      .items(double(prompts))
      .metric("saved", [state] { return state->saved; })
      .expect([](double saved) -> std::string { return saved > 0 && saved < 1 ? "" : "it saves nothing"; });
}

const std::vector<Metric> metrics = {{.name = "saved", .unit = "1", .better = Better::more, .exact = true}};

BENCH({.name = "daa/prompts", .version = 2, .metrics = metrics, .make = [](const Params&) {
         return routing_case(true);
       }});
BENCH({.name = "daa/prompts", .version = 2, .metrics = metrics, .impl = "random", .make = [](const Params&) {
         return routing_case(false);
       }});

}  // namespace
