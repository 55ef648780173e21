// Decides which benchmarks this machine measures, if several machines share the work.
#pragma once

#include <string>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/store/store.h"

namespace harness {

// One of the parts into which a plan is divided. Numbers start at 1.
struct Shard {
  std::size_t number = 1, of = 1;
};

// Parses text such as "2/5". Throws Error(usage).
Shard parse_shard(const std::string& text);

// Removes the tasks of other shards, and returns them. They're dealt out in the order of their names, because machines
// may know different durations.
std::vector<Task> remove_other_shards(std::vector<Task>& tasks, const Shard& shard);

}  // namespace harness
