// These tests use two Model Context Protocol servers: a child process, and one that is reached over HTTP.
#include "workloads/runtime/llm/mcp.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <fstream>
#include <map>

#include "workloads/runtime/llm/http.h"
#include "workloads/runtime/llm/mcp_process.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using nlohmann::json;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

// This server pings the client before it lists its tools in two pages, and sends an unsolicited notification. It also
// sends null or {} for missing fields, Latin-1 text, and an unpaired surrogate.
constexpr const char* program = R"(
import json, sys
tools = [{"name": "add", "description": "Adds.", "inputSchema": {"type": "object"}, "annotations": {"readOnlyHint": True}},
         {"name": "fail", "inputSchema": {"$defs": {"b": {"properties": {"by": {"const": 2}, "id": {}}}},
                                          "anyOf": [{"properties": {"by": {"const": 1}}}, {"$ref": "#/$defs/b"}]}},
         {"name": "hang", "inputSchema": {}},
         {"name": "end", "description": None, "inputSchema": None, "annotations": None}]
def say(**message): print(json.dumps({"jsonrpc": "2.0", **message}), flush=True)
ready = False
for line in sys.stdin:
    asked = json.loads(line)
    what, parameters = asked.get("method"), asked.get("params", {})
    if what == "initialize":
        say(id=asked["id"], result={"protocolVersion": parameters["protocolVersion"], "capabilities": {"tools": {}}})
    elif what == "notifications/initialized": ready = True
    elif what == "tools/list":
        say(id="mine", method="ping")
        assert ready and json.loads(sys.stdin.readline()) == {"jsonrpc": "2.0", "id": "mine", "result": {}}
        say(method="notifications/message", params={"data": "hello"})
        first = "cursor" not in parameters
        say(id=asked["id"], result={"tools": tools[:1], "nextCursor": "x"} if first else {"tools": tools[1:]})
    elif what == "tools/call":
        name, given = parameters["name"], parameters["arguments"]
        if name == "add": say(id=asked["id"], result={"content": [{"type": "text", "text": str(given["a"] + given["b"])}, {"type": "image"},
                                                                 {"type": "resource_link", "uri": "x"}]})
        if name == "fail":
            text = b'{"id": %d, "result": {"content": [{"type": "text", "text": "no caf\xe9 \\ud83d"}], "isError": true}}\n' % asked["id"]
            sys.stdout.buffer.write(text)
            sys.stdout.flush()
        if name == "end": sys.exit()
)";

// Runs an agent, and returns the message of its exception, if any.
std::string run(const std::function<Task<>(Context& self)>& work, const SystemOptions& options = {}) {
  std::string problem;
  System system(options);
  system.spawn([&](Context& self) -> Agent {
    try {
      co_await work(self);
    } catch (const std::exception& e) {
      problem = e.what();
    }
  });
  system.run();
  return problem;
}

Task<std::string> call(Context& self, const Tool& tool, std::string arguments) {
  std::string result;
  try {
    result = co_await tool.call(self, arguments);
  } catch (const McpError& e) {
    result = e.what();
  }
  co_return result;
}

Task<std::string> call_first(Context& self, const McpServer& server) {
  const std::vector<Tool> tools = co_await tools_of(self, server);
  std::string result = co_await call(self, tools.at(0), "{}");
  co_return result;
}

TEST(McpServers, WorkAsChildProcesses) {
  const workloads::TemporaryFolder folder;
  std::ofstream(folder.path + "/server.py") << program;
  const McpServer server{.command = {"python3", folder.path + "/server.py"}};
  const std::string problem = run([&](Context& self) -> Task<> {
    const std::vector<Tool> tools = co_await tools_of(self, server);
    EXPECT_EQ(tools.size(), 4u);
    if (tools.size() != 4) co_return;
    EXPECT_EQ(tools[0].definition.about, "Adds.");
    EXPECT_TRUE(tools[0].plan.repeatable);
    EXPECT_FALSE(tools[1].plan.repeatable);
    const json merged = json::parse(tools[1].definition.schema);
    EXPECT_FALSE(merged.contains("anyOf"));
    EXPECT_EQ(merged["properties"].dump(), R"({"by":{"anyOf":[{"const":1},{"const":2}]},"id":{}})");
    EXPECT_THAT(merged["description"].get<std::string>(), HasSubstr(R"(must also fit {"anyOf":[)"));
    for (const std::size_t without_schema : {2, 3})
      EXPECT_EQ(tools[without_schema].definition.schema, R"({"properties":{},"type":"object"})") << without_schema;
    std::string result = co_await call(self, tools[0], R"({"a":2,"b":3})");
    EXPECT_EQ(result, "5\n(image)\n{\"type\":\"resource_link\",\"uri\":\"x\"}");
    result = co_await call(self, tools[1], "");
    EXPECT_EQ(result, "no caf\uFFFD \uFFFD");
    result = co_await call(self, tools[3], "{}");
    EXPECT_THAT(result, HasSubstr("python3 has ended"));
    McpServer with_short_timeout = server;
    with_short_timeout.call_within = 20ms;
    const std::vector<Tool> others = co_await tools_of(self, with_short_timeout);
    result = co_await call(self, others.at(2), "{}");
    EXPECT_THAT(result, HasSubstr("has not answered tools/call in time"));
  });
  EXPECT_EQ(problem, "");
}

