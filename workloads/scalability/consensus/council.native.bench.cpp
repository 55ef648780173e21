// Measures the consensus that programs use, with its signatures: a new group agrees on one value from each member. No
// message is lost, so no timer fires.
#include "workloads/runtime/agreement/council.h"

#include <memory>

#include "harness/bench/bench.h"

namespace {

using namespace bench;
using workloads::agreement::Council;
using workloads::agreement::Membership;

std::vector<Membership> memberships_of(unsigned members) {
  std::vector<Membership> memberships(members);
  for (unsigned own = 0; own < members; ++own) {
    const auto keys = workloads::daa::crypto::keys_from({std::uint8_t(own + 1)});
    memberships[own].own = own;
    memberships[own].secret = keys.secret;
    for (Membership& membership : memberships) membership.keys.push_back(keys.open);
  }
  return memberships;
}

// Returns the total length of all members' logs.
std::uint64_t agree(const std::vector<Membership>& memberships) {
  std::deque<Council> councils(memberships.begin(), memberships.end());
  for (Council& council : councils) council.want("a value", 0);
  for (bool has_messages = true; has_messages;) {
    has_messages = false;
    for (Council& sender : councils) {
      for (const Council::Outgoing& message : sender.take_letters()) {
        councils[message.to].receive(message.letter, 0);
        has_messages = true;
      }
    }
  }
  std::uint64_t entries = 0;
  for (const Council& council : councils) entries += council.size();
  return entries;
}

BENCH({.name = "scalability/signed_consensus",
       .params = grid("members", {4, 20}),
       .make = [](const Params& params) -> std::unique_ptr<Work> {
         const auto members = unsigned(params["members"]);
         return op([memberships = memberships_of(members)] { return agree(memberships); })
             .items(members)
             .expect([members](std::uint64_t entries) -> std::string {
               return entries == std::uint64_t(members) * members ? "" : "some members lack a value";
             });
       }});

}  // namespace
