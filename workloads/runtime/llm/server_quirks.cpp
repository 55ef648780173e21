#include "workloads/runtime/llm/server_quirks.h"

#include <nlohmann/json.hpp>
#include <regex>
#include <utility>

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {
namespace {

using nlohmann::json;

bool error_matches(const std::string& error_body, const char* pattern) {
  constexpr std::size_t searched_bytes = 4000;  // std::regex can overflow the stack on long input.
  return std::regex_search(error_body.substr(0, searched_bytes), std::regex(pattern, std::regex::icase));
}

// Returns whether an error rejects this member of a message. The name alone isn't enough: servers also mention
// reasoning if it's missing, or if a setting doesn't suit a reasoning model.
bool rejects_member(const std::string& error_body, const std::string& name) {
  if (!error_matches(name, R"(^\w+$)")) return false;
  const std::string name_pattern =
      name.find('_') != std::string::npos ? "\\b" + name + "\\b" : "['\"`.]" + name + "['\"`\\\\:]";
  return error_matches(error_body, name_pattern.c_str()) &&
         error_matches(error_body,
                       "unsupported|(not|n't) support|unknown|unrecogni[sz]ed|unexpected|not (permitted|allowed)|"
                       "forbidden|remove");
}

// Calls `use` for each assistant message in a chat completions request, and for each tool call in those messages.
template <class Use>
void for_each_answer_part(json& request, Use use) {
  if (!request.contains("messages")) return;
  for (json& message : request["messages"]) {
    if (message["role"] != "assistant") continue;
    use(message);
    if (!message.contains("tool_calls")) continue;
    for (json& call : message["tool_calls"]) use(call);
  }
}

}  // namespace

AdaptedRequest::AdaptedRequest(std::string full_body, RejectedFields& rejected, bool asks_for_cache)
    : body_(std::move(full_body)), rejected_(rejected) {
  std::set<std::string> names;
  {
    const std::lock_guard lock(rejected.mutex);
    names = rejected.names;
  }
  if (names.empty() && !asks_for_cache) return;
  json request = json::parse(body_);
  has_added_cache_control_ = asks_for_cache && !names.contains("cache_control") && !request.contains("cache_control");
  if (has_added_cache_control_) request["cache_control"] = {{"type", "ephemeral"}};
  if (names.contains("stream")) request.erase("stream");
  if (names.contains("stream") || names.contains("stream_options")) request.erase("stream_options");
  if (names.contains("include")) request.erase("include");
  if (names.contains("max_tokens") && request.contains("max_tokens")) {
    request["max_completion_tokens"] = request["max_tokens"];
    request.erase("max_tokens");
  }
  if (names.contains("reasoning_effort") && request.contains("tools")) request.emplace("reasoning_effort", "none");
  for_each_answer_part(request, [&names](json& part) {
    for (const std::string& name : names) {
      if (name.starts_with("messages.")) part.erase(name.substr(name.find('.') + 1));
    }
  });
  body_ = request.dump();
}

bool AdaptedRequest::record_rejection(const std::string& error_body, const ServerError& error,
                                      const std::string& url) const {
  json request = json::parse(body_);
  const auto mentions = [&error_body](const char* word) { return error_body.find(word) != std::string::npos; };
  bool has_rejected_field = false;
  const auto mark_rejected = [&](const std::string& name, const std::string& warning = "") {
    has_rejected_field = true;
    const std::lock_guard lock(rejected_.mutex);
    if (rejected_.names.insert(name).second && !warning.empty())
      print_warning(url + " " + warning + "; it said: " + error.text);
  };
  if (request.contains("max_tokens") && mentions("max_completion_tokens")) mark_rejected("max_tokens");
  if (request.contains("stream") && error.part == "stream") mark_rejected("stream");
  if (request.contains("stream_options") && mentions("stream_options")) mark_rejected("stream_options");
  if (request.contains("include") && error.part == "include") mark_rejected("include");
  if (has_added_cache_control_ && mentions("cache_control")) mark_rejected("cache_control");
  if (request.contains("tools") && !request.contains("reasoning_effort") && mentions("reasoning_effort to 'none'"))
    mark_rejected("reasoning_effort",
                  "takes tools only without reasoning, which is now turned off; set ModelOptions::form to "
                  "ApiFormat::responses to have both");
  const std::set<std::string> standard = {"role", "content", "tool_calls", "id", "type", "function"};
  std::set<std::string> extras;
  for_each_answer_part(request, [&](const json& part) {
    for (const auto& member : part.items()) {
      if (!standard.contains(member.key())) extras.insert(member.key());
    }
  });
  for (const std::string& name : extras) {
    if (rejects_member(error_body, name))
      mark_rejected("messages." + name,
                    "rejects \"" + name + "\" in its earlier answers, so it's left out from now on");
  }
  return has_rejected_field;
}

bool is_worth_retrying(int status, const std::string& error_body, const std::string& should_retry) {
  // These come with status 429 like a rate limit, but last until somebody pays.
  const char* const quota_pattern =
      R"re("(insufficient_quota|billing_(hard_limit_reached|not_active|error)|exceeded_current_quota_error)")re";
  // An error in a stream has no status that would show that it's permanent.
  const char* const wrong_request_pattern =
      R"re("((invalid_request|authentication|permission|not_found)_error|invalid_api_key|model_not_found)")re";
  if (error_matches(error_body, quota_pattern)) return false;
  if (should_retry == "true" || should_retry == "false") return should_retry == "true";
  if (status == 0) return !error_matches(error_body, wrong_request_pattern);
  return status == 408 || status == 425 || status == 429 || (status >= 500 && status != 501);
}

bool means_context_full(int status, const std::string& error_body) {
  if (status == 429) return false;  // Rate limit errors are worded similarly, but are temporary.
  return status == 413 ||
         error_matches(error_body,
                       "context.length.exceeded|exceed_context_size|(prompt|input|context) is too long|"
                       "maximum (context|prompt|model) length|exceeds? (the |model's |available )*context|"
                       "context window exceeds|greater than the context length|input token count.{0,40}exceeds|"
                       "reduce the length of the messages|exceeded model token limit");
}

bool means_reasoning_expired(const std::string& error_body) {
  return error_matches(error_body, "invalid .?signature.? in .?thinking|invalid_encrypted_content");
}

void warn_of_dropped_messages(const Prompt& prompt, const Completion& completion, RejectedFields& rejected,
                              const std::string& url) {
  constexpr std::size_t min_bytes = 8000, max_bytes_per_token = 8;  // English text has about four bytes per token.
  std::size_t bytes = 0;
  for (const ChatMessage& message : prompt.said) bytes += message.text.size();
  const std::uint64_t tokens = completion.prompt_tokens;
  if (tokens == 0 || bytes < min_bytes || bytes <= tokens * max_bytes_per_token) return;
  if (rejected.has_warned_of_dropped_messages.exchange(true)) return;
  print_warning(url + " counted only " + std::to_string(tokens) + " tokens in " + std::to_string(bytes) +
                " bytes, so it may have dropped messages; if it's Ollama, raise OLLAMA_CONTEXT_LENGTH");
}

}  // namespace workloads::agents
