// The adapters for tinybench, mitata and benchmark.js: `node bench/parse.js`, or any command that starts such a script.
// These scripts have no standard arguments, so hooks inside the tool select the benchmarks.
#include "harness/formats/adapters/hook_request.h"
#include "harness/languages/javascript/adapters/node_hook.h"
#include "harness/languages/javascript/adapters/node_options.h"
#include "harness/process/protocol/runtime_traits.h"

namespace harness::node_scripts {
namespace {

Adapter adapter_for(SuiteKind kind, const char* oldest, const char* newest, const char* package) {
  return {.kind = kind,
          .lane = "node",
          .takes_several = true,
          .ask = observe_node,
          .read = node_samples,
          .part_of = [](const std::string&) { return std::string(); },
          .version = version_with_node_options,
          .tested = tested_with_node(package, package, oldest, newest),
          .skipped = [](const AdapterRequest& request, const Outcome&) { return skips_of(node_results(request)); },
          .failed = [](const AdapterRequest& request, const Outcome&) { return unfinished_benchmarks(request); },
          .reports_unawaited_work = true};
}

const AdapterRegistration benchmarkjs(adapter_for(SuiteKind::benchmarkjs, "2", "2", "benchmark"));
const AdapterRegistration mitata(adapter_for(SuiteKind::mitata, "1", "1", "mitata"));
const AdapterRegistration tinybench(adapter_for(SuiteKind::tinybench, "2", "6", "tinybench"));
const RuntimeTraitsRegistration benchmarkjs_traits({.kind = SuiteKind::benchmarkjs,
                                                    .stays_in_step = true,
                                                    .default_run_s = 5});
const RuntimeTraitsRegistration mitata_traits({.kind = SuiteKind::mitata, .stays_in_step = true, .default_run_s = 0.7});
const RuntimeTraitsRegistration tinybench_traits({.kind = SuiteKind::tinybench,
                                                  .stays_in_step = true,
                                                  .default_run_s = 1.2});

}  // namespace
}  // namespace harness::node_scripts
