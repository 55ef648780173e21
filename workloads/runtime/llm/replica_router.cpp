#include "workloads/runtime/llm/replica_router.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "workloads/runtime/random.h"

namespace workloads::agents {
namespace {

constexpr std::uint32_t tokens_per_block = 32;

// Servers put the tools before the messages, and only cache whole blocks.
prompts::Prompt prefix_blocks(const Prompt& prompt) {
  std::string text;
  for (const ToolDefinition& tool : prompt.tools) text.append(tool.name).append(tool.about).append(tool.schema);
  for (const ChatMessage& message : prompt.said) {
    text.append(message.role).append(message.text);
    for (const ToolCall& call : message.calls) text.append(call.name).append(call.arguments);
  }
  constexpr std::size_t block_bytes = tokens_per_block * bytes_per_token;
  prompts::Prompt blocks{.tokens = std::uint32_t(text.size() / bytes_per_token + 1)};
  prompts::Block hash = 0;
  for (std::string_view rest = text; rest.size() >= block_bytes; rest.remove_prefix(block_bytes)) {
    hash = mix(hash) ^ std::hash<std::string_view>()(rest.substr(0, block_bytes));
    blocks.blocks.push_back(hash);
  }
  return blocks;
}

}  // namespace

ReplicaRouter::ReplicaRouter(std::size_t replicas, std::uint64_t cache_tokens)
    : router_(replicas, cache_tokens, tokens_per_block), paused_until_ns_(replicas) {}

std::size_t ReplicaRouter::choose(const Prompt& prompt, std::uint64_t time_ns) {
  if (paused_until_ns_.size() == 1) return 0;
  const prompts::Prompt blocks = prefix_blocks(prompt);
  const std::lock_guard lock(mutex_);
  for (std::size_t replica = 0; replica < paused_until_ns_.size(); ++replica) {
    if (paused_until_ns_[replica] <= time_ns) router_.join(replica);
  }
  if (const std::optional<prompts::RouteResult> route = router_.route(blocks)) return route->agent;
  return std::size_t(std::min_element(paused_until_ns_.begin(), paused_until_ns_.end()) - paused_until_ns_.begin());
}

bool ReplicaRouter::record_failure(std::size_t replica, std::uint64_t until_ns) {
  const std::lock_guard lock(mutex_);
  router_.leave(replica);
  return std::exchange(paused_until_ns_[replica], until_ns) == 0;
}

void ReplicaRouter::record_success(std::size_t replica) {
  const std::lock_guard lock(mutex_);
  paused_until_ns_[replica] = 0;
}

}  // namespace workloads::agents
