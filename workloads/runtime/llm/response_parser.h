// Parses a model server's response, which is either a stream of server-sent events or one JSON object. The format,
// OpenAI's chat completions or Responses, or Anthropic's messages, is detected from the content.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/runtime/llm/language_model.h"
#include "workloads/runtime/llm/secrets.h"

namespace workloads::agents {

// A server's error response, usually {"error": {"message": ..., "param": ...}}. `part` is the request parameter that
// caused the error, or "" if the server doesn't name it.
struct ServerError {
  ServerError(const std::string& body, const SecretMask& mask);
  std::string text, part;
};

// Returns the text in Anthropic's content blocks, or in the output items of OpenAI's Responses.
std::string text_of_parts(const nlohmann::json& parts);

class ResponseParser {
 public:
  // If Anthropic's server paused and now sends the rest of its turn, pass the parts() of the previous parser.
  // `mask` applies to the server's errors.
  explicit ResponseParser(nlohmann::json earlier_parts = nlohmann::json::array(), SecretMask mask = {})
      : mask_(std::move(mask)), parts_(std::move(earlier_parts)) {}
  // Consumes more of the response, and returns the new text.
  std::string read(const std::string& bytes);
  // Call this at the end of the response. If the server didn't stream, returns the text of its single JSON object.
  std::string end();

  bool is_complete() const { return is_complete_; }
  // Returns whether the response is neither events nor partial JSON, e.g. a login page. plain() returns its content.
  bool is_unknown_format() const;
  const std::string& plain() const { return plain_; }
  // Returns why a complete answer is unusable, or "". An empty answer is valid if the model ended its turn normally.
  // `has_tools` is whether the model was offered tools.
  std::string rejection_reason(bool has_tools) const;
  // Returns whether the answer was truncated because the context is full, and not at its limit of `max_tokens`.
  bool has_filled_context(std::uint64_t max_tokens) const;
  // Returns the value for Completion::thoughts. For chat completions, that's an object with the message's other
  // members, and the other members of each call under "tool_calls". Otherwise it's {"form": "anthropic" or "responses",
  // "parts": [...]}.
  std::string thoughts() const;
  // Anthropic's server pauses long turns in which it runs tools itself. To continue, it needs the parts so far, and the
  // container in which those tools run.
  bool is_paused() const { return is_paused_ && completion.calls.empty(); }
  nlohmann::json parts() const;

  Completion completion;
  std::string container;   // The container's ID, or "" if there is none.
  std::string problem;     // The error that the server sent instead of an answer; `status` is its code.
  std::string error_body;  // The whole event that contained that error.
  int status = 0;

 private:
  struct Event;
  void take_event(std::string data, std::string& text);  // Defers an event that ends in a high surrogate.
  void read_event(std::string_view data, std::string& text);
  void read_choice(const Event& event, std::string& text);             // OpenAI's format.
  void read_message(const Event& event, std::string& text);            // Anthropic's format.
  void read_block(const Event& block, std::string& text);              // One content block of Anthropic's format.
  void extend_part(const Event& delta);                                // Appends to the last block.
  void read_response(const Event& event, std::string& text);           // The format of OpenAI's Responses.
  void read_item(const Event& item);                                   // One output item of that format.
  std::size_t position_of(const ToolCall& piece, std::int64_t index);  // Adds the call if it's new.

  SecretMask mask_;
  std::string partial_line_;
  std::string split_event_;  // An event that ends in a high surrogate.
  std::string plain_;        // The lines that aren't events.
  std::string refusal_;
  std::vector<std::int64_t> indexes_;        // The server's index for each of completion.calls.
  std::string block_type_;                   // The type of Anthropic's current content block.
  nlohmann::json thoughts_;                  // The other members of a chat completion's message.
  std::vector<nlohmann::json> call_extras_;  // The other members of each of its calls.
  nlohmann::json parts_;                     // Anthropic's content blocks, or the output items of Responses.
  bool is_complete_ = false, is_filtered_ = false, has_events_ = false, has_nameless_call_ = false;
  bool has_ended_turn_ = false, is_paused_ = false, is_responses_ = false, reports_full_context_ = false;
};

}  // namespace workloads::agents
