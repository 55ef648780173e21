// Samples the call stacks of machine code, and reads their lines from the debug information.
#pragma once

#include <map>
#include <string>

#include "harness/profile/own_code.h"
#include "harness/profile/self_time.h"
#include "harness/profile/source_frames.h"
#include "harness/profile/stack_sampler.h"
#include "harness/profile/suite_sampler.h"

namespace harness {

// The debug information of each file, which is read once for all launches.
using SourceFramesByFile = std::map<std::string, SourceFrames>;

// Returns the frames of a stack that has been unwound. Code without debug information has its symbol and no file. With
// `uses_symbols`, no debug information is read, and functions that don't seem to be a library's have an unknown file.
std::vector<SourceFrame> frames_of_stack(const StackCopy& copy, const Watched& watched, FunctionNames& names,
                                         SourceFramesByFile& files, bool uses_symbols);

class NativeStackSampler final : public StackSampler {
 public:
  // Unless a suite of this kind is measured as a whole, the benchmark is assumed to run at the end of the process. With
  // `uses_symbols`, the functions come from the symbol table, and have no file or line.
  NativeStackSampler(SourceFramesByFile& files, SuiteKind kind, bool uses_symbols)
      : files_(files), is_all_timed_(is_whole_program(kind)), uses_symbols_(uses_symbols), sampler_(kind) {}

  Command instead_of(const Command& command) override { return sampler_.instead_of(command); }
  void started() override { sampler_.started(); }
  StackProfile take(const Launch& launch, double timed_s) override;

 private:
  SourceFramesByFile& files_;
  const bool is_all_timed_, uses_symbols_;
  SuiteSampler sampler_;
};

// Returns the number of seconds between `from_s` and `until_s` during which all threads were blocked. Waiting for a
// processor doesn't count.
double blocked_s(std::vector<ThreadSwitch> switches, double from_s, double until_s);

}  // namespace harness
