#include "workloads/runtime/llm/request_body.h"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "workloads/runtime/llm/lenient_json.h"
#include "workloads/runtime/llm/response_parser.h"

namespace workloads::agents {
namespace {

using nlohmann::json;

constexpr std::size_t max_tool_name_bytes = 64;  // OpenAI's limit for tool names.

std::string sanitise_name(std::string name) {
  const auto is_continuation = [](unsigned char c) { return (c & 0xc0) == 0x80; };  // A UTF-8 continuation byte.
  const auto is_invalid = [](unsigned char c) { return std::isalnum(c) == 0 && c != '_' && c != '-'; };
  std::erase_if(name, is_continuation);
  std::replace_if(name.begin(), name.end(), is_invalid, '_');
  return name;
}

json parse_object(const std::string& text, const std::string& source) {
  json object = text.empty() ? json::object() : json::parse(text, nullptr, false);
  if (!object.is_object()) throw std::invalid_argument(source + " isn't a JSON object: " + text);
  return object;
}

// A model may call a tool with other arguments. If they're sent back, vLLM and llama.cpp reject the whole conversation.
bool is_json_object(const std::string& text) { return json::parse(text, nullptr, false).is_object(); }

// If the model invented the tool, its name is sanitised, because servers may reject it.
std::string tool_name(const ToolCall& call, const Prompt& prompt) {
  const auto matches = [&call](const ToolDefinition& tool) { return tool.name == call.name; };
  if (std::any_of(prompt.tools.begin(), prompt.tools.end(), matches)) return call.name;
  return sanitise_name(call.name).substr(0, max_tool_name_bytes);
}

bool is_blank(const std::string& text) { return text.find_first_not_of(" \t\r\n") == std::string::npos; }

// Servers reject requests that contain an answer without text or calls, so such answers are omitted.
bool is_empty_answer(const ChatMessage& entry) {
  return entry.role == "assistant" && entry.calls.empty() && is_blank(entry.text);
}

json chat_message(const ChatMessage& entry, const Prompt& prompt) {
  json message = {{"role", entry.role}, {"content", entry.text}};
  if (entry.role == "tool") message["tool_call_id"] = entry.call_id;
  for (const ToolCall& call : entry.calls) {
    json function = {{"name", tool_name(call, prompt)},
                     {"arguments", is_json_object(call.arguments) ? call.arguments : "{}"}};
    message["tool_calls"].push_back({{"id", call.id}, {"type", "function"}, {"function", std::move(function)}});
  }
  if (entry.text.empty() && !entry.calls.empty()) message["content"] = nullptr;
  const json thoughts = json::parse(entry.thoughts, nullptr, false);
  if (thoughts.is_object() && !entry.calls.empty()) message.update(thoughts);
  if (thoughts.is_string() && !entry.calls.empty()) message["reasoning_content"] = thoughts;  // Older versions.
  return message;
}

void add_openai_fields(json& body, const Prompt& prompt) {
  for (const ChatMessage& entry : prompt.said) {
    if (!is_empty_answer(entry)) body["messages"].push_back(chat_message(entry, prompt));
  }
  for (const ToolDefinition& tool : prompt.tools) {
    json function = {{"name", tool.name},
                     {"description", tool.about},
                     {"parameters", parse_object(tool.schema, tool.name + "'s schema")}};
    body["tools"].push_back({{"type", "function"}, {"function", std::move(function)}});
  }
  if (!body.contains("max_completion_tokens")) body["max_tokens"] = prompt.tokens;
  body["stream_options"] = {{"include_usage", true}};
}

// Anthropic's server requires a unique ID for each call in a conversation. A conversation that started on another
// server may have duplicates.
class CallIds {
 public:
  std::string of_call(const std::string& id) {
    const std::string name = sanitise_name(id);
    std::string unique = name;
    for (std::size_t i = all_.size(); !all_.insert(unique).second; ++i) unique = name + "_" + std::to_string(i);
    return last_[id] = unique;
  }
  // Returns the new ID of the last call that had this one.
  std::string of_result(const std::string& id) { return last_[id]; }

