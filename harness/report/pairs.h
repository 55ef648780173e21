// Finds the pairs of launches behind a verdict: those of the comparison itself, or those that confirmed a change.
#pragma once

#include <array>
#include <map>
#include <optional>

#include "harness/gate/contrast.h"
#include "harness/report/report_data.h"

namespace page {

class StoredPairs {
 public:
  explicit StoredPairs(const ReportData& report);

  // Returns a benchmark's pairs in the order measured, or nothing if none were stored, as with instruction counts.
  std::optional<gate::Contrast> of(const harness::Verdict& verdict) const;
  // Returns the other metrics of the same launches, each as [name, before, after, change].
  json metrics(const harness::Verdict& verdict) const;

 private:
  using Rounds = std::map<std::int64_t, std::array<const harness::Launch*, 2>>;  // base and head
  using ByArm = std::map<std::string, Rounds>;
  const Rounds* rounds_of(const harness::Verdict& verdict) const;

  std::vector<harness::Launch> confirmation_launches_;
  ByArm initial_pairs_, confirmation_pairs_;
};

}  // namespace page
