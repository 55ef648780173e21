// These tests use a local server that can be slow, disconnect, and reject requests.
#include "workloads/runtime/llm/language_model.h"

#include <gmock/gmock.h>

#include <cstdio>
#include <filesystem>
#include <fstream>

#include "workloads/runtime/agents/net.h"
#include "workloads/runtime/llm/answer_file.h"
#include "workloads/runtime/llm/response_parser.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using testing::HasSubstr;

std::string event(const std::string& text, const std::string& finish = "null") {
  return R"(data: {"choices":[{"delta":{"content":")" + text + R"("},"finish_reason":)" + finish + "}]}\n\n";
}

// A busy client gets several pieces as one, so a server with `awaits_piece` waits until this count has grown.
std::atomic<int> pieces_received{0};

// A fake server whose behaviour is selected by keywords in the question, such as "slow".
struct ModelServer {
  ModelServer() : listener(system) {
    system.spawn({.background = true}, [this](Context& self) -> Agent {
      for (;;) {
        Connection client = co_await listener.accept(self);
        self.spawn({.background = true}, answer, client, this);
      }
    });
  }

  static Agent answer(Context& self, Connection client, ModelServer* server) {
    const FakeModelServer::Request request = co_await FakeModelServer::read_request(self, client);
    const auto request_contains = [&request](const char* word) { return request.body.find(word) != std::string::npos; };
    const int request_count = ++server->request_count;
    server->max_concurrent = std::max<int>(server->max_concurrent, ++server->concurrent);
    {
      const std::lock_guard lock(server->mutex);
      server->last = request.heads + request.body;
    }
    std::string answer = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\n";
    const std::string usage = "data: {\"choices\":[],\"usage\":{\"prompt_tokens\":7,\"completion_tokens\":2}}\n\n";
    if (request_contains("wrong")) {
      answer = "HTTP/1.1 401 Unauthorized\r\nConnection: close\r\n\r\n{\"error\":{\"message\":\"no such key\"}}";
    } else if (request_contains("busy") && request_count < 3) {
      answer = "HTTP/1.1 429 Too Many Requests\r\nRetry-After: 1\r\nConnection: close\r\n\r\n";
    } else if (request_contains("strict") && request_contains("\"max_tokens\"")) {
      answer =
          "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n{\"error\":{\"message\":\"'max_tokens' is not "
          "supported "
          "with this model. Use 'max_completion_tokens' instead.\"}}";
    } else if (request_contains("strict") && request_contains("stream_options")) {
      answer =
          "HTTP/1.1 422 Unprocessable Entity\r\nConnection: close\r\n\r\n{\"detail\":\"unknown field: "
          "stream_options\"}";
    } else if (request_contains("whole") && request_contains("\"stream")) {
      answer =
          "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n{\"error\":{\"message\":\"Your organization must be "
          "verified to stream this model.\",\"param\":\"stream\",\"code\":\"unsupported_value\"}}";
    } else if (request_contains("ponder") && request_contains("\"temperature\"")) {
      answer =
          "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n{\"error\":{\"message\":\"Unsupported value: "
          "'temperature' does not support 0 with this model.\",\"param\":\"temperature\"}}";
    } else if (request_contains("call a tool")) {
      answer += R"(data: {"choices":[{"delta":{"content":null,"tool_calls":[{"index":0,"function":{"name":"weather",)"
                R"("arguments":"{}"}}]},"finish_reason":null}]})"
                "\n\n" +
                event("", "\"tool_calls\"");
    } else if (request_contains("point at a tool")) {
      answer += R"({"choices":[{"message":{"tool_calls":[{"id":"x","function":{"arguments":"{}"}}]}}]})";
    } else if (request_contains("refuse")) {
      answer += "data: {\"choices\":[{\"delta\":{\"refusal\":\"I would rather not\"},\"finish_reason\":\"stop\"}]}\n\n";
    } else if (request_contains("be filtered")) {
      answer += event("well, ") + event("", "\"content_filter\"");
    } else if (request_contains("think long")) {
      answer += event("", "\"length\"");
    } else if (request_contains("fail inside")) {
      answer += "data: {\"error\":{\"message\":\"the prompt is too long\",\"code\":400}}\n\n";
    } else if (request_contains("sign in")) {
      answer += "<html>Sign in</html>";
    } else if (request_contains("end at once")) {
      answer += "data: [DONE]\n\n";
    } else if (request_contains("say nothing")) {
      answer += event("", "\"stop\"");
    } else if (request_contains("stammer")) {
      answer += event("bad ") + "data: {\"choices\":[{\"del\n\n" + event("day", "\"stop\"");
    } else if (request_contains("mumble")) {
      answer += event("good d\xe4y", "\"stop\"");
    } else if (request_contains("smile")) {
      answer += event("good \\ud83d") + event("\\ude00 day \\ud83d", "\"stop\"");
    } else if (request_contains("wink")) {
      answer += R"({"choices":[{"message":{"content":"good \ude00 day \ud83d\ude00"},"finish_reason":"stop"}]})";
    } else if (request_contains("in parts")) {
      answer +=
          R"({"choices":[{"message":{"content":[{"type":"thinking","thinking":[]},{"type":"text","text":"good "},)"
          R"({"type":"text","text":"day"}]},"finish_reason":"stop"}]})";
    } else if (request_contains("answer at once") || request_contains("whole")) {
      answer += "{\n\t\"choices\": [{\"message\": {\"content\": \"good day\"}, \"finish_reason\": \"stop\"}]\n}";
    } else if (request_contains("closed")) {
      answer = "HTTP/1.1 503 Service Unavailable\r\nRetry-After: 3600\r\nConnection: close\r\n\r\n";
    } else if (request_contains("break") && request_count < 3) {
      answer += event("half an ans");
    } else if (request_contains("outgrow")) {
      answer += event("half an ans", "\"model_length\"");
    } else if (request_contains("give up")) {
      answer += event("half an ans", "\"insufficient_system_resource\"") + "data: [DONE]\n\n";
    } else if (request_contains("vanish")) {
      answer += event("half an ans", request_contains("again") ? "\"null\"" : "\"\"");
    } else if (request_contains("hang") && (request_count == 1 || !request_contains("once"))) {
      answer += event("not m");
      try {
        co_await client.write(self, std::move(answer), 10s);
        const std::string end = co_await client.read(self, 1min);  // Empty if the client has disconnected.
        server->disconnects += end.empty();
      } catch (const std::system_error& e) {  // The client disconnected before the answer.
        server->disconnects += e.code() != std::errc::timed_out;
      }
      --server->concurrent;
      co_return;
    } else {
      answer += event("good ");
      if (request_contains("slow")) {
        const int pieces_before = pieces_received;
        co_await client.write(self, std::move(answer), 10s);
        co_await self.sleep(20ms);
        while (server->awaits_piece && pieces_received == pieces_before) co_await self.sleep(1ms);
        answer.clear();
      }
      answer += event("day", "\"stop\"") + usage + "data: [DONE]\n\n";
    }
    --server->concurrent;
    co_await client.write(self, std::move(answer), 10s);
  }

