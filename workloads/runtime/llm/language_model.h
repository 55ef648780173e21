// A language model client for agents. It works with any server that implements OpenAI's chat completions (as vLLM,
// llama.cpp and Ollama do), OpenAI's Responses or Anthropic's messages. For tool calls, see conversation.h.
//
//   const LanguageModel model(system, {.url = "https://models.example/v1", .key = key, .name = "large"});
//   const Prompt prompt{.said = {{"user", "Name a colour."}}};
//   const Completion answer = co_await model.ask(self, prompt, 1min);
//
// Hundreds of agents can wait at the same time without blocking a thread. If an agent ends or is asked to end, its
// request is cancelled, so that the server can stop generating.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "workloads/runtime/agents/system.h"

namespace workloads::agents {

// The format of a server's requests and responses: OpenAI's chat completions, Anthropic's messages, or OpenAI's
// Responses.
enum class ApiFormat { openai, anthropic, responses };

// The address of a model, and the limits for requests to it.
struct ModelOptions {
  // The base URL, without /chat/completions, /messages or /responses. It may have a query, and user:password@ for basic
  // authentication. Errors show neither.
  std::string url = {};
  std::string key = {};                 // The API key. It's refused for unencrypted http:// to another machine.
  std::string name = {};                // The model's name.
  std::size_t calls = 16;               // The maximum number of concurrent requests; others are queued.
  std::uint64_t tokens_per_minute = 0;  // Input and output together, estimated until a request ends; 0 means no limit.
  int tries = 5;                        // Attempts for each question, if the server is busy or disconnects.
  std::string authorities = {};         // A file of CA certificates (PEM) to trust, besides the system's.
  // A cache file, which later processes share. A repeated question is answered from the file, and identical concurrent
  // questions are sent only once. Without a file, every question is sent. Questions that offer tools are never cached.
  std::string answers = {};
  std::uint64_t answers_bytes = 1 << 30;  // Above this size, the oldest answers are evicted.
  ApiFormat form = ApiFormat::openai;

  // Saved state refers to this name (typed.h).
  static constexpr const char* packed_name = "workloads::agents::ModelPlan";
};

// Several servers that run the same model (LanguageModel::with_replicas).
struct ReplicaOptions {
  std::vector<std::string> urls = {};         // Each is like ModelOptions::url. Answers are cached under the first.
  std::uint64_t cache_tokens = 200'000;       // The size of each server's prefix cache, at four bytes for a token.
  Duration pause = std::chrono::seconds{10};  // How long a replica is avoided after it has failed.
  // If a replica sends nothing for this long, the next one is asked. The last one gets the rest of the time.
  Duration silence_limit = std::chrono::minutes{2};
};

// A model's request to call a tool. `arguments` is a JSON object.
struct ToolCall {
  std::string id, name, arguments;
};
// Describes a tool to the model. `about` is the description, and `schema` is the JSON schema of its arguments.
struct ToolDefinition {
  std::string name, about, schema;
};

// One message of a conversation.
struct ChatMessage {
  std::string role;  // "system", "user", "assistant", or "tool" for the result of a call.
  std::string text;
  std::vector<ToolCall> calls = {};  // For "assistant": the tools that it calls.
  std::string call_id = {};          // For "tool": the ID of the call.
  bool is_failure = false;           // For "tool": whether the call failed.
  std::string thoughts = {};         // For "assistant": Completion::thoughts, which servers expect back.

  static constexpr const char* packed_name = "workloads::agents::Said";  // Saved state refers to this name (typed.h).
};
// Everything that a model gets in one request.
struct Prompt {
  std::vector<ChatMessage> said;  // The messages so far, oldest first.
  std::uint64_t tokens = 1024;    // The maximum length of the answer.
  std::string settings = {};      // Extra members of the request, as JSON: R"({"temperature": 0})"
  std::vector<ToolDefinition> tools = {};
};

// A model's answer to a Prompt.
struct Completion {
  std::string text;     // Empty if the model has nothing to add, or only calls tools.
  bool is_cut = false;  // Whether the answer was truncated at the token limit.
  std::uint64_t prompt_tokens = 0, answer_tokens = 0;
  int tries = 1;                     // 0 if the answer came from the cache.
  std::vector<ToolCall> calls = {};  // Calls of Prompt::tools. Each has an ID.
  // The rest of the answer as received, in server-specific JSON: reasoning, signatures, and the results of the server's
  // own tools. Copy it to ChatMessage::thoughts, because servers expect to get it back.
  std::string thoughts = {};
};

// How many of this process's questions the cache (ModelOptions::answers) has answered.
struct CacheStats {
  std::uint64_t questions = 0, from_file = 0, asked_together = 0;
  std::uint64_t tokens = 0;  // The tokens that didn't have to be computed.

  static constexpr const char* packed_name = "workloads::agents::Saved";  // Saved state refers to this name (typed.h).
};

// Thrown if there is no answer, and a retry wouldn't help or would come too late. Refusals, answers that a content
// filter stopped, and calls of tools that weren't offered also count as no answer.
struct ModelError : std::runtime_error {
  ModelError(const std::string& why, int code) : std::runtime_error(why), status(code) {}
  int status;  // The HTTP status, or 0 if there was no response.
};

// Thrown if the messages don't fit the model's context. A Conversation first tries to shorten them.
struct ContextFull : ModelError {
  using ModelError::ModelError;
};

class AnswerCache;      // See answer_cache.h.
class RateLimiter;      // See rate_limiter.h.
struct RejectedFields;  // See server_quirks.h.

// Copies share the same rate limits.
class LanguageModel {
 public:
  // `headers` ("Name: value") are sent with every request, and replace built-in headers of the same name. Like the key,
  // they're refused for http:// to another machine. Throws std::invalid_argument if the options are invalid.
  LanguageModel(System& system, ModelOptions options, const std::vector<std::string>& headers = {});
  // Returns a model that spreads its questions over several servers; leave ModelOptions::url empty. A question that the
  // answer cache doesn't have goes to the replica that has read most of its prompt before, and to another one if that
  // fails. The rate limits apply to each replica, and each of ModelOptions::tries may ask all of them.
  static LanguageModel with_replicas(System& system, const ReplicaOptions& replicas, const ModelOptions& options,
                                     const std::vector<std::string>& headers = {});

  // A callback for each piece of the streamed answer. It runs in the agent's turn.
  using Hear = std::function<void(const std::string& piece)>;
  // Throws ModelError. Honours a busy server's Retry-After if the timeout allows, or for up to five minutes if the
  // timeout is `forever`. An interrupted answer is requested again, unless `on_text` has already received part of it.
  // If Anthropic's server pauses to run its own tools (pause_turn), the server is asked to continue, up to ten times.
  Task<Completion> ask(Context& self, const Prompt& prompt, Duration timeout, Hear on_text = {}) const {
    return begin(self, prompt, timeout, std::move(on_text), false);
  }
  CacheStats saved() const;

 private:
  friend class Conversation;
  struct Client;
  LanguageModel() = default;
  // In a conversation, the server is asked to cache the prompt, and an answer that fills the context throws
  // ContextFull.
  Task<Completion> begin(Context& self, Prompt prompt, Duration timeout, Hear on_text, bool is_conversation) const;
  std::shared_ptr<Client> client_;
};

}  // namespace workloads::agents
