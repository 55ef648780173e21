// Four agents agree on values. With several processes, each would create one Group with its own secret key, and reach
// the others through Remote::address_of().
#include "workloads/runtime/agreement/group.h"

#include <iostream>

using namespace workloads::agents;
using namespace workloads::agreement;
using namespace std::chrono_literals;

int main() {
  System system;
  std::vector<Membership> members(4);
  for (unsigned i = 0; i < 4; ++i) {
    const auto keys = workloads::daa::crypto::keys_from({std::uint8_t(i + 1)});  // use random seeds in real code
    for (Membership& member : members) member.keys.push_back(keys.open);
    members[i].name = "example";
    members[i].own = i;
    members[i].secret = keys.secret;
  }
  std::vector<Group> groups;
  std::vector<Address> addresses;
  for (const Membership& member : members) {
    groups.emplace_back(system, member);
    addresses.push_back(groups.back().address());
  }
  for (const Group& group : groups) group.meet(addresses);

  system.spawn([&](Context& self) -> Agent {
    const std::uint64_t index = co_await groups[0].propose(self, "blue", 5s);
    const std::string value = co_await groups[3].read(self, index, 5s);
    std::cout << "value " << index << " is " << value << '\n';
  });
  system.run();
}
