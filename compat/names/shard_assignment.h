// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/shard_assignment.h"

namespace harness {

inline std::vector<Task> leave_to_others(std::vector<Task>& tasks, const Shard& shard, Store& store,
                                         const Build& head) {
  return remove_other_shards(tasks, shard, store, head);
}

}  // namespace harness
