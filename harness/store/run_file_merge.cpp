#include "harness/store/run_file_merge.h"

#include <fmt/format.h>

#include "harness/store/attached_merge.h"
#include "harness/store/schema.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

// merge_attached() reads the tables of this schema as they are, which is far quicker than a migration of each file.
constexpr std::size_t oldest_mergeable_schema = 8;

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

std::size_t schema_version(SQLite::Database& database) {
  if (database.execAndGet("PRAGMA other.application_id").getInt() != application_id)
    throw Error(Exit::store, "it isn't a swarmperf database");
  const std::size_t version = database.execAndGet("PRAGMA other.user_version").getUInt();
  if (version > schemas.size())
    throw Error(Exit::store, fmt::format("its schema is version {}, this swarmperf knows {}; use a newer swarmperf",
                                         version, schemas.size()));
  return version;
}

// A migration needs the whole schema, which a run file lacks. This copies the rows of `file` into a new database of
// their version, and migrates that.
void copy_and_migrate(const std::string& file, std::size_t version, const std::string& copy) {
  SQLite::Database whole(copy, SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
  whole.exec("PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY");
  for (const char* schema : schemas.first(version)) whole.exec(schema);
  SQLite::Statement attach(whole, "ATTACH DATABASE ? AS other");
  bound(attach, file).exec();
  // Generated columns can't be written, and table_info leaves them out.
  SQLite::Statement tables(whole, R"(
    SELECT t.name, group_concat('[' || c.name || ']') FROM main.sqlite_master t, pragma_table_info(t.name, 'main') c
    WHERE t.type = 'table' AND t.name IN (SELECT name FROM other.sqlite_master) GROUP BY t.name)");
  std::string copy_rows;
  while (tables.executeStep()) {
    copy_rows += fmt::format("INSERT INTO main.{0}({1}) SELECT {1} FROM other.{0};", text(tables.getColumn(0)),
                             text(tables.getColumn(1)));
  }
  whole.exec(copy_rows + "DETACH DATABASE other");
  for (const char* schema : schemas.subspan(version)) whole.exec(schema);
  whole.exec(fmt::format("PRAGMA user_version = {}", schemas.size()));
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
  std::size_t version = 0;
  {
    const AttachedDatabase attached(joined_, file);
    refuse_foreign_schema(joined_.database());
    version = schema_version(joined_.database());
    if (version >= oldest_mergeable_schema) return void(merge_attached(joined_, MergedRows::run_file));
  }
  const TemporaryFolder folder;
  const std::string migrated = folder.path + "/migrated.db";
  copy_and_migrate(file, version, migrated);
  const AttachedDatabase attached(joined_, migrated);
  merge_attached(joined_, MergedRows::run_file);
} catch (const SQLite::Exception& error) {
  throw Error(Exit::store, error.what());
}

}  // namespace harness