TEST(McpServers, OnlyGetHarmlessAndNamedVariables) {
  const workloads::TemporaryFolder folder;
  ::setenv("TEST_MODEL_KEY", "private", 1);
  ::setenv("TEST_SHOP_TOKEN", "shared", 1);
  // The shell adds variables of its own, so this reads those that it was started with.
  const McpServer server{.command = {"sh", "-c", "cat /proc/$$/environ > " + folder.path + "/seen; exit"},
                         .environment = {"TEST_SHOP_TOKEN", "TEST_UNSET", "MODE=a=b", "HOME=/elsewhere"}};
  EXPECT_THAT(run([&](Context& self) -> Task<> { co_await tools_of(self, server); }), HasSubstr("sh has ended"));
  std::vector<std::string> expected = {"TEST_SHOP_TOKEN=shared", "MODE=a=b", "HOME=/elsewhere"}, seen;
  for (const std::string name : {"LOGNAME", "PATH", "SHELL", "TERM", "USER"}) {
    if (const char* const value = std::getenv(name.c_str())) expected.push_back(name + "=" + value);
  }
  std::ifstream file(folder.path + "/seen");
  for (std::string variable; std::getline(file, variable, '\0');) seen.push_back(variable);
  EXPECT_THAT(seen, ::testing::UnorderedElementsAreArray(expected));
}

// This server reads a single byte, and reads the rest only after its own output has been consumed.
TEST(McpProcesses, DoNotDeadlockOnLargeOutput) {
  const std::vector<std::string> command = {"python3", "-c", R"(
import os, sys
os.read(0, 1)
print('{"id": "mine", "method": "ping"}\n' + '{"method": "news"}\n' * 100000, flush=True)
print('{"id": 1, "result": %d}' % len(sys.stdin.readline()), flush=True)
)"};
  const std::string line(1'000'000, 'x');
  std::string result;
  const std::string problem = run([&](Context& self) -> Task<> {
    McpProcess process(command);
    result = co_await process.ask(self, 1, line, 1min);
  });
  EXPECT_EQ(problem, "");
  EXPECT_EQ(result, R"({"id": 1, "result": 1000000})");
}

// Returns the response of the HTTP server.
json answer_to(const json& request, const std::string& session) {
  const json id = request.value("id", json());
  if (id.is_null() || !request.contains("method")) return {{"status", 202}, {"body", ""}};
  if (request["method"] == "initialize") {
    const json body = {{"jsonrpc", "2.0"}, {"id", id}, {"result", {{"protocolVersion", "2025-03-26"}}}};
    const std::string headers = "Mcp-Session-Id: " + session + "\r\nContent-Type: application/json\r\n";
    return {{"status", 200}, {"headers", headers}, {"body", body}};
  }
  json result = {{"content", json::array({{{"type", "text"}, {"text", "sunny"}}})}};
  if (request["method"] == "tools/list") result = {{"tools", json::array({{{"name", "weather.now"}}})}};
  const json body = {{"jsonrpc", "2.0"}, {"id", id}, {"result", result}};
  const std::string events =
      "event: message\ndata: {\"jsonrpc\":\"2.0\",\"method\":\"notifications/progress\"}\n\ndata: " + body.dump() +
      "\n\n";
  return {{"status", 200}, {"headers", "content-type: text/event-stream\r\n"}, {"body", events}};
}

void expect_sunny(const FakeModelServer& server) {
  const McpServer config{.url = server.url()};
  std::string result;
  const std::string problem = run([&](Context& self) -> Task<> { result = co_await call_first(self, config); });
  EXPECT_EQ(problem, "");
  EXPECT_EQ(result, "sunny");
}

