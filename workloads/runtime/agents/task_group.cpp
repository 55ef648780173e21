#include "workloads/runtime/agents/task_group.h"

#include <stdexcept>

namespace workloads::agents::detail {
namespace {

Context& require_running_context() {
  if (running_context == nullptr)
    throw std::logic_error("first_of(), when_all() and with_timeout() work only in an agent; start one with spawn()");
  return *running_context;
}

}  // namespace

TaskGroup::TaskGroup(Until until) : self_(require_running_context()), until_(until) {}

TaskGroup::Member& TaskGroup::add(Agent coroutine) {
  Member& member = members_.emplace_back();
  member.coroutine = std::move(coroutine);
  return member;
}

void TaskGroup::start(std::coroutine_handle<> frame) {
  Life& life = self_.life();
  unfinished_ = members_.size();
  for (Member& member : members_) {
    member.parent = life.running;
    life.start_child(member);
  }
  life.running->children = this;
  life.suspend(frame, {});
}

bool TaskGroup::decides(const std::exception_ptr& failure) const {
  if (until_ == Until::first_fails) return failure != nullptr;
  return until_ == Until::first_ends_or_is_cancelled || !is_cancellation(failure);
}

void TaskGroup::finish(Member& member) {
  Life& life = self_.life();
  if (!decider_ && decides(member.coroutine.failure())) {
    decider_ = std::size_t(&member - members_.data());
    failure_ = member.coroutine.failure();
    for (Member& other : members_) {
      other.is_cancelled = true;
      life.wake_cancelled(other);
    }
  }
  if (--unfinished_ > 0) return;
  member.parent->children = nullptr;
  life.wake(*member.parent);
}

void TaskGroup::rethrow() const {
  if (failure_) std::rethrow_exception(failure_);
}

std::size_t TaskGroup::winner() const {
  rethrow();
  if (!decider_) throw Cancelled();
  return *decider_;
}

}  // namespace workloads::agents::detail
