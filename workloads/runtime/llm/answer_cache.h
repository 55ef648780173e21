// Caches a model's answers, and tracks pending questions so that identical concurrent questions are sent only once.
#pragma once

#include <atomic>
#include <exception>
#include <unordered_map>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/llm/answer_file.h"

namespace workloads::agents {

class AnswerCache {
 public:
  AnswerCache(Core& core, const std::string& path, std::uint64_t max_bytes) : core_(core), file(path, max_bytes) {}

  // One agent's pending request. The first agent fetches the answer for everyone; if it ends early, the next agent
  // takes over.
  class Wish {
   public:
    Wish(AnswerCache& answers, std::string question, Address agent);
    ~Wish();
    Wish(const Wish&) = delete;

    // Returns whether this agent must fetch the answer. Otherwise it should wait for `ticket`, and then call answer().
    bool is_first(std::uint64_t ticket);
    // Returns the first agent's answer, if there is one yet. If that agent failed, rethrows its exception.
    std::optional<Completion> answer() const;
    void finish(const Completion& answer) { finish(answer, nullptr); }
    void fail(const std::exception_ptr& failure) { finish(std::nullopt, failure); }
    const std::string& question() const { return question_; }

   private:
    friend class AnswerCache;
    void finish(const std::optional<Completion>& answer, const std::exception_ptr& failure);
    AnswerCache& answers_;
    const std::string question_;
    const Address agent_;
    std::uint64_t ticket_ = 0;
    std::optional<Completion> answer_;
    std::exception_ptr failure_;
  };

 private:
  Core& core_;
  mutable std::mutex mutex_;  // Guards `wishes_`, and the members of every Wish.
  std::unordered_map<std::string, std::vector<Wish*>> wishes_;

 public:
  AnswerFile file;
  // The counters for CacheStats. `asked` counts all questions, `kept` the hits in the file, and `joined` the questions
  // that shared another agent's request.
  std::atomic<std::uint64_t> asked{0}, kept{0}, joined{0}, saved_tokens{0};
};

}  // namespace workloads::agents
