// New rows are numbered consecutively. Machines, builds, arms and series that both databases have are found by their
// keys.
#include <fmt/format.h>
#include <sqlite3.h>

#include <filesystem>

#include "harness/store/attached_merge.h"
#include "harness/store/connection.h"
#include "harness/store/earlier_results.h"
#include "harness/store/ids.h"
#include "harness/store/maintenance.h"
#include "harness/store/readable_file.h"
#include "harness/store/row_ids.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// These map old ids to new ones. They outlive a merge, because creating them takes longer than merging a small file.
const std::string id_maps = [] {
  std::string sql;
  for (const char* table : {"machine", "build", "arm", "series", "session", "launch"}) {
    sql += fmt::format(
        "CREATE TEMP TABLE IF NOT EXISTS to_{0}(old INTEGER PRIMARY KEY, new INTEGER, is_new INTEGER);"
        "DELETE FROM to_{0};",
        table);
  }
  return sql;
}();

// Returns the expression for the id of a new row `o`. A copy into an empty table keeps the numbers that people know, if
// the highest is at most `max_kept`.
std::string new_id(const std::string& table, const std::string& time, const std::string& max_kept = "0") {
  return fmt::format(
      "CASE WHEN NOT EXISTS (SELECT 1 FROM main.{0}) AND (SELECT max(id) FROM other.{0}) <= {2} THEN o.id "
      "ELSE (SELECT coalesce(max(id), 0) FROM main.{0}) + row_number() OVER (ORDER BY {1}) END",
      table, order_of_addition("o", time), max_kept);
}

const std::string known_things =
    fmt::format(R"(
  INSERT OR IGNORE INTO main.machine({machine}) SELECT {machine} FROM other.machine;
  INSERT OR IGNORE INTO main.build({build}, subject, author) SELECT {build}, subject, author FROM other.build;
  UPDATE main.build AS m SET subject = o.subject, author = o.author FROM other.build o
    WHERE m.key = o.key AND m.subject = '' AND m.author = '';
  INSERT INTO to_machine(old, new) SELECT o.id AS old, m.id AS new FROM other.machine o JOIN main.machine m USING (fingerprint);
  INSERT INTO to_build(old, new) SELECT o.id AS old, m.id AS new FROM other.build o JOIN main.build m USING (key);
  INSERT OR IGNORE INTO main.code_identity SELECT b.new, c.lane, c.benchmark, c.hash FROM other.code_identity c
    JOIN to_build b ON b.old = c.build;
)",
                fmt::arg("machine", columns<Machine>()), fmt::arg("build", columns<Build>()));

// A file of a history's branch may be of schema 8, which only lacks some columns.
bool has_whole_results(Connection& c) { return c.database().execAndGet("PRAGMA other.user_version").getInt() >= 9; }

std::string sessions_sql(bool has_outcome) {
  return fmt::format(R"(
  INSERT INTO to_session SELECT o.id, {id}, 1
    FROM other.session o WHERE o.state <> 'running' AND NOT EXISTS (SELECT 1 FROM main.session m WHERE m.uuid = o.uuid);
  INSERT INTO to_session SELECT o.id, m.id, 0 FROM other.session o JOIN main.session m USING (uuid);
  INSERT INTO main.session(id, parent, machine, base, head, outcome, {session}, {conclusion})
    SELECT s.new, (SELECT p.new FROM to_session p WHERE p.old = o.parent), m.new,
           (SELECT b.new FROM to_build b WHERE b.old = o.base), (SELECT h.new FROM to_build h WHERE h.old = o.head),
           {outcome}, {session}, {conclusion}
    FROM other.session o JOIN to_session s ON s.old = o.id AND s.is_new JOIN to_machine m ON m.old = o.machine ORDER BY s.new;
)",
                     fmt::arg("id", new_id("session", "started_ns", "2 * (SELECT count(*) FROM other.session)")),
                     fmt::arg("session", columns<Session>()), fmt::arg("conclusion", columns<Conclusion>()),
                     fmt::arg("outcome", has_outcome ? "outcome" : "''"));
}

