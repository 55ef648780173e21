// These tests use a fake model server, whose answers are a function of the request.
#include "workloads/runtime/llm/conversation.h"

#include <gmock/gmock.h>

#include <set>

#include "workloads/runtime/agents/records.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct City {
  std::string name;
};
struct Order {
  std::string item;
  int count = 1;
};
struct Weather {
  std::string sky;
  double degrees = 0;
};

class Conversations : public ::testing::Test {
 protected:
  using Script = std::function<Task<>(Context& self, const LanguageModel& model)>;
  // Runs an agent with the record "tea", and returns the message of its exception, if any.
  std::string run(const FakeModelServer& server, const Script& script, const ModelOptions& options = {}) {
    std::string problem;
    ModelOptions model_options = options;
    model_options.url = server.url();
    model_options.tries = 1;
    System system({.records = folder + "/agents.db", .on_end = [](const AgentExit&) {}});
    const LanguageModel model(system, model_options);
    system.spawn({.record = "tea"}, [&](Context& self) -> Agent {
      try {
        co_await script(self, model);
      } catch (const std::exception& e) {
        problem = e.what();
      }
    });
    system.run();
    return problem;
  }

  std::vector<Tool> tools() {
    return {
        tool("weather", "Tells the weather in a city.",
             [this](Context& self, City city) -> Task<Weather> {
               ++weather_calls;
               co_await self.sleep(1ms);
               if (city.name == "Nowhere") throw std::runtime_error("there is no such city");
               co_return Weather{"sunny in " + city.name, 21.5};
             },
             {.repeatable = true}),
        tool("order", "Orders something.",
             [this](const Order& order) {
               ++orders;
               return "ordered " + std::to_string(order.count) + " " + order.item;
             }),
    };
  }
  // Writes steps to the record, as an earlier process would have.
  void save(const std::vector<std::string>& steps) {
    workloads::swarm::StateStore store(folder + "/agents.db");
    workloads::swarm::StepLog log(folder + "/agents.db");
    const workloads::swarm::NewSteps all{"tea", 0, steps};
    ASSERT_TRUE(log.append({&all, 1})) << log.problem();
  }
  static std::vector<std::string> texts(const json& request) {
    std::vector<std::string> found;
    for (const json& message : request["messages"])
      found.push_back(message["content"].is_string() ? message["content"].get<std::string>() : "-");
    return found;
  }
  const workloads::TemporaryFolder temporary;
  const std::string folder = temporary.path;
  std::atomic<int> weather_calls{0}, orders{0};
};

// Calls both tools at once, then one more, and answers.
json shop(const json& request) {
  const json& messages = request["messages"];
  if (messages.back()["role"] == "user")
    return FakeModelServer::calls({{"weather", R"({"name":"Oslo"})"}, {"order", R"({"item":"tea","count":2})"}});
  if (messages.size() < 7) return FakeModelServer::calls({{"weather", R"({"name":"Rome"})"}});
  return FakeModelServer::says("All done.");
}

TEST_F(Conversations, CallToolsUntilTheModelAnswers) {
  const FakeModelServer server(shop);
  std::vector<std::string> steps;
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(
        self, model, {.instructions = "You run a shop.", .tools = tools(), .on_step = [&](const ChatMessage& step) {
                        steps.push_back(step.role);
                      }});
    const std::string answer = co_await conversation.ask("Sell tea.");
    EXPECT_EQ(answer, "All done.");
    EXPECT_EQ(conversation.tokens(), 45u);
  });
  EXPECT_EQ(problem, "");
  EXPECT_THAT(steps, ElementsAre("assistant", "tool", "tool", "assistant", "tool", "assistant"));
  EXPECT_EQ(orders, 1);
  const json last = server.requests().back();
  EXPECT_THAT(texts(last), ElementsAre("You run a shop.", "Sell tea.", "-", R"({"sky":"sunny in Oslo","degrees":21.5})",
                                       "ordered 2 tea", "-", R"({"sky":"sunny in Rome","degrees":21.5})"));
  EXPECT_EQ(last["messages"][4]["tool_call_id"], "id1");
  EXPECT_EQ(last["messages"][2]["tool_calls"][1]["function"]["name"], "order");
  EXPECT_EQ(last["tools"][0]["function"]["parameters"]["required"], json::array({"name"}));
}

