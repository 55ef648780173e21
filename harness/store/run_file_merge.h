// Joins the small databases of a history's branch (run_files.h). Each CI job reads thousands of them, and most of the
// time goes to parsing their schemas, so each file is opened only once.
#pragma once

#include <string>

#include "harness/store/connection.h"

namespace harness {

class RunFileMerge {
 public:
  // Creates the database at `path`. It's temporary, so it needn't survive a crash.
  explicit RunFileMerge(const std::string& path);

  // Throws Error if the file can't be read, and then adds nothing of it.
  void add(const std::string& file);

 private:
  Connection joined_;
};

}  // namespace harness
