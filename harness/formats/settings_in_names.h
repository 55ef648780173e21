// Separates the results of a benchmark that was measured with several settings, such as two commits or thread counts.
// Merging them would give a meaningless median, so the settings that differ become part of the name.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

using Settings = std::map<std::string, std::string>;  // by name

class SettingsOfNames {
 public:
  // Call this for every result before the first call of full_name().
  void see(const std::string& benchmark, const Settings& settings) { seen_[benchmark].insert(settings); }
  // Returns "BenchmarkF/commit=aaaaaaa" if the file also has BenchmarkF for other commits, or else the plain name.
  std::string full_name(const std::string& benchmark, const Settings& settings) const;
  // Returns a finding for each setting that was added to a benchmark's name.
  std::vector<Finding> findings() const;

 private:
  std::map<std::string, std::set<Settings>> seen_;  // by benchmark
};

}  // namespace harness
