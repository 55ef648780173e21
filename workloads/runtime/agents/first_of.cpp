#include "workloads/runtime/agents/first_of.h"

#include <algorithm>

namespace workloads::agents::detail {

bool suspend_for_any(Context& self, std::coroutine_handle<> frame, std::span<const std::uint64_t> tickets,
                     Duration timeout, bool holds) {
  Life& life = self.life();
  const bool includes_receive = std::find(tickets.begin(), tickets.end(), any_message) != tickets.end();
  if (self.is_dismissed() || (includes_receive && life.unread.first != nullptr)) return false;
  life.suspend(frame, {tickets[0], timeout, holds, true, tickets.subspan(1)});
  return true;
}

std::size_t which_came(Context& self, std::span<const std::uint64_t> tickets, std::size_t earliest) {
  const Life& life = self.life();
  const auto index_of = [tickets](std::uint64_t ticket) {
    return std::size_t(std::find(tickets.begin(), tickets.end(), ticket) - tickets.begin());
  };
  if (const TicketMessage* arrived = life.running->arrived.get())
    return index_of(is_for_receive(kind_of(*arrived)) ? any_message : arrived->ticket);
  const std::size_t receive_index = index_of(any_message);
  if (receive_index < tickets.size() && (life.unread.first != nullptr || self.is_dismissed())) return receive_index;
  self.throw_if_dismissed();
  return earliest;
}

}  // namespace workloads::agents::detail
