// Reserves a conversation's record for this process. Without the lock, a second process would mistake a running tool
// call for a call that was interrupted by a kill.
#pragma once

#include <memory>
#include <string>

#include "workloads/runtime/agents/context.h"

namespace workloads::agents {

class RecordLock {
 public:
  RecordLock() = default;
  ~RecordLock();
  RecordLock(const RecordLock&) = delete;
  RecordLock& operator=(const RecordLock&) = delete;

  // Does nothing if the lock is already held. Throws std::runtime_error if another process holds it.
  Task<> acquire(Context& self, std::string record);

 private:
  class Table;
  std::shared_ptr<Table> table_;  // This is null until the lock is held.
  std::string record_;
};

}  // namespace workloads::agents
