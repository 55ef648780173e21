// Imports the tools of a Model Context Protocol server (modelcontextprotocol.io). It speaks revision 2025-06-18, or
// 2026-07-28 if the server requires that. The server is either started as a child process, or reached over HTTP.
//
//   const McpServer files{.command = {"npx", "-y", "@modelcontextprotocol/server-filesystem", "/srv/texts"}};
//   const std::vector<Tool> tools = co_await tools_of(self, files);
//   Conversation conversation(self, model, {.tools = tools});
//
// The child process ends when the last of its tools is destroyed. If an HTTP server was restarted, the next call starts
// a new session, as the protocol requires. A tool counts as repeatable if the server marks it as read-only or
// idempotent (readOnlyHint, idempotentHint).
#pragma once

#include "workloads/runtime/llm/tool.h"

namespace workloads::agents {

// Describes how to start or reach a server.
struct McpServer {
  std::vector<std::string> command = {};  // The program and its arguments. Set either this or `url`.
  std::string url = {};
  std::vector<std::string> headers = {};  // "Authorization: Bearer ..."; refused for http:// to another machine
  Duration start_within = std::chrono::minutes{1};  // The timeout for starting and listing the tools.
  Duration call_within = std::chrono::minutes{5};   // Becomes ToolOptions::within.
  // The child process only inherits HOME, LOGNAME, PATH, SHELL, TERM and USER, so that it can't read your keys. Add
  // "NAME=value" to set a variable, or "NAME" to pass on this process's value.
  std::vector<std::string> environment = {};
};

// Thrown if the server returns an error or doesn't respond. The message includes the server's error.
struct McpError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throws McpError, or std::invalid_argument unless there is either a `command` or a valid `url`.
Task<std::vector<Tool>> tools_of(Context& self, const McpServer& server);

}  // namespace workloads::agents