const std::string launches =
    fmt::format(R"(
  INSERT OR IGNORE INTO main.arm(build, impl, lane) SELECT b.new, impl, lane FROM other.arm JOIN to_build b ON b.old = build;
  INSERT INTO to_arm(old, new) SELECT o.id AS old, m.id AS new FROM other.arm o JOIN to_build b ON b.old = o.build
    JOIN main.arm m ON m.build = b.new AND m.impl = o.impl AND m.lane = o.lane;
  INSERT INTO to_launch(old, new) SELECT o.id, {id} FROM other.launch o JOIN to_session s ON s.old = o.session AND s.is_new;
  INSERT INTO main.launch(id, session, arm, {launch}) SELECT t.new, s.new, a.new, {launch} FROM other.launch l
    JOIN to_launch t ON t.old = l.id JOIN to_session s ON s.old = l.session JOIN to_arm a ON a.old = l.arm ORDER BY t.new;
  INSERT INTO main.sample SELECT t.new, e.new, x.iterations, x.data
    FROM other.sample x JOIN to_launch t ON t.old = x.launch JOIN to_series e ON e.old = x.series;
)",
                fmt::arg("id", new_id("launch", "started_ns")), fmt::arg("launch", columns<Launch>()));

const std::string thinned = R"(
  INSERT INTO main.thinned SELECT s.new, e.new, t.side, b.new, t.data FROM other.thinned t
    JOIN to_session s ON s.old = t.session AND s.is_new JOIN to_series e ON e.old = t.series JOIN to_build b ON b.old = t.build;
)";

std::string verdicts_sql(bool has_all_columns) {
  const std::string all = columns<Verdict>();
  const std::string present = has_all_columns ? all : all.substr(0, all.find(", remarks"));
  return fmt::format(R"(
  INSERT INTO main.verdict(session, series, {verdict}, {acceptance}) SELECT s.new, e.new, {verdict}, {acceptance}
    FROM other.verdict v JOIN to_session s ON s.old = v.session AND s.is_new JOIN to_series e ON e.old = v.series ORDER BY v.id;
)",
                     fmt::arg("verdict", present), fmt::arg("acceptance", columns<Acceptance>()));
}

const std::string findings = fmt::format(R"(
  INSERT INTO main.finding(session, {finding}) SELECT s.new, {finding}
    FROM other.finding f JOIN to_session s ON s.old = f.session AND s.is_new ORDER BY f.id;
)",
                                         fmt::arg("finding", columns<Finding>()));

const std::string ideas = R"(
  CREATE TEMP TABLE ideas AS SELECT * FROM other.idea ORDER BY id;
  UPDATE ideas SET id = NULL, session = (SELECT s.new FROM to_session s WHERE s.old = session);
  DELETE FROM main.idea WHERE answer = '' AND (start, started_ns, process) IN  -- it was merged while it was measured
    (SELECT start, started_ns, process FROM ideas WHERE answer <> '');
  INSERT OR IGNORE INTO main.idea SELECT * FROM ideas ORDER BY rowid;
)";

// Regressions, trends and scorecards can be newer than the last merge although their sessions aren't. Those that name a
// session that is still running wait for the next merge.

