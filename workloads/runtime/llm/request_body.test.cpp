#include "workloads/runtime/llm/request_body.h"

#include <gmock/gmock.h>

#include "workloads/runtime/llm/conversation.h"
#include "workloads/runtime/llm/testing.h"

namespace {

using namespace workloads::agents;
using nlohmann::json;

// Servers reject an answer without text, and Anthropic's also rejects an answer that ends with reasoning.
TEST(Requests, LeaveOutAnswersWithoutText) {
  const json silent = json::parse(
      R"({"type":"message","content":[{"type":"thinking","thinking":"Hm.","signature":"abc"}],"stop_reason":"end_turn"})");
  const json hello =
      json::parse(R"({"type":"message","content":[{"type":"text","text":"Hello."}],"stop_reason":"end_turn"})");
  for (const ApiFormat form : {ApiFormat::openai, ApiFormat::anthropic}) {
    const bool is_chat = form == ApiFormat::openai;
    std::atomic<int> request_count{0};
    const FakeModelServer server([&](const json&) -> json {
      const bool is_first = ++request_count == 1;
      if (is_chat) return FakeModelServer::says(is_first ? "" : "Hello.");
      return {{"status", 200}, {"body", is_first ? silent : hello}};
    });
    System system;
    const LanguageModel model(system, {.url = server.url(), .tries = 1, .form = form});
    std::vector<std::string> answers;
    system.spawn([&](Context& self) -> Agent {
      Conversation conversation(self, model);
      answers.push_back(co_await conversation.ask("?"));
      answers.push_back(co_await conversation.ask("!"));
    });
    system.run();
    EXPECT_THAT(answers, testing::ElementsAre("", "Hello."));
    const char* const sent =
        is_chat ? R"([{"role":"user","content":"?"},{"role":"user","content":"!"}])"
                : R"([{"role":"user","content":[{"type":"text","text":"?"},{"type":"text","text":"!"}]}])";
    EXPECT_EQ(server.requests().back()["messages"], json::parse(sent));
  }
}

TEST(Requests, SendReasoningBackUnlessTheServerRejectsIt) {
  for (const bool is_strict : {false, true}) {
    const FakeModelServer server([is_strict](const json& request) -> json {
      const json& messages = request["messages"];
      if (messages.size() == 1) {
        json answer = FakeModelServer::calls({{"order", "{}"}});
        answer["body"]["choices"][0]["message"]["reasoning"] = "It's cold.";
        return answer;
      }
      if (is_strict && messages[1].contains("reasoning"))
        return {{"status", 400}, {"body", "property 'reasoning' is unsupported"}};
      return FakeModelServer::says("Done.");
    });
    System system;
    const LanguageModel model(system, {.url = server.url(), .tries = 1});
    const std::vector<Tool> tools = {tool("order", "", [] {})};
    std::string answer;
    system.spawn([&](Context& self) -> Agent {
      Conversation conversation(self, model, {.tools = tools});
      answer = co_await conversation.ask("Tea, please.");
    });
    testing::internal::CaptureStderr();
    system.run();
    const std::string warnings = testing::internal::GetCapturedStderr();
    EXPECT_EQ(warnings.ends_with("left out from now on; it said: property 'reasoning' is unsupported\n"), is_strict)
        << warnings;
    EXPECT_EQ(answer, "Done.");
    const std::vector<json> requests = server.requests();
    ASSERT_EQ(requests.size(), is_strict ? 3u : 2u);
    EXPECT_EQ(requests[1]["messages"][1]["reasoning"], "It's cold.");
    EXPECT_FALSE(is_strict && requests[2]["messages"][1].contains("reasoning"));
  }
}

TEST(Requests, KeepSendingReasoningIfAnErrorOnlyMentionsIt) {
  for (const char* const problem : {"The `reasoning_content` in the thinking mode must be passed back to the API.",
                                    "'temperature' is not supported with reasoning models",
                                    "Unsupported value: 'reasoning_effort' does not support 'minimal'"}) {
    const FakeModelServer server([problem](const json& request) -> json {
      if (request["messages"].size() > 1) return {{"status", 400}, {"body", problem}};
      json answer = FakeModelServer::calls({{"order", "{}"}});
      answer["body"]["choices"][0]["message"]["reasoning_content"] = "It's cold.";
      return answer;
    });
    System system;
    const LanguageModel model(system, {.url = server.url(), .tries = 1});
    const std::vector<Tool> tools = {tool("order", "", [] {})};
    int problems = 0;
    system.spawn([&](Context& self) -> Agent {
      Conversation conversation(self, model, {.tools = tools});
      for (int i = 0; i < 2; ++i) {
        try {
          co_await conversation.ask("Tea, please.");
        } catch (const ModelError&) {
          ++problems;
        }
      }
    });
    system.run();
    EXPECT_EQ(problems, 2);
    const std::vector<json> requests = server.requests();
    ASSERT_EQ(requests.size(), 3u) << problem;
    EXPECT_EQ(requests[2]["messages"][1]["reasoning_content"], "It's cold.");
  }
}

// The server pauses after running its own tools for a long time, and continues if it gets its partial answer back.
TEST(Requests, ContinueAPausedAnthropicTurn) {
  const auto events = [](const std::vector<std::string>& all) {
    std::string text;
    for (const std::string& event : all) text += "data: " + event + "\n\n";
    return text;
  };
  const std::string paused_response = events({
      R"({"type":"content_block_start","content_block":{"type":"text","text":""}})",
      R"({"type":"content_block_delta","delta":{"type":"text_delta","text":"I'll look. "}})",
      R"({"type":"content_block_delta","delta":{"type":"citations_delta","citation":{"url":"x"}}})",
      R"({"type":"content_block_start","content_block":{"type":"server_tool_use","id":"s","name":"search","input":{}}})",
      R"({"type":"content_block_delta","delta":{"type":"input_json_delta","partial_json":"{\"query\":"}})",
      R"({"type":"content_block_delta","delta":{"type":"input_json_delta","partial_json":"\"tea\"}"}})",
      R"({"type":"message_delta","delta":{"stop_reason":"pause_turn","container":{"id":"c"}},"usage":{"output_tokens":4}})",
      R"({"type":"message_stop"})",
  });
  const std::string final_response = events({
      R"({"type":"content_block_start","content_block":{"type":"text","text":"It's cheap."}})",
      R"({"type":"message_delta","delta":{"stop_reason":"end_turn"},"usage":{"output_tokens":2}})",
      R"({"type":"message_stop"})",
  });
  for (const bool is_endless : {false, true}) {
    std::atomic<int> request_count{0};
    const FakeModelServer server([&](const json&) -> json {
      const bool is_pause = ++request_count == 1 || is_endless;
      return {{"status", 200}, {"body", is_pause ? paused_response : final_response}};
    });
    System system;
    const LanguageModel model(system, {.url = server.url(), .tries = 1, .form = ApiFormat::anthropic});
    Completion answer;
    std::string problem;
    system.spawn([&](Context& self) -> Agent {
      const Prompt prompt{.said = {{"user", "?"}}};
      try {
        answer = co_await model.ask(self, prompt, std::chrono::minutes{1});
      } catch (const ModelError& e) {
        problem = e.what();
      }
    });
    system.run();
    const std::vector<json> requests = server.requests();
    ASSERT_EQ(requests.size(), is_endless ? 11u : 2u);
    EXPECT_EQ(problem.find("it paused more than 10 times") != std::string::npos, is_endless) << problem;
    EXPECT_EQ(answer.text, is_endless ? "" : "I'll look. It's cheap.");
    EXPECT_EQ(answer.answer_tokens, is_endless ? 0u : 6u);
    EXPECT_EQ(requests[1]["container"], "c");
    EXPECT_EQ(requests[1]["messages"][1], json::parse(R"({"role":"assistant","content":[
        {"type":"text","text":"I'll look. ","citations":[{"url":"x"}]},
        {"type":"server_tool_use","id":"s","name":"search","input":{"query":"tea"}}]})"));
  }
}

TEST(Requests, GiveEachCallADifferentIdForAnthropic) {
  std::vector<ChatMessage> messages = {{"user", "?"}};
  for (int turn = 0; turn < 2; ++turn) {
    messages.push_back({"assistant", "I add.", {{"x:1", "add", "{}"}, {"x.1", "add", "{}"}}});
    for (const char* id : {"x:1", "x.1"}) messages.push_back({"tool", "3", {}, id});
  }
  const json body = json::parse(body_of({.form = ApiFormat::anthropic}, {.said = messages}));
  std::vector<std::string> calls, results;
  for (const json& message : body["messages"]) {
    for (const json& part : message["content"]) {
      if (part["type"] == "tool_use") calls.push_back(part["id"].get<std::string>());
      if (part["type"] == "tool_result") results.push_back(part["tool_use_id"].get<std::string>());
    }
  }
  EXPECT_THAT(calls, testing::ElementsAre("x_1", "x_1_1", "x_1_2", "x_1_3"));
  EXPECT_EQ(results, calls);
  EXPECT_EQ(body["messages"][1]["content"][0], json::parse(R"({"type":"text","text":"I add."})"));
}

}  // namespace
