// Persists agents' state in a StateStore (state/store.h), and their steps in a StepLog (state/step_log.h) in the same
// file. A background thread batches the requests of all agents into one write. Each agent resumes once its data is
// written.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>
#include <unordered_map>
#include <vector>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/state/step_log.h"
#include "workloads/runtime/state/store.h"

namespace workloads::agents {

class Records : public Service {
 public:
  // Opens the file SystemOptions::records. Throws std::runtime_error if none is set, or it can't be used.
  explicit Records(Core& core);
  ~Records() override { stop(); }
  void stop() override;

  struct Saved : TicketMessage {
    using TicketMessage::TicketMessage;
    std::string problem;             // Empty on success.
    std::vector<std::string> steps;  // The result of read_steps().
  };

  // On completion, each of these sends Saved with this ticket to the agent. A record belongs to the agent that uses it,
  // until that agent ends. These functions throw std::logic_error if another agent uses the record.
  void save(const std::string& record, std::string state, Address agent, std::uint64_t ticket) {
    want({What::save, {record, 0, {std::move(state)}}, agent, ticket});
  }
  void append(swarm::NewSteps steps, Address agent, std::uint64_t ticket) {
    want({What::append, std::move(steps), agent, ticket});
  }
  void read_steps(const std::string& record, Address agent, std::uint64_t ticket) {
    want({What::read, {record, 0, {}}, agent, ticket});
  }
  void forget_steps(const std::string& record, Address agent, std::uint64_t ticket) {
    want({What::forget, {record, 0, {}}, agent, ticket});
  }

  std::optional<std::string> load(const std::string& record);

 private:
  enum class What { save, append, read, forget };
  // A queued request.
  struct Wanted {
    What what;
    swarm::NewSteps of;  // The data. For What::save, the state is the only step.
    Address agent;
    std::uint64_t ticket;
    std::string problem = {};
  };
  void want(Wanted request);
  void run();
  void save_states(std::vector<Wanted>& requests);
  void append_steps(std::vector<Wanted>& requests);
  swarm::StepLog& steps();

  Core& core_;
  std::mutex store_mutex_;
  swarm::StateStore store_;
  std::unique_ptr<swarm::StepLog> steps_;  // Used only by the background thread.
  std::mutex mutex_;                       // Guards the members below.
  std::unordered_map<std::string, Address> owners_;
  std::condition_variable changed_;
  std::vector<Wanted> wanted_;
  bool ends_ = false;
  std::thread thread_;
};

}  // namespace workloads::agents