// Both databases have the same regression if the same session showed it first, and gate or trend opened it in both for
// the same kind of change, which its first event names.
const std::string regressions = fmt::format(R"(
  CREATE TEMP TABLE to_regression AS
    SELECT r.id AS old, e.new AS series, s.new AS session, 0 AS is_new,
      (SELECT id FROM (SELECT m.id AS id, m.opened_ns = r.opened_ns AS is_as_old FROM main.regression m
          WHERE m.series = e.new AND m.session = s.new AND m.opened_by = r.opened_by
            AND (SELECT note FROM main.regression_event WHERE regression = m.id ORDER BY id LIMIT 1)
             IS (SELECT note FROM other.regression_event WHERE regression = r.id ORDER BY id LIMIT 1))
        ORDER BY is_as_old DESC, id LIMIT 1) AS new
    FROM other.regression r JOIN to_session s ON s.old = r.session JOIN to_series e ON e.old = r.series;
  UPDATE to_regression SET is_new = 1, new = numbered.id
    FROM (SELECT o.id AS old_id, {} AS id FROM other.regression o JOIN to_regression t ON t.old = o.id AND t.new IS NULL) AS numbered
    WHERE old = numbered.old_id;
  INSERT INTO main.regression SELECT t.new, t.series, r.state, r.opened_by, t.session, r.opened_ns, r.changed_ns,
      r.commit_before, r.commit_after, r.change, r.owner, r.note
    FROM other.regression r JOIN to_regression t ON t.old = r.id WHERE t.is_new ORDER BY r.id;
  UPDATE main.regression AS m SET state = r.state, changed_ns = r.changed_ns, commit_before = r.commit_before,
      commit_after = r.commit_after, change = r.change
    FROM to_regression t JOIN other.regression r ON r.id = t.old WHERE m.id = t.new AND r.changed_ns > m.changed_ns;
  UPDATE main.regression AS m SET  -- A database in which nobody has decided anything takes no owner away.
      owner = iif(r.owner <> '' AND (m.owner = '' OR r.changed_ns = m.changed_ns), r.owner, m.owner),
      note = iif(r.note <> '' AND (m.note = '' OR r.changed_ns = m.changed_ns), r.note, m.note)
    FROM to_regression t JOIN other.regression r ON r.id = t.old WHERE m.id = t.new;
  INSERT INTO main.regression_event(regression, at_ns, state, session, who, note)
    SELECT t.new, v.at_ns, v.state, s.new, v.who, v.note
    FROM other.regression_event v JOIN to_regression t ON t.old = v.regression LEFT JOIN to_session s ON s.old = v.session
    WHERE (v.session IS NULL OR s.new IS NOT NULL) AND NOT EXISTS
      (SELECT 1 FROM main.regression_event m WHERE m.regression = t.new AND m.session IS s.new
         AND (m.at_ns, m.state, m.who, m.note) = (v.at_ns, v.state, v.who, v.note))
    ORDER BY v.id;
)",
                                            new_id("regression", "opened_ns", "1000000"));

// When trend last looked at a series. Early versions only noted what it found.
std::string time_of_look(const std::string& database, const std::string& series) {
  return fmt::format(
      "max(coalesce((SELECT at_ns FROM {0}.trend_look WHERE series = {1}), 0), "
      "coalesce((SELECT max(found_ns) FROM {0}.change_point WHERE series = {1}), 0))",
      database, series);
}

// The newest look at a series replaces older ones. Changes that came together share a number, which may be taken here.
const std::string trends =
    fmt::format(R"(
  CREATE TEMP TABLE running AS SELECT id FROM other.session WHERE id NOT IN (SELECT old FROM to_session);
  CREATE TEMP TABLE to_look AS SELECT e.old, e.new FROM to_series e WHERE {there} > {here}
    AND NOT EXISTS (SELECT 1 FROM other.trend_look l JOIN running ON running.id = l.session WHERE l.series = e.old)
    AND NOT EXISTS (SELECT 1 FROM other.change_point c JOIN running
                    ON running.id IN (c.session, c.lo_session, c.hi_session, c.end_session) WHERE c.series = e.old);
  DELETE FROM main.change_point WHERE series IN (SELECT new FROM to_look);
  INSERT OR REPLACE INTO main.trend_look SELECT t.new, s.new, l.at_ns
    FROM other.trend_look l JOIN to_look t ON t.old = l.series JOIN to_session s ON s.old = l.session;
  CREATE TEMP TABLE changes AS SELECT * FROM other.change_point WHERE series IN (SELECT old FROM to_look) ORDER BY id;
  UPDATE changes SET id = NULL, series = (SELECT t.new FROM to_look t WHERE t.old = series),
    session = (SELECT s.new FROM to_session s WHERE s.old = session),
    lo_session = (SELECT s.new FROM to_session s WHERE s.old = lo_session),
    hi_session = (SELECT s.new FROM to_session s WHERE s.old = hi_session),
    end_session = (SELECT s.new FROM to_session s WHERE s.old = end_session);
  CREATE TEMP TABLE to_cohort AS SELECT cohort AS old,
    (SELECT coalesce(max(cohort), 0) FROM main.change_point) + row_number() OVER (ORDER BY cohort) AS new FROM changes GROUP BY cohort;
  UPDATE changes SET cohort = t.new FROM to_cohort t WHERE t.old = cohort;
  INSERT INTO main.change_point SELECT * FROM changes ORDER BY rowid;
)",
                fmt::arg("there", time_of_look("other", "e.old")), fmt::arg("here", time_of_look("main", "e.new")));

