// Environment variables that swarmperf needs itself, and hides from the programs that it builds or measures.
#pragma once

#include <set>
#include <string>

namespace harness {

// Fill this before the first process is started.
inline std::set<std::string>& hidden_variables() {
  static std::set<std::string> names;
  return names;
}

}  // namespace harness
