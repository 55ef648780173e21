#include "workloads/runtime/agents/core.h"

#include <cxxabi.h>
#include <sched.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "workloads/runtime/agents/agent_slot.h"
#include "workloads/runtime/latency.h"

namespace workloads::agents {
namespace {

int worker_count(const SystemOptions& options) {
  if (options.workers > 0) return options.workers;
  cpu_set_t allowed;
  CPU_ZERO(&allowed);
  return sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? std::max(1, CPU_COUNT(&allowed)) : 1;
}

// Agents that are spawned consecutively often exchange messages, so groups of this size share a home worker.
constexpr std::size_t agents_per_group = 8;

constexpr std::size_t max_recent_failures = 8;  // The live page shows this many.

}  // namespace

void print_warning(const std::string& text) {
  const std::string line = "swarmperf: " + text + "\n";  // A single write keeps threads' lines from mixing.
  std::fwrite(line.data(), 1, line.size(), stderr);
}

std::string format_duration(Duration time) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
  return ms % 1000 == 0 ? std::to_string(ms / 1000) + " s" : std::to_string(ms) + " ms";
}

std::string exception_message(const std::exception_ptr& exception) {
  if (!exception) return "";
  try {
    std::rethrow_exception(exception);
  } catch (const std::exception& e) {
    return e.what();
  } catch (const Cancelled& cancelled) {
    return cancelled.what();
  } catch (const std::string& text) {
    return text;
  } catch (const char* text) {
    return text;
  } catch (...) {
    const std::type_info* const type = abi::__cxa_current_exception_type();
    if (type == nullptr) return "threw something that is no std::exception";
    const std::unique_ptr<char, decltype(&std::free)> name(abi::__cxa_demangle(type->name(), nullptr, nullptr, nullptr),
                                                           &std::free);
    return std::string("threw something that is no std::exception, but of the type ") +
           (name ? name.get() : type->name());
  }
}

void Probe::send(swarm::Coordinator& coordinator) {
  if (sent_ns_.load() != 0) return;
  sent_ns_.store(now_ns());
  message_.to = id();
  coordinator.send(message_);
}

void Probe::receive(swarm::MessageHeader&, swarm::Coordinator&) {
  latency_ns_.store(now_ns() - sent_ns_.load());
  sent_ns_.store(0);
}

std::uint64_t Probe::latency_ns() const {
  const std::uint64_t sent_ns = sent_ns_.load(), now = now_ns();
  return std::max(latency_ns_.load(), sent_ns == 0 || sent_ns > now ? 0 : now - sent_ns);
}

Core::Core(SystemOptions options)
    : plan_(std::move(options)),
      quotas_(plan_.memory),
      coordinator_(worker_count(plan_), nullptr, plan_.caller_works ? swarm::Caller::works : swarm::Caller::waits),
      running_(std::size_t(worker_count(plan_))),
      vacant_(running_.size()) {
  if (plan_.agents < 1 || plan_.agents >= swarm::Coordinator::most_agents)
    throw std::invalid_argument("SystemOptions::agents is at least 1 and below " +
                                std::to_string(swarm::Coordinator::most_agents));
  for (std::size_t i = 0; i < plan_.agents; ++i) {
    auto slot = std::make_unique<AgentSlot>(*this);
    seats_.push_back(slot.get());
    seats_.back()->next = coordinator_.add(std::move(slot));
  }
  auto probe = std::make_unique<Probe>();
  probe_ = probe.get();
  coordinator_.add(std::move(probe));
  for (std::size_t i = 0; i < seats_.size(); ++i) vacant_[coordinator_.home_of(i)].push_back(seats_[i]);
  const auto on_alarm = [](Alarm& alarm) { static_cast<AgentSlot&>(alarm).ring(); };
  // A hang is detected late by at most a quarter of the turn limit.
  const Duration max_poll_interval = std::chrono::milliseconds{250};
  const Duration poll_interval =
      plan_.turn_limit > Duration(0) ? std::min(plan_.turn_limit / 4, max_poll_interval) : max_poll_interval;
  alarms_ = std::make_unique<Alarms>(on_alarm, std::uint64_t(poll_interval.count()), [this] { watch(); });
}

// The timer thread stops after the workers, because it replaces workers that are stuck in a hung agent.
void Core::close() {
  if (closes_) return;
  coordinator_.stop();
  alarms_.reset();
  closes_ = true;
  for (const std::shared_ptr<Service>& service : services_) service->stop();
  warn_of_unread_messages();
  for (AgentSlot* slot : seats_) slot->close();
}

// Background agents don't count, because the program has said that nothing should wait for them.
void Core::warn_of_unread_messages() const {
  std::uint64_t unread = 0;
  {
    const std::lock_guard lock(mutex_);
    for (const AgentSlot* slot : seats_) {
      if (slot->now != nobody && !slot->spec.is_internal && !slot->spec.options.background)
        unread += slot->unread_messages();
    }
  }
  if (unread > 0)
    print_warning("messages were dropped, because the system ended before its agents had read them: " +
                  std::to_string(unread) + "; to handle them, let System::run() return by itself first");
}

