#include "workloads/runtime/agents/context.h"

#include "workloads/runtime/agents/agent_slot.h"
#include "workloads/runtime/agents/blocking_pool.h"
#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/agents/offers.h"
#include "workloads/runtime/latency.h"

namespace workloads::agents {
namespace {

// Sends a message, and returns false if the recipient's mailbox is full. Messages from an agent that was abandoned
// after a hang are silently dropped.
bool post(Life& life, std::unique_ptr<TicketMessage> message) {
  return life.is_lost.load(std::memory_order_relaxed) || life.core.send(std::move(message));
}

std::unique_ptr<TicketMessage> take_unread(Life& life) {
  std::unique_ptr<TicketMessage> message = life.unread.take();
  if (!life.is_lost.load(std::memory_order_relaxed)) life.seat.count_read(1);
  return message;
}

std::unique_ptr<TextMessage> as_text_message(std::unique_ptr<TicketMessage> message) {
  return std::unique_ptr<TextMessage>(static_cast<TextMessage*>(message.release()));
}

std::string describe_missing(Missing missing) {
  switch (missing) {
    case Missing::late:
      return "none arrived in time";
    case Missing::gone:
      return "the agent that was asked has ended, or dropped the question";
    case Missing::dismissed:
      return "this agent was asked to end";
    case Missing::refused:
      return "the agent that was asked has too many unread messages";
    case Missing::nothing:
      break;
  }
  return "it was moved away, or never received";
}

}  // namespace

void Message::give_back() { core_->give_back(std::move(received_)); }

void Message::throw_no_message() const {
  throw NoMessage("there is no message, because " + describe_missing(missing_) +
                  "; test it with `if (message)` before you use it");
}

std::unique_ptr<TicketMessage> Wait::await_resume() const { return std::move(self.life().running->arrived); }

bool Interruptible::await_ready() const noexcept { return self.is_dismissed(); }

std::unique_ptr<TicketMessage> CancellableWait::await_resume() const {
  std::unique_ptr<TicketMessage> result = Wait::await_resume();
  // A wait that ends before its deadline was cancelled, even if another task has called stay() since.
  if (!result && (self.is_dismissed() || self.life().running->until_ns > now_ns())) throw Cancelled();
  return result;
}

// A cancelled task takes no message, because nobody would use the task's result.
Message NextMessage::take_unread_or_none() const {
  Life& life = self.life();
  const Cancellation cancellation = life.cancellation(*life.running);
  if (cancellation == Cancellation::task) throw Cancelled();
  if (life.unread.first != nullptr) return {life.core, as_text_message(take_unread(life))};
  return Message(cancellation == Cancellation::dismissal ? Missing::dismissed : Missing::late);
}

void Answer::await_suspend(std::coroutine_handle<> frame) {
  Interruptible::await_suspend(frame);
  begin();
}

// Tasks that watch the same agent share a ticket, so one task's deadline mustn't end the watch for the others.
void Answer::begin() {
  Life& life = self.life();
  if (kind_of(*question) != Kind::watch || life.running == &life) question->until_ns = life.running->until_ns;
  post(life, std::move(question));
}

Message Answer::await_resume() const {
  std::unique_ptr<TicketMessage> answer = CancellableWait::await_resume();
  if (!answer) return Message(Missing::late);
  if (kind_of(*answer) == Kind::returned) return Message(Missing::gone);
  if (kind_of(*answer) == Kind::refused) return Message(Missing::refused);
  return {self.core(), as_text_message(std::move(answer))};
}

// A local agent only ends in response to messages, but a remote one can end at any time, so run() must wait for it.
bool ExitWait::keeps_system_running() const {
  return within != forever || swarm::Coordinator::place_of(question->to) >= self.core().places();
}

void ExitWait::await_suspend(std::coroutine_handle<> frame) {
  suspend(frame, keeps_system_running(), true);
  begin();
}

Context::Context(Core& core, AgentSlot& slot, Address address, std::uint64_t first_ticket, const SpawnOptions& options)
    : life_(core, core.quotas(), slot, address, first_ticket, options) {}

// The coroutine is destroyed first, because the messages that it holds may be returned to their senders.
Context::~Context() {
  life_.coroutine = Agent();
  while (life_.unread.first != nullptr) core().give_back(take_unread(life_));
}

SendResult Context::send(Address to, std::string body) {
  return send(std::make_unique<TextMessage>(Kind::message, address(), to, 0, &body));
}

SendResult Context::send(std::unique_ptr<TextMessage> message) {
  if (!post(life_, std::move(message))) throw MailboxFull();
  return {};
}

SendResult Context::reply(Message& message, std::string body) {
  TextMessage& request = message.received();
  const bool is_question = kind_of(request) == Kind::question;
  set_kind(request, Kind::message);  // Marks the question as answered.
  if (!post(life_, std::make_unique<TextMessage>(is_question ? Kind::answer : Kind::message, address(), request.from,
                                                 request.ticket, &body)))
    throw MailboxFull();
  return {};
}

Answer Context::ask(Address to, std::string body, Duration timeout) {
  const std::uint64_t ticket = new_ticket();
  return {*this, ticket, timeout, std::make_unique<Question>(Kind::question, address(), to, ticket, &body)};
}

ExitWait Context::ended(Address agent, Duration timeout) {
  const std::uint64_t ticket = watch_ticket | agent;
  return {*this, ticket, timeout, std::make_unique<Question>(Kind::watch, address(), agent, ticket, "")};
}

// Implements send_when_room().
Task<> Context::offer(Address to, std::string body, Duration timeout) {
  throw_if_dismissed();
  if (life_.is_lost.load(std::memory_order_relaxed)) throw std::runtime_error("this agent was given up");
  if (core().has_room(to)) {
    core().deliver(std::make_unique<TextMessage>(Kind::message, address(), to, 0, std::move(body)));
    co_return;
  }
  const std::uint64_t ticket = new_ticket();
  auto message = std::make_unique<Offer>(Kind::offer, address(), to, ticket, std::move(body));
  const std::shared_ptr<std::atomic<bool>> is_decided = message->is_decided;
  core().deliver(std::move(message));
  const std::unique_ptr<TicketMessage> outcome = co_await Interruptible(*this, ticket, timeout);
  if (outcome || is_decided->exchange(true)) co_return;
  throw_if_dismissed();
  throw MailboxFull();
}

void Context::dismiss(Address agent) {
  post(life_, std::make_unique<TicketMessage>(Kind::dismissal, nobody, agent, 0));
}

std::uint64_t Context::restarts() const {
  return life_.is_lost.load(std::memory_order_relaxed) ? 0 : life_.seat.restarts();
}

void Context::link(Address other) {
  post(life_, std::make_unique<Question>(Kind::link, address(), other, new_ticket() | link_ticket, ""));
}

Address Context::begin(const SpawnOptions& options, std::shared_ptr<Behaviour> behaviour) {
  if (life_.is_lost.load(std::memory_order_relaxed)) throw std::runtime_error("this agent was given up");
  return core().spawn(options, std::move(behaviour), core().home_here(), address());
}

bool Context::remember(std::uint64_t key, const std::string& value) {
  life_.has_remembered = true;
  // An abandoned agent must not overwrite the values of its restarted successor.
  return !life_.is_lost.load(std::memory_order_relaxed) && core().quotas().remember(address(), key, value);
}

std::optional<std::string> Context::recall(std::uint64_t key) { return core().quotas().recall(address(), key); }

void Context::forget(std::uint64_t key) {
  if (!life_.is_lost.load(std::memory_order_relaxed)) core().quotas().forget(address(), key);
}

// Runs `call` on the pool for blocking calls, and waits for it to finish.
Task<> Context::join_elsewhere(std::function<void(const std::stop_token&)> call, OnCancel on_cancel) {
  throw_if_dismissed();
  if (life_.is_lost.load(std::memory_order_relaxed)) throw std::runtime_error("this agent was given up");
  const std::uint64_t ticket = new_ticket();
  const std::shared_ptr<BlockingPool> pool = core().service<BlockingPool>();
  std::stop_source stop;
  pool->run([call = std::move(call), token = stop.get_token()] { call(token); }, address(), ticket);
  const std::unique_ptr<TicketMessage> completion = co_await Interruptible(*this, ticket, forever);
  if (!completion) {
    const bool has_started = !pool->withdraw(address(), ticket);
    stop.request_stop();
    if (has_started && on_cancel == OnCancel::wait) co_await Wait(*this, ticket, forever);
    throw Cancelled();
  }
  const std::exception_ptr& failure = static_cast<BlockingPool::Done&>(*completion).failure;
  if (failure) std::rethrow_exception(failure);
}

}  // namespace workloads::agents