const std::string scorecards = [] {
  std::string sql = fmt::format(R"(
  CREATE TEMP TABLE to_scorecard AS SELECT o.id AS old, {} AS new FROM other.scorecard o
    WHERE (o.session IS NULL OR o.session IN (SELECT old FROM to_session)) AND NOT EXISTS
      (SELECT 1 FROM main.scorecard m WHERE (m.at_ns, m.machine_class, m.policy) = (o.at_ns, o.machine_class, o.policy));
  INSERT INTO main.scorecard SELECT t.new, c.at_ns, (SELECT s.new FROM to_session s WHERE s.old = c.session),
      (SELECT b.new FROM to_build b WHERE b.old = c.build), c.machine_class, c.policy
    FROM other.scorecard c JOIN to_scorecard t ON t.old = c.id ORDER BY c.id;
)",
                                new_id("scorecard", "at_ns"));
  for (const char* part : {"budget_result", "metric_value", "score"}) {
    sql += fmt::format(R"(
  CREATE TEMP TABLE {0}s AS SELECT * FROM other.{0} WHERE scorecard IN (SELECT old FROM to_scorecard);
  UPDATE {0}s SET scorecard = (SELECT t.new FROM to_scorecard t WHERE t.old = scorecard);
  INSERT INTO main.{0} SELECT * FROM {0}s;
)",
                       part);
  }
  return sql;
}();

// Before anything of `other` is taken for what is called the same here.
void refuse_other_units(Connection& c) {
  SQLite::Statement row(
      c.database(),
      "SELECT o.benchmark, o.metric, o.kind, o.unit, o.better, m.kind, m.unit, m.better FROM other.series o "
      "JOIN main.series m USING (benchmark, version, metric, impl, lane, clock, mode, machine_class) "
      "WHERE o.kind <> m.kind OR o.unit <> m.unit OR (o.better <> m.better AND o.judged AND m.judged) LIMIT 1");
  if (!row.executeStep()) return;
  const auto unit_at = [&](int i) {
    return unit_text(text(row.getColumn(i)), text(row.getColumn(i + 1)), text(row.getColumn(i + 2)));
  };
  throw two_units(text(row.getColumn(1)) + " of " + text(row.getColumn(0)), unit_at(2), unit_at(5));
}

bool is_damaged(const std::string& path) {
  Connection c(path, Access::read);
  return c.guarded([&] { return c.database().execAndGet("PRAGMA quick_check(1)").getString() != "ok"; });
}

std::int64_t count(Connection& c, const std::string& sql) {
  SQLite::Statement row(c.database(), sql);
  row.executeStep();
  return row.getColumn(0).getInt64();
}

// Most files bring no new series, and then a single lookup for each is enough.
void map_series(Connection& c) {
  const char* const map_equal =
      "INSERT OR IGNORE INTO to_series(old, new) SELECT o.id, m.id FROM other.series o JOIN main.series m USING "
      "(benchmark, version, metric, impl, lane, clock, mode, machine_class) "
      "WHERE o.kind = m.kind AND o.unit = m.unit AND NOT (o.better <> m.better AND o.judged AND m.judged)";
  if (c.database().exec(map_equal) == count(c, "SELECT count(*) FROM other.series")) return;
  refuse_other_units(c);
  c.database().exec(
      fmt::format("INSERT OR IGNORE INTO main.series({0}) SELECT {0} FROM other.series", columns<Series>()));
  c.database().exec(map_equal);
}

