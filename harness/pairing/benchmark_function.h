// Finds the benchmarks that run one function with different parameters.
#pragma once

#include <algorithm>
#include <sstream>
#include <string>
#include <utility>

#include "harness/pairing/launcher.h"
#include "harness/process/protocol/runtime_traits.h"

namespace harness {

using BenchmarkFunction = std::pair<const Arm*, std::string>;

// One benchmark may stand in for the others of its function, so a part of a name counts unless it's clearly a
// parameter.
inline BenchmarkFunction benchmark_function(const Task& task) {
  std::string name = task.base.suite_name;
  const bool is_pytest_parameter = name.ends_with(']') && name.find("::") < name.find('[');
  if (is_pytest_parameter) name.erase(name.find('['));
  if (has_sub_benchmarks(task.base_arm->suite.kind))
    name.resize(std::min(name.size(), name.find('/', name.find("Benchmark"))));
  std::istringstream parts(name);
  std::string function;
  for (std::string part; std::getline(parts, part, '/');) {
    const std::size_t value = part.find_first_of("=:") + 1;
    const bool is_number = !function.empty() && part.find_first_not_of("0123456789.-", value) == std::string::npos;
    function += (is_number ? part.substr(0, value) : part) + '/';
  }
  return {task.base_arm, function};
}

}  // namespace harness
