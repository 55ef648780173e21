// Earlier names for the declarations of the header below.
#pragma once

#include "harness/discovery/found_suite.h"

namespace setup {

inline void list_each(std::vector<FoundSuite>& suites) { list_benchmarks_of(suites); }
inline void list_each(std::vector<FoundSuite>& suites, TakenNames& taken) { list_benchmarks_of(suites, taken); }
inline void take_names(std::vector<FoundSuite>& suites, TakenNames& taken) { reserve_names(suites, taken); }
inline void remove_parts(std::vector<FoundSuite>& suites,
                         const std::function<bool(const FoundSuite& whole, const FoundSuite& part)>& runs) {
  remove_redundant_suites(suites, runs);
}
inline void name_apart(std::vector<FoundSuite>& suites, const std::vector<FoundSuite>& others,
                       const std::string& folder) {
  make_names_unique(suites, others, folder);
}

}  // namespace setup
