// Tells which function a sample fell into, and whether the benchmark was being timed then.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/binary/call_targets.h"
#include "harness/binary/symbols.h"
#include "harness/profile/sampler.h"

namespace harness {

// Returns the latest mapping of the process at the address of the hit, or null.
const Mapping* mapping_of(const Hit& hit, const Watched& watched);

// Remembers the symbols of files between launches.
class FunctionNames {
 public:
  // Of code without a symbol the file, such as "[libm.so.6]"; "[kernel]", "[made while running]".
  std::string of(const Hit& hit, const Watched& watched);
  // By the symbols that the file itself has; "" for none.
  std::string in_file(const Hit& hit, const Watched& watched);
  // By those of a debug package.
  std::string in_debug_package(const Hit& hit, const Watched& watched);
  // What another file calls the function whose call returns to that address.
  std::string called_before(const Hit& returned, const Watched& watched);

 private:
  std::map<std::string, std::unique_ptr<const Symbols>> files_, packages_;
  std::map<std::string, std::unique_ptr<const CallTargets>> callers_;
};

// The time of one operation, by the clock that the benchmark declares; its primary metric may be another one.
const Sample& time_sample(const Launch& launch);

// Whether the sample fell into a batch; any did if the suite does not say when they were.
bool is_timed(const Hit& hit, const std::vector<Launch::Batch>& batches);

// Explains why no sample of the launch counts, and what helps.
std::string why_no_hits(const Watched& watched, const Launch& launch);

}  // namespace harness