bool Core::has_room(Address agent) const {
  const std::size_t index = swarm::Coordinator::place_of(agent);
  return index >= seats_.size() || !seats_[index]->is_full(plan_.letters);
}

inline void Core::post_counted(AgentSlot& slot, TicketMessage& message) {
  coordinator_.send(slot, message, [&slot](bool is_exclusive) { slot.count_sent(is_exclusive); });
}

bool Core::send(std::unique_ptr<TicketMessage> message) {
  const std::size_t index = swarm::Coordinator::place_of(message->to);
  if (!is_for_receive(kind_of(*message)) || index >= seats_.size() || closes_.load(std::memory_order_relaxed)) {
    deliver(std::move(message));
  } else if (AgentSlot& slot = *seats_[index]; !slot.is_full(plan_.letters)) [[likely]] {
    post_counted(slot, *message.release());
  } else {
    give_back(std::move(message), Kind::refused);
    return false;
  }
  return true;
}

void Core::deliver(std::unique_ptr<TicketMessage> message) {
  if (closes_.load(std::memory_order_relaxed)) return;
  const std::size_t index = swarm::Coordinator::place_of(message->to);
  if (is_for_receive(kind_of(*message)) && index < seats_.size())
    return post_counted(*seats_[index], *message.release());
  TicketMessage* sent = message.release();
  if (coordinator_.send(*sent)) return;
  std::unique_ptr<TicketMessage> unrouted(sent);
  if (Carrier* carrier = carrier_.load()) {
    carrier->carry(std::move(unrouted));
  } else {
    give_back(std::move(unrouted));
  }
}

bool Core::carry_by(const std::shared_ptr<Carrier>& carrier) {
  const std::lock_guard lock(services_mutex_);
  if (carrier_.load() != nullptr) return false;
  services_.push_back(carrier);
  carrier_.store(carrier.get());
  return true;
}

void Core::give_back(std::unique_ptr<TicketMessage> question, Kind reason) {
  const Kind kind = kind_of(*question);
  const bool has_waiter = (kind >= Kind::question && kind <= Kind::link) || kind == Kind::offer;
  if (!has_waiter || question->from == nobody) return;
  set_kind(*question, reason);
  std::swap(question->from, question->to);
  send(std::move(question));
}

Address Core::spawn(const SpawnOptions& options, std::shared_ptr<Behaviour> behaviour, std::size_t home,
                    Address parent) {
  return settle(options, std::move(behaviour), home, parent, false);
}

Address Core::spawn_own(std::shared_ptr<Behaviour> behaviour) {
  return settle({}, std::move(behaviour), home_here(), nobody, true);
}

// Places a new agent in a free slot, preferably on the worker `home`, and starts the agent.
Address Core::settle(const SpawnOptions& options, std::shared_ptr<Behaviour>&& behaviour, std::size_t home,
                     Address parent, bool is_internal) {
  AgentSlot* slot = nullptr;
  Address address = nobody;
  {
    const std::lock_guard lock(mutex_);
    if (home >= vacant_.size()) home %= vacant_.size();
    for (std::size_t tried = 1; vacant_[home].empty(); ++tried) {
      if (tried == vacant_.size()) throw TooManyAgents();
      home = (home + 1) % vacant_.size();
    }
    slot = vacant_[home].front();
    slot->spec.options = options;  // This may throw, so the slot is taken afterwards.
    vacant_[home].pop_front();
    slot->spec.behaviour = std::move(behaviour);
    slot->spec.parent = parent;
    slot->spec.is_internal = is_internal;
    address = slot->now = slot->next;
    slot->next += swarm::Coordinator::most_agents;
    const std::size_t parent_index = swarm::Coordinator::place_of(parent);
    if (!options.outlives_parent && parent_index < seats_.size() && seats_[parent_index]->now == parent)
      seats_[parent_index]->adopt(*slot);
  }
  slot->occupy(address);
  return address;
}

bool Core::lives(Address agent) const {
  const std::size_t index = swarm::Coordinator::place_of(agent);
  const std::lock_guard lock(mutex_);
  return index < seats_.size() && seats_[index]->now == agent;
}

bool Core::may_hear(Address agent) const {
  const Carrier* const carrier = carrier_.load();
  return lives(agent) ||
         (swarm::Coordinator::place_of(agent) >= places() && carrier != nullptr && carrier->knows(agent));
}

// Frees the slot of an agent that has ended, and dismisses the agent's children.
void Core::vacate(AgentSlot& slot) {
  if (Carrier* carrier = carrier_.load()) {  // The carrier must be notified before the slot is reused.
    Address address = nobody;
    {
      const std::lock_guard lock(mutex_);
      address = std::exchange(slot.now, nobody);
    }
    carrier->left(address);
  }
  std::vector<Address> children;
  {
    const std::lock_guard lock(mutex_);
    slot.release_children(children);
    slot.leave_parent();
    slot.now = nobody;
    vacant_[coordinator_.home_of(swarm::Coordinator::place_of(slot.id()))].push_back(&slot);
  }
  dismiss(children);
}

