// Finds the files whose data a checkout lacks, because a filter of git isn't set up on this machine: pointers, as of
// Git LFS, and encrypted files. A benchmark over such a file does almost nothing, and would pass whatever changes.
#pragma once

#include <map>
#include <string>

#include "harness/versions/file_footprints.h"

namespace harness {

class PointerFiles {
 public:
  explicit PointerFiles(const Footprints& version);

  bool empty() const { return texts_.empty(); }
  // Throws Error(no_verdict) if the trial read such a file, or a build output that contains one.
  void refuse_if_read(const Footprint& trial, const std::string& suite) const;

 private:
  const Footprints& version_;
  std::map<std::string, std::string> texts_;  // the beginning of each file, by its path
};

}  // namespace harness
