#include "workloads/runtime/llm/request_body.h"

#include <strings.h>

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

// A model may call a tool with arguments that aren't a JSON object. If they're sent back, vLLM and llama.cpp reject the
// whole conversation.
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

std::string arguments_of(const ToolCall& call) { return is_json_object(call.arguments) ? call.arguments : "{}"; }

json chat_message(const ChatMessage& entry, const Prompt& prompt) {
  json message = entry.thoughts.empty() ? json() : json::parse(entry.thoughts, nullptr, false);
  if (message.is_string())
    // Older versions saved reasoning as a string.
    message = entry.calls.empty() ? json() : json{{"reasoning_content", message}};
  if (!message.is_object() || message.contains("parts")) message = json::object();
  const json extras = member_at(message, "tool_calls");
  message.erase("tool_calls");
  message["role"] = entry.role;
  message["content"] = entry.text.empty() && !entry.calls.empty() ? json() : json(entry.text);
  if (entry.role == "tool") message["tool_call_id"] = entry.call_id;
  for (std::size_t i = 0; i < entry.calls.size(); ++i) {
    const ToolCall& call = entry.calls[i];
    json call_json = extras.is_array() && i < extras.size() && extras[i].is_object() ? extras[i] : json::object();
    call_json["id"] = call.id;
    call_json["type"] = "function";
    call_json["function"] = {{"name", tool_name(call, prompt)}, {"arguments", arguments_of(call)}};
    message["tool_calls"].push_back(std::move(call_json));
  }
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
  std::string assign_for_call(const std::string& id) {
    const std::string name = sanitise_name(id);
    std::string unique = name;
    for (std::size_t i = used_ids_.size(); !used_ids_.insert(unique).second; ++i)
      unique = name + "_" + std::to_string(i);
    return latest_by_original_id_[id] = unique;
  }
  // Returns the new ID of the most recent call whose original ID was `id`.
  std::string find_for_result(const std::string& id) { return latest_by_original_id_[id]; }

 private:
  std::set<std::string> used_ids_;
  std::map<std::string, std::string> latest_by_original_id_;
};

// Returns the parts of an answer as they were received. The list is empty if they are in a different API format, or if
// the program has since changed the answer.
json original_parts(const ChatMessage& entry, const json& thoughts, const char* api_format, const char* call_type) {
  const json& parts = member_at(thoughts, "parts");
  const auto is_call = [call_type](const json& part) { return text_at(part, "type") == call_type; };
  const bool is_usable = text_at(thoughts, "form") == api_format && parts.is_array() &&
                         text_of_parts(parts) == entry.text &&
                         std::size_t(std::count_if(parts.begin(), parts.end(), is_call)) == entry.calls.size();
  return is_usable ? parts : json::array();
}

// Anthropic's server rejects blank text, even its own.
json without_blank_text(const json& blocks) {
  json kept = json::array();
  for (const json& block : blocks) {
    if (text_at(block, "type") != "text" || !is_blank(text_at(block, "text"))) kept.push_back(block);
  }
  return kept;
}

void set_container(json& request, const std::string& id) {
  if (id.empty()) return;
  json& container = request["container"];  // This is an object if Prompt::settings has one.
  (container.is_object() ? container["id"] : container) = id;
}

json anthropic_blocks(const ChatMessage& entry, const json& thoughts, const Prompt& prompt, CallIds& ids) {
  if (entry.role == "tool") {
    json result = {
        {"type", "tool_result"}, {"tool_use_id", ids.find_for_result(entry.call_id)}, {"content", entry.text}};
    if (entry.is_failure) result["is_error"] = true;
    return json::array({std::move(result)});
  }
  json blocks = original_parts(entry, thoughts, "anthropic", "tool_use");
  if (blocks.empty()) {
    if (thoughts.is_array()) blocks = thoughts;  // Older versions saved only the thinking blocks.
    blocks.push_back({{"type", "text"}, {"text", entry.text}});
    blocks.insert(blocks.end(), entry.calls.size(), json{{"type", "tool_use"}});
  }
  auto call = entry.calls.begin();
  for (json& block : blocks) {
    if (text_at(block, "type") != "tool_use" || call == entry.calls.end()) continue;
    block["id"] = ids.assign_for_call(call->id);
    block["name"] = tool_name(*call, prompt);
    block["input"] = json::parse(arguments_of(*call++));
  }
  return without_blank_text(blocks);
}

// Builds Anthropic's format, in which tool results are part of the following user message.
void add_anthropic_fields(json& body, const Prompt& prompt) {
  CallIds ids;
  std::string system, container;
  for (const ChatMessage& entry : prompt.said) {
    if (is_empty_answer(entry)) continue;  // Its reasoning is dropped too: no message may end with reasoning.
    if (entry.role == "system") {
      system += (system.empty() ? "" : "\n\n") + entry.text;
      continue;
    }
    const json thoughts = json::parse(entry.thoughts, nullptr, false);
    // Code in the server's container may be waiting for the results of the last calls.
    if (entry.role != "tool") container = entry.calls.empty() ? "" : text_at(thoughts, "container");
    json blocks = anthropic_blocks(entry, thoughts, prompt, ids);
    const char* const role = entry.role == "assistant" ? "assistant" : "user";
    json& messages = body["messages"];
    if (blocks.empty()) continue;
    if (messages.empty() || messages.back()["role"] != role)
      messages.push_back({{"role", role}, {"content", json::array()}});
    for (json& block : blocks) messages.back()["content"].push_back(std::move(block));
  }
  if (!system.empty()) body["system"] = system;
  set_container(body, container);
  for (const ToolDefinition& tool : prompt.tools)
    body["tools"].push_back({{"name", tool.name},
                             {"description", tool.about},
                             {"input_schema", parse_object(tool.schema, tool.name + "'s schema")}});
  body["max_tokens"] = prompt.tokens;
}

