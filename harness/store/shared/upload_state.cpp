#include "harness/store/shared/upload_state.h"

#include <fmt/format.h>

#include "harness/store/shared/tables.h"

namespace harness {
namespace {

struct UploadQueryParts {
  std::string id, stamp, is_ready;
};

// Returns an SQL condition that holds if the server has all sessions that `ids` selects.
std::string all_sessions_sent_sql(const std::string& ids) {
  return fmt::format(
      "NOT EXISTS (SELECT 1 FROM session AS its WHERE its.id IN ({}) AND NOT EXISTS (SELECT 1 FROM shared_sent AS done "
      "WHERE done.kind = 'session' AND done.id = its.id))",
      ids);
}

UploadQueryParts upload_query_parts(const std::string& name) {
  if (name == "session") {
    return {
        "id", session_stamp,
        "session.state <> 'running' AND NOT EXISTS (SELECT 1 FROM session AS above WHERE above.id = session.parent AND "
        "above.state = 'running') AND NOT EXISTS (SELECT 1 FROM shared_sent AS apart WHERE apart.kind = 'left out' AND "
        "apart.id IN (session.id, session.parent))"};
  }
  if (name == "regression") {
    return {"id",
            "regression.changed_ns || ':' || (SELECT count(*) FROM regression_event AS e WHERE e.regression = "
            "regression.id)",
            all_sessions_sent_sql(
                "SELECT regression.session UNION SELECT e.session FROM regression_event AS e WHERE e.regression = "
                "regression.id")};
  }
  if (name == "trend_look") {
    return {"series", "trend_look.at_ns || ''",
            all_sessions_sent_sql(
                "SELECT trend_look.session UNION SELECT c.session FROM change_point AS c WHERE c.series = "
                "trend_look.series UNION SELECT c.lo_session FROM change_point AS c WHERE c.series = "
                "trend_look.series UNION SELECT c.hi_session FROM change_point AS c WHERE c.series = "
                "trend_look.series UNION SELECT c.end_session FROM change_point AS c WHERE c.series = "
                "trend_look.series")};
  }
  return {"id", "''", all_sessions_sent_sql("SELECT scorecard.session")};
}

}  // namespace

UploadState::UploadState(Connection& file, bool is_persistent) : file_(file) {
  const char* const table_clause = is_persistent ? "TABLE IF NOT EXISTS main" : "TEMP TABLE IF NOT EXISTS temp";
  file_.run(
      fmt::format("CREATE {}.shared_sent(kind TEXT NOT NULL, id INTEGER NOT NULL, stamp TEXT NOT NULL, "
                  "PRIMARY KEY (kind, id)) WITHOUT ROWID",
                  table_clause));
  file_.run(fmt::format("CREATE {}.shared_store(id TEXT NOT NULL, revision INTEGER NOT NULL)", table_clause));
}

std::vector<UploadState::Item> UploadState::waiting(const std::string& name) {
  const UploadQueryParts parts = upload_query_parts(name);
  SQLite::Statement& row = file_.query(
      fmt::format(
          "SELECT {0}.{1}, {2} AS now FROM {0} LEFT JOIN shared_sent ON shared_sent.kind = ? AND shared_sent.id = "
          "{0}.{1} WHERE shared_sent.stamp IS NOT now AND {3} ORDER BY {0}.{1}",
          name, parts.id, parts.stamp, parts.is_ready),
      name);
  std::vector<Item> items;
  while (row.executeStep()) items.push_back({row.getColumn(0).getInt64(), text(row.getColumn(1))});
  return items;
}

void UploadState::mark(const std::string& kind, std::span<const Item> sent) {
  for (const Item& item : sent)
    file_.run("INSERT OR REPLACE INTO shared_sent(kind, id, stamp) VALUES (?,?,?)", kind, item.id, item.stamp);
}

std::set<std::int64_t> UploadState::left_out() {
  SQLite::Statement& row = file_.query("SELECT id FROM shared_sent WHERE kind = 'left out'");
  std::set<std::int64_t> ids;
  while (row.executeStep()) ids.insert(row.getColumn(0).getInt64());
  return ids;
}

std::int64_t UploadState::revision(const std::string& store, std::int64_t revision_now) {
  SQLite::Statement& row =
      file_.query("SELECT revision FROM shared_store WHERE id = ? AND revision <= ?", store, revision_now);
  const std::int64_t reached = row.executeStep() ? row.getColumn(0).getInt64() : 0;
  row.tryReset();
  if (reached == 0) file_.run("DELETE FROM shared_sent WHERE kind <> 'left out'");
  return reached;
}

void UploadState::reach(const std::string& store, std::int64_t revision) {
  file_.run("DELETE FROM shared_store");
  file_.run("INSERT INTO shared_store(id, revision) VALUES (?,?)", store, revision);
}

}  // namespace harness
