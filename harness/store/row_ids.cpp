#include "harness/store/row_ids.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "harness/store/liveness.h"

namespace harness {
namespace {

constexpr std::int64_t huge_id = std::int64_t{1} << 40;

struct MergedTable {
  const char* name;
  const char* time_column;
  bool keeps_small_ids;  // People refer to regressions by their numbers.
};
constexpr std::array<MergedTable, 4> merged_tables = {{{"session", "started_ns", false},
                                                       {"launch", "started_ns", false},
                                                       {"regression", "opened_ns", true},
                                                       {"scorecard", "at_ns", false}}};

bool has_huge_ids(Connection& connection, const MergedTable& table) {
  return connection.database().execAndGet(fmt::format("SELECT max(id) FROM {}", table.name)).getInt64() > huge_id;
}

bool has_running_session(Connection& connection) {
  SQLite::Statement row(connection.database(), "SELECT process, process_started FROM session WHERE state = 'running'");
  while (row.executeStep()) {
    if (life_of(row.getColumn(0).getInt64(), row.getColumn(1).getInt64()) == Life::alive) return true;
  }
  return false;
}

void renumber_rows(SQLite::Database& database, const MergedTable& table) {
  std::vector<std::pair<std::string, std::string>> id_columns = {{table.name, "id"}};
  SQLite::Statement reference(database,
                              "SELECT t.name, k.\"from\" FROM sqlite_master t JOIN pragma_foreign_key_list(t.name) k "
                              "WHERE t.type = 'table' AND k.\"table\" = ?");
  reference.bind(1, table.name);
  while (reference.executeStep()) id_columns.emplace_back(text(reference.getColumn(0)), text(reference.getColumn(1)));
  database.exec(
      fmt::format("CREATE TEMP TABLE new_id(old INTEGER PRIMARY KEY, new INTEGER); INSERT INTO new_id SELECT id, "
                  "row_number() OVER (ORDER BY {0}) + (SELECT coalesce(max(id), 0) FROM {1} WHERE id <= {2}) "
                  "FROM {1} AS o WHERE id > {2}",
                  order_of_addition("o", table.time_column), table.name, table.keeps_small_ids ? huge_id : 0));
  // The ids are negative in between, so that a new one never meets an old one in a unique index.
  for (const auto& [name, column] : id_columns) {
    database.exec(fmt::format(
        "UPDATE {0} SET {1} = -new_id.new FROM new_id WHERE new_id.old = {1}; UPDATE {0} SET {1} = -{1} WHERE {1} < 0",
        name, column));
  }
  database.exec("DROP TABLE new_id");
}

}  // namespace

std::string order_of_addition(const std::string& alias, const std::string& time) {
  return fmt::format("CASE WHEN {0}.id > {2} THEN {0}.{1} END, {0}.id", alias, time, huge_id);
}

void repair_huge_ids(Connection& connection) {
  const auto needs_repair = [&](const MergedTable& table) { return has_huge_ids(connection, table); };
  if (std::ranges::none_of(merged_tables, needs_repair)) return;
  connection.database().exec("PRAGMA foreign_keys = OFF");
  SQLite::Transaction transaction = connection.transaction();
  if (std::ranges::any_of(merged_tables, needs_repair) && !has_running_session(connection)) {
    for (const MergedTable& table : merged_tables) renumber_rows(connection.database(), table);
  }
  transaction.commit();
  connection.database().exec("PRAGMA foreign_keys = ON");
}

}  // namespace harness
