// Benchmarks agents that use tools. A fake model server in the same process answers after a fixed delay, and always
// calls both tools. In `steps`, one operation is five saved steps of each agent. In `restart`, the agents were killed
// after five steps; one operation copies and opens their file, lets each take its next step, and closes the file.
//
// The files are in memory, so the speed of the disk doesn't matter.
#include <atomic>
#include <filesystem>

#include "harness/bench/bench.h"
#include "workloads/peak_memory.h"
#include "workloads/runtime/llm/conversation.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/tools/in_memory_folder.h"

namespace {

using namespace bench;
using namespace workloads::agents;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

constexpr int steps_per_agent = 5;

struct City {
  std::string name;
};
struct Order {
  std::string item;
  int count = 1;
};

// Runs for `steps` steps in total, counting those of an earlier process. Increments `completed` if none is missing.
Agent assistant(Context& self, LanguageModel model, int steps, bool forget_afterwards, std::atomic<int>* completed) {
  const std::vector<Tool> tools = {
      tool("weather", "Tells the weather in a city.", [](const City& city) { return "snow in " + city.name; },
           {.repeatable = true}),
      tool("order", "Orders something for the shop.", [](const Order& order) { return order.count; })};
  Conversation conversation(self, model, {.tools = tools, .limits = {.steps = steps}});
  try {
    co_await conversation.ask("If it's cold in Oslo, order tea.");
  } catch (const LimitReached&) {  // the model never stops calling tools
  }
  *completed += int(conversation.said().size()) == 1 + 3 * steps;  // the question; per step, an answer and two results
  if (forget_afterwards) co_await conversation.forget();
}

// Faster than a FakeModelServer, which parses and keeps every question, and closes every connection.
class FastModelServer {
 public:
  explicit FastModelServer(Duration delay) {
    const nlohmann::json calls =
        FakeModelServer::calls({{"weather", R"({"name":"Oslo"})"}, {"order", R"({"item":"tea"})"}});
    const std::string body = calls["body"].dump();
    system_.spawn(accept, listener_,
                  "HTTP/1.1 200 OK\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body, delay);
  }
  std::string url() const { return "http://127.0.0.1:" + std::to_string(listener_.port()) + "/v1"; }

 private:
  static Agent accept(Context& self, Listener listener, std::string answer, Duration delay) {
    for (;;) {
      Connection caller = co_await listener.accept(self);
      self.spawn(serve, caller, answer, delay);
    }
  }
  static Agent serve(Context& self, Connection caller, std::string answer, Duration delay) {
    try {
      for (;;) {
        co_await FakeModelServer::read_request(self, caller);
        if (delay > Duration(0)) co_await self.sleep(delay);
        co_await caller.write(self, answer, 10s);
      }
    } catch (const std::system_error&) {  // the client has closed the connection
    }
  }
  System system_{{.workers = 1, .agents = 1024}};
  Listener listener_{system_};
};

// The program that runs the agents.
struct Program {
  Program(const fs::path& folder, const FastModelServer& server)
      : system({.workers = 2, .agents = 256, .records = (folder / "agents.db").string()}),
        model(system, {.url = server.url(), .calls = 64}) {}
  // Returns the number of agents that have the expected number of steps.
  int run(int agents, int steps, bool forget) {
    std::atomic<int> completed{0};
    for (int i = 0; i < agents; ++i) system.spawn({.record = i}, assistant, model, steps, forget, &completed);
    system.run();
    return completed;
  }
  System system;
  const LanguageModel model;
};

struct RunningProgram {
  explicit RunningProgram(Duration delay) : server(delay) {}
  InMemoryFolder folder;
  FastModelServer server;
  Program program{folder.path, server};
};

struct KilledProgram {
  explicit KilledProgram(int count) : agents(count) {
    fs::create_directory(live_folder);
    Program program(live_folder, server);
    program.run(agents, steps_per_agent, false);
    fs::copy(live_folder, snapshot);  // copied while open, so it has a write-ahead log, as after a kill
  }
  int resume() {
    fs::remove_all(live_folder);
    fs::copy(snapshot, live_folder);
    return Program(live_folder, server).run(agents, steps_per_agent + 1, false);
  }
  const int agents;
  const InMemoryFolder folder;
  const fs::path live_folder = folder.path / "now", snapshot = folder.path / "left";
  const FastModelServer server{Duration(0)};
};

auto expect_all_completed(int agents) {
  return [agents](int completed) -> std::string {
    return completed == agents
               ? ""
               : std::to_string(completed) + " of " + std::to_string(agents) + " agents made their steps";
  };
}

Spec steps_spec(const std::vector<std::int64_t>& agent_counts, std::vector<std::string> tags) {
  return {.name = "tools/steps",
          .params = grid("agents", agent_counts) * grid("delay_ms", {0, 5}),
          .tags = std::move(tags),
          .clock = Clock::wall,
          .metrics = {{.name = "resident_bytes", .unit = "B", .kind = bench::Kind::bytes}},
          .make = [](const Params& p) -> std::unique_ptr<Work> {
            const int agents = int(p["agents"]);
            auto running = std::make_shared<RunningProgram>(std::chrono::milliseconds{p["delay_ms"]});
            return op([=] { return running->program.run(agents, steps_per_agent, true); })
                .items(agents * steps_per_agent)
                .metric("resident_bytes", workloads::peak_memory_bytes)
                .expect(expect_all_completed(agents));
          }};
}

BENCH(steps_spec({1}, {}));
BENCH(steps_spec({10, 50}, {"two-cores"}));  // Several agents use both workers.
BENCH({.name = "tools/restart",
       .params = grid("agents", {1, 10, 50}),
       .clock = Clock::wall,
       .make = [](const Params& p) -> std::unique_ptr<Work> {
         auto killed = std::make_shared<KilledProgram>(int(p["agents"]));
         return op([killed] { return killed->resume(); })
             .items(killed->agents)
             .expect(expect_all_completed(killed->agents));
       }});

}  // namespace
