// Turns samples with stack copies into the time of each call chain, which is the input of a flame graph.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/profile/sampler.h"
#include "harness/profile/self_time.h"

namespace harness {

class CallStacks {
 public:
  explicit CallStacks(FunctionNames& names) : names_(names) {}

  // Assigns a function to the samples that can't be attributed by their address alone. Time inside a stripped library
  // is attributed to the function that the program called, such as malloc. Time in an interpreter is attributed to the
  // interpreted function.
  void name_by_calls(Watched& watched);

  // Returns the addresses on the stack, from the current instruction to the outermost known call.
  std::vector<std::uint64_t> calls(const StackCopy& copy, const std::vector<Mapping>& mappings);

  // Returns the fraction of samples for each call chain, in the folded format of flame graphs: outermost first, joined
  // by ';'. The chains that end in a function add up to its self time. Recursive calls are collapsed, and the frames of
  // the benchmark framework are omitted.
  std::map<std::string, double> shares(const Watched& watched, const std::vector<Launch::Batch>& batches,
                                       const SelfTime& own);

 private:
  std::string chain(const StackCopy& copy, const Watched& watched);
  std::string name_by_calls(const StackCopy& copy, const Watched& watched);

  FunctionNames& names_;
};

}  // namespace harness