 private:
  std::set<std::string> all_;
  std::map<std::string, std::string> last_;
};

// Builds Anthropic's format, in which tool results are part of the following user message.
void add_anthropic_fields(json& body, const Prompt& prompt) {
  CallIds ids;
  std::string system;
  for (const ChatMessage& entry : prompt.said) {
    if (is_empty_answer(entry)) continue;  // Its reasoning is dropped too, because no message may end with that.
    if (entry.role == "system") {
      system += (system.empty() ? "" : "\n\n") + entry.text;
      continue;
    }
    json blocks = json::parse(entry.thoughts, nullptr, false);
    if (!blocks.is_array()) blocks = json::array();
    if (entry.role == "tool") {
      blocks.push_back(
          {{"type", "tool_result"}, {"tool_use_id", ids.of_result(entry.call_id)}, {"content", entry.text}});
      if (entry.is_failure) blocks.back()["is_error"] = true;
    } else if (!is_blank(entry.text)) {  // The server rejects blank text.
      blocks.push_back({{"type", "text"}, {"text", entry.text}});
    }
    for (const ToolCall& call : entry.calls) {
      json input = json::parse(call.arguments, nullptr, false);
      if (!input.is_object()) input = json::object();
      blocks.push_back({{"type", "tool_use"},
                        {"id", ids.of_call(call.id)},
                        {"name", tool_name(call, prompt)},
                        {"input", std::move(input)}});
    }
    const char* const role = entry.role == "assistant" ? "assistant" : "user";
    json& messages = body["messages"];
    if (blocks.empty()) continue;
    if (messages.empty() || messages.back()["role"] != role)
      messages.push_back({{"role", role}, {"content", json::array()}});
    for (json& block : blocks) messages.back()["content"].push_back(std::move(block));
  }
  if (!system.empty()) body["system"] = system;
  for (const ToolDefinition& tool : prompt.tools)
    body["tools"].push_back({{"name", tool.name},
                             {"description", tool.about},
                             {"input_schema", parse_object(tool.schema, tool.name + "'s schema")}});
  body["max_tokens"] = prompt.tokens;
}

}  // namespace

std::vector<std::string> names_for_models(const std::vector<std::string>& names) {
  std::map<std::string, int> tools;  // How many tools would get each name.
  for (const std::string& name : names) ++tools[sanitise_name(name)];
  std::vector<std::string> results;
  for (const std::string& name : names) {
    std::string sanitised = sanitise_name(name);
    if (sanitised != name && tools[sanitised] > 1) {
      std::uint32_t hash = 0x811c9dc5;  // FNV-1a
      for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 0x01000193;
      char number[10];
      std::snprintf(number, sizeof number, "_%08x", hash);
      sanitised = sanitised.substr(0, max_tool_name_bytes - std::strlen(number)) + number;
    }
    results.push_back(std::move(sanitised));
  }
  return results;
}

std::string body_of(const ModelOptions& options, const Prompt& prompt) {
  json body = parse_object(prompt.settings, "Prompt::settings");
  if (!options.name.empty()) body["model"] = options.name;
  body["stream"] = true;
  options.form == ApiFormat::anthropic ? add_anthropic_fields(body, prompt) : add_openai_fields(body, prompt);
  return body.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string body_after_pause(const std::string& body, const ResponseParser& paused) {
  json request = json::parse(body), content = json::array();
  for (json part : paused.parts()) {
    if (text_at(part, "type") == "text" && is_blank(text_at(part, "text"))) continue;  // The server rejects it.
    if (const auto input = part.find("input"); input != part.end() && input->is_string()) {
      const json parsed = json::parse(input->get<std::string>(), nullptr, false);  // It was streamed as text.
      *input = parsed.is_object() ? parsed : json::object();
    }
    content.push_back(std::move(part));
  }
  if (!content.empty()) request["messages"].push_back({{"role", "assistant"}, {"content", std::move(content)}});
  if (!paused.container.empty()) {
    json& container = request["container"];  // This is an object if Prompt::settings has one.
    (container.is_object() ? container["id"] : container) = paused.container;
  }
  return request.dump();
}

std::string address_of(const ModelOptions& options) {
  return options.url + (options.form == ApiFormat::anthropic ? "/messages" : "/chat/completions");
}

std::vector<std::string> headers_of(const ModelOptions& options) {
  std::vector<std::string> headers = {"Content-Type: application/json"};
  if (options.form == ApiFormat::anthropic) headers.emplace_back("anthropic-version: 2023-06-01");
  if (options.key.empty()) return headers;
  headers.push_back((options.form == ApiFormat::anthropic ? "x-api-key: " : "Authorization: Bearer ") + options.key);
  return headers;
}

}  // namespace workloads::agents
