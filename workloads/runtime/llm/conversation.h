// A conversation with a language model, which may call tools (tool.h) before it answers.
//
//   Agent assistant(Context& self, LanguageModel model, std::vector<Tool> tools) {
//     Conversation conversation(self, model, {.instructions = "You run a tea shop.", .tools = tools});
//     std::cout << co_await conversation.ask("Is it cold enough in Oslo to sell more tea?") << '\n';
//   }
//
//   system.spawn({.record = "oslo"}, assistant, model, tools);
//
// Every answer, call and result is saved under the agent's record (SpawnOptions::record, in the file
// SystemOptions::records) before the next step starts. If the program is killed, restart it with the same agents: they
// ask the same questions, get the saved answers at once, and continue from there. Without a record, nothing is saved.
// While a conversation exists, other processes can't use its record.
#pragma once

#include "workloads/runtime/llm/tool.h"

namespace workloads::agents {

// The limits for one question. Steps and tokens saved by an earlier process count towards them, but time spent in that
// process doesn't.
struct Limits {
  int steps = 50;            // The model's answers, including those that call tools.
  std::uint64_t tokens = 0;  // Input and output tokens of all steps together; 0 means no limit.
  Duration time = forever;
};

// The default policy for a full context. It applies the first matching rule repeatedly, until the history is halved:
//  1. If one tool result or earlier question is more than half of the history, it's cut in half.
//  2. If the current question and its steps are more than half, their longest tool result is cut in half.
//  3. The oldest question is left out, with its answers and results.
// The current question and its calls always stay, so that the model doesn't repeat a call that it has forgotten.
std::vector<ChatMessage> halve_history(std::vector<ChatMessage> history);
// Calls halve_history(), with the signature that ConversationOptions::shorten needs.
Task<std::vector<ChatMessage>> shorten_by_half(Context& self, std::vector<ChatMessage> history);

// The instructions, tools, limits and callbacks of a Conversation.
struct ConversationOptions {
  std::string instructions = {};  // The system prompt.
  std::vector<Tool> tools = {};
  Limits limits = {};
  std::uint64_t answer_tokens = 4096;  // The maximum length of each answer.
  std::string settings = {};           // Extra members of the request, as in Prompt::settings.
  // An exception from either callback propagates out of ask().
  LanguageModel::Hear hear = {};                              // Called with each piece of streamed text.
  std::function<void(const ChatMessage& step)> on_step = {};  // Called with each new answer and result, once saved.
  std::string record = {};  // Overrides SpawnOptions::record, for agents with several conversations.
  // Longer tool results are truncated, with a note of their full size; 0 means no limit.
  std::size_t result_bytes = 400'000;
  // Called if the history, which excludes the instructions, doesn't fit the model's context. It returns a shorter
  // history, which is sent from then on, and it's called again until the history fits. Every tool call in the history
  // must keep its result. If this is null, or returns a history that isn't shorter, ask() throws ContextFull. said()
  // still has all messages.
  std::function<Task<std::vector<ChatMessage>>(Context& self, std::vector<ChatMessage> history)> shorten =
      shorten_by_half;
};

// Thrown if one of the Limits is reached. The messages so far are kept, so you can ask the same question again with
// higher limits, or ask another one.
struct LimitReached : ModelError {
  explicit LimitReached(const std::string& why) : ModelError(why, 0) {}
};

class Conversation {
 public:
  // Throws std::invalid_argument if two tools have the same name. `self` must outlive the conversation.
  Conversation(Context& self, LanguageModel model, ConversationOptions options = {});
  ~Conversation();
  Conversation(const Conversation&) = delete;

  // Returns the model's answer, or "" if it has nothing to add. Throws ModelError if there is no answer, LimitReached
  // if a limit is reached, std::logic_error if a different question was saved at this position, or std::runtime_error
  // if another process is using the record. After an error, asking the same question again continues where it stopped.
  Task<std::string> ask(std::string question) { return answer(std::move(question), limits()); }
  Task<std::string> ask(std::string question, Limits limits) { return answer(std::move(question), limits); }
  // Skips to the end of a saved conversation, so that it can be continued without repeating its questions. If the last
  // question is unanswered, returns it; ask it again to get the answer.
  Task<std::optional<std::string>> go_to_end();

  // Returns all messages except the system prompt. The list is empty before the first ask() or go_to_end().
  const std::vector<ChatMessage>& said() const;
  std::uint64_t tokens() const;  // Returns the tokens that the whole conversation has used.
  // Deletes the saved conversation, so that the next question starts a new one.
  Task<> forget();

 private:
  struct Parts;
  const Limits& limits() const;
  Task<std::string> answer(std::string question, Limits limits);
  std::unique_ptr<Parts> parts_;
};

}  // namespace workloads::agents
