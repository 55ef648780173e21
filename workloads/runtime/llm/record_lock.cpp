#include "workloads/runtime/llm/record_lock.h"

#include <map>
#include <mutex>
#include <stdexcept>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/state/file_locks.h"

namespace workloads::agents {

using swarm::FileLocks;

// The agents of one system share their locks, so an agent that replaces a hung one can continue its conversation. The
// Records service keeps two live agents from using the same record.
class RecordLock::Table : public Service {
 public:
  explicit Table(Core& core) : locks_(core.plan().records) {}
  void stop() override {}

  bool try_lock(const std::string& record) {
    const std::lock_guard guard(mutex_);
    if (!holders_.contains(record)) {
      const FileLocks::Result result = locks_.try_lock("steps/" + record);
      if (result == FileLocks::Result::failed) throw std::runtime_error(locks_.problem());
      if (result == FileLocks::Result::in_use) return false;
    }
    ++holders_[record];
    return true;
  }
  void unlock(const std::string& record) {
    const std::lock_guard guard(mutex_);
    if (--holders_[record] > 0) return;
    holders_.erase(record);
    locks_.unlock("steps/" + record);
  }

 private:
  std::mutex mutex_;  // Guards the members below.
  FileLocks locks_;
  std::map<std::string, int> holders_;
};

RecordLock::~RecordLock() {
  if (table_) table_->unlock(record_);
}

Task<> RecordLock::acquire(Context& self, std::string record) {
  if (table_) co_return;
  const std::shared_ptr<Table> table = self.core().service<Table>();
  for (int retry = 0; !table->try_lock(record); ++retry) {
    if (retry == FileLocks::retries)
      throw std::runtime_error("another process is using the record '" + record + "' in " + self.core().plan().records +
                               "; wait until it has finished, or use another record");
    const std::uint64_t ticket = self.new_ticket();
    co_await Interruptible(self, ticket, FileLocks::retry_pause);
  }
  table_ = table;
  record_ = std::move(record);
}

}  // namespace workloads::agents
