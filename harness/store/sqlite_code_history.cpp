// Implements CodeHistory (code_history.h) for SQLite.
#include "harness/store/sqlite_history.h"

namespace harness {

void SqliteHistory::keep_code(const Build& build, std::span<const CodeIdentity> code) {
  connection_.guarded([&] {
    SQLite::Transaction transaction = connection_.transaction();
    const std::int64_t id = ids_.build(build);
    for (const CodeIdentity& identity : code) {
      connection_.run("INSERT OR REPLACE INTO code_identity(build, lane, benchmark, hash) VALUES (?,?,?,?)", id,
                      identity.lane, identity.benchmark, identity.hash);
    }
    transaction.commit();
  });
}

std::vector<CodeIdentity> SqliteHistory::code_of(const std::string& build) {
  return connection_.guarded([&] {
    SQLite::Statement& row = connection_.query(
        "SELECT lane, benchmark, hash FROM code_identity JOIN build ON build.id = code_identity.build "
        "WHERE build.key = ? ORDER BY lane, benchmark",
        build);
    std::vector<CodeIdentity> out;
    while (row.executeStep()) out.push_back({text(row.getColumn(0)), text(row.getColumn(1)), text(row.getColumn(2))});
    return out;
  });
}

std::map<std::int64_t, std::string> SqliteHistory::codes(std::int64_t series) {
  return connection_.guarded([&] {
    std::map<std::int64_t, std::string> out;
    SQLite::Statement& any = connection_.query("SELECT 1 FROM code_identity LIMIT 1");
    const bool is_empty = !any.executeStep();
    any.tryReset();
    if (is_empty) return out;
    // CROSS JOIN forces the join order: there are few sessions, while code_identity has a row for each benchmark of
    // each build.
    SQLite::Statement& row = connection_.query(
        "SELECT session.id, code_identity.hash FROM series CROSS JOIN session CROSS JOIN code_identity ON "
        "code_identity.build = session.head AND code_identity.lane = series.lane AND code_identity.benchmark = "
        "series.benchmark WHERE series.id = ?",
        series);
    while (row.executeStep()) out[row.getColumn(0).getInt64()] = text(row.getColumn(1));
    return out;
  });
}

}  // namespace harness