// A repeated question is answered from the file, and a new one continues the conversation.
TEST_F(Conversations, AreNotRepeatedByTheNextProcess) {
  const FakeModelServer server([](const json& request) {
    return FakeModelServer::says("answer " + std::to_string(request["messages"].size()));
  });
  for (int process = 0; process < 3; ++process) {
    std::vector<std::string> answers;
    const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
      Conversation conversation(self, model);
      for (int i = 0; i <= process; ++i) {
        std::string question = "question " + std::to_string(i);
        answers.push_back(co_await conversation.ask(question));
      }
    });
    EXPECT_EQ(problem, "");
    EXPECT_EQ(answers.back(), "answer " + std::to_string(2 * process + 1));
    EXPECT_EQ(answers.front(), "answer 1");
  }
  EXPECT_EQ(server.requests().size(), 3u);
  const auto ask_different_question = [](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model);
    co_await conversation.ask("something else");
  };
  EXPECT_THAT(run(server, ask_different_question), HasSubstr("has 'question 0' where 'something else' is asked"));
  EXPECT_EQ(run(server,
                [](Context& self, const LanguageModel& model) -> Task<> {
                  Conversation conversation(self, model);
                  EXPECT_FALSE(co_await conversation.go_to_end());
                  EXPECT_EQ(conversation.said().size(), 6u);
                  EXPECT_EQ(co_await conversation.ask("something else"), "answer 7");
                  co_await conversation.forget();
                  EXPECT_EQ(co_await conversation.ask("something else"), "answer 1");
                }),
            "");
  EXPECT_EQ(run(server, ask_different_question), "");
}

TEST_F(Conversations, SendValidUtf8AndTruncateLongResults) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].back()["role"] == "tool" ? FakeModelServer::says("warm")
                                                        : FakeModelServer::calls({{"degrees", "{}"}});
  });
  const std::vector<Tool> latin1 = {tool("degrees", "", [] { return std::string("21 \xb0 C, b\u00e4h"); })};
  for (int process = 0; process < 2; ++process) {
    const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
      Conversation conversation(self, model, {.tools = latin1, .result_bytes = 10});
      EXPECT_EQ(co_await conversation.ask("How's the caf\xe9?"), "warm");
    });
    EXPECT_EQ(problem, "");
  }
  ASSERT_EQ(server.requests().size(), 2u) << "the second process has the answer";
  EXPECT_THAT(
      texts(server.requests().back()),
      ElementsAre("How's the caf\uFFFD?", "-", "21 \uFFFD C, b\n[These are the first 9 of 12 bytes. Ask for less.]"));
}

