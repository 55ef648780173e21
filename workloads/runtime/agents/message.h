// The messages that agents exchange: bytes and a sender. A question that is destroyed without an answer is returned to
// its sender, so the sender doesn't have to wait until its deadline.
//
// A message is the same object from send() to receive(). Each of these structs extends the previous one:
//
//   swarm::MessageHeader   the sender, the recipient and the kind (scheduler/mailbox.h)
//   TicketMessage          the ticket of the wait that it ends
//   TextMessage            the text
//   Question               how long the sender waits for the answer
//
// The agent that receives a message gets a Message, which owns the TextMessage.
#pragma once

#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "workloads/runtime/agents/block_cache.h"
#include "workloads/runtime/agents/typed.h"
#include "workloads/runtime/scheduler/mailbox.h"

namespace workloads::agents {

// Identifies an agent for its whole lifetime, including restarts.
using Address = swarm::AgentId;
inline constexpr Address nobody = ~Address(0);

class Core;

enum class Kind : std::uint32_t {
  message,   // The sender doesn't wait for an answer.
  question,  // The sender waits for an answer.
  // receive() returns the two above; the runtime itself reads the others.
  watch,     // The sender waits for the recipient to end.
  link,      // Like watch, and the recipient also watches the sender.
  answer,    // The answer to a question, or another result that an agent waits for.
  returned,  // The question won't be answered.
  refused,   // The question was rejected, because the recipient's mailbox is full.
  dismissal,
  arrival,
  alarm,
  offer  // The sender waits until the mailbox has room for this message.
};
// Returns whether receive() returns messages of this kind.
constexpr bool is_for_receive(Kind kind) { return kind <= Kind::question; }

// The scheduler stores the kind as a plain number, because its other users define their own kinds.
inline Kind kind_of(const swarm::MessageHeader& message) { return Kind(message.kind); }
inline void set_kind(swarm::MessageHeader& message, Kind kind) { message.kind = std::uint32_t(kind); }

// This bit marks the ticket of a link. No agent waits for such a ticket; instead, the agent that gets it back is asked
// to end.
inline constexpr std::uint64_t link_ticket = std::uint64_t(1) << 63;
// This bit marks the ticket of Context::ended(). The rest is the watched address, so that several tasks of one agent
// can wait for the same agent to end.
inline constexpr std::uint64_t watch_ticket = std::uint64_t(1) << 62;

// A message that can resume an agent. The recipient deletes it.
struct TicketMessage : swarm::MessageHeader, detail::CacheAllocated {
  TicketMessage() = default;
  TicketMessage(Kind message_kind, Address sender, Address recipient, std::uint64_t number) : ticket(number) {
    from = sender;
    to = recipient;
    set_kind(*this, message_kind);
  }
  virtual ~TicketMessage() = default;
  std::uint64_t ticket = 0;
};

struct TextMessage : TicketMessage {
  TextMessage(Address sender, Address recipient) : TicketMessage(Kind::message, sender, recipient, 0) {}
  TextMessage(Kind message_kind, Address sender, Address recipient, std::uint64_t number, std::string text)
      : TicketMessage(message_kind, sender, recipient, number), body(std::move(text)) {}
  // Packs the value in place, because moving a short string right after writing it stalls the processor.
  template <Typed T>
  TextMessage(Address sender, Address recipient, const T& value)
      : TicketMessage(Kind::message, sender, recipient, 0), body(typed::tagged_bytes(value)) {}
  // Moves the text out of `*text`. This saves the runtime an extra move, which would copy the bytes of a short string.
  TextMessage(Kind message_kind, Address sender, Address recipient, std::uint64_t number, std::string* text)
      : TicketMessage(message_kind, sender, recipient, number), body(std::move(*text)) {}
  std::string body;
};

// A message whose sender waits for an answer.
struct Question : TextMessage {
  using TextMessage::TextMessage;
  std::uint64_t until_ns = ~std::uint64_t(0);  // The sender's deadline, on the clock of now_ns().
};

// The reason why a Message is empty. `late`: the deadline passed. `gone`: the recipient has ended, or dropped the
// question. `dismissed`: the waiting agent was asked to end. `refused`: the recipient's mailbox is full
// (SystemOptions::letters).
enum class Missing { nothing, late, gone, dismissed, refused };

// Thrown if an agent reads or answers an empty Message. what() explains why it's empty.
struct NoMessage : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Message {
 public:
  Message() = default;
  Message(Core& core, std::unique_ptr<TextMessage> received) : core_(&core), received_(std::move(received)) {}
  explicit Message(Missing missing) : missing_(missing) {}
  Message(Message&& other) noexcept
      : core_(other.core_), received_(std::move(other.received_)), missing_(other.missing_) {}
  Message& operator=(Message&& other) noexcept {
    Message old(std::move(*this));
    core_ = other.core_;
    received_ = std::move(other.received_);
    missing_ = other.missing_;
    return *this;
  }
  ~Message() {
    if (received_ && kind_of(*received_) == Kind::question) give_back();
  }

  // Returns false for an empty Message, on which body(), take() and from() throw NoMessage.
  explicit operator bool() const { return received_ != nullptr; }
  const std::string& body() const { return received().body; }
  // Returns the value that was sent, or nothing if the message has a different type (typed.h).
  template <Typed T>
  [[gnu::always_inline]] std::optional<T> as() const {
    return unpack<T>(received_ ? std::string_view(received_->body) : std::string_view());
  }
  // Moves the bytes out of the message.
  std::string take() { return std::move(received().body); }
  Address from() const { return received().from; }
  // Returns the reason why the message is empty.
  Missing missing() const { return missing_; }

 private:
  friend class Context;  // For Context::reply().
  void give_back();
  TextMessage& received() const {
    if (!received_) [[unlikely]]
      throw_no_message();
    return *received_;
  }
  [[noreturn]] void throw_no_message() const;

  Core* core_ = nullptr;
  std::unique_ptr<TextMessage> received_;
  Missing missing_ = Missing::nothing;
};

}  // namespace workloads::agents
