// Runs the builds of `init` in the cache, so that the first gate doesn't repeat them. The work tree gets a copy of the
// programs, for `list` and `run`.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/versions/builds/first_build.h"

namespace setup {

class SharedBuild {
 public:
  explicit SharedBuild(std::function<void(const std::string&)> say);

  // Returns whether the work tree now has the `products` of these commands. If not, the caller has to run them there:
  // for example, if there's no commit yet, if the build needs ignored files, or if the products are there already.
  bool run(const std::vector<std::string>& commands, const std::vector<std::string>& products);

  // Call this at the end, with the commands that init has found for bench.toml.
  void keep_for(const std::vector<std::string>& commands);

 private:
  bool attempt(const std::function<bool()>& step);

  std::function<void(const std::string&)> say_;
  std::unique_ptr<harness::FirstBuild> build_;
  bool has_begun_ = false;
};

}  // namespace setup