TEST_F(Conversations, ReportInvalidCallsToTheModel) {
  const std::pair<std::pair<std::string, std::string>, const char*> cases[] = {
      {{"weather", R"({"name":5})"}, "Error: the arguments don't fit the schema: name: want a text, and not 5"},
      {{"weather", R"({"name":)"}, "Error: the arguments don't fit the schema: not JSON"},
      {{"weather", R"({"name":"Nowhere"})"}, "Error: there is no such city"},
      {{"fly away", "{}"}, "Error: there is no tool fly away; there are weather, order"},
      {{"order", R"({"item":"coffee"})"}, "Error: only tea is allowed"},
  };
  std::size_t next = 0;
  const FakeModelServer server([&](const json& request) {
    return next > 0 && request["messages"].back()["role"] == "tool" ? FakeModelServer::says("sorry")
                                                                    : FakeModelServer::calls({cases[next++].first});
  });
  std::vector<Tool> guarded = tools();
  guarded[1].call = [call = guarded[1].call](Context& context, const std::string& arguments) {
    if (arguments.find("tea") == std::string::npos) throw std::string("only tea is allowed");
    return call(context, arguments);
  };
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.tools = guarded});
    for (const auto& [call, reason] : cases) {
      EXPECT_EQ(co_await conversation.ask(call.second), "sorry");
      EXPECT_THAT(conversation.said().at(conversation.said().size() - 2).text, HasSubstr(reason));
    }
  });
  EXPECT_EQ(problem, "");
  const json last = server.requests().back();
  EXPECT_EQ(last["messages"][1]["tool_calls"][0]["function"]["arguments"], R"({"name":5})");
  EXPECT_EQ(last["messages"][5]["tool_calls"][0]["function"]["arguments"], "{}") << "servers refuse what isn't JSON";
  EXPECT_EQ(last["messages"][13]["tool_calls"][0]["function"]["name"], "fly_away") << "and names with a space";
}

TEST_F(Conversations, ContinueAfterACallbackThrows) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].back()["role"] == "tool"
               ? FakeModelServer::says("sorry")
               : FakeModelServer::calls({{"fly", "{}"}, {"swim", "{}"}, {"order", R"({"item":"tea"})"}});
  });
  std::vector<std::string> steps, outcomes;
  bool has_streamed = false;
  const auto on_text = [&](const std::string&) {
    if (!std::exchange(has_streamed, true)) throw std::runtime_error("heard enough");
  };
  const auto on_step = [&](const ChatMessage& step) {
    steps.push_back(step.role + " " + step.call_id);
    if (step.is_failure) throw std::runtime_error("seen enough");
  };
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.tools = tools(), .hear = on_text, .on_step = on_step});
    for (int i = 0; i < 3; ++i) {
      try {
        outcomes.push_back(co_await conversation.ask("?"));
      } catch (const std::exception& e) {
        outcomes.push_back(e.what());
      }
    }
  });
  EXPECT_EQ(problem, "");
  EXPECT_THAT(outcomes, ElementsAre("seen enough", "heard enough", "sorry"));
  EXPECT_THAT(steps, ElementsAre("assistant ", "tool id0", "tool id2", "assistant "));
  EXPECT_EQ(orders, 1) << "it had not begun";
}

TEST_F(Conversations, StartNoCallAfterCancellation) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].back()["role"] == "tool" ? FakeModelServer::says("done")
                                                        : FakeModelServer::calls({{"order", R"({"item":"tea"})"}});
  });
  std::string reason;
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    const auto dismiss = [&](const ChatMessage&) {
      if (reason.empty()) self.core().send(std::make_unique<TicketMessage>(Kind::dismissal, nobody, self.address(), 0));
    };
    Conversation conversation(self, model, {.tools = tools(), .on_step = dismiss});
    try {
      co_await conversation.ask("?");
    } catch (const ModelError& e) {
      reason = e.what();
    }
    EXPECT_EQ(orders, 0);
    self.stay();
    EXPECT_EQ(co_await conversation.ask("?"), "done");
    EXPECT_EQ(conversation.said().at(2).text, "ordered 1 tea");
  });
  EXPECT_EQ(problem, "");
  EXPECT_THAT(reason, HasSubstr("asked to end"));
}

