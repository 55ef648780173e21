// Gives the profiler copies of a benchmark's WebAssembly modules that have the names of their functions.
#pragma once

#include <array>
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

  // Returns the folder with one version's copies, or "" if there are none (hooks/named_modules.mjs).
  std::string folder(bool is_head) const { return folders_[is_head] ? folders_[is_head]->path : ""; }

 private:
  std::array<std::unique_ptr<TemporaryFolder>, 2> folders_;  // base, head
};

// A large program takes minutes to link.
inline constexpr double module_link_limit_s = 300;

}  // namespace harness
