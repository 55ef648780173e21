// Tests that conversations survive a full context, a second process and an upgrade. recordings/ has more cases.
#include "workloads/runtime/llm/history.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <random>

#include "workloads/runtime/llm/answer_file.h"
#include "workloads/runtime/llm/conversation.h"
#include "workloads/runtime/llm/lenient_json.h"
#include "workloads/runtime/llm/request_body.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/state/step_log.h"
#include "workloads/runtime/state/store.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;
using History = std::vector<ChatMessage>;

TEST(HalveHistory, KeepsTheCurrentQuestionAndTheResultOfEachCall) {
  std::mt19937 random(1);
  const auto text = [&random] {
    std::string letters;
    for (auto i = random() % (random() % 8 == 0 ? 2000 : 60); i > 0; --i) letters += "\u00e4";
    return letters;
  };
  for (int trial = 0; trial < 200; ++trial) {
    History history;
    std::size_t current = 0;
    for (auto questions = 1 + random() % 6; questions > 0; --questions) {
      current = history.size();
      history.push_back({"user", text()});
      for (auto steps = random() % 4; steps > 0; --steps) {
        const std::string id = std::to_string(history.size());
        history.push_back({"assistant", text(), {{id, "read", "{}"}}});
        history.push_back({"tool", text(), {}, id});
      }
    }
    const History shorter = halve_history(history);
    const std::size_t dropped = history.size() - shorter.size();
    ASSERT_LE(dropped, current);
    EXPECT_EQ(shorter.front().role, "user");
    bool can_shrink = dropped < current;
    for (std::size_t i = 0; i < shorter.size(); ++i) {
      const ChatMessage &before = history[dropped + i], &after = shorter[i];
      EXPECT_EQ(after.call_id, before.call_id);
      EXPECT_TRUE(after.text == before.text || (after.role != "assistant" && dropped + i != current));
      EXPECT_EQ(as_utf8(after.text), after.text);
      can_shrink = can_shrink || (after.role == "tool" && after.text.size() > 200);
    }
    EXPECT_TRUE(history_bytes(shorter) <= history_bytes(history) / 2 || !can_shrink) << trial;
  }
}

class DurableConversations : public ::testing::Test {
 protected:
  // Asks the questions in a new system, as a new process would, and returns each answer or error.
  std::vector<std::string> ask(ModelOptions model_options, const ConversationOptions& options,
                               const std::vector<std::string>& questions, const std::string& record = "tea") {
    System system({.workers = 1, .agents = 16, .records = path});
    const LanguageModel model(system, std::move(model_options));
    std::vector<std::string> outcomes;
    system.spawn({.record = record}, [&](Context& self) -> Agent {
      Conversation conversation(self, model, options);
      for (const std::string& question : questions) {
        try {
          outcomes.push_back(co_await conversation.ask(question));
        } catch (const ContextFull& e) {
          outcomes.push_back("full " + std::to_string(e.status) + ": " + e.what());
        } catch (const std::runtime_error& e) {
          outcomes.emplace_back(e.what());
        }
      }
    });
    system.run();
    return outcomes;
  }
  // This model has room for four messages, and repeats the first one.
  static json small_model(const json& request) {
    if (request["messages"].size() > 4) return {{"status", 400}, {"body", "prompt is too long"}};
    return FakeModelServer::says(request["messages"][0]["content"]);
  }
  const workloads::TemporaryFolder folder;
  const std::string path = folder.path + "/agents.db";
};

TEST_F(DurableConversations, ApplyACustomPolicyOnceAndSaveItsResult) {
  const FakeModelServer server(small_model);
  int summaries = 0;
  const ConversationOptions options{.shorten = [&summaries](Context&, History history) -> Task<History> {
    ++summaries;
    history.front().text = "summary";
    history.resize(1);
    co_return history;
  }};
  EXPECT_THAT(ask({.url = server.url()}, options, {"one", "two", "three"}), ElementsAre("one", "one", "summary"));
  EXPECT_THAT(ask({.url = server.url()}, options, {"one", "two", "three", "four"}),
              ElementsAre("one", "one", "summary", "summary"));
  EXPECT_EQ(summaries, 1);
  EXPECT_EQ(server.requests().size(), 5u);
}

TEST_F(DurableConversations, ReportAFullContextIfThePolicyDoesNotHelp) {
  const FakeModelServer server(small_model);
  const ConversationOptions no_policy{.shorten = nullptr};
  const ConversationOptions no_op_policy{
      .shorten = [](Context&, History history) -> Task<History> { co_return history; }};
  for (const ConversationOptions* options : {&no_policy, &no_op_policy}) {
    EXPECT_THAT(ask({.url = server.url()}, *options, {"one", "two", "three"}).back(),
                testing::AllOf(StartsWith("full 400"), HasSubstr("ConversationOptions::shorten")));
  }
  EXPECT_EQ(ask({.url = server.url()}, {}, {"one", "two", "three"}).back(), "three");
}

TEST_F(DurableConversations, DoNotRetryAnAnswerThatWasPartlyStreamed) {
  const FakeModelServer server([](const json& request) {
    json answer = FakeModelServer::says("word ");
    if (request["messages"].size() > 1) answer["body"]["choices"][0]["finish_reason"] = "model_length";
    return answer;
  });
  std::string streamed_text;
  const ConversationOptions options{.hear = [&streamed_text](const std::string& piece) { streamed_text += piece; }};
  EXPECT_THAT(ask({.url = server.url()}, options, {"one", "two", "two"}),
              ElementsAre("word ", HasSubstr("has been shortened, so ask the same question again"), "word "));
  EXPECT_EQ(streamed_text, "word word word ");
}