// After ask() has thrown, a call may keep running for a while. The repeated call has the same record, which only one
// agent may use at a time.
TEST_F(Conversations, RetryACallOnlyAfterItsFirstAttemptHasEnded) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].back()["role"] == "tool" ? FakeModelServer::says("done")
                                                        : FakeModelServer::calls({{"long", "{}"}, {"short", "{}"}});
  });
  std::atomic<int> runs{0};
  const auto long_call = [&](Context& context) -> Task<std::string> {
    const std::string state = "run " + std::to_string(runs + 1);
    co_await context.save(state);
    if (++runs > 1) co_return state;
    co_await context.receive();  // This returns when the call is cancelled.
    const CancelShield shield(context);
    co_await context.sleep(100ms);
    co_return state;
  };
  const auto short_call = [&](Context& context) -> Task<> {
    while (runs == 0) co_await context.sleep(1ms);
  };
  const std::vector<Tool> both = {tool("long", "", long_call, {.repeatable = true}), tool("short", "", short_call)};
  bool has_thrown = false;
  const auto on_step = [&](const ChatMessage& step) {
    if (step.role == "tool" && !std::exchange(has_thrown, true)) throw std::runtime_error("seen enough");
  };
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.tools = both, .on_step = on_step});
    try {
      co_await conversation.ask("?");
    } catch (const std::runtime_error&) {  // The short call has ended, but the long one hasn't.
    }
    EXPECT_EQ(co_await conversation.ask("?"), "done");
    EXPECT_EQ(conversation.said().at(2).text, "run 2");
  });
  EXPECT_EQ(problem, "");
}

// The other call isn't delayed, and the agent continues.
TEST_F(Conversations, DoNotWaitForAToolThatHangs) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].back()["role"] == "tool" ? FakeModelServer::says("well")
                                                        : FakeModelServer::calls({{"hangs", "{}"}, {"answers", ""}});
  });
  std::atomic<bool> was_dismissed{false};
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    const std::vector<Tool> both = {
        tool("hangs", "", [&](Context& context) -> Task<> { was_dismissed = !co_await context.receive(); },
             {.within = 20ms}),
        tool("answers", "", [] { return 5; })};
    Conversation conversation(self, model, {.tools = both});
    EXPECT_EQ(co_await conversation.ask("?"), "well");
    EXPECT_THAT(conversation.said()[2].text,
                HasSubstr("Error: the tool has not answered within 20 ms; nobody knows whether"));
    EXPECT_EQ(conversation.said()[3].text, "5");
  });
  EXPECT_EQ(problem, "");
  EXPECT_TRUE(was_dismissed);
}

TEST_F(Conversations, RejectTruncatedAnswers) {
  const FakeModelServer server([](const json&) {
    json answer = FakeModelServer::says("It was a dark and stormy");
    answer["body"]["choices"][0]["finish_reason"] = "length";
    return answer;
  });
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.answer_tokens = 6});
    co_await conversation.ask("?");
  });
  EXPECT_THAT(problem, HasSubstr("longer than 6 tokens; set ConversationOptions::answer_tokens higher"));
}

TEST_F(Conversations, ContinueAfterAMalformedResponse) {
  std::atomic<int> request_count{0};
  const FakeModelServer server([&](const json&) -> json {
    if (++request_count == 1) return {{"status", 200}, {"body", "<html>Sign in</html>"}};
    return FakeModelServer::says("hello");
  });
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model);
    std::string reason;
    try {
      co_await conversation.ask("?");
    } catch (const ModelError& e) {
      reason = e.what();
    }
    EXPECT_THAT(reason, HasSubstr("does not answer as chat completions do: <html>Sign in"));
    EXPECT_EQ(co_await conversation.ask("?"), "hello");
  });
  EXPECT_EQ(problem, "");
}

TEST_F(Conversations, ContinueAfterReachingALimit) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].size() < 12 ? FakeModelServer::calls({{"order", R"({"item":"tea"})"}})
                                           : FakeModelServer::says("enough");
  });
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.tools = tools(), .limits = {.steps = 2}});
    std::string reason;
    try {
      co_await conversation.ask("?");
    } catch (const LimitReached& e) {
      reason = e.what();
    }
    EXPECT_THAT(reason, HasSubstr("has taken 2 steps and has not answered (Limits::steps)"));
    try {
      co_await conversation.ask("?", {.tokens = 40});
    } catch (const LimitReached& e) {
      reason = e.what();
    }
    EXPECT_THAT(reason, HasSubstr("has taken 45 tokens"));
    try {
      co_await conversation.ask("?", {.time = 0ms});
    } catch (const LimitReached& e) {
      reason = e.what();
    }
    EXPECT_THAT(reason, HasSubstr("Limits::time"));
    EXPECT_EQ(co_await conversation.ask("another question", {.steps = 9}), "enough");
  });
  EXPECT_EQ(problem, "");
  EXPECT_EQ(orders, 5);
}

