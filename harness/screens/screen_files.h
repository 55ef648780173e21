// The files a gate leaves for a pull request: a comment, annotations, test results, a step summary. They are written
// whatever the exit code is, and say so where the gate did not come to an end.
#pragma once

#include <string>
#include <vector>

#include "harness/model/comparison_result.h"
#include "harness/support/error.h"

namespace screens {

struct ScreenFiles {
  std::string markdown, annotations, junit, sarif, summary;  // "" is not wanted
  std::string json = {};

  // Before anything is measured. Throws Error(usage) for a file that cannot be written.
  void prepare() const;
  void write(const harness::ComparisonResult& compared) const;
  void write(const harness::Error& error) const;

 private:
  void put_verdicts(std::vector<harness::Verdict> verdicts) const;
};

}  // namespace screens
