// Chooses one of a model's replicas for each request: the one that has most of the prompt in its prefix cache
// (prompts/router.h), unless it has failed recently.
#pragma once

#include <cstdint>
#include <mutex>
#include <vector>

#include "workloads/runtime/llm/language_model.h"
#include "workloads/runtime/prompts/router.h"

namespace workloads::agents {

// This is a rough figure for English text.
inline constexpr std::uint64_t bytes_per_token = 4;

// Replicas are numbered from 0, and times are those of now_ns(). Thread-safe.
class ReplicaRouter {
 public:
  ReplicaRouter(std::size_t replicas, std::uint64_t cache_tokens);
  // Returns the replica to ask. If all have failed, it's the one whose pause ends first.
  std::size_t choose(const Prompt& prompt, std::uint64_t time_ns);
  // Avoids the replica until the given time. Returns false if its previous request has failed, too.
  bool record_failure(std::size_t replica, std::uint64_t until_ns);
  // Ends the replica's pause, if it has one.
  void record_success(std::size_t replica);

 private:
  std::mutex mutex_;
  prompts::Router router_;
  std::vector<std::uint64_t> paused_until_ns_;  // It's 0 for a replica whose last request succeeded.
};

}  // namespace workloads::agents