// The saved record comes from a process that was killed while it ran tool calls.
TEST_F(Conversations, RepeatOnlyRepeatableCalls) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].back()["role"] == "tool" ? FakeModelServer::says("done")
                                                        : FakeModelServer::says("unexpected");
  });
  save({R"({"question":"?"})",
        R"({"answer":"","calls":[{"id":"a","name":"order","arguments":"{\"item\":\"tea\"}"},)"
        R"({"id":"b","name":"weather","arguments":"{\"name\":\"Oslo\"}"},)"
        R"({"id":"c","name":"order","arguments":"{\"item\":\"milk\"}"}]})",
        R"({"begun":[0]})"});
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.tools = tools()});
    try {
      co_await conversation.ask("?", {.time = 0ms});
    } catch (const LimitReached&) {  // No further call has started.
    }
    EXPECT_EQ(co_await conversation.ask("?"), "done");
    EXPECT_THAT(conversation.said()[2].text, HasSubstr("This call was interrupted, so nobody knows"));
    EXPECT_THAT(conversation.said()[3].text, HasSubstr("sunny in Oslo"));
    EXPECT_EQ(conversation.said()[4].text, "ordered 1 milk") << "it had not begun";
  });
  EXPECT_EQ(problem, "");
  EXPECT_EQ(orders, 1);
  EXPECT_EQ(weather_calls, 1);
}

TEST_F(Conversations, ReportADamagedRecordEveryTime) {
  const FakeModelServer server([](const json&) { return FakeModelServer::says("hello"); });
  save({R"({"question":"?"})", R"({"answ)"});
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model);
    for (int turn = 0; turn < 2; ++turn) {
      std::string reason;
      try {
        co_await conversation.ask("?");
      } catch (const std::runtime_error& e) {
        reason = e.what();
      }
      EXPECT_THAT(reason, HasSubstr("the record 'tea' is damaged"));
    }
    co_await conversation.forget();
    EXPECT_EQ(co_await conversation.ask("?"), "hello");
  });
  EXPECT_EQ(problem, "");
}

// Services use the record to detect repeated calls, so a new conversation must not reuse earlier records.
TEST_F(Conversations, GiveEachCallARecordOfItsOwn) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].back()["role"] == "tool" ? FakeModelServer::says("done")
                                                        : FakeModelServer::calls({{"name", "{}"}, {"name", "{}"}});
  });
  std::set<std::string> records;
  const std::vector<Tool> names = {tool("name", "", [](Context& context) { return context.record(); })};
  const std::string problem = run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.tools = names});
    for (int i = 0; i < 2; ++i) {
      co_await conversation.ask("?");
      for (const std::size_t call : {2, 3}) records.insert(conversation.said().at(call).text);
      co_await conversation.forget();
    }
  });
  EXPECT_EQ(problem, "");
  EXPECT_EQ(records.size(), 4u);
}

