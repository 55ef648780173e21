// Lets `init` build the work tree in the folder where commits are built, and with their flags, so that the first gate
// only compiles what has changed since. build_job.cpp implements this interface, using the same steps as for any other
// build.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/git/repository.h"

namespace harness {

class FirstBuild {
 public:
  virtual ~FirstBuild() = default;

  // Runs build commands, and copies their outputs to the work tree. Returns whether both steps succeeded.
  virtual bool run(const std::vector<std::string>& commands) = 0;

  // Marks the folder as reusable for commits that are built with these commands. The commands must compile each file
  // exactly as those passed to run() did, because the object files are reused.
  virtual void keep_for(const std::vector<std::string>& commands) = 0;
};

// Returns null if a commit of the project was already built, or if each commit needs its own folder. Other builds of
// the project wait until the result is destroyed.
std::unique_ptr<FirstBuild> begin_first_build(Repository repository,
                                              const std::function<void(const std::string&)>& say);

}  // namespace harness
