#include "workloads/runtime/remote/directory.h"

#include <stdexcept>

#include "workloads/runtime/scheduler/coordinator.h"

namespace workloads::agents {
namespace {

using swarm::Coordinator;
constexpr std::size_t min_name_slots = 1024;

}  // namespace

// The last slot index isn't used, because it belongs to the address `nobody`.
Directory::Directory(std::size_t first_place) : first_sender_(first_place), first_name_(first_place + senders_max) {
  if (first_name_ + min_name_slots >= Coordinator::most_agents)
    throw std::length_error("SystemOptions::agents leaves no addresses for agents of other processes; at most " +
                            std::to_string(Coordinator::most_agents - senders_max - min_name_slots - 2) + " do");
}

Address Directory::named(std::string_view subject) {
  const std::lock_guard lock(mutex_);
  if (const auto existing = known_names_.find(subject); existing != known_names_.end()) return existing->second;
  if (first_name_ + names_.size() + 1 >= Coordinator::most_agents)
    throw std::length_error("there are too many names of agents of other processes");
  const Address address = Address(first_name_ + names_.size());
  names_.push_back({std::string(subject), address});
  known_names_.emplace(subject, address);
  return address;
}

Address Directory::sender(std::string_view subject) {
  const std::lock_guard lock(mutex_);
  if (const auto existing = known_senders_.find(subject); existing != known_senders_.end()) return existing->second;
  if (senders_.size() < senders_max) {
    const Address address = Address(first_sender_ + senders_.size());
    senders_.push_back({std::string(subject), address});
    known_senders_.emplace(subject, address);
    return address;
  }
  Entry& entry = senders_[oldest_];
  oldest_ = (oldest_ + 1) % senders_max;
  known_senders_.erase(entry.subject);
  // Increments the generation bits, so that the new sender doesn't get the evicted one's address.
  entry.address += Coordinator::most_agents;
  entry.subject = subject;
  known_senders_.emplace(subject, entry.address);
  return entry.address;
}

std::string Directory::subject_of(Address address) const {
  const std::lock_guard lock(mutex_);
  const std::size_t slot = Coordinator::place_of(address);
  const bool is_name = slot >= first_name_;
  const std::vector<Entry>& entries = is_name ? names_ : senders_;
  const std::size_t index = slot - (is_name ? first_name_ : first_sender_);
  return index < entries.size() && entries[index].address == address ? entries[index].subject : "";
}

}  // namespace workloads::agents