TEST_F(Conversations, AreCancelledByDismissalAndUsableAfterStay) {
  const FakeModelServer server([](const json& request) {
    return request["messages"].size() == 1 ? FakeModelServer::calls({{"waits", "{}"}}) : FakeModelServer::says("hello");
  });
  System system({.records = folder + "/agents.db", .on_end = [](const AgentExit&) {}});
  const LanguageModel model(system, {.url = server.url()});
  std::atomic<bool> waits{false}, was_dismissed{false};
  std::string problem, answer;
  const std::vector<Tool> all = {tool("waits", "", [&](Context& self) -> Task<> {
    waits = true;
    was_dismissed = !co_await self.receive();
  })};
  const Address agent = system.spawn([&](Context& self) -> Agent {
    Conversation conversation(self, model, {.tools = all});
    try {
      co_await conversation.ask("?");
    } catch (const ModelError& e) {
      problem = e.what();
    }
    self.stay();
    answer = co_await conversation.ask("another question");
  });
  while (!waits) std::this_thread::sleep_for(1ms);
  system.dismiss(agent);
  system.run();
  EXPECT_THAT(problem, HasSubstr("asked to end"));
  EXPECT_TRUE(was_dismissed);
  EXPECT_EQ(answer, "hello");
}

// In Anthropic's format, tool results belong to a user message, and the API key has its own header.
TEST_F(Conversations, SupportTheAnthropicFormat) {
  const FakeModelServer server([](const json& request) -> json {
    const bool is_first = request["messages"].size() == 1;
    const json call = {{"type", "tool_use"}, {"id", "x:1"}, {"name", "order"}, {"input", {{"item", "tea"}}}};
    const json text = {{"type", "text"}, {"text", is_first ? "\n" : "Done."}};
    const json content = is_first ? json::array({text, call}) : json::array({text});
    if (is_first) {
      return {{"status", 200},
              {"body",
               {{"type", "message"},
                {"content", content},
                {"stop_reason", "tool_use"},
                {"usage", {{"input_tokens", 3}, {"output_tokens", 4}}}}}};
    }
    const std::string events =
        "event: message_start\n"
        R"(data: {"type":"message_start","message":{"type":"message","content":[],"usage":{"input_tokens":30,"output_tokens":1}}})"
        "\n\n"
        R"(data: {"type":"content_block_start","index":0,"content_block":{"type":"text","text":""}})"
        "\n\n"
        R"(data: {"type":"content_block_delta","index":0,"delta":{"type":"text_delta","text":"Done."}})"
        "\n\n"
        R"(data: {"type":"message_delta","delta":{"stop_reason":"end_turn"},"usage":{"output_tokens":9}})"
        "\n\n"
        R"(data: {"type":"message_stop"})"
        "\n\n";
    return {{"status", 200}, {"body", events}};
  });
  const auto converse = [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.instructions = "Be brief.", .tools = tools()});
    EXPECT_EQ(co_await conversation.ask("Tea, please."), "Done.");
    EXPECT_EQ(conversation.tokens(), 46u);
  };
  EXPECT_EQ(run(server, converse, {.key = "secret", .name = "large", .form = ApiFormat::anthropic}), "");
  EXPECT_EQ(orders, 1);
  const json last = server.requests().back();
  EXPECT_EQ(last["system"], "Be brief.");
  EXPECT_EQ(last["messages"][1]["content"][0]["input"], json({{"item", "tea"}})) << "a blank text is refused";
  EXPECT_EQ(last["messages"][2]["role"], "user");
  EXPECT_EQ(last["messages"][2]["content"][0],
            json({{"type", "tool_result"}, {"tool_use_id", "x_1"}, {"content", "ordered 1 tea"}}));
  EXPECT_EQ(last["tools"][1]["name"], "order");
  EXPECT_THAT(server.heads().back(), HasSubstr("POST /v1/messages"));
  EXPECT_THAT(server.heads().back(), HasSubstr("x-api-key: secret"));
}

