// Benchmarks starting agents. One operation is 20,000 agents, each of which starts the next one and ends.
// ci/studies/runtime also compiles this with earlier versions, so use only names that exist in those versions.
#include "workloads/runtime/agents/system.h"
#include "workloads/scalability/letters.cases.h"

namespace {

using namespace bench;
namespace agents = workloads::agents;

agents::Agent start_next(agents::Context& self, std::uint64_t left, std::uint64_t* started) {
  ++*started;
  if (left > 1) self.spawn({.outlives_parent = true}, start_next, left - 1, started);
  co_return;
}

BENCH({.name = "scalability/starts", .clock = Clock::wall, .make = [](const Params&) {
         std::shared_ptr<agents::System> system(new agents::System({.workers = 1, .agents = 64}));
         return cases::letters_case([system](std::uint64_t count) {
           std::uint64_t started = 0;
           system->spawn(start_next, count, &started);
           system->run();
           return started;
         });
       }});

}  // namespace