  std::string url() const { return "http://127.0.0.1:" + std::to_string(listener.port()) + "/v1/"; }
  std::atomic<int> request_count{0}, concurrent{0}, max_concurrent{0}, disconnects{0};
  std::atomic<bool> awaits_piece{false};
  std::mutex mutex;
  std::string last;
  System system;
  Listener listener;
};

struct Outcome {
  Completion completion;
  std::vector<std::string> pieces;
  std::string problem;
  int status = -1;
};

Outcome ask_with_options(const ModelOptions& options, const std::string& question, Duration timeout,
                         bool is_streaming) {
  System system;
  const LanguageModel model(system, options);
  Outcome outcome;
  system.spawn([&](Context& self) -> Agent {
    const LanguageModel::Hear on_text = [&](const std::string& piece) {
      outcome.pieces.push_back(piece);
      ++pieces_received;
    };
    const Prompt prompt{.said = {{"user", question}}, .settings = R"({"temperature": 0})"};
    try {
      outcome.completion = co_await model.ask(self, prompt, timeout, is_streaming ? on_text : nullptr);
    } catch (const ModelError& e) {
      outcome.problem = e.what();
      outcome.status = e.status;
    }
  });
  system.run();
  return outcome;
}

Outcome ask(ModelServer& server, const std::string& question, Duration timeout, bool is_streaming,
            ModelOptions options = {}) {
  options.url = server.url();
  return ask_with_options(options, question, timeout, is_streaming);
}

