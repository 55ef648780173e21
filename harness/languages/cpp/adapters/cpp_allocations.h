// Settings shared by the allocation counters for Google Benchmark and Catch2.
#pragma once

#include <string_view>
#include <vector>

namespace harness {

// The standard library allocates on behalf of the functions that call it.
inline std::vector<std::string_view> cpp_library_prefixes() { return {"std::", "__gnu_cxx::", "operator new"}; }

}  // namespace harness
