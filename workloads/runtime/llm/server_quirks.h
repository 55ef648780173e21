// Servers differ in which fields they accept, and in how they word their errors. This file interprets those errors,
// and adapts later requests to them. js/server_quirks.mjs does the same.
#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>

#include "workloads/runtime/llm/language_model.h"
#include "workloads/runtime/llm/response_parser.h"

namespace workloads::agents {

// The request fields that one model has rejected. Fields inside earlier answers have the prefix "messages.".
struct RejectedFields {
  std::mutex mutex;  // Guards `names`.
  std::set<std::string> names;
  std::atomic<bool> has_warned_of_dropped_messages{false};
};

// A request body without the fields that the model has rejected.
class AdaptedRequest {
 public:
  // With `asks_for_cache`, the request asks Anthropic's server to cache the prompt.
  AdaptedRequest(std::string full_body, RejectedFields& rejected, bool asks_for_cache);
  const std::string& body() const { return body_; }
  // Records the fields that the server's error rejects. Returns true if there are any, so that a retry may succeed.
  bool record_rejection(const std::string& error_body, const ServerError& error, const std::string& url) const;

 private:
  std::string body_;
  RejectedFields& rejected_;
  bool has_added_cache_control_ = false;
};

// Returns whether another attempt may succeed, because the server is overloaded, a gateway failed, or the answer broke
// off. `status` is 0 if there's none, and `should_retry` is the header x-should-retry of OpenAI and Anthropic.
bool is_worth_retrying(int status, const std::string& error_body = "", const std::string& should_retry = "");

// Returns whether an error means that the request is too long for the model.
bool means_context_full(int status, const std::string& error_body);

// Thrown if the server no longer accepts the signed reasoning of earlier answers. Anthropic binds reasoning to
// everything that precedes it, so the reasoning expires when the history, the tools or the instructions change.
struct ReasoningExpired : ModelError {
  using ModelError::ModelError;
};
// Returns whether an error reports such expired reasoning.
bool means_reasoning_expired(const std::string& error_body);

// Warns once if the server has counted far fewer tokens than the prompt must have. Ollama drops the messages that don't
// fit, without an error.
void warn_of_dropped_messages(const Prompt& prompt, const Completion& completion, RejectedFields& rejected,
                              const std::string& url);

}  // namespace workloads::agents
