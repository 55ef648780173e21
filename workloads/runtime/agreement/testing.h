// Creates group memberships for tests and studies. The keys are predictable, which is harmless because the test
// controls every process.
#pragma once

#include <cstdint>
#include <vector>

#include "workloads/runtime/agreement/council.h"

namespace workloads::agreement {

inline std::vector<Membership> members_of(unsigned count) {
  std::vector<Membership> all(count);
  for (unsigned i = 0; i < count; ++i) {
    const auto keys = daa::crypto::keys_from({std::uint8_t(i + 1)});
    for (Membership& member : all) member.keys.push_back(keys.open);
    all[i].name = "test";
    all[i].own = i;
    all[i].secret = keys.secret;
  }
  return all;
}

}  // namespace workloads::agreement