TEST(McpServers, WorkOverHttp) {
  const FakeModelServer server([](const json& request) { return answer_to(request, "17"); });
  const McpServer config{.url = server.url(), .headers = {"Authorization: Bearer secret"}};
  const std::string problem = run([&](Context& self) -> Task<> {
    const std::vector<Tool> tools = co_await tools_of(self, config);
    EXPECT_EQ(tools.size(), 1u);
    EXPECT_EQ(tools.at(0).definition.name, "weather_now");
    const std::string result = co_await call(self, tools.at(0), R"({"city":"Oslo"})");
    EXPECT_EQ(result, "sunny");
  });
  EXPECT_EQ(problem, "");
  EXPECT_EQ(server.requests().back()["params"]["name"], "weather.now");
  EXPECT_EQ(server.requests().back()["params"]["arguments"]["city"], "Oslo");
  for (const char* header : {"Mcp-Session-Id: 17", "MCP-Protocol-Version: 2025-03-26", "Authorization: Bearer secret"})
    EXPECT_THAT(server.heads().back(), HasSubstr(header));
}

TEST(McpServers, GetAllRequestsOnOneConnection) {
  const FakeModelServer server([](const json& request) {
    json answer = answer_to(request, "17");
    answer["is_kept"] = true;
    return answer;
  });
  expect_sunny(server);
  EXPECT_EQ(server.requests().size(), 4u);
  EXPECT_EQ(server.connections(), 1);
}

// js/models.test.mjs expects the same names.
TEST(McpServers, DisambiguateCollidingToolNames) {
  const std::map<std::string, std::string> expected = {{"files_read", "files_read"},
                                                       {"files_read_feef3122", "files.read"},
                                                       {"___dd4acd3f", "\u5929\u6c14"},
                                                       {"___c2aacf0a", "\u5730\u56fe"},
                                                       {"_t_", "\u00e9t\u00e9"}};
  std::vector<std::string> names = {"files.read", "files_read", "files_read"};  // One is listed twice.
  for (const char* name : {"\u5929\u6c14", "\u5730\u56fe", "\u00e9t\u00e9"}) names.emplace_back(name);
  for (int order = 0; order < 2; ++order) {
    const FakeModelServer server([&names](const json& request) -> json {
      if (request["method"] != "tools/list") return answer_to(request, "17");
      json body = {{"jsonrpc", "2.0"}, {"id", request["id"]}};
      for (std::size_t i = 0; i < names.size(); ++i) body["result"]["tools"][i]["name"] = names[i];
      return {{"status", 200}, {"headers", "Content-Type: application/json\r\n"}, {"body", body}};
    });
    const McpServer config{.url = server.url()};
    std::map<std::string, std::string> called;
    const std::string problem = run([&](Context& self) -> Task<> {
      const std::vector<Tool> tools = co_await tools_of(self, config);
      EXPECT_EQ(tools.size(), expected.size());
      for (const Tool& tool : tools) {
        const std::string result = co_await call(self, tool, "{}");
        EXPECT_EQ(result, "sunny");
        called[tool.definition.name] = server.requests().back()["params"]["name"].get<std::string>();
      }
    });
    EXPECT_EQ(problem, "");
    EXPECT_EQ(called, expected) << "the order of the list doesn't matter";
    std::reverse(names.begin(), names.end());
  }
}

// The response, which may span several data lines, arrives before the stream ends.
TEST(McpServers, MayKeepTheEventStreamOpen) {
  const FakeModelServer server([](const json& request) {
    json answer = answer_to(request, "17");
    if (request["method"] != "tools/call") return answer;
    std::string events = answer["body"];
    events.insert(events.rfind("data: {") + 7, "\r\ndata:");
    answer["body"] = events;
    answer["is_open"] = true;
    return answer;
  });
  expect_sunny(server);
}

TEST(McpServers, MaySendRequestsOverHttp) {
  const FakeModelServer server([](const json& request) {
    json answer = answer_to(request, "17");
    if (request.value("method", "") != "tools/call") return answer;
    answer["body"] =
        "data: {\"jsonrpc\":\"2.0\",\"id\":\"mine\",\"method\":\"ping\"}\n\n"
        "data: {\"jsonrpc\":\"2.0\",\"id\":5,\"method\":\"roots/list\"}\n\n" +
        answer["body"].get<std::string>();
    return answer;
  });
  expect_sunny(server);
  const std::vector<json> requests = server.requests();
  EXPECT_THAT(requests, Contains(json::parse(R"({"jsonrpc":"2.0","id":"mine","result":{}})")));
  EXPECT_THAT(
      requests,
      Contains(json::parse(R"({"jsonrpc":"2.0","id":5,"error":{"code":-32601,"message":"Method not found"}})")));
  EXPECT_THAT(server.heads().back(), HasSubstr("Mcp-Session-Id: 17"));
}