// Creates a certificate for this machine, prints its port, and answers one question over TLS.
constexpr const char* tls_server = R"(
import http.server, ssl, subprocess, sys
subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=127.0.0.1", "-addext",
                "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem"], check=True, capture_output=True)
class Answers(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'data: {"choices":[{"delta":{"content":"safe"},"finish_reason":"stop"}]}\n\ndata: [DONE]\n\n')
        self.server.is_done = True
    def log_message(self, *_): pass
class Server(http.server.HTTPServer):
    def handle_error(self, *_): pass  # who doesn't trust it hangs up
server = Server(("127.0.0.1", 0), Answers)
server.is_done = False
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("cert.pem", "key.pem")
server.socket = context.wrap_socket(server.socket, server_side=True)
server.timeout = 60
print(server.server_port, flush=True)
while not server.is_done: server.handle_request()
)";

TEST(LanguageModels, UseTlsOnlyWithATrustedCertificate) {
  const workloads::TemporaryFolder folder;
  std::ofstream(folder.path + "/server.py") << tls_server;
  FILE* const server = popen(("cd '" + folder.path + "' && exec timeout 100 python3 server.py").c_str(), "r");
  int port = 0;
  ASSERT_EQ(fscanf(server, "%d", &port), 1) << "it needs python3 and openssl";
  ModelOptions options{.url = "https://127.0.0.1:" + std::to_string(port) + "/v1", .key = "secret", .tries = 1};
  const Outcome untrusted = ask_with_options(options, "a question", 10s, false);
  EXPECT_THAT(untrusted.problem, HasSubstr("certificate"));
  options.authorities = folder.path + "/cert.pem";
  const Outcome trusted = ask_with_options(options, "a question", 10s, false);
  EXPECT_EQ(trusted.completion.text, "safe") << trusted.problem;
  pclose(server);
}

