// The last step of `init`. Benchmarks that work in the user's folder may depend on something that only that folder has,
// so they're built and listed once more in a clean checkout, as the gate will do it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/model/listener.h"
#include "harness/model/model.h"

namespace cli {

struct CleanCheckoutResult {
  std::string problem = {};             // why the gate would fail, or ""
  std::vector<std::string> data = {};   // Benchmarks use these ignored files and folders.
  bool needs_separate_folders = false;  // Benchmarks use the folder in which they were built.
  std::vector<harness::Finding> warnings = {};
};

// Checks the bench.toml in the current folder. If benchmarks look for ignored data or use their build folder, it calls
// `write_config` with what it has found. Without a commit or a cache, it only says that nothing was checked.
CleanCheckoutResult check_in_clean_checkout(const std::function<void(const CleanCheckoutResult&)>& write_config,
                                            harness::Listener& listener);

}  // namespace cli
