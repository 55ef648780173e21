// Measures the consensus that programs use, with its signatures: a new group agrees on one value from each member, or a
// running group on a single value. All members run on one thread. No message is lost, so no timer fires.
#include "workloads/runtime/agreement/council.h"

#include <algorithm>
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

// Delivers messages until there are none, and returns the total length of all members' logs.
std::uint64_t settle(std::deque<Council>& councils) {
  for (bool has_messages = true; has_messages;) {
    has_messages = false;
    for (Council& sender : councils) {
      sender.take_records();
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

std::unique_ptr<Work> value_from_each(unsigned members, const std::string& value) {
  return op([value, memberships = memberships_of(members)] {
           std::deque<Council> councils(memberships.begin(), memberships.end());
           for (Council& council : councils) council.want(value, 0);
           return settle(councils);
         })
      .items(members)
      .expect([members](std::uint64_t entries) -> std::string {
        return entries == std::uint64_t(members) * members ? "" : "some members lack a value";
      });
}

// The members take turns at submitting the value, so its submitter is seldom the one that proposes it.
std::unique_ptr<Work> one_value(const Params& params) {
  const std::vector<Membership> memberships = memberships_of(unsigned(params["members"]));
  const auto councils = std::make_shared<std::deque<Council>>(memberships.begin(), memberships.end());
  const auto values = std::make_shared<std::uint64_t>();
  const auto members_with_all = [=] { return double(std::ranges::count(*councils, *values, &Council::size)); };
  return op([=] {
           councils->at(++*values * 3 % councils->size()).want("a value", 0);
           settle(*councils);
         })
      .metric("decided", members_with_all)
      .expect([=]() -> std::string {
        return members_with_all() == double(councils->size()) ? "" : "some members lack a value";
      });
}

BENCH({.name = "scalability/signed_consensus", .params = grid("members", {4, 20}), .make = [](const Params& params) {
         return value_from_each(unsigned(params["members"]), "a value");
       }});
BENCH({.name = "scalability/signed_large_values", .params = grid("members", {10}), .make = [](const Params& params) {
         return value_from_each(unsigned(params["members"]), std::string(100'000, 'x'));
       }});
// A group's log grows with each operation, which isn't a leak.
BENCH({.name = "scalability/signed_decision",
       .params = grid("members", {4, 10, 20, 50}),
       .metrics = {{.name = "decided", .unit = "1", .better = Better::more}},
       .make = one_value});

}  // namespace
