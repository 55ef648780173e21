#include "workloads/scalability/round.h"

#include <cstring>
#include <vector>

#include "kernels/isa/check.h"
#include "workloads/runtime/agents/system.h"

namespace workloads::swarm {
namespace {

using agents::Context;

std::string encode_sum(std::uint64_t value) { return {reinterpret_cast<const char*>(&value), sizeof value}; }
std::uint64_t decode_sum(const agents::Message& message) {
  std::uint64_t value = 0;
  std::memcpy(&value, message.body().data(), sizeof value);
  return value;
}

struct Member {
  agents::Address address = agents::nobody;
  std::uint64_t sum = 0, sent = 0;
  bool has_total = false;
};

}  // namespace

struct Rounds::Parts {
  Parts(std::size_t count, int workers, Topology topology)
      : members(count), system({.workers = workers, .agents = count, .caller_works = true}) {
    for (std::size_t i = 0; i < count; ++i) {
      members[i].address = system.spawn([this, i, topology](Context& self) {
        return topology == Topology::mesh ? sum_over_mesh(self, members[i]) : sum_over_tree(self, i);
      });
    }
  }

  agents::Agent sum_over_mesh(Context& self, Member& this_member) {
    std::uint64_t sum = 0;
    std::size_t received = 0;
    while (agents::Message value = co_await self.receive()) {
      sum += decode_sum(value);
      // The agent's own value comes from run(). With several workers, other agents' values may arrive before it.
      if (value.from() == agents::nobody) {
        for (const Member& to : members) {
          if (&to != &this_member) send_value(self, this_member, to, decode_sum(value));
        }
      }
      if (++received < members.size()) continue;
      store_total(this_member, sum);
      sum = received = 0;
    }
  }
  // Partial sums go up the tree, and the total comes back down.
  agents::Agent sum_over_tree(Context& self, std::size_t number) {
    Member& this_member = members[number];
    const TreePosition position(number, members.size());
    while (agents::Message value = co_await self.receive()) {
      std::uint64_t sum = decode_sum(value);
      for (std::size_t received = 0; received < position.children; ++received)
        sum += decode_sum(co_await self.receive());
      if (number > 0) {
        send_value(self, this_member, members[position.parent], sum);
        sum = decode_sum(co_await self.receive());
      }
      for (std::size_t child = 0; child < position.children; ++child)
        send_value(self, this_member, members[position.first_child + child], sum);
      store_total(this_member, sum);
    }
  }
  static void send_value(Context& self, Member& from, const Member& to, std::uint64_t value) {
    self.send(to.address, encode_sum(value));
    ++from.sent;
  }
  static void store_total(Member& member, std::uint64_t sum) {
    member.sum = sum;
    member.has_total = true;
  }

  std::vector<Member> members;
  agents::System system;  // declared last, because its agents use the other members
};

Rounds::Rounds(std::size_t agents, int workers, Topology topology) {
  KERNEL_CHECK(agents > 0, "Rounds: no agents");
  parts_ = std::make_unique<Parts>(agents, workers, topology);
}
Rounds::~Rounds() = default;

Rounds::Outcome Rounds::run(std::span<const std::uint64_t> values) {
  Parts& p = *parts_;
  KERNEL_CHECK(values.size() == p.members.size(), "Rounds: want one value for each agent");
  for (std::size_t i = 0; i < values.size(); ++i) {
    p.members[i].sent = 0;
    p.members[i].has_total = false;
    p.system.send(p.members[i].address, encode_sum(values[i]));
  }
  p.system.run();
  Outcome outcome;
  outcome.sum = p.members.front().sum;
  for (const Member& member : p.members) {
    outcome.informed += member.has_total && member.sum == outcome.sum;
    outcome.messages += member.sent;
  }
  return outcome;
}

}  // namespace workloads::swarm