TEST(McpServers, AreNotifiedOfCancellationOverHttp) {
  const FakeModelServer server([](const json& request) {
    json answer = answer_to(request, "17");
    if (request["method"] != "tools/call") return answer;
    answer["body"] = "";
    answer["is_open"] = true;
    return answer;
  });
  const McpServer config{.url = server.url(), .call_within = 20ms};
  std::string result;
  const auto calls = [&](Context& self) -> Task<> { result = co_await call_first(self, config); };
  EXPECT_EQ(run(calls, {.agents = 1}), "") << "there is no place for an agent that tells the server";
  EXPECT_THAT(result, HasSubstr("has not answered tools/call in time"));
  EXPECT_EQ(run(calls), "");
  EXPECT_THAT(
      server.requests(),
      Contains(json::parse(R"({"jsonrpc":"2.0","method":"notifications/cancelled","params":{"requestId":3}})")));
}

TEST(McpServers, GetANewSessionIfTheyWereRestarted) {
  const std::pair<int, const char*> refusals[] = {{404, "no such session"},
                                                  {400, "Bad Request: No valid session ID provided"}};
  for (const auto& refusal : refusals) {
    SCOPED_TRACE(refusal.second);
    std::atomic<int> sessions{0};
    std::atomic<bool> is_restarted{false};
    const FakeModelServer server([&](const json& request) -> json {
      if (request["method"] == "initialize") {
        is_restarted = false;
        ++sessions;
      }
      if (is_restarted) return {{"status", refusal.first}, {"body", refusal.second}};
      return answer_to(request, "session-" + std::to_string(sessions.load()));
    });
    const McpServer config{.url = server.url()};
    std::vector<std::string> results;
    const std::string problem = run([&](Context& self) -> Task<> {
      const std::vector<Tool> tools = co_await tools_of(self, config);
      for (int i = 0; i < 3; ++i) {
        is_restarted = i == 1;
        results.push_back(co_await call(self, tools.at(0), R"({"city":"Oslo"})"));
      }
    });
    EXPECT_EQ(problem, "");
    EXPECT_THAT(results, ElementsAre("sunny", "sunny", "sunny"));
    std::vector<std::string> methods;
    for (const json& request : server.requests()) methods.push_back(request["method"].get<std::string>());
    EXPECT_THAT(methods,
                ElementsAre("initialize", "notifications/initialized", "tools/list", "tools/call", "tools/call",
                            "initialize", "notifications/initialized", "tools/call", "tools/call"));
    const std::vector<std::string> heads = server.heads();
    ASSERT_EQ(heads.size(), 9u);
    EXPECT_THAT(heads[4], HasSubstr("Mcp-Session-Id: session-1"));
    EXPECT_THAT(heads[5], Not(HasSubstr("Mcp-Session-Id")));
    EXPECT_THAT(heads[7], HasSubstr("Mcp-Session-Id: session-2"));
    EXPECT_EQ(server.requests()[7]["params"], server.requests()[4]["params"]);
  }
}

TEST(McpServers, ReportErrors) {
  const auto start = [](const McpServer& server) {
    return run([&](Context& self) -> Task<> { co_await tools_of(self, server); });
  };
  EXPECT_THAT(start({}), HasSubstr("either a command or a url"));
  EXPECT_THAT(start({.command = {"no-such-program"}}), HasSubstr("no-such-program cannot be started: No such file"));
  EXPECT_THAT(start({.command = {"true"}}), HasSubstr("true has ended"));
  EXPECT_THAT(start({.url = "http://models.example/mcp", .headers = {"Authorization: x"}}), HasSubstr("use https://"));
  const FakeModelServer refuses([](const json&) -> json { return {{"status", 404}, {"body", "not here"}}; });
  EXPECT_THAT(start({.url = refuses.url()}), HasSubstr("it answered 404: not here"));
  const FakeModelServer forgets([](const json& request) -> json {
    if (request["method"] == "initialize") return answer_to(request, "17");
    return {{"status", 404}, {"body", "no such session"}};
  });
  EXPECT_THAT(start({.url = forgets.url()}), HasSubstr("forgets each session at once"));
}

