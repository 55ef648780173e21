// The adapter for nanobench. Its programs have no standard arguments, so a launch runs the whole program. The results
// are parsed from its output, preferring JSON to the table.
#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/means.h"
#include "harness/process/adapter.h"
#include "harness/process/runtime_traits.h"

namespace harness::nanobench_suite {
namespace {

std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome& outcome) {
  const std::string& text = outcome.output;
  const std::size_t begin = text.starts_with('{') ? 0 : text.find("\n{"), end = text.rfind('}');
  const bool has_json = begin != std::string::npos && end != std::string::npos && begin < end &&
                        text.find("\"median(elapsed)\"", begin) != std::string::npos;
  const std::string results = has_json ? text.substr(begin, end + 1 - begin) : text;
  if (request.is_plain) return joined_samples(read_nanobench_means({"what it printed", results}));
  return samples_in(results, "nanobench");
}

ADAPTER({.kind = SuiteKind::nanobench,
         .lane = "native",
         .takes_several = true,
         .measures_all = true,
         .ask = [](const AdapterRequest&, Command&) {},
         .read = parse_results});
RUNTIME_HABITS({.kind = SuiteKind::nanobench, .first_share = 1});  // the program decides how long it measures

}  // namespace
}  // namespace harness::nanobench_suite
