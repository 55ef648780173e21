// The default policy for a full context. js/history.mjs does the same.
#include "workloads/runtime/llm/history.h"

#include <algorithm>
#include <string_view>

#include "workloads/runtime/llm/conversation.h"

namespace workloads::agents {
namespace {

constexpr std::size_t min_truncatable_bytes = 200;  // Halving a shorter text barely saves more than the note adds.
constexpr std::string_view truncation_note = "\n[The rest was left out, because the conversation is too long.]";

bool is_user_message(const ChatMessage& message) { return message.role == "user"; }

}  // namespace

std::size_t history_bytes(std::span<const ChatMessage> history) {
  std::size_t bytes = 0;
  for (const ChatMessage& message : history) {
    bytes += message.text.size() + message.thoughts.size();
    for (const ToolCall& call : message.calls) bytes += call.name.size() + call.arguments.size();
  }
  return bytes;
}

void truncate_utf8(std::string& text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return;
  while (max_bytes > 0 && (static_cast<unsigned char>(text[max_bytes]) & 0xc0) == 0x80) --max_bytes;
  text.resize(max_bytes);
}

std::vector<ChatMessage> halve_history(std::vector<ChatMessage> history) {
  const std::size_t target_bytes = history_bytes(history) / 2;
  for (std::size_t total = 0; (total = history_bytes(history)) > target_bytes;) {
    const auto last_question = std::find_if(history.rbegin(), history.rend(), is_user_message);
    const auto current_question = last_question == history.rend() ? history.begin() : last_question.base() - 1;
    // Answers are never modified, because servers check them against their signatures.
    const auto longest_text_from = [&history, current_question](auto message) {
      std::string* longest = nullptr;
      for (; message != history.end(); ++message) {
        const bool may_truncate = message->role == "tool" || (is_user_message(*message) && message != current_question);
        if (may_truncate && message->text.size() > (longest ? longest->size() : min_truncatable_bytes))
          longest = &message->text;
      }
      return longest;
    };
    std::string* text = longest_text_from(history.begin());
    if (text != nullptr && text->size() <= total / 2)
      text =
          history_bytes({current_question, history.end()}) > total / 2 ? longest_text_from(current_question) : nullptr;
    if (text != nullptr) {
      truncate_utf8(*text, text->size() / 2);
      *text += truncation_note;
    } else if (current_question != history.begin()) {
      history.erase(history.begin(), std::find_if(history.begin() + 1, history.end(), is_user_message));
    } else {
      break;
    }
  }
  return history;
}

Task<std::vector<ChatMessage>> shorten_by_half(Context&, std::vector<ChatMessage> history) {
  co_return halve_history(std::move(history));
}

}  // namespace workloads::agents
