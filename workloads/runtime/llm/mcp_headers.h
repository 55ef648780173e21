// Since revision 2026-07-28, an MCP request over HTTP repeats its method, the tool's name and some of its arguments in
// headers, so that gateways can route it (basic/transports/streamable-http in the specification).
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace workloads::agents {

// Returns "Name: value". A value that a header can't hold is encoded in Base64.
std::string mcp_header(const std::string& name, const std::string& value);

// Returns the headers for the arguments that a tool's schema marks with x-mcp-header. Throws std::invalid_argument if
// such a mark is invalid, even if there are no arguments.
std::vector<std::string> mcp_argument_headers(const nlohmann::json& schema, const nlohmann::json& arguments);

}  // namespace workloads::agents
