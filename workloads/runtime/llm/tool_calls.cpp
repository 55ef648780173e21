#include "workloads/runtime/llm/tool_calls.h"

#include <algorithm>
#include <mutex>

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {

// Each tool's agent stores its result here before it ends.
struct ToolCalls::ResultQueue {
  void add(Result result) {
    const std::lock_guard lock(mutex);
    results.push_back(std::move(result));
  }
  std::mutex mutex;
  std::vector<Result> results;
};

ToolCalls::ToolCalls(Context& self)
    : self_(self), ticket_(self.new_ticket()), results_(std::make_shared<ResultQueue>()) {}

ToolCalls::~ToolCalls() {
  for (const Running& call : running_)
    self_.core().send(std::make_unique<TicketMessage>(Kind::dismissal, nobody, call.agent, 0));
}

Address ToolCalls::begin(std::size_t call, std::shared_ptr<const Tool> tool, std::string arguments, std::string record,
                         Address predecessor) {
  const auto run_tool = [](Context& self, const std::shared_ptr<const Tool>& callee, const std::string& json_arguments,
                           std::size_t call_index, const std::shared_ptr<ResultQueue>& queue,
                           Address previous_attempt) -> Agent {
    if (previous_attempt != nobody) {
      const CancelShield shield(self);  // The next retry waits only for this agent, so this one mustn't end first.
      co_await self.ended(previous_attempt);
    }
    if (self.is_dismissed()) co_return;  // A call that was cancelled before its first turn mustn't start.
    Result result;
    result.call = call_index;
    try {
      result.text = co_await callee->call(self, json_arguments);
    } catch (...) {
      result.text = exception_message(std::current_exception());
      result.is_failure = true;
    }
    queue->add(std::move(result));
  };
  const Deadline deadline(tool->plan.within);
  const SpawnOptions options{.record = std::move(record), .name = tool->definition.name};
  const Address agent = self_.spawn(options, run_tool, tool, std::move(arguments), call, results_, predecessor);
  running_.push_back({call, std::move(tool), agent, deadline});
  // Watches the tool's agent, so that the calling agent is woken when it ends.
  self_.core().send(std::make_unique<Question>(Kind::watch, self_.address(), agent, ticket_, ""));
  return agent;
}

// Returns the results of the calls that have finished, failed or timed out, and stops tracking those calls.
std::vector<ToolCalls::Result> ToolCalls::take() {
  // The order matters: an agent stores its result before it ends, so check for ended agents first.
  std::vector<std::size_t> ended;
  for (const Running& call : running_) {
    if (!self_.core().lives(call.agent)) ended.push_back(call.call);
  }
  std::vector<Result> results;
  {
    const std::lock_guard lock(results_->mutex);
    results.swap(results_->results);
  }
  const auto has_result = [&results](std::size_t call) {
    return std::any_of(results.begin(), results.end(), [call](const Result& result) { return result.call == call; });
  };
  const auto outcome_warning = [](const Running& call) {
    return call.tool->plan.repeatable ? "" : "; nobody knows whether it does what it was asked to";
  };
  for (const Running& call : running_) {
    if (has_result(call.call)) continue;
    if (std::find(ended.begin(), ended.end(), call.call) != ended.end()) {
      results.push_back(
          {call.call, std::string("the tool has failed, and gave no reason") + outcome_warning(call), true});
    } else if (call.time.is_over()) {
      results.push_back(
          {call.call,
           "the tool has not answered within " + format_duration(call.tool->plan.within) + outcome_warning(call),
           true});
      self_.core().send(std::make_unique<TicketMessage>(Kind::dismissal, nobody, call.agent, 0));
    }
  }
  // A call that has timed out may still store a result, which is dropped.
  const auto is_pending = [this](const Result& result) {
    return std::any_of(running_.begin(), running_.end(),
                       [&result](const Running& call) { return call.call == result.call; });
  };
  std::erase_if(results, [&is_pending](const Result& result) { return !is_pending(result); });
  std::erase_if(running_, [&has_result](const Running& call) { return has_result(call.call); });
  return results;
}

Task<std::vector<ToolCalls::Result>> ToolCalls::next(Duration timeout) {
  const Deadline deadline(timeout);
  for (;;) {
    std::vector<Result> results = take();
    if (!results.empty() || running_.empty()) co_return results;
    if (self_.is_dismissed()) throw ModelError("the agent is asked to end, so the tools that it uses are, too", 0);
    if (deadline.is_over()) co_return results;
    Duration wait = deadline.left();
    for (const Running& call : running_) wait = call.time.left(wait);
    co_await Interruptible(self_, ticket_, wait);
  }
}

}  // namespace workloads::agents
