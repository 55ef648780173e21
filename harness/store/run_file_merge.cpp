#include "harness/store/run_file_merge.h"

#include <fmt/format.h>

#include "harness/store/attached_merge.h"
#include "harness/store/schema.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// Anybody who may push can write these files, and SQLite would run a view, a trigger or a virtual table.
void refuse_foreign_schema(SQLite::Database& database) {
  SQLite::Statement object(
      database,
      "SELECT lower(name) FROM other.sqlite_master WHERE sql NOT LIKE 'CREATE TABLE %' AND sql NOT LIKE 'CREATE INDEX "
      "%' AND sql NOT LIKE 'CREATE UNIQUE INDEX %' AND (sql NOT LIKE 'CREATE VIEW %' OR lower(name) IN (SELECT name "
      "FROM main.sqlite_master WHERE type = 'table'))");
  if (object.executeStep()) {
    throw Error(Exit::store, fmt::format("it has a foreign schema: {} isn't a plain table",
                                         object.getColumn(0).getString().substr(0, 60)));
  }
}

bool has_current_schema(SQLite::Database& database) {
  return database.execAndGet("PRAGMA other.application_id").getInt() == application_id &&
         database.execAndGet("PRAGMA other.user_version").getInt() == int(schemas.size());
}

}  // namespace

RunFileMerge::RunFileMerge(const std::string& path) : joined_(path, Access::write) {
  joined_.guarded([&] {
    // Each id is looked up when it's copied, and nobody reads this database by series.
    joined_.database().exec(
        "PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY; PRAGMA temp_store = MEMORY; "
        "PRAGMA main.locking_mode = EXCLUSIVE; PRAGMA foreign_keys = OFF; DROP INDEX thinned_by_series");
  });
}

void RunFileMerge::add(const std::string& file) try {
  {
    const AttachedDatabase attached(joined_, file);
    refuse_foreign_schema(joined_.database());
    if (has_current_schema(joined_.database())) return void(merge_attached(joined_, MergedRows::run_file));
  }
  Connection(file, Access::read);  // This migrates an older schema, and refuses anything else.
  const AttachedDatabase attached(joined_, file);
  merge_attached(joined_, MergedRows::run_file);
} catch (const SQLite::Exception& error) {
  throw Error(Exit::store, error.what());
}

}  // namespace harness
