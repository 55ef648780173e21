#include "workloads/runtime/agents/first_of.h"

#include <algorithm>

namespace workloads::agents::detail {

bool suspend_for_any(Context& self, std::coroutine_handle<> frame, std::span<const std::uint64_t> tickets,
                     Duration timeout, bool holds) {
  Life& life = self.life();
  const bool receives = std::find(tickets.begin(), tickets.end(), any_message) != tickets.end();
  if (receives && (life.unread.first != nullptr || life.is_dismissed)) return false;
  Wait(self, tickets[0], timeout).suspend(frame, holds);
  life.more_tickets = tickets.subspan(1);
  return true;
}

std::size_t which_came(Context& self, std::span<const std::uint64_t> tickets, std::size_t earliest) {
  const Life& life = self.life();
  const auto index_of = [tickets](std::uint64_t ticket) {
    return std::size_t(std::find(tickets.begin(), tickets.end(), ticket) - tickets.begin());
  };
  const std::size_t receive_index = index_of(any_message);
  if (receive_index < tickets.size()) {
    const bool is_message = life.arrived && is_for_receive(kind_of(*life.arrived));
    if (life.unread.first != nullptr || is_message || (!life.arrived && life.is_dismissed)) return receive_index;
  }
  return life.arrived ? index_of(life.arrived->ticket) : earliest;
}

}  // namespace workloads::agents::detail
