// Lends today's benchmark files to commits from before the benchmarks were written, so that a history can reach them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/config/config.h"
#include "harness/git/repository.h"
#include "harness/model/model.h"

namespace harness {

// All paths start at the folder of bench.toml.
class BenchmarkLender {
 public:
  BenchmarkLender(Repository& repository, const Config& config);

  // Returns the sets of files that may give the commit its benchmarks, the smaller one first. The larger one also has
  // the tests' helpers and the build files that mention benchmarks. A commit that merely `fails_to_run` gets none
  // unless it lacks a benchmark's file.
  std::vector<std::vector<std::string>> files_to_try(const Checkout& commit, bool fails_to_run);

 private:
  Repository& repository_;
  std::vector<std::string> benchmark_files_, supporting_files_;  // from the root
};

// A run's build records which files it has borrowed.
std::string with_borrowed_files(const std::string& details, const std::vector<std::string>& files);
std::vector<std::string> borrowed_files_of(const Build& build);

}  // namespace harness
