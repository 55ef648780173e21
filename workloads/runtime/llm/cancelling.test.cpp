// Tests that each kind of cancellation interrupts a wait for a model, an MCP server or a tool. Without the
// cancellation, these waits would never end.
#include <gmock/gmock.h>

#include <atomic>
#include <chrono>
#include <functional>

#include "workloads/runtime/agents/first_of.h"
#include "workloads/runtime/agents/with_timeout.h"
#include "workloads/runtime/llm/conversation.h"
#include "workloads/runtime/llm/http.h"
#include "workloads/runtime/llm/mcp.h"
#include "workloads/runtime/llm/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using nlohmann::json;

enum class Canceller { dismissal, parent, first_of, timeout };
using CancelledWork = std::function<Task<>(Context& self, const LanguageModel& model)>;

json endless_response() { return {{"status", 200}, {"body", ""}, {"is_open", true}}; }

Task<> poll_until(Context& self, const std::function<bool()>* is_waiting) {
  while (!(*is_waiting)()) co_await self.sleep(1ms);
}

// Runs the work, and cancels it once `is_waiting` returns true. With Canceller::timeout, it may be cancelled at any
// moment.
void expect_cancelled(Canceller canceller, const ModelOptions& options, const CancelledWork& work,
                      const std::function<bool()>& is_waiting) {
  System system({.agents = 16});
  const LanguageModel model(system, options);
  std::atomic<bool> has_finished{false};
  const auto worker = [&](Context& self) -> Agent {
    try {
      if (canceller == Canceller::first_of) {
        co_await first_of(work(self, model), poll_until(self, &is_waiting));
      } else if (canceller == Canceller::timeout) {
        co_await with_timeout(30ms, work(self, model));
      } else {
        co_await work(self, model);
        has_finished = true;
      }
    } catch (const TimedOut&) {
    } catch (const std::runtime_error& e) {
      EXPECT_THAT(e.what(), testing::HasSubstr("asked to end"));
    }
  };
  system.spawn([&](Context& self) -> Agent {
    const Address child = self.spawn(worker);
    if (canceller != Canceller::timeout) co_await poll_until(self, &is_waiting);
    if (canceller == Canceller::dismissal) self.dismiss(child);
    if (canceller != Canceller::parent) co_await self.ended(child);
  });
  system.run();
  EXPECT_FALSE(has_finished);
  EXPECT_EQ(system.failed(), 0u);
}

Task<> ask_with_a_long_limit(Context& self, const LanguageModel& model) {
  const Prompt prompt{.said = {{"user", "?"}}};
  co_await model.ask(self, prompt, 2h);
}

class CancelledWaits : public testing::TestWithParam<Canceller> {};
INSTANTIATE_TEST_SUITE_P(, CancelledWaits,
                         testing::Values(Canceller::dismissal, Canceller::parent, Canceller::first_of,
                                         Canceller::timeout));

TEST_P(CancelledWaits, EndAWaitForAnAnswerOrABusyServer) {
  for (const json& response :
       {endless_response(), json{{"status", 429}, {"body", ""}, {"headers", "Retry-After: 3600\r\n"}}}) {
    const FakeModelServer server([&response](const json&) { return response; });
    expect_cancelled(GetParam(), {.url = server.url()}, ask_with_a_long_limit, [&] { return !server.heads().empty(); });
    EXPECT_LE(server.heads().size(), 1u);
  }
}

TEST_P(CancelledWaits, EndAWaitForTheRateLimiter) {
  const FakeModelServer server([](const json&) { return FakeModelServer::says("hello"); });
  std::atomic<bool> has_used_its_tokens{false};
  const auto ask_twice = [&](Context& self, const LanguageModel& model) -> Task<> {
    co_await ask_with_a_long_limit(self, model);
    has_used_its_tokens = true;
    co_await ask_with_a_long_limit(self, model);
  };
  expect_cancelled(GetParam(), {.url = server.url(), .tokens_per_minute = 1}, ask_twice,
                   [&] { return has_used_its_tokens.load(); });
  EXPECT_LE(server.heads().size(), 1u);
}

TEST_P(CancelledWaits, EndAWaitForAnMcpServer) {
  const FakeModelServer server([](const json&) { return endless_response(); });
  const McpServer over_http{.url = server.url(), .start_within = 1h};
  const McpServer silent_program{.command = {"sh", "-c", "cat > /dev/null; exit"}, .start_within = 1h};
  for (const McpServer* mcp : {&over_http, &silent_program}) {
    std::atomic<bool> has_begun{false};
    const auto list = [&](Context& self, const LanguageModel&) -> Task<> {
      has_begun = true;
      co_await tools_of(self, *mcp);
    };
    expect_cancelled(GetParam(), {.url = server.url()}, list,
                     [&] { return has_begun && (mcp != &over_http || !server.heads().empty()); });
  }
}

TEST_P(CancelledWaits, EndAToolBeforeItsSideEffect) {
  const FakeModelServer server([](const json&) { return FakeModelServer::calls({{"order", "{}"}, {"insist", "{}"}}); });
  const FakeModelServer shop([](const json&) { return FakeModelServer::says("ordered"); });
  std::atomic<int> waiting{0}, orders{0};
  const auto order = [&](Context& self) -> Task<> {
    ++waiting;
    co_await self.sleep(1h);
    ++orders;
  };
  const HttpRequest request{.url = shop.url(), .body = "{}"};
  const auto ignore_cancellation = [&](Context& self) -> Task<> {  // This tool ignores the cancellation of its wait.
    ++waiting;
    co_await self.receive();
    co_await fetch(self, request, 1h);
  };
  const ConversationOptions options{
      .tools = {tool("order", "", order, {.within = 1h}), tool("insist", "", ignore_cancellation, {.within = 1h})}};
  const auto converse = [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, options);
    co_await conversation.ask("?");
  };
  expect_cancelled(GetParam(), {.url = server.url()}, converse, [&] { return waiting == 2; });
  EXPECT_EQ(orders, 0);
  EXPECT_EQ(shop.connections(), 0);
}

TEST(ToolTimeLimits, CancelAToolBeforeItsSideEffect) {
  const FakeModelServer server([](const json&) { return FakeModelServer::calls({{"order", "{}"}}); });
  std::atomic<int> orders{0}, limits_reached{0};
  const auto order = [&](Context& self) -> Task<> {
    co_await self.sleep(1h);
    ++orders;
  };
  const ConversationOptions tool_limit{.tools = {tool("order", "", order, {.within = 10ms})}, .limits = {.steps = 1}};
  const ConversationOptions question_limit{.tools = {tool("order", "", order, {.within = 1h})},
                                           .limits = {.time = 100ms}};
  System system({.agents = 16});
  const LanguageModel model(system, {.url = server.url()});
  system.spawn([&](Context& self) -> Agent {
    for (const ConversationOptions* options : {&tool_limit, &question_limit}) {
      Conversation conversation(self, model, *options);
      try {
        co_await conversation.ask("?");
      } catch (const LimitReached&) {
        ++limits_reached;
      }
    }
  });
  system.run();
  EXPECT_EQ(limits_reached, 2);
  EXPECT_EQ(orders, 0);
}

}  // namespace
