// Dispatches messages to the agent in a slot, and handles its failures, restarts and end.
#include "workloads/runtime/agents/agent_slot.h"

#include <unistd.h>

#include <bit>
#include <optional>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/latency.h"

namespace workloads::agents {
namespace {

std::string describe_hang(const SystemOptions& options) {
  return "kept its worker for " + format_duration(options.turn_limit) +
         " (SystemOptions::turn_limit); let it await something in between, and call what blocks through elsewhere()";
}

}  // namespace

AgentSlot::~AgentSlot() {
  context_.reset();
  for (swarm::MessageHeader* message = unread(); message != nullptr;) {
    swarm::MessageHeader* following = message->next;
    if (message != &alarm_message_ && message != &arrival_) delete static_cast<TicketMessage*>(message);
    message = following;
  }
}

void AgentSlot::receive(swarm::MessageHeader& message, swarm::Coordinator&) {
  rest_ = message.next;
  ++handled_in_turn_;
  handle(message);
  if (rest_ == nullptr) handled_in_turn_ = 0;
}

// Runs the agent's code, which may hang. The watchdog may then abandon this thread and start a replacement, in which
// case this function never returns. So until `code` has returned, this thread may use only the context and the
// behaviour, and must not touch the slot.
template <class Code>
void AgentSlot::run(const Code& code) {
  Core::Running& running = core_.running_here();
  std::uint64_t turn = running.turn.load(std::memory_order_relaxed) + 1;
  running.seat = this;
  running.thread.store(pthread_self(), std::memory_order_relaxed);
  running.turn.store(turn, std::memory_order_release);
  code();
  braces::running_frame = nullptr;
  if (!running.turn.compare_exchange_strong(turn, turn + 1)) {
    for (;;) ::pause();
  }
}

AgentSlot::UnfinishedTurn AgentSlot::abandon() {
  Life& life = context_.release()->life();  // The abandoned thread still uses it, so it's leaked.
  life.lost_behaviour = spec_.behaviour;
  life.is_lost.store(true);
  count_read(life.unread.count);  // Its unread messages are lost with it.
  is_lost_ = true;
  const UnfinishedTurn remaining{rest_, handled_in_turn_};
  if (rest_ == nullptr) handled_in_turn_ = 0;
  return remaining;
}

void AgentSlot::occupy(AgentSpec&& spec) {
  arriving_ = std::move(spec);
  arrival_.to = arriving_.address;
  core_.coordinator().send(arrival_);
}

void AgentSlot::ring() {
  if (alarm_in_flight_.exchange(true)) return;  // An alarm message is in flight, and its handler will check the clock.
  alarm_message_.to = id();
  core_.coordinator().send(alarm_message_);
}

void AgentSlot::handle(swarm::MessageHeader& message) {
  if (is_lost_) {
    is_lost_ = false;
    if (spec_.address != nobody) leave(ExitReason::hung, nullptr);
  }
  switch (kind_of(message)) {
    case Kind::alarm:
      alarm_in_flight_.store(false);
      if (context_ && context_->life().waiting && context_->life().until_ns <= now_ns()) resume(nullptr);
      return;
    case Kind::arrival:
      spec_ = std::move(arriving_);
      restarts_ = 0;
      handle_exit(begin(nullptr));
      return;
    default:
      handle(std::unique_ptr<TicketMessage>(static_cast<TicketMessage*>(&message)));
  }
}

void AgentSlot::handle(std::unique_ptr<TicketMessage> message) {
  const Kind kind = kind_of(*message);
  if (!context_ || message->to != spec_.address) {
    if (is_for_receive(kind)) count_read(1);
    return core_.give_back(std::move(message));
  }
  Life& life = context_->life();
  const bool is_receiving = life.awaits(any_message);
  if (is_for_receive(kind) && is_receiving) count_read(1);
  switch (kind) {
    case Kind::message:
    case Kind::question:
      return is_receiving ? resume(std::move(message)) : life.unread.add(std::move(message));
    case Kind::dismissal:
      life.is_dismissed = true;
      if (is_receiving || life.awaits(any_dismissal)) resume(nullptr);
      return;
    case Kind::watch:
    case Kind::link:
      return watch(std::move(message));
    default:
      if ((message->ticket & link_ticket) != 0)
        return handle(std::make_unique<TicketMessage>(Kind::dismissal, nobody, spec_.address, 0));
      // A result that arrives too late is dropped.
      if (life.awaits(message->ticket)) resume(std::move(message));
  }
}

void AgentSlot::watch(std::unique_ptr<TicketMessage> watcher) {
  const Address from = watcher->from;
  const bool is_linked = (watcher->ticket & link_ticket) != 0;
  if (kind_of(*watcher) == Kind::link) {
    const std::uint64_t ticket = context_->new_ticket() | link_ticket;
    core_.send(std::make_unique<Question>(Kind::watch, spec_.address, from, ticket, ""));
  }
  if (!watchers_) watchers_ = std::make_unique<decltype(watchers_)::element_type>();
  if (std::has_single_bit(watchers_->size() >> 6)) {  // Occasionally prunes watchers that have ended.
    std::erase_if(*watchers_, [this](const auto& entry) { return !core_.may_hear(entry.first.first); });
  }
  (*watchers_)[{from, is_linked}] = std::move(watcher);
}

void AgentSlot::notify_watchers() {
  const auto watchers = std::exchange(watchers_, nullptr);
  if (!watchers) return;
  for (auto& [key, watcher] : *watchers) core_.give_back(std::move(watcher));
}

void AgentSlot::resume(std::unique_ptr<TicketMessage> message) {
  Life& life = context_->life();
  life.arrived = std::move(message);
  life.more_tickets = {};
  if (life.until_ns != never) Alarms::clear(*this);
  // From here on, the message that is being handled keeps System::run() from returning.
  if (std::exchange(life.holds, false)) core_.coordinator().release();
  run([frame = std::exchange(life.waiting, nullptr), variables = life.waiting_frame] {
    braces::running_frame = variables;
    frame.resume();
  });
  if (life.coroutine.has_ended()) handle_exit(life.coroutine.failure());
}

// Starts the agent, and hands it the unread messages of its previous incarnation. Returns its exception, if any.
std::exception_ptr AgentSlot::begin(std::unique_ptr<Context> previous) {
  context_ =
      std::make_unique<Context>(core_, *this, spec_.address, std::uint64_t(++incarnations_) << 32, spec_.options);
  Life& life = context_->life();
  if (previous) {
    life.unread = std::exchange(previous->life().unread, {});
    life.is_dismissed = previous->is_dismissed();
  }
  std::exception_ptr failure;
  run([&previous, &failure, &life, &context = *context_, &behaviour = *spec_.behaviour] {
    previous.reset();
    try {
      const AgentHeapScope heap(life.heap);
      life.coroutine = behaviour.begin(context);
    } catch (...) {
      failure = std::current_exception();
      return;
    }
    life.coroutine.begin();
  });
  if (failure) return failure;
  return life.coroutine.has_ended() ? life.coroutine.failure() : nullptr;
}

// If the agent has ended, removes it or restarts it. This loops, because a restarted agent may fail immediately.
void AgentSlot::handle_exit(std::exception_ptr failure) {
  const auto has_ended = [this] {
    const agents::Agent& coroutine = context_->life().coroutine;
    return !coroutine.has_begun() || coroutine.has_ended();
  };
  while (has_ended()) {
    if (!failure || !may_restart()) return leave(failure ? ExitReason::failed : ExitReason::finished, failure);
    if (!spec_.is_internal)
      core_.tell({spec_.address, ExitReason::failed, exception_message(failure), true, spec_.options.name},
                 spec_.options);
    core_.dismiss_children(spec_.address);
    failure = begin(std::move(context_));
  }
}

bool AgentSlot::may_restart() {
  if (spec_.options.restarts == 0) return false;
  const std::uint64_t time_ns = now_ns();
  if (restarts_ == 0 || time_ns - first_restart_ns_ > std::uint64_t(spec_.options.restarts_within.count())) {
    restarts_ = 0;
    first_restart_ns_ = time_ns;
  }
  return ++restarts_ <= spec_.options.restarts;
}

// Frees the slot. A hung agent, whose context is already abandoned, may be restarted instead.
void AgentSlot::leave(ExitReason how, const std::exception_ptr& failure) {
  std::optional<AgentExit> ended;  // Stays empty if there is nothing to report.
  if (how != ExitReason::finished || core_.plan().on_end) {
    ended = AgentExit{spec_.address, how,
                      how == ExitReason::hung ? describe_hang(core_.plan()) : exception_message(failure),
                      how == ExitReason::hung && may_restart(), spec_.options.name};
  }
  if (ended && ended->restarts) {
    core_.tell(*ended, spec_.options);
    core_.dismiss_children(spec_.address);
    return handle_exit(begin(nullptr));
  }
  if (context_) run([&life = context_->life()] { life.coroutine = agents::Agent(); });
  context_.reset();
  const AgentSpec spec = std::move(spec_);
  spec_.address = nobody;
  core_.quotas().leave(spec.address);
  core_.vacate(*this);
  notify_watchers();  // After vacate(), so that a watcher can reuse the slot and the record at once.
  if (ended && !spec.is_internal) core_.tell(*ended, spec.options);  // Last, because the slot may be reused now.
}

}  // namespace workloads::agents
