// Several versions that were each compared with the first, in one table: a row for each benchmark, a column for each
// version.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "harness/model/model.h"

namespace screens {

class VersionsTable {
 public:
  // Takes the names from the command line, without the first version.
  explicit VersionsTable(std::vector<std::string> versions) : versions_(std::move(versions)) {}

  // Adds one result of a version's comparison. `change`, if present, is on the scale of the paired differences.
  void add(std::size_t version, const harness::Series& series, std::optional<double> base,
           harness::Word<harness::Shown> word, std::optional<double> change);
  std::string text() const;

 private:
  using Benchmark = std::tuple<std::string, std::string, std::string>;  // name, implementation and lane
  struct Row {
    std::string base;
    std::vector<std::string> changes;
  };
  std::vector<std::string> versions_;
  std::map<Benchmark, std::map<std::string, Row>> rows_;  // by metric
};

}  // namespace screens
