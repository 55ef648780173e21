// Scales the new version's values to the old amount of work if each operation now handles more or less data
// (see gate::Work), and reports that as a finding.
#pragma once

#include <vector>

#include "harness/gate/work_per_operation.h"
#include "harness/model/model.h"

namespace harness {

// Returns one finding for each change in the amount of work.
std::vector<Finding> findings_of(const gate::ChangedWork& changed);

std::vector<Finding> normalise_to_base_work(const gate::Work& base, std::vector<Launch>& head);
// This overload takes the launches of both sides in one list.
std::vector<Finding> normalise_to_base_work(std::vector<Launch>& launches);

}  // namespace harness
