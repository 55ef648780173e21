// The error of every reader of result files.
#pragma once

#include <stdexcept>

namespace harness {

// Says what's wrong with a file, and where: "line 7: ...", "record 3 ('name'): ...".
struct BadFormat : std::runtime_error {
  using std::runtime_error::runtime_error;
};

}  // namespace harness
