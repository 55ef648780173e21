#include "workloads/runtime/agents/offers.h"

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {

void OfferQueue::add(std::unique_ptr<Offer> offer) {
  offers_.push_back(std::move(offer));
  if (offers_.size() < prune_at_) return;
  // Senders that keep timing out at a stuck recipient would otherwise exhaust memory.
  std::erase_if(offers_, [](const std::unique_ptr<Offer>& each) { return each->is_decided->load(); });
  prune_at_ = 2 * offers_.size() + 64;
}

std::unique_ptr<Offer> OfferQueue::admit_next() {
  while (!offers_.empty()) {
    std::unique_ptr<Offer> offer = std::move(offers_.front());
    offers_.pop_front();
    if (!offer->is_decided->exchange(true)) return offer;
  }
  return nullptr;
}

void OfferQueue::give_back(Core& core) {
  for (std::unique_ptr<Offer>& offer : offers_) core.give_back(std::move(offer));
  offers_.clear();
}

}  // namespace workloads::agents
