// Builds the flame graph of a profile, a gate or a history. Its boxes divide one time, such as the change in the table.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/text/cause_finding.h"
#include "harness/text/row_values.h"

namespace page {

struct FlameStack {
  std::vector<std::string> boxes;  // as flame_boxes() names them
  double share;  // a fraction of the whole graph; negative if the stack changed in the other direction
};

// Returns null without a positive `total_s`. Each time is written after `sign`. The box that's called `culprit` stands
// out.
nlohmann::json flame_graph(const std::vector<FlameStack>& stacks, double total_s, const std::string& sign,
                           const std::string& culprit = "");

// Returns null if the cause has no stack that takes longer. `times` are the two times that the page shows.
nlohmann::json extra_time_graph(const harness::Cause& cause, const harness::RowValues& times);

}  // namespace page