// Builds the format of OpenAI's Responses, in which calls and their results are items next to the messages.
void add_responses_fields(json& body, const Prompt& prompt) {
  CallIds ids;
  json input = json::array();
  for (const ChatMessage& entry : prompt.said) {
    if (is_empty_answer(entry)) continue;  // The server rejects reasoning with nothing after it.
    if (entry.role == "tool") {
      input.push_back(
          {{"type", "function_call_output"}, {"call_id", ids.find_for_result(entry.call_id)}, {"output", entry.text}});
      continue;
    }
    json items = original_parts(entry, json::parse(entry.thoughts, nullptr, false), "responses", "function_call");
    if (items.empty()) {
      if (!entry.text.empty() || entry.calls.empty())
        items.push_back({{"type", "message"}, {"role", entry.role}, {"content", entry.text}});
      items.insert(items.end(), entry.calls.size(), json{{"type", "function_call"}});
    }
    auto call = entry.calls.begin();
    for (json& item : items) {
      if (text_at(item, "type") == "function_call") {
        item["call_id"] = ids.assign_for_call(call->id);
        item["name"] = tool_name(*call, prompt);
        item["arguments"] = arguments_of(*call++);
      }
      input.push_back(std::move(item));
    }
  }
  body["input"] = std::move(input);
  // Strict mode, which is the default here, would make the model fill in optional arguments.
  for (const ToolDefinition& tool : prompt.tools)
    body["tools"].push_back({{"type", "function"},
                             {"name", tool.name},
                             {"description", tool.about},
                             {"parameters", parse_object(tool.schema, tool.name + "'s schema")},
                             {"strict", false}});
  body["max_output_tokens"] = prompt.tokens;
  // The conversation is saved here, not on the server, so responses must include the reasoning.
  body.emplace("store", false);
  body.emplace("include", json::array({"reasoning.encrypted_content"}));
}

}  // namespace

std::vector<std::string> names_for_models(const std::vector<std::string>& names) {
  std::map<std::string, int> name_counts;  // How many tools would get each name.
  for (const std::string& name : names) ++name_counts[sanitise_name(name)];
  std::vector<std::string> results;
  for (const std::string& name : names) {
    std::string sanitised = sanitise_name(name);
    if (sanitised.size() > max_tool_name_bytes || (sanitised != name && name_counts[sanitised] > 1)) {
      std::uint32_t hash = 0x811c9dc5;  // FNV-1a
      for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 0x01000193;
      char suffix[10];
      std::snprintf(suffix, sizeof suffix, "_%08x", hash);
      sanitised = sanitised.substr(0, max_tool_name_bytes - std::strlen(suffix)) + suffix;
    }
    results.push_back(std::move(sanitised));
  }
  return results;
}

std::string body_of(const ModelOptions& options, const Prompt& prompt) {
  json body = parse_object(prompt.settings, "Prompt::settings");
  if (!options.name.empty()) body["model"] = options.name;
  body["stream"] = true;
  if (options.form == ApiFormat::openai) add_openai_fields(body, prompt);
  if (options.form == ApiFormat::anthropic) add_anthropic_fields(body, prompt);
  if (options.form == ApiFormat::responses) add_responses_fields(body, prompt);
  return body.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string body_after_pause(const std::string& body, const ResponseParser& paused) {
  json request = json::parse(body), content = without_blank_text(paused.parts());
  if (!content.empty()) request["messages"].push_back({{"role", "assistant"}, {"content", std::move(content)}});
  set_container(request, paused.container);
  return request.dump();
}

std::string path_of(ApiFormat form) {
  if (form == ApiFormat::responses) return "/responses";
  return form == ApiFormat::anthropic ? "/messages" : "/chat/completions";
}

std::vector<std::string> headers_of(const ModelOptions& options, const std::vector<std::string>& extra) {
  std::vector<std::string> headers;
  headers.emplace_back("Content-Type: application/json");
  if (options.form == ApiFormat::anthropic) headers.emplace_back("anthropic-version: 2023-06-01");
  if (!options.key.empty())
    headers.push_back((options.form == ApiFormat::anthropic ? "x-api-key: " : "Authorization: Bearer ") + options.key);
  std::erase_if(headers, [&extra](const std::string& header) {
    return std::any_of(extra.begin(), extra.end(), [&header](const std::string& other) {
      return strncasecmp(header.c_str(), other.c_str(), header.find(':') + 1) == 0;
    });
  });
  headers.insert(headers.end(), extra.begin(), extra.end());
  return headers;
}

}  // namespace workloads::agents
