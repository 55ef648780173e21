#include "workloads/runtime/agents/records.h"

namespace workloads::agents {
namespace {

const std::string& require_record(const std::string& record) {
  if (record.empty())
    throw std::logic_error(
        "an agent saves its state by the name SpawnOptions::record, and this one has none; start it with "
        "spawn({.record = \"orders\"}, ...)");
  return record;
}

}  // namespace

Records::Records(Core& core) : core_(core), store_(core.plan().records) {
  if (core.plan().records.empty())
    throw std::runtime_error(
        "SystemOptions::records names no file for agents' state; make the system with System system({.records = "
        "\"agents.db\"})");
  if (!store_.problem().empty()) throw std::runtime_error(store_.problem());
  thread_ = std::thread([this] { run(); });
}

void Records::stop() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

// Queues a request for the background thread. Throws if another live agent owns the record.
void Records::want(Wanted request) {
  {
    const std::lock_guard lock(mutex_);
    const std::string& record = request.of.record;
    Address& owner = owners_.try_emplace(record, request.agent).first->second;
    if (owner != request.agent && core_.lives(owner))
      throw std::logic_error("another agent saves its state as record " + record +
                             "; give each agent a SpawnOptions::record of its own");
    owner = request.agent;
    wanted_.push_back(std::move(request));
  }
  changed_.notify_one();
}

std::optional<std::string> Records::load(const std::string& record) {
  const std::lock_guard lock(store_mutex_);
  const std::optional<swarm::AgentId> number = store_.number_of(record, false);
  const std::optional<swarm::wire::Bytes> state = number ? store_.load(*number) : std::nullopt;
  if (!state) return std::nullopt;
  return std::string(reinterpret_cast<const char*>(state->data()), state->size());
}

// Saves all states in one write, or one by one if they are too large together.
void Records::save_states(std::vector<Wanted>& requests) {
  const std::lock_guard lock(store_mutex_);
  std::vector<swarm::StateChange> changes;
  std::vector<std::string*> problems;  // Parallel to `changes`.
  for (Wanted& request : requests) {
    if (request.what != What::save) continue;
    const std::optional<swarm::AgentId> number = store_.number_of(request.of.record, true);
    if (number) {
      changes.push_back({*number, std::as_bytes(std::span(request.of.steps.front()))});
      problems.push_back(&request.problem);
    } else {
      request.problem = store_.problem();
    }
  }
  if (changes.empty() || store_.save(changes)) return;
  const bool may_fit_alone = store_.is_too_large();
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (!may_fit_alone || !store_.save({&changes[i], 1})) *problems[i] = store_.problem();
  }
}

// Appends all steps in one write. If that fails, retries one by one, so that only the faulty requests fail.
void Records::append_steps(std::vector<Wanted>& requests) {
  std::vector<swarm::NewSteps> batch;
  for (const Wanted& request : requests) {
    if (request.what == What::append) batch.push_back(request.of);
  }
  if (batch.empty() || steps().append(batch)) return;
  for (Wanted& request : requests) {
    if (request.what == What::append && !steps().append({&request.of, 1})) request.problem = steps().problem();
  }
}

swarm::StepLog& Records::steps() {
  if (!steps_) steps_ = std::make_unique<swarm::StepLog>(core_.plan().records);
  return *steps_;
}

void Records::run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return ends_ || !wanted_.empty(); });
    if (wanted_.empty()) return;
    std::vector<Wanted> requests = std::exchange(wanted_, {});
    lock.unlock();
    save_states(requests);
    append_steps(requests);
    for (Wanted& request : requests) {
      auto saved = std::make_unique<Saved>(Kind::answer, nobody, request.agent, request.ticket);
      if (request.what == What::read) {
        std::optional<std::vector<std::string>> loaded_steps = steps().read(request.of.record);
        if (loaded_steps) saved->steps = std::move(*loaded_steps);
        if (!loaded_steps) request.problem = steps().problem();
      } else if (request.what == What::forget && !steps().forget(request.of.record)) {
        request.problem = steps().problem();
      }
      saved->problem = std::move(request.problem);
      core_.send(std::move(saved));
    }
    lock.lock();
  }
}

Task<> Context::write(std::string state) {
  const std::string& record = require_record(life_.record);
  if (life_.is_lost.load(std::memory_order_relaxed)) throw std::runtime_error("this agent was given up");
  const std::uint64_t ticket = new_ticket();
  core().service<Records>()->save(record, std::move(state), address(), ticket);
  const std::unique_ptr<TicketMessage> saved = co_await Wait(*this, ticket, forever);
  const std::string& problem = static_cast<Records::Saved&>(*saved).problem;
  if (!problem.empty()) throw std::runtime_error(problem);
}

std::optional<std::string> Context::saved() { return core().service<Records>()->load(require_record(life_.record)); }

}  // namespace workloads::agents
