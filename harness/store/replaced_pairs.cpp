#include "harness/store/replaced_pairs.h"

#include <map>
#include <string>
#include <tuple>

namespace harness {

std::vector<Launch> with_replaced_set_aside(std::vector<Launch> launches) {
  struct Earlier {
    std::vector<Launch*> counted;
    bool has_long_run = false;
  };
  std::map<std::tuple<std::string, std::string, std::string, bool>, Earlier> by_benchmark;
  for (Launch& launch : launches) {
    if (launch.side == Side::solo || launch.mode != Mode::time || launch.benchmarks.size() != 1) continue;
    Earlier& earlier = by_benchmark[{launch.lane, launch.impl, launch.benchmarks[0], launch.side == Side::head}];
    earlier.has_long_run |= launch.aside == Aside::apart;
    if (!launch.failure.empty()) continue;
    if (launch.round == 0 && earlier.has_long_run) {
      for (Launch* replaced : earlier.counted) set_aside(*replaced, Aside::apart, "replaced by long runs");
      earlier.counted.clear();
    }
    earlier.counted.push_back(&launch);
  }
  return launches;
}

}  // namespace harness
