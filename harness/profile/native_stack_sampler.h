// Samples the call stacks of machine code, and reads their lines from the debug information.
#pragma once

#include <map>
#include <string>

#include "harness/profile/own_code.h"
#include "harness/profile/self_time.h"
#include "harness/profile/source_frames.h"
#include "harness/profile/stack_sampler.h"

namespace harness {

// The debug information of each file, which is read once for all launches.
using SourceFramesByFile = std::map<std::string, SourceFrames>;

class NativeStackSampler final : public StackSampler {
 public:
  // Unless a suite of this kind is measured as a whole, the benchmark is assumed to run at the end of the process. With
  // `uses_symbols`, the functions come from the symbol table, and have no file or line.
  NativeStackSampler(SourceFramesByFile& files, SuiteKind kind, bool uses_symbols)
      : files_(files), kind_(kind), uses_symbols_(uses_symbols) {}

  Command instead_of(const Command& command) override;
  void started() override { sampler_.started(); }
  StackProfile take(const Launch& launch, double timed_s) override;
  void discard() override { sampler_.take(); }  // That removes the files that runtimes wrote to /tmp.

 private:
  SourceFramesByFile& files_;
  const SuiteKind kind_;
  const bool uses_symbols_;
  const TemporaryFolder folder_;
  Sampler sampler_;
};

// Returns the number of seconds between `from_s` and `until_s` during which all threads were blocked. Waiting for a
// processor doesn't count.
double blocked_s(std::vector<ThreadSwitch> switches, double from_s, double until_s);

}  // namespace harness