TEST_F(DurableConversations, RefuseASecondProcessWhileAToolRuns) {
  const FakeModelServer server([](const json& request) {
    const json& last = request["messages"].back();
    return last["content"] == "order" ? FakeModelServer::calls({{"order", "{}"}})
                                      : FakeModelServer::says(last["content"]);
  });
  std::vector<std::string> same_record_results, other_record_results;
  const auto start_others = [&] {
    same_record_results = ask({.url = server.url()}, {}, {"order"});
    other_record_results = ask({.url = server.url()}, {}, {"hello"}, "coffee");
    return "placed";
  };
  const auto order = [&](Context& self) -> Task<std::string> { co_return co_await self.elsewhere(start_others); };
  EXPECT_THAT(ask({.url = server.url()}, {.tools = {tool("order", "", order)}}, {"order"}), ElementsAre("placed"));
  EXPECT_THAT(same_record_results, ElementsAre(StartsWith("another process is using the record 'tea'")));
  EXPECT_THAT(other_record_results, ElementsAre("hello"));
  EXPECT_THAT(ask({.url = server.url()}, {}, {"order"}), ElementsAre("placed"));
}

// Earlier versions saved reasoning as text, as members of the message, or as Anthropic's thinking blocks.
TEST_F(DurableConversations, ResumeRecordsOfEarlierVersions) {
  workloads::swarm::NewSteps saved{"tea", 0, {R"({"key":"-1","question":"?"})"}};
  for (const char* thoughts :
       {R"("one")", R"({"reasoning":"two"})", R"([{"signature":"s","thinking":"three","type":"thinking"}])"}) {
    saved.steps.push_back(R"({"answer":"","calls":[{"arguments":"{}","id":"a","name":"read"}],"tokens":5,"thoughts":)" +
                          json(thoughts).dump() + "}");
    saved.steps.emplace_back(R"({"call":0,"result":"page"})");
  }
  const workloads::swarm::StateStore store(path);
  ASSERT_TRUE(workloads::swarm::StepLog(path).append({&saved, 1}));
  const FakeModelServer server([](const json&) -> json { return {{"status", 401}, {"body", "no"}}; });
  for (const ApiFormat form : {ApiFormat::openai, ApiFormat::anthropic, ApiFormat::responses})
    EXPECT_THAT(ask({.url = server.url(), .form = form}, {}, {"?"}), ElementsAre(HasSubstr("401")));
  std::vector<json> requests = server.requests();
  ASSERT_EQ(requests.size(), 3u);
  EXPECT_EQ(requests[0]["messages"][1]["reasoning_content"], "one");
  EXPECT_EQ(requests[0]["messages"][3]["reasoning"], "two");
  EXPECT_EQ(requests[0]["messages"][5].size(), 3u);
  EXPECT_EQ(
      requests[1]["messages"][5]["content"].dump(),
      R"([{"signature":"s","thinking":"three","type":"thinking"},{"id":"a_2","input":{},"name":"read","type":"tool_use"}])");
  EXPECT_EQ(requests[2]["input"][5].dump(),
            R"({"arguments":"{}","call_id":"a_2","name":"read","type":"function_call"})");
}

TEST_F(DurableConversations, UseAnAnswerFileOfAnEarlierVersion) {
  const FakeModelServer server([](const json&) { return FakeModelServer::says("new"); });
  const std::string answers = folder.path + "/answers.db";
  const std::string question =
      server.url() + "\n" +
      R"({"max_tokens":4096,"messages":[{"content":[{"text":"?","type":"text"}],"role":"user"}],"stream":true})";
  workloads::swarm::SqliteFile file("answers");
  ASSERT_TRUE(file.open(answers) &&
              file.run("CREATE TABLE answers (number INTEGER NOT NULL, question BLOB NOT NULL, text BLOB NOT NULL,"
                       " is_cut INTEGER NOT NULL, prompt_tokens INTEGER NOT NULL, answer_tokens INTEGER NOT NULL)") &&
              file.change("INSERT INTO answers VALUES (?, ?, 'old', 0, 1, 1)", std::int64_t(typed::hash_of(question)),
                          std::as_bytes(std::span(question))));
  EXPECT_THAT(ask({.url = server.url(), .answers = answers, .form = ApiFormat::anthropic}, {}, {"?", "!"}),
              ElementsAre("old", "new"));
  AnswerFile(answers, 1 << 20).keep("signed?", {.text = "yes", .thoughts = R"({"signature":"s"})"});
  EXPECT_EQ(AnswerFile(answers, 1 << 20).find("signed?").value().thoughts, R"({"signature":"s"})");
}

TEST(OriginalAnswers, AreNotSentIfTheProgramHasEditedThem) {
  ChatMessage answer{"assistant", "edited"};
  answer.thoughts = R"({"form":"anthropic","parts":[{"type":"thinking"},{"type":"text","text":"original"}]})";
  const json body = json::parse(body_of({.form = ApiFormat::anthropic}, {.said = {answer}}));
  EXPECT_EQ(body["messages"][0]["content"].dump(), R"([{"text":"edited","type":"text"}])");
}

TEST(ModelHeaders, AreOneLineEachAndNeverSentInTheClear) {
  System system;
  EXPECT_THROW(LanguageModel(system, {.url = "http://127.0.0.1/v1"}, {"A: b\r\nC: d"}), std::invalid_argument);
  EXPECT_THROW(LanguageModel(system, {.url = "http://models.example/v1"}, {"A: b"}), std::invalid_argument);
}

}  // namespace
