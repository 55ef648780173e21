#include "workloads/runtime/prompts/cache.h"

namespace workloads::prompts {

std::size_t Cache::remembered(std::span<const Block> prompt) const {
  std::size_t count = 0;
  while (count < prompt.size() && places_.contains(prompt[count])) ++count;
  return count;
}

void Cache::keep(std::span<const Block> prompt) {
  // Iterates backwards, so that the start is evicted last: the rest of a prompt is useless without it.
  for (std::size_t i = prompt.size(); i-- > 0;) {
    if (const auto known = places_.find(prompt[i]); known != places_.end()) {
      newest_first_.splice(newest_first_.begin(), newest_first_, known->second);
    } else {
      newest_first_.push_front(prompt[i]);
      places_.emplace(prompt[i], newest_first_.begin());
    }
  }
  while (places_.size() > capacity_) {
    places_.erase(newest_first_.back());
    newest_first_.pop_back();
  }
}

void Cache::clear() {
  places_.clear();
  newest_first_.clear();
}

}  // namespace workloads::prompts
