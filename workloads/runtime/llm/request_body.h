// Builds the HTTP request for a model, in the format that its server expects (ModelOptions::form).
#pragma once

#include <string>

#include "workloads/runtime/llm/language_model.h"

namespace workloads::agents {

class ResponseParser;

// Throws std::invalid_argument if Prompt::settings or a tool's schema isn't a JSON object.
std::string body_of(const ModelOptions& options, const Prompt& prompt);
// Returns the request that makes Anthropic's server continue after a pause. `body` is the original request.
std::string body_after_pause(const std::string& body, const ResponseParser& paused);
// These return the path below ModelOptions::url to which requests are posted, and their headers, including
// authentication. The `extra` headers replace built-in ones of the same name.
std::string path_of(ApiFormat form);
std::vector<std::string> headers_of(const ModelOptions& options, const std::vector<std::string>& extra);
// Returns the names under which models see an MCP server's tools. Characters that model servers reject become _, so
// files.read becomes files_read. If the result collides with another tool's name or is longer than 64 characters, it
// ends in a hash of the original name, as in files_read_feef3122. A counter wouldn't do: saved steps contain these
// names, and a server may list its tools in a different order next time. js/mcp_tools.mjs does the same.
std::vector<std::string> names_for_models(const std::vector<std::string>& names);

}  // namespace workloads::agents
