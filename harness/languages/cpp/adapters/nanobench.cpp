// The adapter for nanobench. Its programs have no standard arguments, so a launch runs the whole program. The results
// are parsed from its output, preferring JSON to the table.
#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/means.h"
#include "harness/formats/unreadable_rows.h"
#include "harness/process/adapter.h"
#include "harness/process/protocol/refusal.h"
#include "harness/process/protocol/runtime_traits.h"

namespace harness::nanobench_suite {
namespace {

std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome& outcome) {
  if (request.is_plain) return joined_samples(read_nanobench_means({"what it printed", outcome.output}));
  return samples_in(outcome.output, "nanobench");
}

std::vector<ListedSkip> refused_benchmarks(const AdapterRequest&, const Outcome& outcome) {
  std::vector<ListedSkip> refused;
  for (const std::string& name : unreadable_nanobench_rows(outcome.output))
    refused.push_back(refusal(
        name, "its row has no time; show the column of the time, and check that its work isn't optimised away"));
  return refused;
}

ADAPTER({.kind = SuiteKind::nanobench,
         .lane = "native",
         .takes_several = true,
         .measures_all = true,
         .ask = [](const AdapterRequest&, Command&) {},
         .read = parse_results,
         .skipped = refused_benchmarks});
RUNTIME_HABITS({.kind = SuiteKind::nanobench, .first_share = 1});  // the program decides how long it measures

}  // namespace
}  // namespace harness::nanobench_suite
