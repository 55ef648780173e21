// Earlier names for the declarations of the header below.
#pragma once

#include "harness/process/duplicate_names.h"

namespace harness {

inline std::vector<Entry> joined(const std::vector<Entry>& entries, std::size_t copies) {
  return merge_duplicates(entries, copies);
}

}  // namespace harness
