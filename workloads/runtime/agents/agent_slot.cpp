// Dispatches messages to the agent in a slot, and handles the agent's failures, restarts and exit.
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

// Runs in place of a failed agent until the restart. This way, messages are queued during the pause, and a dismissal
// interrupts the pause like any other sleep.
Agent pause_before_restart(Context& self, Duration pause) { co_await self.sleep(pause); }

}  // namespace

AgentSlot::~AgentSlot() {
  context_.reset();
  for (swarm::MessageHeader* message = unread(); message != nullptr;) {
    swarm::MessageHeader* next_message = message->next;
    if (message != &alarm_message_ && message != &arrival_) delete static_cast<TicketMessage*>(message);
    message = next_message;
  }
}

void AgentSlot::receive(swarm::MessageHeader& message, swarm::Coordinator&) {
  rest_ = message.next;
  ++handled_in_turn_;
  if (is_for_receive(kind_of(message)) && message.to == address_ && context_) [[likely]] {
    accept(std::unique_ptr<TicketMessage>(static_cast<TicketMessage*>(&message)));
  } else {
    handle(message);
  }
  if (offers_) [[unlikely]]
    admit_offers();
  if (rest_ == nullptr) handled_in_turn_ = 0;
}

// Runs the agent's code, which may hang. If it does, the watchdog abandons this thread and starts a replacement, and
// this function never returns. So until end_turn() succeeds, this thread may use only the context and
// the behaviour, and must not touch the slot. If the agent has ended, destroys its coroutine and returns its exception,
// if any.
template <class Code>
[[gnu::always_inline]] inline std::exception_ptr AgentSlot::run(const Code& code) {
  Life& life = context_->life();
  Context* const outer = std::exchange(detail::running_context, context_.get());
  Core::Running& running = core_.running_here();
  const std::uint64_t turn = running.turn.load(std::memory_order_relaxed) + 1;
  running.seat = this;
  running.thread.store(pthread_self(), std::memory_order_relaxed);
  running.turn.store(turn, std::memory_order_release);
  code();
  life.run_ready();
  std::exception_ptr failure;
  if (life.coroutine.has_begun() && life.coroutine.has_ended()) [[unlikely]] {
    failure = life.coroutine.failure();
    life.coroutine = agents::Agent();
  }
  if (!running.end_turn(turn)) [[unlikely]] {
    for (;;) ::pause();
  }
  detail::running_context = outer;
  is_dismissed_ = life.is_dismissed;
  set_holding(life.holding_waits > 0 && !life.background);
  return failure;
}

// Sets whether this slot keeps System::run() from returning. Releasing the hold in the middle of a turn is safe,
// because the current message counts as in flight until the turn ends.
inline void AgentSlot::set_holding(bool holds) {
  if (holds == holds_) return;
  holds_ = holds;
  if (holds) return core_.coordinator().hold();
  core_.coordinator().release();
}

AgentSlot::UnfinishedTurn AgentSlot::abandon() {
  Life& life = context_.release()->life();  // Leaked, because the abandoned thread still uses it.
  life.lost_behaviour = spec.behaviour;
  life.is_lost.store(true);
  count_read(life.unread.count);  // Its unread messages are lost with it.
  is_lost_ = true;
  const UnfinishedTurn remaining{rest_, handled_in_turn_};
  if (rest_ == nullptr) handled_in_turn_ = 0;
  return remaining;
}

void AgentSlot::occupy(Address address) {
  arrival_.to = address;
  core_.coordinator().send(arrival_);
}

void AgentSlot::adopt(AgentSlot& child) {
  child.next_sibling_ = first_child_;
  if (first_child_ != nullptr) first_child_->link_to_this_ = &child.next_sibling_;
  first_child_ = &child;
  child.link_to_this_ = &first_child_;
}

void AgentSlot::leave_parent() {
  if (link_to_this_ == nullptr) return;
  *link_to_this_ = next_sibling_;
  if (next_sibling_ != nullptr) next_sibling_->link_to_this_ = link_to_this_;
  link_to_this_ = nullptr;
}

void AgentSlot::release_children(std::vector<Address>& addresses) {
  while (first_child_ != nullptr) {
    if (first_child_->now != nobody) addresses.push_back(first_child_->now);
    first_child_->leave_parent();
  }
}

void AgentSlot::ring() {
  if (alarm_in_flight_.exchange(true)) return;  // An alarm message is in flight, and its handler will check the clock.
  alarm_message_.to = id();
  core_.coordinator().send(alarm_message_);
}

