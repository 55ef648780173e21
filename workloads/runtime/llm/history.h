// Helpers for keeping a conversation within a model's context. conversation.h declares the policy, halve_history().
#pragma once

#include <span>
#include <string>

#include "workloads/runtime/llm/language_model.h"

namespace workloads::agents {

// Returns the size of the messages' texts, calls and reasoning.
std::size_t history_bytes(std::span<const ChatMessage> history);
// Shortens the text to at most `max_bytes`, without splitting a character.
void truncate_utf8(std::string& text, std::size_t max_bytes);

}  // namespace workloads::agents
