// An append-only log of each agent's steps, stored as strings in a SQLite file. Appending to a long record costs no
// more than to a short one. Once append() has returned, the steps survive the process being killed. After a power
// failure, the latest steps may be missing, but none before the last one with `must_sync`.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace workloads::swarm {

struct NewSteps {
  std::string record;
  std::uint64_t first = 0;  // The index of the first new step, i.e. the record's current length.
  std::vector<std::string> steps;
  bool must_sync = false;  // Whether append() waits until the steps are on the disk.
};

class StepLog {
 public:
  // The file may also hold a StateStore, which must be opened first. If opening fails, every call fails, and problem()
  // returns the reason.
  explicit StepLog(const std::string& path);
  ~StepLog();

  // Writes all or nothing. Returns false if writing fails, or another program has added steps to the same record.
  bool append(std::span<const NewSteps> batches);
  // Returns nothing if the file can't be read.
  std::optional<std::vector<std::string>> read(const std::string& record);
  bool forget(const std::string& record);
  // Returns the last error, or "" if there was none.
  const std::string& problem() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace workloads::swarm
