#include "harness/process/clocks/sweep_barrier.h"

#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/preloaded.h"

namespace harness {
namespace {

constexpr const char* barrier_library = "swarmperf-sweep.so";

}  // namespace

bool can_use_sweep_barrier(SuiteKind kind, const Listing& listing) {
  return !result_mark(kind).text.empty() && listing.loads_libraries && !listing.declared &&
         can_preload(barrier_library);
}

void add_sweep_barrier(SuiteKind kind, Command& command, const std::string& folder, const std::string& other_folder) {
  preload(command, barrier_library, folder);
  command.added["SWARMPERF_OWN_COUNTER"] = folder + "/result_count";
  command.added["SWARMPERF_OTHER_COUNTER"] = other_folder + "/result_count";
  command.added["SWARMPERF_RESULT_TEXT"] = result_mark(kind).text;
  command.added["SWARMPERF_RESULT_ENDING"] = result_mark(kind).ending;
}

}  // namespace harness
