// Lets `init` build the work tree in the folder where commits are built, and with their flags, so that the first gate
// only compiles what has changed since. builder.cpp implements it, with the steps of every other build.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/refs/repository.h"

namespace harness {

class FirstBuild {
 public:
  virtual ~FirstBuild() = default;

  // Runs build commands, and copies their products to the work tree. Returns whether both worked.
  virtual bool run(const std::vector<std::string>& commands) = 0;

  // Leaves the folder to the commits that are built by these commands. They have to compile each file as the commands
  // did that ran, because the objects are kept.
  virtual void keep_for(const std::vector<std::string>& commands) = 0;
};

// Returns null if a commit of the project was built already, or if each one needs a folder of its own. Other builds of
// the project wait while the result lives.
std::unique_ptr<FirstBuild> begin_first_build(Repository repository,
                                              const std::function<void(const std::string&)>& say);

}  // namespace harness
