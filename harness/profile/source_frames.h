// Maps an instruction to its functions and source lines, using the file's DWARF debug information.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/profile/stack_sampler.h"

namespace harness {

class SourceFrames {
 public:
  // A file that is missing, is damaged or lacks debug information yields no frames.
  explicit SourceFrames(const std::string& file);
  ~SourceFrames();

  // Returns the function at this offset in the file, followed by the functions that it was inlined into.
  const std::vector<SourceFrame>& at(std::uint64_t offset);

 private:
  class Reader;
  std::unique_ptr<Reader> reader_;
};

}  // namespace harness
