// Gives the profiler copies of a benchmark's WebAssembly modules that have the names of their functions.
#pragma once

#include <memory>
#include <string>

#include "harness/pairing/launcher.h"
#include "harness/support/temporary.h"
#include "harness/versions/version_pair.h"

namespace harness {

class NamedModules {
 public:
  // Links the copies for the task's modules that have no names. It gives up on a link after `limit_s`.
  void link_for(const Task& task, const VersionPair& sides, double limit_s);

  // Returns the folder with the copies, or "" if there are none (hooks/named_modules.mjs).
  std::string folder() const { return folder_ ? folder_->path : ""; }

 private:
  std::unique_ptr<TemporaryFolder> folder_;
};

// A large program takes minutes to link.
inline constexpr double module_link_limit_s = 300;

}  // namespace harness
