#include "harness/compare/acceptance_notes.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "harness/config/accepted_file.h"
#include "harness/model/notices.h"
#include "harness/model/uncompared.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string, std::string, std::string> files_accept{
    "P419", "up to {} is accepted for its {} on {}: {}", {"limit", "metric", "platform", "reason"}, Urgency::urgent};
constexpr Notice<std::string, std::string> entry_matches_nothing{
    "P419", "{} matches no row of this gate, so it has no effect; check its {}", {"entry", "part"}, Urgency::urgent};
constexpr Notice<std::string> reason_is_placeholder{
    "P419", "warning: the reason in {} is still WHY; say why the change is worth it", {"file"}, Urgency::urgent};

// Returns the first part of an entry that no row fits.
const char* unmatched_part(const AcceptedSlowdown& entry, std::span<const Verdict> verdicts) {
  constexpr std::array parts = {"benchmark", "platform", "metric", "limit's unit"};
  std::size_t most = 0;
  for (const Verdict& v : verdicts) {
    const std::array fits = {entry.has_benchmark(v.series.benchmark), glob_matches(entry.platform, v.series.lane),
                             entry.has_metric(v.series.metric)};
    most = std::max(most, std::size_t(std::ranges::find(fits, false) - fits.begin()));
  }
  return parts[most];
}

}  // namespace

void note_acceptances(const Policy& policy, std::span<const Verdict> verdicts, bool is_filtered,
                      std::vector<Finding>& findings) {
  const auto add = [&](const Finding& finding) {
    if (std::ranges::count(findings, finding) == 0) findings.push_back(finding);
  };
  for (const AcceptedSlowdown& entry : policy.accepted_slowdowns) {
    const auto is_in_other_shard = [&](const Verdict& v) {
      return lacks_shard(v) && entry.has_benchmark(v.series.benchmark);
    };
    const auto has_its_name = [&](const Verdict& v) { return entry.has_benchmark(v.series.benchmark); };
    const bool may_be_filtered_out = is_filtered && std::ranges::none_of(verdicts, has_its_name);
    const auto row = std::ranges::find_if(verdicts, [&](const Verdict& v) { return covers(entry, v.series); });
    if (row != verdicts.end()) {
      std::vector<AcceptedSlowdown> alike;
      std::vector<std::string> reasons;
      for (const AcceptedSlowdown& other : policy.accepted_slowdowns) {
        if (other.overlaps(entry)) reasons.push_back(alike.emplace_back(other).reason);
      }
      add(files_accept(entry.benchmark, slowdown_limit_text(total_limit(alike, row->series)), entry.metric,
                       entry.platform, fmt::format("{}", fmt::join(reasons, "; "))));
    } else if (!may_be_filtered_out && std::ranges::none_of(verdicts, is_in_other_shard)) {
      add(entry_matches_nothing(entry.benchmark, "its entry in " + entry.file, unmatched_part(entry, verdicts)));
    }
    if (entry.reason == placeholder_reason) add(reason_is_placeholder("", entry.file));
  }
}

}  // namespace harness
