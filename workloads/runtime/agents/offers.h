// An offer is a message that Context::send_when_room() couldn't deliver yet because the mailbox was full. Offers queue
// in the recipient's slot, which admits one whenever there is room, and then wakes its sender.
#pragma once

#include <atomic>
#include <deque>
#include <memory>

#include "workloads/runtime/agents/message.h"

namespace workloads::agents {

struct Offer : TextMessage {
  using TextMessage::TextMessage;
  // The recipient sets this flag to admit the message, and the sender sets it to withdraw the message. The first to set
  // it wins.
  std::shared_ptr<std::atomic<bool>> is_decided = std::make_shared<std::atomic<bool>>(false);
};

class OfferQueue {
 public:
  void add(std::unique_ptr<Offer> offer);
  // Returns the oldest offer that wasn't withdrawn, or null. Its sender can no longer withdraw it.
  std::unique_ptr<Offer> admit_next();
  // Wakes all senders, because the recipient has ended.
  void give_back(Core& core);

 private:
  std::deque<std::unique_ptr<Offer>> offers_;
  std::size_t prune_at_ = 64;
};

}  // namespace workloads::agents
