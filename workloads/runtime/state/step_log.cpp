#include "workloads/runtime/state/step_log.h"

#include <algorithm>

#include "workloads/runtime/state/sqlite_file.h"

namespace workloads::swarm {

struct StepLog::Parts {
  bool insert(std::span<const NewSteps> batches) {
    for (const NewSteps& batch : batches) {
      std::uint64_t number = batch.first;
      for (const std::string& step : batch.steps) {
        if (file.change("insert into steps values(?, ?, ?)", batch.record, number++, step)) continue;
        return file.fail(file.is_there() ? "another program goes on with the record '" + batch.record + "'"
                                         : "cannot be written");
      }
    }
    return true;
  }

  // In WAL mode, "full" makes each commit wait for the disk, and "normal" only a checkpoint.
  bool set_syncing(bool must_sync) {
    if (must_sync == is_syncing) return true;
    if (!file.run(must_sync ? "pragma synchronous = full" : "pragma synchronous = normal")) return false;
    is_syncing = must_sync;
    return true;
  }

  SqliteFile file{"agents' steps"};
  bool is_syncing = false;
  bool is_usable = false;
};

StepLog::StepLog(const std::string& path) : parts_(std::make_unique<Parts>()) {
  SqliteFile& file = parts_->file;
  const char* const schema =
      "pragma journal_mode = wal; pragma synchronous = normal;"
      "create table if not exists steps(record text not null, step integer not null, data text not null,"
      " primary key(record, step)) without rowid";
  parts_->is_usable = file.open(path) && (file.run(schema) || file.fail(path + " cannot keep them"));
}
StepLog::~StepLog() = default;

const std::string& StepLog::problem() const { return parts_->file.problem(); }

bool StepLog::append(std::span<const NewSteps> batches) {
  SqliteFile& file = parts_->file;
  if (!parts_->is_usable) return false;
  const bool must_sync =
      std::any_of(batches.begin(), batches.end(), [](const NewSteps& batch) { return batch.must_sync; });
  if (!parts_->set_syncing(must_sync)) return file.fail("cannot be written");
  if (!file.run("begin immediate")) return file.fail("the file is locked");
  if (parts_->insert(batches) && (file.run("commit") || file.fail("cannot be written"))) return true;
  file.run("rollback");
  return false;
}

std::optional<std::vector<std::string>> StepLog::read(const std::string& record) {
  if (!parts_->is_usable) return std::nullopt;
  std::vector<std::string> steps;
  auto rows = parts_->file.rows("select data from steps where record = ? order by step", record);
  while (rows.next()) steps.push_back(rows.text(0));
  if (rows.is_done()) return steps;
  parts_->file.fail("cannot be read");
  return std::nullopt;
}

bool StepLog::forget(const std::string& record) {
  SqliteFile& file = parts_->file;
  return parts_->is_usable &&
         (file.change("delete from steps where record = ?", record) || file.fail("cannot be removed"));
}

}  // namespace workloads::swarm
