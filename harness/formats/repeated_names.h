// Numbers benchmarks that have the same name in one process, as in a Catch2 test that GENERATEs its sizes, or a loop
// around nanobench's run(). Merging them would mix the times of different code.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

class RepeatedNames {
 public:
  // Returns "sum" the first time, then "sum #2" and so on. Adds a finding for each numbered name.
  std::string next(const std::string& name);

  std::vector<Finding> findings;

 private:
  std::map<std::string, std::size_t> times_;
};

}  // namespace harness
