// Gives the clients made-up secrets in generated places, lets their servers fail and quote them, and searches all that
// they threw, printed, saved and told the model. js/secrets.test.mjs does the same in JavaScript.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <random>
#include <sstream>

#include "workloads/runtime/llm/conversation.h"
#include "workloads/runtime/llm/http.h"
#include "workloads/runtime/llm/mcp.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using nlohmann::json;
using testing::HasSubstr;

// Each half of a secret begins with this, so that a part of one is found, too.
constexpr const char* secret_mark = "zq9";
constexpr const char* basic_mark = "YW5uOnpx";  // This is "ann:zq" in Base64.

struct MadeUpSecret {
  std::string plain, encoded;
};
MadeUpSecret draw_secret(std::mt19937& random) {
  const MadeUpSecret signs[] = {{"", ""}, {"-", "-"}, {"/", "%2F"}, {"@", "%40"}, {"#", "%23"}, {"?", "%3F"}};
  const MadeUpSecret& sign = signs[random() % std::size(signs)];
  const std::string half = secret_mark + std::to_string(1000 + random() % 1'000'000);
  return {half + sign.plain + half, half + sign.encoded + half};
}

struct Access {
  std::string url, key = {};
  std::vector<std::string> headers = {};
};
std::map<std::string, Access> places_of(const MadeUpSecret& secret, const std::string& host) {
  return {{"password", {"http://ann:" + secret.encoded + "@" + host}},
          {"unescaped password", {"http://ann:" + secret.plain + "@" + host}},
          {"token", {"http://" + secret.encoded + "@" + host}},
          {"query", {"http://" + host + "?api-version=1&key=" + secret.encoded}},
          {"key", {"http://" + host, secret.plain}},
          {"header", {"http://" + host, "", {"X-Gateway: Token " + secret.plain}}},
          {"no scheme", {"ann:" + secret.plain + "@" + host}}};
}

// `quote` has all that the request had.
std::map<std::string, json> responses_with(const std::string& quote, const MadeUpSecret& secret) {
  const auto response = [](int status, const json& body) { return json{{"status", status}, {"body", body}}; };
  const auto error = [](const std::string& message) { return json{{"error", {{"message", message}}}}; };
  json redirect = response(308, "");
  redirect["headers"] = "Location: http://ann:" + secret.encoded + "@localhost:1/?key=" + secret.encoded + "\r\n";
  return {{"refuses", response(401, error("Incorrect key: " + quote))},
          {"is busy", response(503, quote)},
          {"shows a page", response(200, "<html>" + quote)},
          {"fails in JSON", response(200, error(quote))},
          {"fails in a stream", response(200, "data: " + error(quote).dump() + "\n\n")},
          {"garbles a stream", response(200, "data: {" + quote + "\n\n")},
          {"rejects a field", response(400, error("set reasoning_effort to 'none': " + quote))},
          {"redirects", redirect},
          {"answers", FakeModelServer::says("Done.")},
          {"calls a tool", FakeModelServer::calls({{"get", "{}"}})}};
}

// A tool whose request fails: an address can't have a space, and the second request gets no time.
Task<std::string> fetch_in_vain(Context& self, std::string url) {
  std::string errors;
  for (const std::string& address : {url + " ", url}) {
    try {
      co_await fetch(self, address, 0s);
    } catch (const HttpError& e) {
      errors += e.what();
    }
  }
  throw std::runtime_error(errors);
}

enum class Client { model, conversation, mcp };

// An error ends this agent, and the system prints it.
Agent use_client(Context& self, System* system, Client client, Access access, std::string folder, std::string other) {
  if (client == Client::mcp) {
    if (!access.key.empty()) access.headers.push_back("Authorization: Bearer " + access.key);
    const McpServer server{.url = access.url, .headers = access.headers};
    co_await tools_of(self, server);
    co_return;
  }
  const ModelOptions options{.url = access.url, .key = access.key, .tries = 1, .answers = folder + "/answers.db"};
  const LanguageModel model(*system, options, access.headers);
  ConversationOptions plan{.limits = {.steps = 2}};
  if (client == Client::conversation) {
    Tool& get = plan.tools.emplace_back();
    get.definition = {"get", "", R"({"type":"object"})"};
    get.plan.repeatable = true;
    get.call = [other](Context& context, const std::string&) { return fetch_in_vain(context, other); };
  }
  Conversation conversation(self, model, plan);
  co_await conversation.ask("?");
}

std::string contents_of_files(const std::string& folder) {
  std::ostringstream contents;
  for (const auto& file : std::filesystem::directory_iterator(folder)) {
    if (file.file_size() > 0) contents << std::ifstream(file.path()).rdbuf();
  }
  return contents.str();
}

