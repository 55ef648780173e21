// What agents send each other: bytes, and who sent them. A message that asks for an answer and is destroyed without one
// goes back, so whoever asked need not wait until its deadline.
//
// From send() to receive() it stays one object. Each of these structs adds something to the one before:
//
//   swarm::MessageHeader   who sent it, to whom, and its kind (scheduler/mailbox.h)
//   TicketMessage          the ticket of whoever waits for it
//   TextMessage            the text
//   Question               how long the sender waits for the answer
//
// The agent that receives it gets a Message, which owns the TextMessage.
#pragma once

#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "workloads/runtime/agents/typed.h"
#include "workloads/runtime/scheduler/mailbox.h"

namespace workloads::agents {

// Of an agent, as long as it lives, restarts included.
using Address = swarm::AgentId;
inline constexpr Address nobody = ~Address(0);

class Core;

enum class Kind : std::uint32_t {
  message,   // nobody waits for an answer
  question,  // somebody does
  // receive() returns the two above; the runtime itself reads the others.
  watch,     // somebody waits for the end of the agent
  link,      // the same, and wants to be watched as well
  answer,    // to a question, or another result that an agent waits for
  returned,  // there is no answer
  refused,   // the one who was asked has too many unread messages
  dismissal,
  arrival,
  alarm,
  letter = message  // its name in earlier versions
};
constexpr bool is_for_receive(Kind kind) { return kind <= Kind::question; }

// The scheduler has a number for the kind, because others who use it have kinds of their own.
inline Kind kind_of(const swarm::MessageHeader& message) { return Kind(message.kind); }
inline void set_kind(swarm::MessageHeader& message, Kind kind) { message.kind = std::uint32_t(kind); }

// In the ticket of who is linked: it is asked to end then, and is not waiting.
inline constexpr std::uint64_t link_ticket = std::uint64_t(1) << 63;

// What an agent can be resumed with. The one who receives it deletes it.
struct TicketMessage : swarm::MessageHeader {
  TicketMessage() = default;
  TicketMessage(Kind what, Address sender, Address addressee, std::uint64_t number) : ticket(number) {
    from = sender;
    to = addressee;
    set_kind(*this, what);
  }
  virtual ~TicketMessage() = default;
  std::uint64_t ticket = 0;
};

struct TextMessage : TicketMessage {
  TextMessage(Kind what, Address sender, Address addressee, std::uint64_t number, std::string text)
      : TicketMessage(what, sender, addressee, number), body(std::move(text)) {}
  std::string body;
};

// One that an agent waits for an answer to.
struct Question : TextMessage {
  using TextMessage::TextMessage;
  std::uint64_t until_ns = ~std::uint64_t(0);  // for so long, by the clock that now_ns() reads
};

// Why there is no message: the deadline has passed; the agent that was asked has gone, or dropped the question; the
// agent that waits is asked to end; the agent that was asked has as many unread messages as it may (Plan::letters).
enum class Missing { nothing, late, gone, dismissed, refused };

// An agent tried to read or answer an empty Message. The text says why it's empty.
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

  // Whether there is one. If there isn't, body(), take() and from() throw NoMessage.
  explicit operator bool() const { return received_ != nullptr; }
  const std::string& body() const { return received().body; }
  // The value that was sent, or nothing if the message is no such value (typed.h).
  template <Typed T>
  std::optional<T> as() const {
    return received_ ? unpack<T>(received_->body) : std::nullopt;
  }
  // Takes the bytes out of the message.
  std::string take() { return std::move(received().body); }
  Address from() const { return received().from; }
  // Why there is none.
  Missing missing() const { return missing_; }

 private:
  friend class Context;  // answers it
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

// Their names in earlier versions.
using Parcel = TicketMessage;
using Envelope = TextMessage;
using Letter = Message;

}  // namespace workloads::agents
