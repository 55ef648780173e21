#include "workloads/runtime/scheduler/coordinator.h"

#include "workloads/runtime/latency.h"
#include "workloads/runtime/scheduler/placement.h"

namespace workloads::swarm {

Coordinator::Coordinator(int workers, RunQueues::Clock clock, Caller caller)
    : workers_(std::size_t(workers)),
      queues_(workers_, clock, caller == Caller::waits ? Idling::adapts : Idling::spins),
      traffic_(workers_),
      placement_(workers > 1 ? std::make_unique<Placement>() : nullptr),
      caller_(caller) {
  for (std::size_t i = caller == Caller::works ? 1 : 0; i < workers_; ++i)
    helpers_.emplace_back([this, i] { help(i); });
}

Coordinator::~Coordinator() { stop(); }

// Waits for all threads to exit before it joins them, because until then they may still be replaced.
void Coordinator::stop() {
  stop_.store(true);
  queues_.wake_all();
  {
    std::unique_lock lock(over_mutex_);
    over_.wait(lock, [this] { return left_ == helpers_.size(); });
    left_ = 0;
  }
  for (std::thread& helper : helpers_) helper.join();
  helpers_.clear();
}

AgentId Coordinator::add(std::unique_ptr<Receiver> agent) {
  agent->id_ = AgentId(agents_.size());
  agents_.push_back(std::move(agent));
  homes_ = (std::uint64_t(workers_) << 32) / agents_.size();
  return agents_.back()->id_;
}

bool Coordinator::send(MessageHeader& message) {
  const std::size_t place = place_of(message.to);
  if (place >= agents_.size()) return false;
  send(*agents_[place], message, [](bool) {});
  return true;
}

void Coordinator::wake(Receiver& agent) {
  if (hands_over_.load(std::memory_order_relaxed) && here() == 0 && queues_.is_empty(0) &&
      handed_over_.load(std::memory_order_relaxed) == nullptr) {
    handed_over_.store(&agent, std::memory_order_release);
  } else {
    schedule(agent);
  }
}

// Queues the agent on its home worker. But if that worker is idle and the current worker's queue is empty, the current
// worker takes the agent, because waking a worker takes longer than most turns. So messages that bounce between the
// agents of one busy worker stay on that worker.
inline void Coordinator::schedule(Receiver& agent) {
  if (const std::size_t only = queues_.only_worker(); only != RunQueues::all_workers) return queues_.push(agent, only);
  const std::size_t home = home_of(place_of(agent.id())), current_worker = traffic_.worker_or(home);
  queues_.push(agent, queues_.is_empty(current_worker) && queues_.is_idle(home) ? current_worker : home);
}

void Coordinator::review_placement(std::size_t worker) {
  const std::unique_lock lock(placement_->mutex, std::try_to_lock);
  if (!lock || !placement_->record(traffic_.received_by_all(), now_ns())) return;
  queues_.set_only_worker(placement_->uses_one_worker() ? worker : RunQueues::all_workers);
}

// Runs one turn, with all messages that have arrived so far. If more arrive meanwhile, the agent is queued again.
inline void Coordinator::work(Receiver& agent, MessageHeader* first, std::size_t received, std::size_t worker) {
  for (MessageHeader* message = first; message != nullptr; ++received) {
    MessageHeader* next_message = message->next;  // receive() may forward the message.
    queues_.count_message(worker);
    agent.receive(*message, *this);
    message = next_message;
  }
  if (!agent.mailbox.finish()) schedule(agent);
  // This comes after finish(), so that no turn is in progress when run() returns.
  traffic_.received(worker, received);
  if (traffic_.received_by(worker) % Placement::window_messages < received && placement_) review_placement(worker);
}

// Returns the agent to run, or nullptr once `done()` holds. The run can only be complete if this worker's queue is
// empty, so a busy worker never pays for the completion check.
template <class Done>
Scheduled* Coordinator::next(std::size_t worker, Done done) {
  if (Receiver* agent = handed_over_.load(std::memory_order_acquire)) {
    handed_over_.store(nullptr, std::memory_order_relaxed);
    return agent;
  }
  if (Scheduled* agent = queues_.pop_own(worker)) return agent;
  announce_if_over(worker);
  return queues_.pop(worker, done);
}

// Wakes the caller of run() if every message has been received.
void Coordinator::announce_if_over(std::size_t worker) {
  traffic_.publish(worker);
  if (caller_ == Caller::waits) {
    if (waiting_.load() == 0 || !traffic_.is_over()) return;
    const std::lock_guard lock(over_mutex_);
    over_.notify_all();
  } else if (queues_.any_sleeps() && traffic_.is_over()) {
    queues_.wake_all();
  }
}

inline void Coordinator::work(Scheduled& scheduled, std::size_t worker) {
  work(static_cast<Receiver&>(scheduled), scheduled.mailbox.take(), 0, worker);
}

void Coordinator::run() {
  if (caller_ == Caller::waits) return wait();
  const Traffic::Seat seat(traffic_, 0);
  const auto idle = [this] { return is_interrupted_.load() || traffic_.is_over(); };
  while (Scheduled* agent = next(0, idle)) work(*agent, 0);
  is_interrupted_ = false;
}

// A waiter registers itself before it checks for completion, as sleeping workers do (Traffic::publish).
void Coordinator::wait() {
  std::unique_lock lock(over_mutex_);
  waiting_.fetch_add(1);
  over_.wait(lock, [this] { return is_interrupted_ || traffic_.is_over(); });
  waiting_.fetch_sub(1);
  is_interrupted_ = false;
}

void Coordinator::interrupt() {
  const std::lock_guard lock(over_mutex_);
  is_interrupted_ = true;
  if (caller_ == Caller::works) queues_.wake_all();
  over_.notify_all();
}

void Coordinator::replace(std::size_t worker, Receiver& agent, MessageHeader* rest, std::size_t received) {
  const std::lock_guard lock(over_mutex_);  // Ensures that stop() joins the new thread, even if it exits at once.
  std::thread& thread = helpers_[caller_ == Caller::works ? worker - 1 : worker];
  thread.detach();
  hands_over_ = false;
  thread = std::thread([this, worker, &agent, rest, received] {
    {
      const Traffic::Seat seat(traffic_, worker);
      work(agent, rest, received, worker);
    }
    help(worker);
  });
}

// The main loop of a worker thread.
void Coordinator::help(std::size_t worker) {
  const auto stopped = [this] { return stop_.load(); };
  const Traffic::Seat seat(traffic_, worker);
  while (!stopped()) {
    if (Scheduled* agent = next(worker, stopped)) work(*agent, worker);
  }
  const std::lock_guard lock(over_mutex_);
  ++left_;
  over_.notify_all();
}

}  // namespace workloads::swarm
