// Maps the addresses of remote agents to their NATS subjects. These addresses use slot indexes that no local agent has
// (Core::places), so the rest of the runtime needs no special case for them.
#pragma once

#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "workloads/runtime/agents/message.h"

namespace workloads::agents {

class Directory {
 public:
  // Only this many senders are remembered; the oldest are evicted.
  static constexpr std::size_t senders_max = 65536;

  // Throws std::length_error if `first_place` leaves too few addresses.
  explicit Directory(std::size_t first_place);

  // Both functions return the address for a subject. Addresses from named() are never evicted.
  Address named(std::string_view subject);
  Address sender(std::string_view subject);
  // Returns "" if the address is unknown, or was evicted.
  std::string subject_of(Address address) const;

 private:
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  struct Entry {
    std::string subject;
    Address address = nobody;
  };
  const std::size_t first_sender_, first_name_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::vector<Entry> senders_, names_;
  std::size_t oldest_ = 0;
  std::unordered_map<std::string, Address, Hash, std::equal_to<>> known_senders_, known_names_;
};

}  // namespace workloads::agents
