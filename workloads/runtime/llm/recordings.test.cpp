// Replays the same recorded conversations as the JavaScript client's tests. recordings/README.md describes them.
#include <gmock/gmock.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>

#include "workloads/runtime/llm/conversation.h"
#include "workloads/runtime/llm/http.h"
#include "workloads/runtime/llm/lenient_json.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using nlohmann::json;

json read_recording(const std::filesystem::path& path) {
  std::string text;
  std::getline(std::ifstream(path), text, '\0');
  const std::regex repetition(R"(<(\d+) (\w)>)");
  std::string expanded;
  for (std::smatch match; std::regex_search(text, match, repetition); text = match.suffix())
    expanded += match.prefix().str() + std::string(std::stoul(match[1]), *match[2].first);
  return json::parse(expanded + text);
}

json recorded_response(const json& exchange) {
  std::string headers, events;
  for (const auto& header : member_at(exchange, "headers").items())
    headers += header.key() + ": " + header.value().get<std::string>() + "\r\n";
  for (const json& event : member_at(exchange, "events"))
    events += "data: " + (event.is_string() ? event.get<std::string>() : event.dump()) + "\n\n";
  return {
      {"status", exchange.value("status", 200)}, {"headers", headers}, {"body", exchange.value("body", json(events))}};
}

Task<std::string> recorded_result(std::string text) { co_return text; }

Agent ask_recorded_questions(Context& self, LanguageModel model, const json* recording, const FakeModelServer* server,
                             bool restarts) {
  ConversationOptions options{.instructions = text_at(*recording, "instructions"), .answer_tokens = 100};
  if (recording->contains("settings")) options.settings = recording->at("settings").dump();
  for (const auto& entry : member_at(*recording, "tools").items()) {
    Tool& added = options.tools.emplace_back();
    added.definition = {entry.key(), "", R"({"type":"object","properties":{}})"};
    added.call = [text = entry.value().get<std::string>()](Context&, const std::string&) {
      return recorded_result(text);
    };
  }
  std::optional<Conversation> conversation;
  std::size_t requests = 0;
  for (const json& question : recording->at("questions")) {
    const std::string text = question["question"];
    std::string answer, error;
    testing::internal::CaptureStderr();
    for (Limits limits{.steps = restarts ? 1 : 50};; ++limits.steps) {
      if (restarts || !conversation) co_await conversation.emplace(self, model, options).go_to_end();
      error.clear();
      try {
        answer = co_await conversation->ask(text, limits);
      } catch (const ModelError& e) {
        error = e.what();
      }
      if (error.find("(Limits::steps)") == std::string::npos) break;
    }
    const std::string warnings = testing::internal::GetCapturedStderr();
    EXPECT_EQ(answer, text_at(question, "answer"));
    EXPECT_THAT(error, testing::ContainsRegex(question.value("error", "^$")));
    EXPECT_THAT(warnings, testing::ContainsRegex(question.value("warning", "^$")));
    EXPECT_EQ(conversation->tokens(), question.value("tokens", conversation->tokens()));
    requests += question["exchanges"].size();
    EXPECT_EQ(server->requests().size(), requests) << text;
  }
}

void replay_recording(const json& recording, bool restarts) {
  std::vector<json> exchanges;
  for (const json& question : recording["questions"])
    exchanges.insert(exchanges.end(), question["exchanges"].begin(), question["exchanges"].end());
  std::atomic<std::size_t> next{0};
  const FakeModelServer server([&](const json&) -> json {
    const std::size_t i = next++;
    return i < exchanges.size() ? recorded_response(exchanges[i])
                                : json{{"status", 404}, {"body", "no more exchanges"}};
  });
  const std::map<std::string, std::pair<ApiFormat, std::string>> forms = {
      {"openai", {ApiFormat::openai, "POST /v1/chat/completions "}},
      {"anthropic", {ApiFormat::anthropic, "POST /v1/messages "}},
      {"responses", {ApiFormat::responses, "POST /v1/responses "}}};
  const auto& form = forms.at(recording["form"]);
  std::vector<std::string> headers;
  for (const auto& header : member_at(recording, "headers").items())
    headers.push_back(header.key() + ": " + header.value().get<std::string>());
  const workloads::TemporaryFolder folder;
  System system({.agents = 16, .records = folder.path + "/agents.db"});
  const LanguageModel model(
      system, {.url = server.url(), .key = "secret", .name = "large", .tries = 2, .form = form.first}, headers);
  system.spawn({.record = "a"}, ask_recorded_questions, model, &recording, &server, restarts);
  system.run();
  EXPECT_EQ(system.failed(), 0u);
  const std::vector<json> requests = server.requests();
  for (std::size_t i = 0; i < std::min(requests.size(), exchanges.size()); ++i) {
    const HttpResponse head{.body = {}, .headers = server.heads()[i]};
    EXPECT_THAT(head.headers, testing::StartsWith(form.second));
    for (const auto& member : exchanges[i]["request"].items())
      EXPECT_EQ(member_at(requests[i], member.key().c_str()).dump(), member.value().dump()) << "request " << i;
    for (const auto& header : member_at(exchanges[i], "request_headers").items())
      EXPECT_EQ(head.header(header.key()), header.value().get<std::string>());
  }
}

TEST(RecordedConversations, AreReplayedWithAndWithoutRestarts) {
  int files = 0;
  for (const auto& file : std::filesystem::directory_iterator(SWARMPERF_SOURCES "/workloads/runtime/llm/recordings")) {
    if (file.path().extension() != ".json") continue;
    ++files;
    for (const bool restarts : {false, true}) {
      SCOPED_TRACE(file.path().filename().string() + (restarts ? ", with restarts" : ""));
      replay_recording(read_recording(file.path()), restarts);
    }
  }
  EXPECT_GT(files, 0);
}

}  // namespace