void AgentSlot::handle(swarm::MessageHeader& message) {
  if (is_lost_) [[unlikely]] {
    is_lost_ = false;
    if (const std::optional<Duration> pause = report_restart(ExitReason::hung, nullptr)) {
      handle_exit(begin(*pause));
    } else {
      leave(ExitReason::hung, nullptr);
    }
  }
  switch (kind_of(message)) {
    case Kind::alarm:
      return handle_alarm();
    case Kind::arrival:
      address_ = message.to;
      return handle_exit(begin());
    default:
      handle(std::unique_ptr<TicketMessage>(static_cast<TicketMessage*>(&message)));
  }
}

void AgentSlot::handle(std::unique_ptr<TicketMessage> message) {
  const Kind kind = kind_of(*message);
  if (!context_ || message->to != address_) {
    if (is_for_receive(kind)) count_read(1);
    return core_.give_back(std::move(message));
  }
  if (is_for_receive(kind)) return accept(std::move(message));
  switch (kind) {
    case Kind::dismissal:
      return handle_dismissal();
    case Kind::watch:
    case Kind::link:
      return watch(std::move(message));
    case Kind::offer:
      if (!offers_) offers_ = std::make_unique<OfferQueue>();
      return offers_->add(std::unique_ptr<Offer>(static_cast<Offer*>(message.release())));
    default:
      if ((message->ticket & link_ticket) != 0) return handle_dismissal();
      return handle_result(std::move(message));
  }
}

[[gnu::always_inline]] inline void AgentSlot::accept(std::unique_ptr<TicketMessage> message) {
  Life& life = context_->life();
  Branch* const receiver = life.waiter_for(any_message);
  if (receiver == nullptr) return life.unread.add(std::move(message));
  count_read(1);
  receiver->arrived = std::move(message);
  life.wake(*receiver);
  resume();
}

void AgentSlot::admit_offers() {
  while (offers_ && core_.has_room(address_)) {
    std::unique_ptr<Offer> offer = offers_->admit_next();
    if (!offer) return offers_.reset();
    core_.wake(offer->from, std::exchange(offer->ticket, 0));
    set_kind(*offer, Kind::message);
    sent_to.fetch_add(1, std::memory_order_relaxed);
    accept(std::move(offer));
  }
}

void AgentSlot::handle_alarm() {
  alarm_in_flight_.store(false);
  if (!context_) return;
  Life& life = context_->life();
  const std::uint64_t time_ns = now_ns();
  if (const std::optional<std::uint64_t> next_ns = life.wake_late(time_ns))
    core_.alarms().set_at_latest(*this, time_ns, *next_ns);
  if (life.has_ready()) resume();
}

void AgentSlot::handle_dismissal() {
  Life& life = context_->life();
  is_dismissed_ = life.is_dismissed = true;
  life.wake_cancelled(life);
  if (life.has_ready()) resume();
}

// A result that arrives too late is dropped.
void AgentSlot::handle_result(std::unique_ptr<TicketMessage> message) {
  Life& life = context_->life();
  const std::uint64_t ticket = message->ticket;
  Branch* waiter = life.waiter_for(ticket);
  if (waiter == nullptr) return;
  waiter->arrived = std::move(message);
  life.wake(*waiter);
  if ((ticket & watch_ticket) != 0 && waiter != &life) {
    while ((waiter = life.waiter_for(ticket)) != nullptr) {
      waiter->arrived = std::make_unique<TicketMessage>(Kind::returned, nobody, address_, ticket);
      life.wake(*waiter);
    }
  }
  resume();
}