TEST(LanguageModels, StreamTheirAnswer) {
  ModelServer server;
  server.awaits_piece = true;
  const Outcome outcome = ask(server, "a slow \"question\"", 10s, true, {.key = "secret", .name = "large"});
  EXPECT_EQ(outcome.problem, "");
  EXPECT_THAT(outcome.pieces, testing::ElementsAre("good ", "day"));
  EXPECT_EQ(outcome.completion.text, "good day");
  EXPECT_EQ(outcome.completion.prompt_tokens, 7u);
  EXPECT_EQ(outcome.completion.answer_tokens, 2u);
  EXPECT_FALSE(outcome.completion.is_cut);
  const std::lock_guard lock(server.mutex);
  for (const char* part : {"POST /v1/chat/completions", "Authorization: Bearer secret", R"("model":"large")",
                           R"("temperature":0)", R"("content":"a slow \"question\"")"})
    EXPECT_THAT(server.last, HasSubstr(part));
}

TEST(LanguageModels, RetryWhenBusyOrDisconnected) {
  for (const char* question : {"busy", "break"}) {
    ModelServer server;
    const Outcome outcome = ask(server, question, 1min, false);
    EXPECT_EQ(outcome.completion.text, "good day") << question << outcome.problem;
    EXPECT_EQ(outcome.completion.tries, 3);
  }
}

// Each of these throws, instead of returning an empty answer or retrying.
TEST(LanguageModels, ReportWhyAnAnswerHasNoText) {
  const std::pair<const char*, const char*> cases[] = {
      {"call a tool", "calls the tool weather"}, {"refuse", "refuses: I would rather not"},
      {"be filtered", "content filter"},         {"think long", "set Prompt::tokens higher, or Conv"},
      {"fail inside", "the prompt is too long"}, {"sign in", "does not answer as chat completions do: <html>Sign in"},
      {"end at once", "its answer is empty"},    {"point at a tool", "calls a tool that it does not name"},
  };
  for (const auto& [question, expected_error] : cases) {
    ModelServer server;
    const Outcome outcome = ask(server, question, 10s, false);
    EXPECT_THAT(outcome.problem, HasSubstr(expected_error)) << question;
    EXPECT_EQ(server.request_count, 1) << question;
  }
}

// Servers use their own words for why an answer ended, and some even send a finish reason while the answer continues.
TEST(LanguageModels, DoNotTreatAPartialAnswerAsComplete) {
  ModelServer server;
  EXPECT_TRUE(ask(server, "outgrow", 10s, false).completion.is_cut);
  EXPECT_THAT(ask(server, "give up", 10s, false, {.tries = 1}).problem,
              HasSubstr("it said: finish_reason insufficient_system_resource; 1 tries"));
  for (const char* question : {"vanish", "vanish again"})
    EXPECT_THAT(ask(server, question, 10s, false, {.tries = 1}).problem, HasSubstr("its answer broke off")) << question;
}

TEST(LanguageModels, AcceptAnEmptyAnswer) {
  ModelServer server;
  const Outcome outcome = ask(server, "say nothing", 10s, true);
  EXPECT_EQ(outcome.problem, "");
  EXPECT_EQ(outcome.completion.text, "");
  EXPECT_EQ(outcome.completion.tries, 1);
  EXPECT_THAT(outcome.pieces, testing::IsEmpty());
}

TEST(LanguageModels, AcceptUnstreamedAnswers) {
  ModelServer server;
  for (const char* question : {"answer at once", "answer in parts"}) {
    const Outcome outcome = ask(server, question, 10s, true);
    EXPECT_EQ(outcome.completion.text, "good day") << outcome.problem;
    EXPECT_THAT(outcome.pieces, testing::ElementsAre("good day"));
  }
}

TEST(LanguageModels, LoseNoPieceOfAnAnswer) {
  ModelServer server;
  EXPECT_EQ(ask(server, "mumble", 10s, false).completion.text, "good d\uFFFDy");
  EXPECT_EQ(ask(server, "smile", 10s, false).completion.text, "good \U0001F600 day \uFFFD");
  EXPECT_EQ(ask(server, "wink", 10s, false).completion.text, "good \uFFFD day \U0001F600");
  EXPECT_THAT(ask(server, "stammer", 10s, false, {.tries = 1}).problem, HasSubstr("\"del, which isn't JSON"));
}

// Perplexity's server attaches the text so far to each delta, and an empty delta to a complete answer.
TEST(ResponseParsers, DoNotDuplicateText) {
  const auto choice = [](const std::string& piece, const std::string& all) {
    return R"({"choices":[{"delta":{"content":")" + piece + R"("},"message":{"content":")" + all + "\"}}]}";
  };
  ResponseParser pieces, whole;
  pieces.read("data: " + choice("good ", "good ") + "\n\ndata: " + choice("day", "good day") + "\n\n");
  EXPECT_EQ(pieces.completion.text, "good day");
  whole.read(choice("", "good day"));
  whole.end();
  EXPECT_EQ(whole.completion.text, "good day");
}

TEST(ResponseParsers, ReadAnUnterminatedLastLine) {
  const std::string first = R"(data: {"choices":[{"delta":{"content":"good "}}]})";
  const std::string last = R"(data: {"choices":[{"delta":{"content":"day"},"finish_reason":"stop"}]})";
  ResponseParser whole, broken;
  EXPECT_EQ(whole.read(first + "\n\n" + last), "good ");
  EXPECT_EQ(whole.end(), "day");
  EXPECT_TRUE(whole.is_complete());
  EXPECT_EQ(broken.read(first + "\n\n" + last.substr(0, 30)), "good ");
  EXPECT_EQ(broken.end(), "");
  EXPECT_FALSE(broken.is_complete());
}