TEST(Http, RequiresAUrlWithAScheme) {
  EXPECT_THAT(run([](Context& self) -> Task<> { co_await fetch(self, "localhost/page", 10s); }),
              HasSubstr("the address for fetch() isn't valid; an address begins with http:// or https://"));
}

// The server may have carried out the request before it failed, whether the connection was new or reused.
TEST(Http, NeverResendsAPost) {
  for (const int failing_request : {1, 2}) {
    std::atomic<int> orders{0};
    System shop;
    Listener listener(shop);
    const auto serve = [](Context& self, Connection client, std::atomic<int>* count, int fail_at) -> Agent {
      const std::string answer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
      try {
        for (;;) {
          co_await FakeModelServer::read_request(self, client);
          if (++*count == fail_at) co_return;
          co_await client.write(self, answer, 10s);
        }
      } catch (const std::system_error&) {  // The client has disconnected.
      }
    };
    shop.spawn({.background = true}, [&](Context& self) -> Agent {
      for (;;) {
        Connection client = co_await listener.accept(self);
        self.spawn({.background = true}, serve, client, &orders, failing_request);
      }
    });
    const HttpRequest order{.url = "http://127.0.0.1:" + std::to_string(listener.port()) + "/", .body = "tea"};
    const std::string problem = run([&](Context& self) -> Task<> {
      for (int i = 0; i < failing_request; ++i) {
        const HttpResponse answer = co_await fetch(self, order, 10s);
        EXPECT_EQ(answer.body, "ok");
      }
    });
    EXPECT_THAT(problem, HasSubstr("gives no answer: the connection broke, so nobody knows whether"));
    EXPECT_EQ(orders, failing_request);
  }
}

// Many servers end an event stream shortly after the response. This server ends the stream once the agent has the
// response.
TEST(Http, ReusesAConnectionOnceTheResponseHasDrained) {
  struct Page {
    std::atomic<int> received{0};
    std::atomic<bool> is_connection_reused{false};
  } page;
  System site;
  Listener listener(site);
  const auto serve = [](Context& self, Connection client, Page* state) -> Agent {
    const std::string begin = "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok", end = "!";
    try {
      for (bool is_first = true;; is_first = false) {
        co_await FakeModelServer::read_request(self, client);
        if (!is_first) state->is_connection_reused = true;
        const int before = state->received;
        co_await client.write(self, begin, 10s);
        while (state->received == before && !self.is_dismissed()) co_await self.sleep(1ms);
        co_await client.write(self, end, 10s);
      }
    } catch (const std::system_error&) {  // The client has disconnected.
    }
  };
  site.spawn({.background = true}, [&](Context& self) -> Agent {
    for (;;) {
      Connection client = co_await listener.accept(self);
      self.spawn({.background = true}, serve, client, &page);
    }
  });
  const HttpRequest question{.url = "http://127.0.0.1:" + std::to_string(listener.port()) + "/", .body = "?"};
  const std::string problem = run([&](Context& self) -> Task<> {
    const std::function<bool(std::string_view)> has_enough = [](std::string_view piece) { return !piece.empty(); };
    // Repeats the request, because it may start before the previous response has drained.
    for (int i = 0; i < 1000 && !page.is_connection_reused; ++i) {
      const HttpResponse answer = co_await fetch_from(self, question, 10s, has_enough);
      EXPECT_EQ(answer.body, "ok");
      ++page.received;
    }
  });
  EXPECT_EQ(problem, "");
  EXPECT_TRUE(page.is_connection_reused);
}

TEST(Http, GetsPagesWithTheirHeaders) {
  const FakeModelServer server([](const json& json_request) -> json {
    return {{"status", 201}, {"headers", "X-Kind:  tea \r\n"}, {"body", json_request["question"]}};
  });
  const std::string problem = run([&](Context& self) -> Task<> {
    const HttpRequest request{.url = server.url(), .body = R"({"question":"?"})", .method = "PUT"};
    const HttpResponse answer = co_await fetch(self, request, 10s);
    EXPECT_EQ(answer.status, 201);
    EXPECT_EQ(answer.body, "?");
    EXPECT_EQ(answer.header("x-kind"), "tea");
    EXPECT_EQ(answer.header("x-kin"), "");
    const std::string port = "1";
    co_await fetch(self, "http://127.0.0.1:" + port + "/", 10s);
  });
  EXPECT_THAT(problem, HasSubstr("http://127.0.0.1:1/ gives no answer: "));
  EXPECT_THAT(server.heads().at(0), HasSubstr("PUT /v1"));
}

}  // namespace