TEST(Secrets, AreNeitherThrownNorPrintedNorSavedNorSentToTheModel) {
  std::mt19937 random(1);
  std::mutex mutex;
  json response;
  const FakeModelServer server([&](const json&) {
    const std::lock_guard lock(mutex);
    return response;
  });
  const FakeModelServer silent([](const json&) { return json{{"status", 200}, {"body", ""}, {"is_open", true}}; });
  const std::string host = server.url().substr(std::strlen("http://"));
  std::size_t errors = 0;
  for (const auto& place : places_of({}, host)) {
    for (const auto& behaviour : responses_with("", {})) {
      const MadeUpSecret secret = draw_secret(random);
      const Access access = places_of(secret, host).at(place.first);
      // The padding puts a secret where long errors are cut.
      std::string quote = std::string(random() % 2 == 0 ? 0 : 270 + random() % 25, '.') + " " + secret.plain;
      if (access.url.find(secret.encoded) != std::string::npos) quote += " " + secret.encoded;
      {
        const std::lock_guard lock(mutex);
        response = responses_with(quote, secret).at(behaviour.first);
      }
      const std::string other = "http://ann:" + secret.encoded + "@" + silent.url().substr(7) + "?k=" + secret.encoded;
      const workloads::TemporaryFolder folder;
      const std::size_t earlier_requests = server.requests().size();
      testing::internal::CaptureStderr();
      {
        System system({.agents = 16, .records = folder.path + "/agents.db"});
        for (const Client client : {Client::model, Client::conversation, Client::mcp})
          system.spawn({.record = int(client)}, use_client, &system, client, access, folder.path, other);
        system.run();
        errors += system.failed();
      }
      std::string written = testing::internal::GetCapturedStderr() + contents_of_files(folder.path);
      const std::vector<json> requests = server.requests();
      for (std::size_t i = earlier_requests; i < requests.size(); ++i) written += requests[i].dump();
      if (const std::size_t at = written.find(secret_mark); at != std::string::npos)
        ADD_FAILURE() << place.first << ", " << behaviour.first << ": " << written.substr(at - std::min(at, 60ul), 100);
    }
  }
  EXPECT_GT(errors, 150u);
}

// Returns the message of the exception that the work throws.
std::string error_of(const std::function<Task<>(Context& self, System& system)>& work) {
  std::string error;
  System system({.on_end = [&error](const AgentExit& exit) { error += exit.why; }});
  system.spawn([&](Context& self) -> Agent { co_await work(self, system); });
  system.run();
  return error;
}

std::string error_of_model(const std::string& url, const std::string& answers = "") {
  return error_of([&](Context& self, System& system) -> Task<> {
    const LanguageModel model(system, {.url = url, .answers = answers});
    const Prompt prompt{.said = {{"user", "?"}}};
    co_await model.ask(self, prompt, 1min);
  });
}

TEST(Secrets, ReachTheServerWhileErrorsNameTheRestOfTheAddress) {
  const FakeModelServer* running = nullptr;
  const FakeModelServer server([&running](const json&) {
    const HttpResponse head{.body = {}, .headers = running->heads().back()};
    return json{{"status", 404}, {"body", "no version 2024-10-21 for " + head.header("Authorization")}};
  });
  running = &server;
  EXPECT_EQ(error_of_model("http://ann:zq9%40@" + server.url().substr(7) + "/?api-version=2024-10-21#top"),
            server.url() + " gives no answer: it answered 404: no version 2024-10-21 for Basic ***");
  EXPECT_THAT(server.heads().at(0), testing::StartsWith("POST /v1/chat/completions?api-version=2024-10-21 HTTP"));
  EXPECT_THAT(server.heads().at(0), HasSubstr(std::string("Authorization: Basic ") + basic_mark));
}

TEST(Secrets, AreRefusedForPlainHttpToAnotherMachine) {
  System system;
  EXPECT_THAT([&] { LanguageModel(system, {.url = "http://ann:word@models.example/v1"}); },
              testing::ThrowsMessage<std::invalid_argument>(HasSubstr("its way to http://models.example/v1;")));
}

TEST(Secrets, InAQueryStillSeparateCachedAnswers) {
  const FakeModelServer server([](const json&) { return FakeModelServer::says("Yes."); });
  const workloads::TemporaryFolder folder;
  for (const char* query : {"", "?model=a", "?model=b", "?model=a", "/"})
    EXPECT_EQ(error_of_model(server.url() + query, folder.path + "/answers.db"), "");
  EXPECT_EQ(server.requests().size(), 3u);
  EXPECT_THAT(contents_of_files(folder.path), HasSubstr(server.url() + "\n{")) << "earlier files have this form";
}

}  // namespace
