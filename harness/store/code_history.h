// Stores a hash of the code that each benchmark ran in each build (the table code_identity). This interface
// is separate from History, because most readers do not need it.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "harness/store/history.h"

namespace harness {

// Builds with the same hash run the same machine code on the same data.
struct CodeIdentity {
  std::string lane, benchmark, hash;
  bool operator==(const CodeIdentity&) const = default;
};

class CodeHistory {
 public:
  virtual ~CodeHistory() = default;

  // Stores the hashes of benchmarks in a build, replacing any earlier hashes of the same benchmarks.
  virtual void keep_code(const Build& build, std::span<const CodeIdentity> code) = 0;
  // Returns all hashes of the build with this key, sorted by lane and benchmark.
  virtual std::vector<CodeIdentity> code_of(const std::string& build) = 0;
  // Returns the code hashes of a series, keyed by session id. Sessions whose code is unknown have no entry.
  virtual std::map<std::int64_t, std::string> codes(std::int64_t series) = 0;
};

// Returns the CodeHistory interface of a store's history. Every backend implements it.
inline CodeHistory& code_history(History& history) { return dynamic_cast<CodeHistory&>(history); }

}  // namespace harness
