// Runs tool calls concurrently. Each gets its own agent, so a call that fails, hangs or times out doesn't affect the
// others.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "workloads/runtime/agents/deadline.h"
#include "workloads/runtime/llm/tool.h"

namespace workloads::agents {

class ToolCalls {
 public:
  // `self` is the agent that waits for the results.
  explicit ToolCalls(Context& self);
  // Asks the calls that are still running to end.
  ~ToolCalls();
  ToolCalls(const ToolCalls&) = delete;

  struct Result {
    std::size_t call = 0;  // The number that was passed to begin().
    std::string text;
    bool is_failure = false;
  };

  // Starts a call in a new agent with the given record, and returns the agent's address. The agent first waits for
  // `predecessor` to end, because a dismissed agent may still be running the same call with the same record.
  Address begin(std::size_t call, std::shared_ptr<const Tool> tool, std::string arguments, std::string record,
                Address predecessor);
  bool are_done() const { return running_.empty(); }
  // Returns the new results, or none after a timeout. Throws ModelError if the agent is asked to end.
  Task<std::vector<Result>> next(Duration timeout);

 private:
  struct Running {
    std::size_t call;
    std::shared_ptr<const Tool> tool;
    Address agent;
    Deadline time;
  };
  struct ResultQueue;
  std::vector<Result> take();

  Context& self_;
  const std::uint64_t ticket_;
  const std::shared_ptr<ResultQueue> results_;
  std::vector<Running> running_;
};

}  // namespace workloads::agents