void Core::dismiss_children(Address parent) {
  std::vector<Address> children;
  {
    const std::lock_guard lock(mutex_);
    seats_[swarm::Coordinator::place_of(parent)]->release_children(children);
  }
  dismiss(children);
}

void Core::dismiss(const std::vector<Address>& agents) {
  for (const Address agent : agents) send(std::make_unique<TicketMessage>(Kind::dismissal, nobody, agent, 0));
}

std::size_t Core::home_here() {
  const std::size_t here = coordinator_.here();
  if (here < running_.size()) return here;
  const std::lock_guard lock(mutex_);
  if (in_a_row_++ % agents_per_group == 0) ++next_home_;
  return next_home_ % running_.size();
}

std::size_t Core::agents() const {
  const std::lock_guard lock(mutex_);
  std::size_t vacant = 0;
  for (const std::deque<AgentSlot*>& free_slots : vacant_) vacant += free_slots.size();
  return seats_.size() - vacant;
}

std::vector<Core::Failure> Core::last_failures() const {
  const std::lock_guard lock(mutex_);
  return {last_failures_.begin(), last_failures_.end()};
}

std::map<std::string, Core::Named> Core::named() const {
  std::map<std::string, Named> totals_by_name;
  const std::lock_guard lock(mutex_);
  for (const AgentSlot* slot : seats_) {
    if (slot->now == nobody || slot->spec.options.name.empty()) continue;
    Named& named = totals_by_name[slot->spec.options.name];
    ++named.agents;
    named.unread_messages += slot->unread_messages();
  }
  return totals_by_name;
}

std::vector<Core::Load> Core::load() const {
  std::vector<Load> loads;
  for (std::size_t worker = 0; worker < running_.size(); ++worker)
    loads.push_back({coordinator_.queued(worker), running_[worker].turn.load(std::memory_order_relaxed) / 2});
  return loads;
}

void Core::tell(const AgentExit& agent_exit, const SpawnOptions& options) {
  if (agent_exit.how != ExitReason::finished) {
    failures_.fetch_add(1, std::memory_order_relaxed);
    if (!agent_exit.restarts) failed_.fetch_add(1, std::memory_order_relaxed);
    const std::lock_guard lock(mutex_);
    last_failures_.push_back({agent_exit, now_ns()});
    if (last_failures_.size() > max_recent_failures) last_failures_.pop_front();
  }
  const auto name = [&agent_exit] {
    return agent_exit.name.empty() ? std::to_string(agent_exit.agent) : agent_exit.name;
  };
  if (plan_.on_end) {
    try {
      return plan_.on_end(agent_exit);
    } catch (...) {  // The failure that on_end should have handled is printed below.
      print_warning("SystemOptions::on_end has failed for agent " + name() + ": " +
                    exception_message(std::current_exception()));
    }
  }
  if (agent_exit.how == ExitReason::finished || (agent_exit.how == ExitReason::failed && agent_exit.restarts)) return;
  std::string line =
      "agent " + name() + (agent_exit.how == ExitReason::hung ? " has hung: it " : " has failed: ") + agent_exit.why;
  if (options.restarts > 0 && !agent_exit.restarts)
    line += "; it isn't started again, because that was more than " + std::to_string(options.restarts) +
            " failures within " + format_duration(options.restarts_within);
  print_warning(line);
}

// The watchdog, which runs periodically on the timer thread. It measures message latency, and replaces workers that are
// stuck in a hung agent.
void Core::watch() {
  if (!plan_.caller_works) probe_->send(coordinator_);
  if (plan_.turn_limit <= Duration(0)) return;
  const std::uint64_t now = now_ns();
  for (std::size_t worker = plan_.caller_works ? 1 : 0; worker < running_.size(); ++worker) {
    Running& running = running_[worker];
    std::uint64_t turn = running.turn.load(std::memory_order_acquire);
    if (turn % 2 == 0 || running.returned_turn.load() == turn) continue;
    running.watched_turn.store(turn);
    if (running.watch.look(turn, now, state_of(running.thread)) < std::uint64_t(plan_.turn_limit.count())) continue;
    if (!running.turn.compare_exchange_strong(turn, turn + 1)) continue;
    AgentSlot& slot = *running.seat;
    const AgentSlot::UnfinishedTurn unfinished = slot.abandon();
    ++lost_threads_;
    const sched_param no_priority{};
    pthread_setschedparam(running.thread, SCHED_IDLE, &no_priority);  // The hung thread gets only idle CPU time.
    slot.ring();  // Lets the agent restart even if it gets no message.
    coordinator_.replace(worker, slot, unfinished.first, unfinished.received);
  }
}

}  // namespace workloads::agents