TEST(ResponseParsers, GroupFragmentsByToolCall) {
  const auto calls_in = [](const std::vector<std::string>& pieces) {
    ResponseParser reader;
    for (const std::string& piece : pieces) reader.read("data: {\"choices\":[{\"delta\":{" + piece + "}}]}\n\n");
    std::vector<std::string> calls;
    for (const ToolCall& call : reader.completion.calls) calls.push_back(call.name + call.arguments);
    return calls;
  };
  const char* const oslo = R"(weather{"name":"Oslo"})";
  const char* const rome = R"(weather{"name":"Rome"})";
  const std::vector<std::string> gemini = {
      R"("tool_calls":[{"index":0,"id":"","function":{"name":"weather","arguments":"{\"name\":\"Oslo\"}"}}])",
      R"("tool_calls":[{"index":0,"id":"","function":{"name":"weather","arguments":"{\"name\":\"Rome\"}"}}])",
      R"("tool_calls":[{"index":0,"id":"","function":{"name":"wait","arguments":""}}])"};
  EXPECT_THAT(calls_in(gemini), testing::ElementsAre(oslo, rome, "wait"));
  const std::vector<std::string> ollama = {
      R"("tool_calls":[{"index":0,"id":"x","function":{"name":"weather","arguments":"{\"name\":"}}])",
      R"("tool_calls":[{"index":0,"function":{"arguments":"\"Oslo\"}"}}])",
      R"("tool_calls":[{"index":0,"id":"y","function":{"name":"weather","arguments":"{\"name\":\"Rome\"}"}}])"};
  EXPECT_THAT(calls_in(ollama), testing::ElementsAre(oslo, rome));
  const std::string begins = R"({"name":"weather","arguments":"{\"name\":"})";
  const std::string ends = R"({"name":"weather","arguments":"\"Oslo\"}"})";
  std::vector<std::string> both_forms;  // As llama-cpp-python sends them.
  for (const std::string& part : {begins, ends})
    both_forms.push_back("\"function_call\":" + part + ",\"tool_calls\":[{\"index\":0,\"function\":" + part + "}]");
  EXPECT_THAT(calls_in(both_forms), testing::ElementsAre(oslo));
}

TEST(LanguageModels, OmitFieldsThatTheServerRejects) {
  ModelServer server;
  System system;
  const LanguageModel model(system, {.url = server.url(), .tries = 1});
  std::vector<std::string> answers;
  system.spawn([&](Context& self) -> Agent {
    const Prompt prompt{.said = {{"user", "strict"}}, .tokens = 77};
    for (int i = 0; i < 2; ++i) {
      const Completion completion = co_await model.ask(self, prompt, 10s);
      answers.push_back(completion.text + std::to_string(completion.tries));
    }
  });
  system.run();
  EXPECT_THAT(answers, testing::ElementsAre("good day1", "good day1"));
  EXPECT_EQ(server.request_count, 4) << "it says two things that it does not know, once each";
  const std::lock_guard lock(server.mutex);
  EXPECT_THAT(server.last, HasSubstr(R"("max_completion_tokens":77)"));
}

TEST(LanguageModels, FallBackIfStreamingIsRejected) {
  ModelServer server;
  System system;
  const LanguageModel model(system, {.url = server.url(), .tries = 1});
  std::vector<std::string> answers;
  system.spawn([&](Context& self) -> Agent {
    const Prompt prompt{.said = {{"user", "a whole answer"}}};
    for (int i = 0; i < 2; ++i) {
      const Completion completion = co_await model.ask(self, prompt, 10s);
      answers.push_back(completion.text);
    }
  });
  system.run();
  EXPECT_THAT(answers, testing::ElementsAre("good day", "good day"));
  EXPECT_EQ(server.request_count, 3) << "it refuses to stream only once";
}

TEST(LanguageModels, NameTheRejectedSetting) {
  ModelServer server;
  const Outcome outcome = ask(server, "ponder", 10s, false);
  EXPECT_THAT(outcome.problem, HasSubstr("'temperature' does not support 0 with this model."));
  EXPECT_THAT(outcome.problem, HasSubstr("change \"temperature\" in Prompt::settings"));
  EXPECT_EQ(outcome.status, 400);
  EXPECT_EQ(server.request_count, 1);
}

