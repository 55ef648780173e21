// Settings shared by the allocation counters for criterion and divan.
#pragma once

#include <string_view>
#include <vector>

namespace harness {

// The standard library allocates on behalf of the functions that call it.
inline std::vector<std::string_view> rust_library_prefixes() {
  return {"alloc::",      "<alloc::", "core::", "<core::", "std::", "<std::", "hashbrown::",
          "<hashbrown::", "<T as ",   "<&",     "<[",      "<str",  "__r"};
}

}  // namespace harness