// Reasoning is also sent back after a restart. A conversation may continue with a model that uses the other format.
TEST_F(Conversations, SendReasoningBackToTheModel) {
  const auto event = [](const std::string& data) { return "data: " + data + "\n\n"; };
  const std::string thinking_events =
      event(R"({"type":"content_block_start","content_block":{"type":"thinking","thinking":"","signature":""}})") +
      event(R"({"type":"content_block_delta","delta":{"type":"thinking_delta","thinking":"It's "}})") +
      event(R"({"type":"content_block_delta","delta":{"type":"thinking_delta","thinking":"cold."}})") +
      event(R"({"type":"content_block_delta","delta":{"type":"signature_delta","signature":"abc"}})") +
      event(R"({"type":"content_block_start","content_block":{"type":"redacted_thinking","data":"xyz"}})");
  const std::string calls =
      event(
          R"({"type":"content_block_start","content_block":{"type":"tool_use","id":"x1","name":"order","input":{}}})") +
      event(
          R"({"type":"content_block_delta","delta":{"type":"input_json_delta","partial_json":"{\"item\":\"tea\"}"}})") +
      event(R"({"type":"message_delta","delta":{"stop_reason":"tool_use"}})") + event(R"({"type":"message_stop"})");
  const std::string final_events =
      event(R"({"type":"content_block_start","content_block":{"type":"text","text":"Done."}})") +
      event(R"({"type":"message_stop"})");
  std::atomic<int> request_count{0};
  const FakeModelServer anthropic([&](const json&) -> json {
    const int number = ++request_count;
    if (number == 2) return {{"status", 500}, {"body", "no room"}};
    return {{"status", 200}, {"body", number == 1 ? thinking_events + calls : final_events}};
  });
  const auto converse = [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.tools = tools()});
    EXPECT_EQ(co_await conversation.ask("Tea, please."), "Done.");
  };
  EXPECT_THAT(run(anthropic, converse, {.form = ApiFormat::anthropic}), HasSubstr("no room"));
  EXPECT_EQ(run(anthropic, converse, {.form = ApiFormat::anthropic}), "");
  const json sent = anthropic.requests().back()["messages"][1]["content"];
  EXPECT_EQ(sent[0], json::parse(R"({"type":"thinking","thinking":"It's cold.","signature":"abc"})"));
  EXPECT_EQ(sent[1], json::parse(R"({"type":"redacted_thinking","data":"xyz"})"));
  EXPECT_EQ(sent[2]["input"], json::parse(R"({"item":"tea"})"));

  const FakeModelServer chat([](const json& request) {
    const bool is_user = request["messages"].back()["role"] == "user";
    json answer = is_user ? FakeModelServer::calls({{"order", R"({"item":"milk"})"}}) : FakeModelServer::says("Done.");
    answer["body"]["choices"][0]["message"]["reasoning_content"] = "Tea needs milk.";
    return answer;
  });
  const auto resume = [&](Context& self, const LanguageModel& model) -> Task<> {
    Conversation conversation(self, model, {.tools = tools()});
    co_await conversation.go_to_end();
    EXPECT_EQ(co_await conversation.ask("And milk."), "Done.");
  };
  EXPECT_EQ(run(chat, resume), "");
  const json messages = chat.requests().back()["messages"];
  EXPECT_FALSE(messages[1].contains("reasoning_content"));
  EXPECT_EQ(messages[5]["reasoning_content"], "Tea needs milk.");
  EXPECT_EQ(orders, 2);
}

TEST_F(Conversations, RejectDuplicateAndInvalidToolNames) {
  const FakeModelServer server([](const json&) { return FakeModelServer::says("hello"); });
  const auto run_with_tools = [&](const std::vector<Tool>& offered) {
    return run(server, [&](Context& self, const LanguageModel& model) -> Task<> {
      Conversation conversation(self, model, {.tools = offered});
      co_await conversation.ask("?");
    });
  };
  const Tool one = tool("one", "", [] {});
  EXPECT_EQ(run_with_tools({one}), "");
  EXPECT_THAT(run_with_tools({one, one}), HasSubstr("two tools are called one"));
  EXPECT_THAT(run_with_tools({tool("two words", "", [] {})}), HasSubstr("a tool's name has letters"));
}

}  // namespace
