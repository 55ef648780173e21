// Earlier names for the declarations of the header below.
#pragma once

#include "harness/languages/cpp/init/cmake_options.h"

namespace setup {

inline std::vector<std::string> options_against(const std::string& error, const std::vector<CMakeEntry>& cache) {
  return workaround_options(error, cache);
}
inline std::vector<CMakeEntry> free_entries(std::vector<CMakeEntry> cache, const std::vector<std::string>& arguments) {
  return entries_not_set_by_user(std::move(cache), arguments);
}

}  // namespace setup
