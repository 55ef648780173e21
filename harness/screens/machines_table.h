// Shows the same changes as measured on each kind of machine: a row for each benchmark, a column for each kind.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>

#include "harness/runs/across_machines.h"

namespace screens {

// The machines have long names, so they're listed in a legend above the table.
std::string machines_as_text(std::span<const harness::ResultsByMachine> rows);
// Returns an array with one object per row.
nlohmann::json machines_as_json(std::span<const harness::ResultsByMachine> rows);

}  // namespace screens