TEST(LanguageModels, ReportWhyThereIsNoAnswer) {
  ModelServer server;
  const Outcome wrong = ask(server, "wrong", 10s, false);
  EXPECT_THAT(wrong.problem, HasSubstr("it answered 401: no such key"));
  EXPECT_EQ(wrong.status, 401);
  EXPECT_EQ(server.request_count, 1);
  const Outcome closed = ask(server, "closed", 10s, false);
  EXPECT_THAT(closed.problem, HasSubstr("the next try would be in 3600 s"));
  EXPECT_EQ(server.request_count, 2);
  Outcome partial;  // On a busy machine, the first words may need a longer timeout.
  for (Duration timeout = 50ms; partial.pieces.empty() && timeout < 1min; timeout *= 2)
    partial = ask(server, "hang", timeout, true);
  EXPECT_THAT(partial.problem, HasSubstr("has not answered in time"));
  EXPECT_THAT(partial.pieces, testing::ElementsAre("not m"));
  ModelServer other;
  EXPECT_THAT(ask(other, "break", 10s, true).problem, HasSubstr("a part of the answer was heard"));
}

TEST(LanguageModels, DisconnectWhenTheAgentIsDismissed) {
  ModelServer server;
  System system;
  const LanguageModel model(system, {.url = server.url()});
  std::string problem;
  const Address agent = system.spawn([&](Context& self) -> Agent {
    const Prompt prompt{.said = {{"user", "hang"}}};
    try {
      co_await model.ask(self, prompt, forever);
    } catch (const ModelError& e) {
      problem = e.what();
    }
  });
  while (server.request_count == 0) std::this_thread::sleep_for(1ms);
  system.dismiss(agent);
  system.run();
  EXPECT_THAT(problem, HasSubstr("asked to end"));
  while (server.disconnects == 0) std::this_thread::sleep_for(1ms);
}

TEST(LanguageModels, LimitConcurrentRequests) {
  ModelServer server;
  System system;
  const LanguageModel model(system, {.url = server.url(), .calls = 3});
  int answers = 0;
  std::mutex mutex;
  for (int i = 0; i < 30; ++i) {
    system.spawn([&](Context& self) -> Agent {
      const Prompt prompt{.said = {{"user", "slow"}}};
      const Completion completion = co_await model.ask(self, prompt, 1min);
      const std::lock_guard lock(mutex);
      answers += completion.text == "good day";
    });
  }
  system.run();
  EXPECT_EQ(answers, 30);
  EXPECT_LE(server.max_concurrent, 3);
}

TEST(LanguageModels, LimitTokensPerMinute) {
  ModelServer server;
  System system;
  const LanguageModel model(system, {.url = server.url(), .tokens_per_minute = 1000});
  std::vector<std::string> outcomes;
  system.spawn([&](Context& self) -> Agent {
    for (const std::uint64_t tokens : {900, 900, 980}) {
      const Prompt prompt{.said = {{"user", "hello"}}, .tokens = tokens};
      try {
        const Completion completion = co_await model.ask(self, prompt, 500ms);
        outcomes.push_back(completion.text);
      } catch (const ModelError& e) {
        outcomes.push_back(e.what());
      }
    }
  });
  system.run();
  // The first two requests actually used only nine tokens each.
  EXPECT_THAT(outcomes, testing::ElementsAre("good day", "good day", HasSubstr("waited for its turn")));
}

