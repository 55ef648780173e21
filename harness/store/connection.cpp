#include "harness/store/connection.h"

#include <fmt/format.h>
#include <sqlite3.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "harness/store/earlier_results.h"
#include "harness/store/readable_file.h"
#include "harness/store/row_ids.h"
#include "harness/store/schema.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// SQLite's statistics of its memory take a lock for each allocation, and parsing a schema makes thousands of them. This
// has no effect if a program that links us has already used SQLite.
[[maybe_unused]] const int memory_statistics = sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);

}  // namespace

void refuse(const std::string& path, const SQLite::Exception& error) {
  std::string what = error.what();
  std::string remedy = "run the command again";
  switch (error.getErrorCode() & 0xff) {
    case SQLITE_BUSY:
    case SQLITE_LOCKED: {
      const std::string holder = holder_of(path);
      remedy = (holder.empty() ? "another process" : holder) + " holds it; wait for it, or use another file";
      break;
    }
    case SQLITE_FULL:
      remedy = "free some space; finished measurements are kept";
      break;
    case SQLITE_NOMEM:
      remedy = "free some memory, or raise its limit";
      break;
    case SQLITE_READONLY:
      remedy = error.getExtendedErrorCode() == SQLITE_READONLY_ROLLBACK
                   ? "a write was interrupted; run any swarmperf command with write access to the file and its folder "
                     "to repair it"
                   : "it is read-only; use another file";
      break;
    case SQLITE_CANTOPEN:
      remedy = "check that the folder exists and can be written, or use another file";
      break;
    case SQLITE_NOTADB:
      remedy = "it is not a swarmperf database; use another file";
      break;
    case SQLITE_CORRUPT:
      remedy = "it is damaged; restore a copy, or use another file";
      break;
    default:
      break;
  }
  throw Error(Exit::store, fmt::format("database {}: {}; {}", path, what, remedy), Setting::store);
}

std::string text(const SQLite::Column& column) { return column.isNull() ? "" : column.getString(); }
std::optional<std::int64_t> whole(const SQLite::Column& column) {
  return column.isNull() ? std::nullopt : std::optional<std::int64_t>(column.getInt64());
}
std::optional<double> real(const SQLite::Column& column) {
  return column.isNull() ? std::nullopt : std::optional<double>(column.getDouble());
}

std::vector<double> doubles(const SQLite::Column& column) {
  std::vector<double> values(std::size_t(column.getBytes()) / sizeof(double));
  if (!values.empty()) std::memcpy(values.data(), column.getBlob(), values.size() * sizeof(double));
  return values;
}

std::string lines_of(const std::vector<std::string>& names) {
  std::string out;
  for (const std::string& name : names) out += (out.empty() ? "" : "\n") + name;
  return out;
}

std::vector<std::string> names_in(const std::string& lines) {
  std::vector<std::string> out;
  for (std::size_t at = 0; at < lines.size();) {
    const std::size_t end = std::min(lines.find('\n', at), lines.size());
    out.push_back(lines.substr(at, end - at));
    at = end + 1;
  }
  return out;
}

Connection::Connection(const std::string& path, Access access) try
    : path_(path),
      // Readers, too, may have to undo what a writer left when it was killed. SQLite itself makes do with less where
      // the file cannot be written.
      database_(access == Access::read ? readable_file(path) : path,
                SQLite::OPEN_READWRITE | (access == Access::read ? 0 : SQLite::OPEN_CREATE)),
      busy_(database_.getHandle()) {
  // Otherwise a migration or a write-ahead log fails first, with an error that hides the cause.
  if (access == Access::write && is_read_only(path))
    throw SQLite::Exception(sqlite3_errstr(SQLITE_READONLY), SQLITE_READONLY);
  if (access == Access::read) database_.exec("PRAGMA query_only = ON");
  database_.exec("PRAGMA cache_size = -65536");  // KiB: the inner pages of a long history stay in memory
  prepare_schema(access);
} catch (const SQLite::Exception& error) {
  refuse(path, error);
}

SQLite::Statement& Connection::prepared(const std::string& sql) {
  std::unique_ptr<SQLite::Statement>& statement = statements_[sql];
  if (!statement) statement = std::make_unique<SQLite::Statement>(database_, sql);
  statement->tryReset();
  statement->clearBindings();
  return *statement;
}

void Connection::prepare_schema(Access access) {
  // First, because another process may be making the tables: without an id of ours, they would be another program's.
  const bool empty = database_.execAndGet("SELECT count(*) FROM sqlite_master").getInt() == 0;
  const int application = database_.execAndGet("PRAGMA application_id").getInt();
  const int version = database_.execAndGet("PRAGMA user_version").getInt();
  if (!empty && application != application_id) {
    throw Error(Exit::store, fmt::format("database {}: it belongs to another program; use another file", path_));
  }
  if (version > int(schemas.size())) {
    throw Error(Exit::store,
                fmt::format("database {}: its schema is version {}, this swarmperf knows {}; use a newer swarmperf",
                            path_, version, schemas.size()));
  }
  if (access == Access::read) {
    if (empty) throw Error(Exit::store, fmt::format("database {}: it is empty; measure first: swarmperf run", path_));
    if (version < int(schemas.size())) Connection(path_, Access::write);
    return;
  }
  leave_wal();
  database_.exec("PRAGMA synchronous = FULL");
  database_.exec("PRAGMA foreign_keys = ON");
  if (version < int(schemas.size())) migrate(version, empty);
  repair_huge_ids(*this);
}

// Somebody's tool may have left the file in WAL. It stays so while another connection has it open, and serves as well.
void Connection::leave_wal() {
  try {
    database_.exec("PRAGMA journal_mode = TRUNCATE");
  } catch (const SQLite::Exception& error) {
    if (error.getErrorCode() != SQLITE_BUSY) throw;
  }
}

// Runs the schemas that are missing, all in one transaction: a kill leaves the old file as it was.
void Connection::migrate(int version, bool empty) {
  if (!empty) keep_copy(version);
  SQLite::Transaction writing = transaction();
  // Another process may have come first.
  for (auto n = std::size_t(database_.execAndGet("PRAGMA user_version").getInt()); n < schemas.size(); ++n)
    database_.exec(schemas[n]);
  if (!empty) complete_earlier_results(*this);
  database_.exec(fmt::format("PRAGMA application_id = {}", application_id));
  database_.exec(fmt::format("PRAGMA user_version = {}", schemas.size()));
  writing.commit();
}

// The copy is made under another name and renamed when it is whole; one that is there already is the older one.
void Connection::keep_copy(int version) {
  const std::string copy = fmt::format("{}.schema-{}", path_, version);
  if (std::filesystem::exists(copy)) return;
  const std::string unfinished = fmt::format("{}.{}", copy, getpid());
  std::filesystem::remove(unfinished);
  try {
    run("VACUUM INTO ?", unfinished);
  } catch (...) {
    std::error_code none;
    std::filesystem::remove(unfinished, none);  // or a disk that it filled stays full
    throw;
  }
  std::filesystem::rename(unfinished, copy);
}

}  // namespace harness
