#include "workloads/runtime/llm/answer_cache.h"

#include <algorithm>

namespace workloads::agents {

AnswerCache::Wish::Wish(AnswerCache& answers, std::string question, Address agent)
    : answers_(answers), question_(std::move(question)), agent_(agent) {
  const std::lock_guard lock(answers_.mutex_);
  answers_.wishes_[question_].push_back(this);
}

// Removes this request from the queue, and wakes the agent at the front, which may now have to fetch the answer itself.
AnswerCache::Wish::~Wish() {
  const std::lock_guard lock(answers_.mutex_);
  const auto found = answers_.wishes_.find(question_);
  if (found == answers_.wishes_.end()) return;
  std::vector<Wish*>& waiters = found->second;
  std::erase(waiters, this);
  if (waiters.empty()) {
    answers_.wishes_.erase(found);
  } else if (const Wish& next = *waiters.front(); next.ticket_ != 0) {
    answers_.core_.wake(next.agent_, next.ticket_);
  }
}

bool AnswerCache::Wish::is_first(std::uint64_t ticket) {
  const std::lock_guard lock(answers_.mutex_);
  ticket_ = ticket;
  const auto found = answers_.wishes_.find(question_);
  return found != answers_.wishes_.end() && found->second.front() == this;
}

std::optional<Completion> AnswerCache::Wish::answer() const {
  const std::lock_guard lock(answers_.mutex_);
  if (failure_) std::rethrow_exception(failure_);
  return answer_;
}

void AnswerCache::Wish::finish(const std::optional<Completion>& answer, const std::exception_ptr& failure) {
  const std::lock_guard lock(answers_.mutex_);
  const auto found = answers_.wishes_.find(question_);
  if (found == answers_.wishes_.end()) return;
  const std::vector<Wish*> waiters = std::move(found->second);
  answers_.wishes_.erase(found);  // An agent that asks later starts a new request.
  for (Wish* waiter : waiters) {
    if (waiter == this) continue;
    waiter->answer_ = answer;
    waiter->failure_ = failure;
    answers_.core_.wake(waiter->agent_, waiter->ticket_);
  }
}

}  // namespace workloads::agents