TEST(LanguageModels, AreAskedOnceForIdenticalQuestions) {
  const workloads::TemporaryFolder folder;
  ModelServer server;
  for (int process = 0; process < 2; ++process) {
    System system;
    const LanguageModel model(system, {.url = server.url(), .answers = folder.path + "/answers.db"});
    std::atomic<int> answers{0};
    for (int i = 0; i < 20; ++i) {
      system.spawn([&, i](Context& self) -> Agent {
        const Prompt prompt{.said = {{"user", i % 2 == 0 ? "slow" : "other"}}};
        const Completion completion = co_await model.ask(self, prompt, 1min);
        answers += completion.text == "good day";
      });
    }
    system.run();
    EXPECT_EQ(answers, 20);
    EXPECT_EQ(server.request_count, 2);
    const CacheStats saved = model.saved();
    EXPECT_EQ(saved.questions, 20u);
    EXPECT_EQ(saved.from_file + saved.asked_together, process == 0 ? 18u : 20u);
    EXPECT_EQ(saved.tokens, process == 0 ? 18u * 9 : 20u * 9);
  }
}

// The first agent to ask is dismissed, so another one fetches the answer.
TEST(LanguageModels, AnswerWaitingAgentsIfTheFirstAgentIsDismissed) {
  const workloads::TemporaryFolder folder;
  ModelServer server;
  System system;
  const LanguageModel model(system, {.url = server.url(), .answers = folder.path + "/answers.db"});
  std::atomic<int> asks{0}, answers{0};
  const auto ask = [&](Context& self) -> Agent {
    const Prompt prompt{.said = {{"user", "hang once"}}};
    ++asks;
    try {
      const Completion completion = co_await model.ask(self, prompt, 1min);
      answers += completion.text == "good day";
    } catch (const ModelError&) {
    }
  };
  const Address first = system.spawn(ask);
  while (server.request_count < 1) std::this_thread::sleep_for(1ms);
  system.spawn(ask);
  while (asks < 2) std::this_thread::sleep_for(1ms);
  system.dismiss(first);
  system.run();
  EXPECT_EQ(answers, 1);
}

TEST(LanguageModels, DoNotCacheEmptyAnswers) {
  const workloads::TemporaryFolder folder;
  ModelServer server;
  for (const char* question : {"call a tool", "say nothing"}) {
    for (int i = 0; i < 2; ++i) {
      const Outcome outcome = ask(server, question, 10s, false, {.answers = folder.path + "/answers.db"});
      EXPECT_EQ(outcome.completion.text, "");
    }
  }
  EXPECT_EQ(server.request_count, 4);
  AnswerFile file(folder.path + "/older.db", 300'000);  // Earlier versions stored empty answers.
  file.keep("question", {.text = ""});
  EXPECT_FALSE(file.find("question"));
}

TEST(AnswerFiles, KeepTheNewestAndSurviveDamage) {
  const workloads::TemporaryFolder folder;
  const std::string path = folder.path + "/answers.db";
  {
    AnswerFile file(path, 300'000);
    for (int i = 0; i < 200; ++i) file.keep("question " + std::to_string(i), {.text = std::string(5000, 'x')});
    EXPECT_FALSE(file.find("question 0"));
    ASSERT_TRUE(file.find("question 199"));
    EXPECT_EQ(file.find("question 199")->text, std::string(5000, 'x'));
  }
  EXPECT_LT(std::filesystem::file_size(path), 600'000u);
  std::ofstream(path) << "no database";
  EXPECT_THROW(AnswerFile(path, 1), std::runtime_error);
  EXPECT_THROW(AnswerFile(folder.path + "/none/answers.db", 1), std::runtime_error);
}

TEST(LanguageModels, RejectInvalidOptions) {
  System system;
  const auto construct = [&](ModelOptions options) { const LanguageModel model(system, std::move(options)); };
  EXPECT_THROW(construct({.url = "models.example"}), std::invalid_argument);
  EXPECT_THROW(construct({.url = "http://models.example/v1", .key = "secret"}), std::invalid_argument);
  EXPECT_THROW(construct({.url = "http://localhost.example/v1", .key = "secret"}), std::invalid_argument);
  EXPECT_THROW(construct({.url = "http://localhost:80@models.example/v1", .key = "secret"}), std::invalid_argument);
  EXPECT_THROW(construct({.url = "https://models.example/v1", .key = "a\nb: c"}), std::invalid_argument);
  EXPECT_NO_THROW(construct({.url = "http://localhost:8080/v1", .key = "secret"}));
}

}  // namespace
