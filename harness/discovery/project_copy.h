// A copy of the work tree, in which init can try a build that would overwrite the user's own outputs.
#pragma once

#include <filesystem>

#include "harness/support/temporary.h"

namespace setup {

// While it exists, the copy of the current folder is the current folder. Like a clean checkout, it lacks the files that
// git ignores. Throws Error(usage) outside a repository.
class ProjectCopy {
 public:
  ProjectCopy();
  ~ProjectCopy();
  ProjectCopy(const ProjectCopy&) = delete;
  ProjectCopy& operator=(const ProjectCopy&) = delete;

 private:
  const harness::TemporaryFolder copy_;
  const std::filesystem::path original_ = std::filesystem::current_path();
};

}  // namespace setup
