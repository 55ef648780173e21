#include "harness/store/run_files.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <tuple>

#include "harness/store/connection.h"
#include "harness/store/readable_file.h"
#include "harness/store/schema.h"
#include "harness/store/thinning.h"
#include "harness/support/error.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view ending = ".db";

// Rows keep their ids. Of a comparison's pairs, only one launch of each benchmark stays, with its duration and no
// values. Its verdicts lose those values, too, and its outcome its steps and changed files.
constexpr const char* copy_rows = R"(
  INSERT INTO machine SELECT * FROM other.machine WHERE id IN (SELECT machine FROM other.session WHERE id IN ({0}));
  INSERT INTO build SELECT * FROM other.build WHERE id IN (SELECT base FROM other.session WHERE id IN ({0})
    UNION SELECT head FROM other.session WHERE id IN ({0}) UNION SELECT build FROM other.thinned WHERE session = {1}
    UNION SELECT build FROM other.launch JOIN other.arm ON arm.id = arm WHERE session IN ({0}));
  INSERT INTO session SELECT * FROM other.session WHERE id IN ({0});
  INSERT INTO code_identity SELECT * FROM other.code_identity WHERE build = (SELECT head FROM session WHERE id = {1});
  INSERT INTO arm SELECT * FROM other.arm WHERE build IN (SELECT id FROM build);
  INSERT INTO launch SELECT * FROM other.launch WHERE session = {1} OR id IN (SELECT min(id) FROM other.launch
    WHERE session IN ({0}) AND session <> {1} AND side = 'head' AND failure = '' GROUP BY session, arm, benchmarks);
  INSERT INTO sample SELECT * FROM other.sample WHERE launch IN (SELECT id FROM launch WHERE session = {1});
  INSERT INTO thinned SELECT * FROM other.thinned WHERE session = {1};
  INSERT INTO verdict(id, session, series, {2}, {3}) SELECT id, session, series, {2}, {3} FROM other.verdict
    WHERE session IN ({0});
  UPDATE verdict SET base_values = NULL, head_values = NULL, differences = NULL, other_metrics = NULL;
  UPDATE session SET outcome = json_remove(outcome, '$.steps', '$.changed_files') WHERE json_valid(outcome);
  INSERT INTO finding SELECT * FROM other.finding WHERE session IN ({0});
  INSERT INTO series SELECT * FROM other.series
    WHERE id IN (SELECT series FROM sample UNION SELECT series FROM thinned UNION SELECT series FROM verdict);
)";

// Moves all rows of the scratch database into a new file.
void move_rows_into(Connection& scratch, const fs::path& file) {
  static const std::string move_rows = [] {
    std::string sql = fmt::format(
        "PRAGMA run.page_size = 512; PRAGMA run.journal_mode = OFF; PRAGMA run.synchronous = OFF; BEGIN; "
        "PRAGMA run.application_id = {}; PRAGMA run.user_version = {};",
        application_id, schemas.size());
    for (const char* table : {"machine", "build", "session", "code_identity", "arm", "launch", "sample", "thinned",
                              "verdict", "finding", "series"})
      sql += fmt::format("CREATE TABLE run.{0} AS SELECT * FROM main.{0}; DELETE FROM main.{0};", table);
    return sql + "COMMIT; DETACH DATABASE run";
  }();
  fs::remove(file);
  scratch.run("ATTACH DATABASE ? AS run", file.string());
  scratch.database().exec(move_rows);
}

}  // namespace

std::vector<RunFile> run_files_of(std::span<const Session> sessions) {
  std::vector<RunFile> files;
  std::map<std::int64_t, std::size_t> file_of;  // by session
  // Huge ids may be random (row_ids.h), and a run has to come before its comparisons.
  std::vector<Session> by_age(sessions.begin(), sessions.end());
  std::ranges::sort(by_age, {}, [](const Session& s) { return std::tuple(s.parent.has_value(), s.started_ns, s.id); });
  for (const Session& session : by_age) {
    const bool is_run = !session.parent && (session.kind == SessionKind::run || session.kind == SessionKind::import);
    if (session.state != SessionState::done || (!is_run && !file_of.contains(session.parent.value_or(0)))) continue;
    const std::size_t index = file_of[session.id] = is_run ? files.size() : file_of.at(*session.parent);
    RunFile& file = is_run ? files.emplace_back() : files[index];
    file.sessions.push_back(session.id);
    const std::time_t started_s = session.started_ns / 1'000'000'000;
    // The UUID of an imported session may be any text.
    std::string uuid = session.uuid;
    std::ranges::replace(uuid, '/', '_');
    file.name = std::max(file.name,
                         fmt::format("{:%Y-%m}/{:019}-{}{}", fmt::gmtime(started_s), session.started_ns, uuid, ending));
  }
  return files;
}

std::string uuid_in(const std::string& name) {
  const std::size_t dash = name.find('-', name.rfind('/') + 1);
  if (dash == std::string::npos || !name.ends_with(ending)) return "";
  return name.substr(dash + 1, name.size() - ending.size() - dash - 1);
}

void write_run_files(const std::string& from, std::span<const RunFile> files, const std::string& folder) try {
  Connection scratch(":memory:", Access::write);
  scratch.database().exec("PRAGMA foreign_keys = OFF");
  scratch.run("ATTACH DATABASE ? AS other", readable_file(from));
  for (const RunFile& file : files) {
    SQLite::Transaction transaction(scratch.database());
    scratch.database().exec(fmt::format(copy_rows, fmt::format("{}", fmt::join(file.sessions, ",")), file.sessions[0],
                                        columns<Verdict>(), columns<Acceptance>()));
    thin_session(scratch, file.sessions[0]);
    transaction.commit();
    const fs::path path = fs::absolute(folder) / file.name, unfinished = path.string() + ".part";
    fs::create_directories(path.parent_path());
    move_rows_into(scratch, unfinished);
    fs::rename(unfinished, path);
  }
} catch (const SQLite::Exception& error) {
  throw Error(Exit::store, fmt::format("cannot write the runs of {} into {}: {}; check the database with `swarmperf db "
                                       "check`, or name another folder",
                                       from, folder, error.what()));
} catch (const fs::filesystem_error& error) {
  throw Error(Exit::store,
              fmt::format("cannot write into {}: {}; name another folder", folder, error.code().message()));
}

}  // namespace harness