// A comparison that came from a history's branch or was pruned has no values, and isn't a conflict either.
Merged count_merged(Connection& c) {
  Merged merged;
  merged.sessions = count(c, "SELECT count(*) FROM to_session WHERE is_new");
  const char* const differing =
      "SELECT m.uuid FROM to_session s JOIN main.session m ON m.id = s.new WHERE NOT s.is_new AND "
      "(SELECT count(*) FROM other.launch WHERE session = s.old) > (SELECT count(*) FROM main.launch WHERE session = "
      "s.new) "
      "AND NOT EXISTS (SELECT 1 FROM main.thinned WHERE session = s.new) AND (m.state <> 'done' OR EXISTS "
      "(SELECT 1 FROM main.launch JOIN main.sample ON sample.launch = launch.id WHERE session = s.new))";
  merged.known = count(c, "SELECT count(*) FROM to_session WHERE NOT is_new");
  {
    SQLite::Statement row(c.database(), differing);
    while (row.executeStep()) merged.conflicts.push_back(text(row.getColumn(0)));
  }
  merged.known -= std::int64_t(merged.conflicts.size());
  merged.launches = count(c, "SELECT count(*) FROM to_launch");
  return merged;
}

}  // namespace

AttachedDatabase::AttachedDatabase(Connection& connection, const std::string& path) : connection_(connection) {
  connection.run("ATTACH DATABASE ? AS other", path);
}

AttachedDatabase::~AttachedDatabase() { connection_.database().tryExec("DETACH DATABASE other"); }

Merged merge_attached(Connection& c, MergedRows rows) {
  c.database().exec(id_maps);
  SQLite::Transaction transaction(c.database());
  c.database().exec(known_things);
  map_series(c);
  const bool is_whole = has_whole_results(c);
  c.database().exec(sessions_sql(is_whole));
  const std::string verdicts = verdicts_sql(is_whole);
  // Compiling a statement takes longer than running it on a small file, so empty tables are skipped.
  for (const auto& [table, sql] :
       {std::pair("launch", &launches), {"thinned", &thinned}, {"verdict", &verdicts}, {"finding", &findings}}) {
    if (count(c, fmt::format("SELECT EXISTS (SELECT 1 FROM other.{})", table)) != 0) c.database().exec(*sql);
  }
  const Merged merged = rows == MergedRows::all ? count_merged(c) : Merged();
  if (rows == MergedRows::all) {
    for (const std::string& sql : {ideas, regressions, trends, scorecards}) c.database().exec(sql);
    complete_earlier_results(c);
  }
  transaction.commit();
  return merged;
}

Merged merge(const std::string& into, const std::string& from) { return merge(into, from, Durability::full); }

Merged merge(const std::string& into, const std::string& from, Durability durability) {
  if (!std::filesystem::exists(from)) throw Error(Exit::store, fmt::format("database {}: not found", from));
  if (std::filesystem::exists(into) && std::filesystem::equivalent(into, from))
    throw Error(Exit::usage, fmt::format("cannot merge {} into itself; name another file", from));
  Connection(from, Access::read);  // refuses what is none of ours, and brings an older one forward
  Connection c(into, Access::write);
  try {
    if (durability == Durability::none)
      c.database().exec("PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY; PRAGMA temp_store = MEMORY");
    const AttachedDatabase attached(c, readable_file(from));
    return merge_attached(c, MergedRows::all);
  } catch (const SQLite::Exception& error) {
    // SQLite does not say which of the two is malformed.
    const bool is_of_other = (error.getErrorCode() & 0xff) == SQLITE_CORRUPT && is_damaged(from);
    refuse(is_of_other ? from : into, error);
  }
}

}  // namespace harness