void AgentSlot::watch(std::unique_ptr<TicketMessage> watcher) {
  const Address from = watcher->from;
  const bool is_linked = (watcher->ticket & link_ticket) != 0;
  if (kind_of(*watcher) == Kind::link) {
    const std::uint64_t ticket = context_->new_ticket() | link_ticket;
    core_.send(std::make_unique<Question>(Kind::watch, address_, from, ticket, ""));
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

[[gnu::always_inline]] inline void AgentSlot::resume() {
  std::exception_ptr failure = run([] {});
  if (!context_->life().coroutine.has_begun()) [[unlikely]]
    handle_exit(std::move(failure));
}

// Starts the agent, or the pause before its restart, in a new context that inherits the previous one's unread messages.
// Returns the agent's exception, if any.
std::exception_ptr AgentSlot::begin(Duration pause) {
  // Tickets differ between incarnations, so that a late result can't end a wait of the next incarnation.
  const std::uint64_t first_ticket = (std::uint64_t(++incarnations_) << 32) % watch_ticket;
  std::unique_ptr<Context> previous =
      std::exchange(context_, std::make_unique<Context>(core_, *this, address_, first_ticket, spec.options));
  Life& life = context_->life();
  if (previous) life.unread = std::exchange(previous->life().unread, {});
  previous.reset();
  is_pausing_ = pause > Duration(0);
  std::exception_ptr failure_to_start;
  const std::exception_ptr failure =
      run([&failure_to_start, &life, pause, &context = *context_, &behaviour = *spec.behaviour] {
        try {
          const AgentHeapScope heap(life.heap);
          life.coroutine = pause > Duration(0) ? pause_before_restart(context, pause) : behaviour.begin(context);
        } catch (...) {
          failure_to_start = std::current_exception();
          return;
        }
        life.coroutine.begin();
      });
  return failure_to_start ? failure_to_start : failure;
}

// If the agent has ended, removes it or restarts it. This loops, because a restarted agent may fail immediately.
void AgentSlot::handle_exit(std::exception_ptr failure) {
  while (!context_->life().coroutine.has_begun()) {
    if (is_dismissed_ && is_cancellation(failure)) failure = nullptr;
    if (is_pausing_ && !is_dismissed_) {
      failure = begin();
      continue;
    }
    if (!failure) return leave(ExitReason::finished, nullptr);
    const std::optional<Duration> pause = report_restart(ExitReason::failed, failure);
    if (!pause) return leave(ExitReason::failed, failure);
    failure = begin(*pause);
  }
}

// Decides whether the agent is restarted. If so, reports the restart, dismisses the agent's children, and returns how
// long to pause first.
std::optional<Duration> AgentSlot::report_restart(ExitReason reason, const std::exception_ptr& failure) {
  if (spec.options.restarts == 0 || is_dismissed_) return std::nullopt;
  if (!restart_policy_) restart_policy_ = std::make_unique<RestartPolicy>();
  const std::optional<Duration> pause =
      restart_policy_->on_failure(spec.options, now_ns(), read_.load(std::memory_order_relaxed));
  if (!pause) return std::nullopt;
  const AgentExit exit = describe_exit(reason, failure, true);
  core_.tell(exit, spec.options);
  if (spec.options.reports_exit) notify_parent(spec.parent, exit);
  core_.dismiss_children(address_);
  return pause;
}

// Frees the slot. If the agent hung, abandon() has already released its context.
void AgentSlot::leave(ExitReason reason, const std::exception_ptr& failure) {
  struct Report {
    AgentExit exit;
    SpawnOptions options;
    Address parent;
  };
  std::unique_ptr<Report> report;  // A copy, because another thread may reuse `spec` after vacate().
  if (!spec.is_internal && (reason != ExitReason::finished || core_.plan().on_end || spec.options.reports_exit)) {
    report = std::make_unique<Report>(Report{describe_exit(reason, failure, false), spec.options, spec.parent});
    if (is_dismissed_) report->options.restarts = 0;  // The warning mustn't blame the restart limit.
  }
  // Most agents never use their memory quota, so avoid locking the quotas for them.
  const bool may_have_quota =
      !context_ || restart_policy_ || context_->life().has_remembered || context_->life().heap.has_used_quota();
  context_.reset();
  restart_policy_.reset();
  if (offers_) std::exchange(offers_, nullptr)->give_back(core_);
  Alarms::clear(*this);
  set_holding(false);
  const std::shared_ptr<Behaviour> behaviour = std::move(spec.behaviour);
  if (may_have_quota) core_.quotas().leave(address_);
  address_ = nobody;
  core_.vacate(*this);
  // These come after vacate(), so that others can reuse the slot and the record at once.
  if (report && report->options.reports_exit) notify_parent(report->parent, report->exit);
  is_dismissed_ = false;
  notify_watchers();
  if (report) core_.tell(report->exit, report->options);
}

AgentExit AgentSlot::describe_exit(ExitReason reason, const std::exception_ptr& failure, bool will_restart) const {
  return {address_, reason, reason == ExitReason::hung ? describe_hang(core_.plan()) : exception_message(failure),
          will_restart, spec.options.name};
}

void AgentSlot::notify_parent(Address parent, const AgentExit& exit) {
  if (parent == nobody) return;
  const ChildExit child_exit{exit.agent, exit.how, is_dismissed_, exit.restarts, exit.why, exit.name};
  core_.deliver(std::make_unique<TextMessage>(Kind::message, exit.agent, parent, 0, pack(child_exit)));
}

}  // namespace workloads::agents
