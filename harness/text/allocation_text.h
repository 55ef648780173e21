// Stores a clear change in allocations as a finding, and shows it next to the benchmark's time.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// The allocations of one operation in both versions.
struct AllocationChange {
  std::optional<double> base_calls = {}, head_calls = {};  // the JVM only counts bytes
  double base_bytes = 0, head_bytes = 0;
  std::string function = {};  // the function that allocates more, if known
};

Finding allocation_finding(const Series& series, const AllocationChange& change);
bool is_allocation_finding(const Finding& finding);

// Returns the allocation change for a row, if the row is the benchmark's time or the verdict on its allocations.
std::optional<AllocationChange> allocation_change_of(const Verdict& verdict, std::span<const Finding> findings);

// Returns a text such as "12 → 1,036 (96 B → 8.094 KiB), more in parse". Without `utf8`, the arrow is "->".
std::string allocation_text(const AllocationChange& change, bool utf8);

// Puts "allocations 12 → 1,036 ..." at the start of the notes, for the terminal. Each benchmark gets this note only
// once.
std::vector<Verdict> with_allocation_notes(std::vector<Verdict> verdicts, std::span<const Finding> findings);

// Returns the value of the key "allocations" for a row: an object, or null.
nlohmann::json allocations_json(const Verdict& verdict, std::span<const Finding> findings);

}  // namespace harness
