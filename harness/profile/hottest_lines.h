// Finds the source line with the most samples in each function of machine code.
#pragma once

#include <map>
#include <string>

#include "harness/profile/project_sources.h"
#include "harness/profile/self_time.h"
#include "harness/profile/source_frames.h"

namespace harness {

class HottestLines {
 public:
  void add(const Watched& watched, const Launch& launch, FunctionNames& names, ProjectSources& sources);
  // Returns "file:line" for each function that has a line in the project.
  std::map<std::string, std::string> by_function() const;

 private:
  std::map<std::string, SourceFrames> files_;
  std::map<std::string, std::map<std::string, std::size_t>> samples_;  // by function and line
};

}  // namespace harness
