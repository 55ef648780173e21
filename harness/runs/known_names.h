// Matches benchmark names that differ between two files, or between a file and the database. "BenchmarkLookup" becomes
// "shop/cache.BenchmarkLookup" when a second package defines it, and macOS writes accents as separate characters.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/model/model.h"
#include "harness/text/benchmark_packages.h"

namespace harness {

class KnownNames {
 public:
  void add(const std::string& benchmark) { names_.emplace(benchmark, ""); }
  void add(const std::vector<Launch>& launches);
  void add(const Packages& packages);  // if a name changed, the later one wins

  // Renames benchmarks to their stored names. If a name collides with a known benchmark from another package, it's
  // prefixed with its own package.
  void rename(std::vector<Launch>& launches, Packages& packages) const;

 private:
  std::string known_as(const std::string& benchmark, const std::string& package,
                       const std::map<std::string, std::string>& by_form) const;

  std::map<std::string, std::string> names_;                               // maps a name to its package
  std::map<std::pair<std::string, std::string>, std::string> by_package_;  // maps package and local name to a name
};

}  // namespace harness
