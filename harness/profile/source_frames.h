// Translates an instruction into functions and source lines, by the DWARF debug information of its file.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/profile/stack_sampler.h"

namespace harness {

class SourceFrames {
 public:
  // A file that is missing, damaged or without debug information has no frames.
  explicit SourceFrames(const std::string& file);
  ~SourceFrames();

  // Returns the function at this offset in the file, followed by those that it was inlined into.
  const std::vector<SourceFrame>& at(std::uint64_t offset);

 private:
  class Reader;
  std::unique_ptr<Reader> reader_;
};

}  // namespace harness
