#include "harness/store/sqlite_read.h"

#include <fmt/format.h>

#include <unordered_map>

#include "harness/store/build_names.h"

namespace harness {
namespace {

const std::string session_query = "SELECT s.id, s.parent, s.base, s.head, " + columns<Session>("s.") + ", " +
                                  columns<Conclusion>("s.") + ", " + columns<Machine>("m.") + ", " +
                                  columns<Build>("b.") + ", " + columns<Build>("h.") +
                                  " FROM session s JOIN machine m ON m.id = s.machine "
                                  "LEFT JOIN build b ON b.id = s.base LEFT JOIN build h ON h.id = s.head ";

Session session_of(SQLite::Statement& row) {
  Session s;
  std::optional<std::int64_t> has_base, has_head;
  Build base, head;
  read_row(row, s.id, s.parent, has_base, has_head, s, s.conclusion, s.machine, base, head);
  if (has_base) s.base = base;
  if (has_head) s.head = head;
  restore_build_names(s);
  return s;
}

std::optional<Session> only_session_of(SQLite::Statement& row) {
  if (!row.executeStep()) return std::nullopt;
  Session session = session_of(row);
  row.tryReset();
  return session;
}

void add_thinned(Connection& connection, std::int64_t session, std::vector<Launch>& out) {
  SQLite::Statement& row = connection.query(
      fmt::format("SELECT thinned.side, thinned.data, {} FROM thinned JOIN series ON series.id = thinned.series "
                  "WHERE thinned.session = ? ORDER BY series.id, thinned.side",
                  columns<Series>("series.")),
      session);
  while (row.executeStep()) {
    Word<Side> side;
    std::vector<double> medians;
    Series series;
    read_row(row, side, medians, series);
    std::int64_t round = 0;
    for (const double median : medians) {
      Launch launch;
      launch.round = round++;
      launch.side = side;
      launch.impl = series.impl;
      launch.lane = series.lane;
      launch.mode = series.mode;
      launch.benchmarks = {series.benchmark};
      launch.samples = {{series, 1, {median}}};
      out.push_back(std::move(launch));
    }
  }
}

}  // namespace

std::vector<Session> read_sessions(Connection& connection) {
  SQLite::Statement& row = connection.query(session_query + "ORDER BY s.id");
  std::vector<Session> out;
  while (row.executeStep()) out.push_back(session_of(row));
  return out;
}

std::optional<Session> read_session(Connection& connection, std::int64_t id) {
  return only_session_of(connection.query(session_query + "WHERE s.id = ?", id));
}

std::optional<Session> read_session(Connection& connection, const std::string& uuid) {
  return only_session_of(connection.query(session_query + "WHERE s.uuid = ?", uuid));
}

std::vector<Launch> read_launches(Connection& connection, std::int64_t session) {
  SQLite::Statement& row =
      connection.query("SELECT l.id, a.impl, a.lane, " + columns<Launch>("l.") +
                           " FROM launch l JOIN arm a ON a.id = l.arm WHERE l.session = ? ORDER BY l.id",
                       session);
  std::vector<Launch> out;
  std::unordered_map<std::int64_t, std::size_t> position;
  std::int64_t id = 0;
  while (row.executeStep()) {
    Launch& launch = out.emplace_back();
    read_row(row, id, launch.impl, launch.lane, launch);
    position[id] = out.size() - 1;
  }
  SQLite::Statement& samples =
      connection.query(fmt::format("SELECT sample.launch, sample.iterations, sample.data, {} FROM launch "
                                   "JOIN sample ON sample.launch = launch.id JOIN series ON series.id = sample.series "
                                   "WHERE launch.session = ? ORDER BY sample.launch, series.id",
                                   columns<Series>("series.")),
                       session);
  while (samples.executeStep()) {
    Sample sample;
    read_row(samples, id, sample.iterations, sample.values, sample.series);
    out[position[id]].samples.push_back(std::move(sample));
  }
  add_thinned(connection, session, out);
  return out;
}

std::vector<Verdict> read_verdicts(Connection& connection, std::int64_t session) {
  SQLite::Statement& row = connection.query(
      "SELECT " + columns<Verdict>("v.") + ", " + columns<Acceptance>("v.") + ", " + columns<Series>("series.") +
          " FROM verdict v JOIN series ON series.id = v.series WHERE v.session = ? ORDER BY v.id",
      session);
  std::vector<Verdict> out;
  while (row.executeStep()) {
    Verdict& v = out.emplace_back();
    read_row(row, v, v.accepted, v.series);
  }
  return out;
}

std::vector<Finding> read_findings(Connection& connection, std::int64_t session) {
  SQLite::Statement& row =
      connection.query("SELECT " + columns<Finding>() + " FROM finding WHERE session = ? ORDER BY id", session);
  std::vector<Finding> out;
  while (row.executeStep()) read_row(row, out.emplace_back());
  return out;
}

ComparisonResult read_result(Connection& connection, const Session& session) {
  ComparisonResult result(session);
  SQLite::Statement& row = connection.query("SELECT outcome FROM session WHERE id = ?", session.id);
  while (row.executeStep()) read_json_column<ComparisonOutcome>(text(row.getColumn(0)), result);
  result.verdicts = read_verdicts(connection, session.id);
  result.findings = read_findings(connection, session.id);
  return result;
}

}  // namespace harness
