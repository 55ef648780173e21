#include "harness/store/sqlite_write.h"

#include <limits>

#include "harness/store/build_names.h"
#include "harness/support/error.h"

namespace harness {

std::int64_t write_session(Connection& connection, Session s, std::int64_t machine, std::optional<std::int64_t> base,
                           std::optional<std::int64_t> head, const std::string& outcome) {
  s.details = details_with_build_names(s);
  return connection.insert("INSERT INTO session",
                           "parent, machine, base, head, outcome, " + columns<Session>() + ", " + columns<Conclusion>(),
                           s.parent, machine, base, head, outcome, s, s.conclusion);
}

std::int64_t write_launch(Connection& connection, std::int64_t session, std::int64_t arm, const Launch& l) {
  static const std::string column_names = "session, arm, " + columns<Launch>();
  return connection.insert("INSERT INTO launch", column_names, session, arm, l);
}

void write_sample(Connection& connection, std::int64_t launch, std::int64_t series, const Sample& s) {
  if (s.values.size() > std::size_t(std::numeric_limits<int>::max()) / sizeof(double))
    throw Error(Exit::usage,
                "one run has more values of " + s.series.benchmark + " than a database can hold; store fewer");
  SQLite::Statement& sample = connection.query("INSERT INTO sample(launch, series, iterations, data) VALUES (?,?,?,?)",
                                               launch, series, s.iterations);
  sample.bindNoCopy(4, s.values.data(), int(s.values.size() * sizeof(double)));
  sample.exec();
}

void write_verdict(Connection& connection, std::int64_t session, std::int64_t series, const Verdict& v) {
  connection.insert("INSERT OR REPLACE INTO verdict",
                    "session, series, " + columns<Verdict>() + ", " + columns<Acceptance>(), session, series, v,
                    v.accepted);
}

void write_finding(Connection& connection, std::int64_t session, const Finding& f) {
  connection.insert("INSERT INTO finding", "session, " + columns<Finding>(), session, f);
}

void write_outcome(Connection& connection, std::int64_t session, const ComparisonOutcome& outcome) {
  connection.run("UPDATE session SET outcome = ? WHERE id = ?", json_column(outcome), session);
}

void write_conclusion(Connection& connection, std::int64_t session, const Conclusion& c) {
  connection.run("UPDATE session SET (" + columns<Conclusion>() + ") = (" + columns<Conclusion>(":") + ") WHERE id = ?",
                 c, session);
}

}  // namespace harness
