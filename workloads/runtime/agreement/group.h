// Lets agents agree on values, in one process or across several. The members of a group exchange messages, and their
// addresses may be local or remote (remote/remote.h).
//
//   Group group(system, membership);                                  // in each process, with its own keys
//   remote.share("group-" + std::to_string(own), group.address());
//   group.meet({remote.address_of("group-0"), remote.address_of("group-1"), ...});
//
//   const std::uint64_t index = co_await group.propose(self, "value", 5s);   // decided, and visible to all members
//   const std::string value = co_await group.read(self, index, 5s);
//
// Members needn't trust each other: fewer than a third of them may behave arbitrarily. They need no common clock.
#pragma once

#include <stdexcept>

#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/agreement/council.h"

namespace workloads::agreement {

// Thrown on a timeout, which may mean that a third or more of the members are offline. The value may still be decided
// later.
struct Undecided : std::runtime_error {
  Undecided()
      : std::runtime_error("the group has not decided in time; see whether more than two thirds of its members run") {}
};

// A handle to one member of a group. Copies refer to the same member.
class Group {
 public:
  // Spawns an agent that takes part in the group. With a file, the member keeps its decisions and votes across
  // restarts. Without one, it must not restart while the group runs, because it could vote twice. Throws
  // std::system_error if the file can't be used, std::runtime_error if it's damaged, and std::invalid_argument if the
  // membership is invalid.
  Group(agents::System& system, const Membership& membership, const std::string& file = "");

  // Returns the address at which the other members reach this one.
  agents::Address address() const;
  // Starts the member. Call it once, with all addresses, including its own, in the order of Membership::keys.
  void meet(std::vector<agents::Address> members) const;

  // Proposes a string, or a value of your own type (agents/typed.h), and returns its zero-based index in the log once
  // it's decided. Throws Undecided on a timeout, and std::invalid_argument if the value is larger than value_bytes_max.
  agents::Task<std::uint64_t> propose(agents::Context& self, std::string value,
                                      agents::Duration timeout = agents::forever) const;
  template <class T>
  agents::Task<std::uint64_t> propose(agents::Context& self, T&& value, agents::Duration timeout = agents::forever)
      const requires agents::Typed<std::decay_t<T>> {
    return propose(self, agents::pack(std::forward<T>(value)), timeout);
  }
  // Returns the value at `index` as soon as it's decided. Throws Undecided on a timeout.
  agents::Task<std::string> read(agents::Context& self, std::uint64_t index,
                                 agents::Duration timeout = agents::forever) const;
  // Returns the value as your own type, or nullopt if it has a different type.
  template <agents::Typed T>
  agents::Task<std::optional<T>> read(agents::Context& self, std::uint64_t index,
                                      agents::Duration timeout = agents::forever) const {
    const std::string value = co_await read(self, index, timeout);
    co_return agents::unpack<T>(value);
  }

 private:
  struct Member;
  static agents::Agent take_part(agents::Context& self, std::shared_ptr<Member> member);
  std::shared_ptr<Member> member_;
};

}  // namespace workloads::agreement
