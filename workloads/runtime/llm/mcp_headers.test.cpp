// Tests MCP servers that only speak revision 2026-07-28, and servers that redirect.
#include "workloads/runtime/llm/mcp_headers.h"

#include <gmock/gmock.h>

#include "workloads/runtime/llm/mcp.h"
#include "workloads/runtime/llm/request_body.h"
#include "workloads/runtime/llm/testing.h"

namespace {

using namespace workloads::agents;
using nlohmann::json;
using ::testing::HasSubstr;
using ::testing::StartsWith;

// Returns the result of the server's only tool, or the error.
std::string call_only_tool(const McpServer& server, const std::string& arguments) {
  System system;
  std::string outcome;
  system.spawn([&](Context& self) -> Agent {
    try {
      const std::vector<Tool> tools = co_await tools_of(self, server);
      EXPECT_EQ(tools.size(), 1u);
      outcome = co_await tools.at(0).call(self, arguments);
    } catch (const McpError& e) {
      outcome = e.what();
    }
  });
  system.run();
  return outcome;
}

json stateless_response(const json& request) {
  if (!request["params"].contains("_meta"))
    return {{"status", 400}, {"body", R"({"error":{"code":-32022,"message":"Unsupported protocol version"}})"}};
  std::string result = R"({"resultType":"complete","content":[{"type":"text","text":"sunny"}]})";
  if (request["method"] == "server/discover") {
    result = R"({"supportedVersions":["2026-07-28"]})";
  } else if (request["method"] == "tools/list") {
    result =
        R"({"tools":[{"name":"weather","inputSchema":{"properties":{"city":{"type":"string","x-mcp-header":"City"}}}},
                          {"name":"broken","inputSchema":{"properties":{"a":{"x-mcp-header":"two words"}}}}]})";
  } else if (request["params"]["arguments"].empty()) {
    result = R"({"resultType":"input_required","inputRequests":{"a":{"method":"roots/list"}}})";
  } else if (request["params"].value("requestState", "") != "later") {
    result = R"({"resultType":"input_required","requestState":"later"})";
  }
  return {{"status", 200}, {"body", {{"id", request["id"]}, {"result", json::parse(result)}}}};
}

TEST(StatelessMcpServers, GetTheirMetadataWithEachRequest) {
  const FakeModelServer server(stateless_response);
  EXPECT_EQ(call_only_tool({.url = server.url()}, R"({"city":"Oslo"})"), "sunny");
  for (const char* header :
       {"MCP-Protocol-Version: 2026-07-28", "Mcp-Method: tools/call", "Mcp-Name: weather", "Mcp-Param-City: Oslo"})
    EXPECT_THAT(server.heads().back(), HasSubstr(header));
  json meta = server.requests().back()["params"]["_meta"];
  EXPECT_EQ(meta["io.modelcontextprotocol/protocolVersion"], "2026-07-28");
  EXPECT_EQ(meta["io.modelcontextprotocol/clientCapabilities"], json::object());
  EXPECT_THAT(call_only_tool({.url = server.url()}, "{}"), HasSubstr("the call wasn't completed"));
}

TEST(McpHeaders, EncodeValuesThatAHeaderCannotHold) {
  EXPECT_EQ(mcp_header("A", "us west"), "A: us west");
  EXPECT_EQ(mcp_header("A", "a\r\nb"), "A: =?base64?YQ0KYg==?=");
  EXPECT_EQ(mcp_header("A", " a"), "A: =?base64?IGE=?=");
  EXPECT_EQ(mcp_header("A", "\u4e16"), "A: =?base64?5LiW?=");
  EXPECT_EQ(mcp_header("A", "=?base64?literal?="), "A: =?base64?PT9iYXNlNjQ/bGl0ZXJhbD89?=");
  const json schema =
      json::parse(R"({"properties":{"a":{"properties":{"b":{"x-mcp-header":"B"}}},"c":{"x-mcp-header":"C"}}})");
  EXPECT_THAT(mcp_argument_headers(schema, json::parse(R"({"a":{"b":7},"c":null})")),
              testing::ElementsAre("Mcp-Param-B: 7"));
}

TEST(McpRedirects, AreFollowedOnlyWithinTheOrigin) {
  std::atomic<int> request_count{0};
  const FakeModelServer moved([&](const json& request) -> json {
    if (++request_count > 2) return stateless_response(request);
    return {{"status", 306 + request_count},
            {"headers", request_count == 1 ? "Location: /mcp/old\r\n" : "Location: new/\r\n"},
            {"body", ""}};
  });
  EXPECT_EQ(call_only_tool({.url = moved.url()}, R"({"city":"Oslo"})"), "sunny");
  EXPECT_THAT(moved.heads().back(), StartsWith("POST /mcp/new/ "));

  const FakeModelServer other(stateless_response);
  for (const std::string& location : {other.url(), other.url().substr(5), std::string("/v1")}) {
    const FakeModelServer server([&](const json&) -> json {
      return {{"status", 307}, {"headers", "Location: " + location + "\r\n"}, {"body", ""}};
    });
    const std::string target = location == "/v1" ? server.url() : other.url();
    EXPECT_THAT(call_only_tool({.url = server.url()}, "{}"), HasSubstr("redirects to '" + target + "'"));
  }
  EXPECT_EQ(other.connections(), 0);
}

// js/lasting.test.mjs expects the same name.
TEST(McpToolNames, HaveAtMost64Characters) {
  EXPECT_THAT(names_for_models({std::string(64, 'a'), std::string(100, 'a')}),
              testing::ElementsAre(std::string(64, 'a'), std::string(55, 'a') + "_0a0bb1d9"));
}

}  // namespace
