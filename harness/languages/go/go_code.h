// Builds the code graph of a Go program, so that comparisons only measure what a change can reach. Go's linker leaves
// no object files that other tools could read, but its compiler can list each function with its machine code and its
// references.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/binary/code_record.h"
#include "harness/process/suite.h"

namespace harness {

inline bool is_go_suite(const SuiteSpec& suite) { return suite.kind == SuiteKind::go; }

struct GoListing {
  std::string text = {};      // the compiler's output; "" if it's unavailable
  std::string the_rest = {};  // hash of the inputs that the listing omits: other modules, assembly, C, embedded files
};

// Lists the code of all modules below `root`, by running the build's commands again in `folder` with -S. `variables` is
// the build's environment.
GoListing list_go_code(const std::string& root, const std::string& folder, const std::vector<std::string>& commands,
                       std::map<std::string, std::string> variables);

// Returns the code record for the listed functions that are linked into this executable.
CodeRecord go_code_of(const std::string& executable, const GoListing& listing);

}  // namespace harness
