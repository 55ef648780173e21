#include <SQLiteCpp/SQLiteCpp.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cmath>
#include <csignal>
#include <filesystem>

#include "harness/store/journal.h"
#include "harness/store/maintenance.h"
#include "harness/store/run_file_merge.h"
#include "harness/store/schema.h"
#include "harness/store/store.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// A database as the first version of swarmperf left it: one gate session with a pair, its verdict and a finding.
class OldFile : public testing::Test {
 protected:
  void SetUp() override {
    SQLite::Database db(path_, SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
    db.exec(schemas[0]);
    db.exec(fmt::format("PRAGMA application_id = {}", 0x53574D50));
    db.exec("PRAGMA user_version = 1");
    db.exec(R"(
      INSERT INTO machine VALUES (1, 'f1', 'a machine', '{}');
      INSERT INTO build VALUES (1, 'k1', 'main', 'abc', 1700000000, 0, '{}'), (2, 'k2', 'work', '', NULL, 1, '{}');
      INSERT INTO session VALUES (1, 'u1', 'gate', 'done', NULL, 1, 5, 6, 7, 8, 9, 1, 2, '0.1.0', '{}');
      INSERT INTO arm VALUES (1, 1, 'own', 'native'), (2, 2, 'own', 'native');
      INSERT INTO series VALUES (1, 'b', 1, 'time', 's', 'less', 'time', 0, 1, 1, 'own', 'native', 'cpu', 'time',
                                 'a machine');
      INSERT INTO launch VALUES (1, 1, 1, 0, 'base', 0, 'time', 'twin', 1, NULL, 1, 2, 1, 0.9, 0, 1, 1, 1, 0, 0, '', 'b'),
                                (2, 1, 2, 0, 'head', 1, 'time', 'twin', 1, NULL, 1, 2, 1, 0.9, 0, 1, 1, 1, 0, 0, '', 'b');
      INSERT INTO sample VALUES (1, 1, 10, x'000000000000f03f'), (2, 1, 10, x'0000000000000040');
      INSERT INTO verdict VALUES (1, 1, 1, 'slower', 'critical', 8, 1, 2, 0.69, 0.6, 0.7, 0.004, 0.001, 0.05, 0.02, 1, '');
      INSERT INTO finding VALUES (1, 1, 'W110', '', 'text');)");
  }
  void TearDown() override { fs::permissions(folder_.path, fs::perms::owner_all); }
  int version(const std::string& path) {
    return SQLite::Database(path, SQLite::OPEN_READONLY).execAndGet("PRAGMA user_version").getInt();
  }

  const TemporaryFolder folder_;
  const std::string path_ = folder_.path + "/x.db", copy_ = path_ + ".schema-1";
};

TEST_F(OldFile, IsCopiedAndBroughtForward) {
  auto store = open_sqlite(path_, Access::write);
  EXPECT_EQ(version(path_), int(schemas.size()));
  EXPECT_EQ(version(copy_), 1);
  EXPECT_EQ(store->launches(1).size(), 2u);
  EXPECT_EQ(store->launches(1)[1].samples[0].values[0], 2.0);
  const Verdict v = store->verdicts(1).at(0);
  EXPECT_EQ(v.verdict, "slower");
  EXPECT_EQ(v.pairing, "twin") << "read off its launches";
  EXPECT_TRUE(open_journal(path_)->ideas().empty());
  EXPECT_FALSE(v.spread);
  EXPECT_EQ(store->findings(1).size(), 1u);
  EXPECT_EQ(store->sessions()[0].conclusion.result, Result::slower);
}

TEST_F(OldFile, SaysWhichLaunchesAreSetAside) {
  {
    SQLite::Database db(path_, SQLite::OPEN_READWRITE);
    db.exec("UPDATE launch SET failure = 'repeated: the host took 20 %' WHERE id = 1");
    db.exec(
        R"(INSERT INTO launch SELECT id + 2, session, arm, 1, side, slot, mode, pairing, seed, layout_seed, started_ns,
      elapsed_ns, core, overlap, steal, user_ns, system_ns, peak_rss_bytes, switches, exit,
      CASE side WHEN 'base' THEN 'apart: held' ELSE 'it took apart: nothing' END, benchmarks FROM launch)");
  }
  std::vector<Word<Aside>> found;
  for (const Launch& launch : open_sqlite(path_, Access::write)->launches(1)) found.push_back(launch.aside);
  EXPECT_EQ(found, (std::vector<Word<Aside>>{"repeated", "", "apart", ""}));
}

TEST_F(OldFile, KnowsNeitherSubjectsNorCodeOfItsCommits) {
  open_sqlite(path_, Access::write);
  SQLite::Database db(path_, SQLite::OPEN_READONLY);
  EXPECT_EQ(db.execAndGet("SELECT count(*) FROM build WHERE subject = '' AND author = ''").getInt(), 2);
  EXPECT_EQ(db.execAndGet("SELECT count(*) FROM code_identity").getInt(), 0);
}

TEST_F(OldFile, TakesProfilesAfterwardsAndNoOtherNewKind) {
  const auto store = open_sqlite(path_, Access::write);
  Session session = store->sessions().at(0);
  session.uuid = "u2";
  session.kind = "profile";
  EXPECT_EQ(store->begin(session), 2);
  SQLite::Database db(path_, SQLite::OPEN_READWRITE);
  EXPECT_THROW(db.exec("UPDATE session SET kind = 'another'"), SQLite::Exception);
}

TEST_F(OldFile, TakesWhatWasSkippedAfterwardsAndNoOtherNewVerdict) {
  const auto store = open_sqlite(path_, Access::write);
  Verdict verdict = store->verdicts(1).at(0);
  verdict.series.benchmark = "c";
  verdict.verdict = "skipped";
  store->add(1, verdict);
  EXPECT_EQ(store->verdicts(1).at(1).verdict, "skipped");
  SQLite::Database db(path_, SQLite::OPEN_READWRITE);
  EXPECT_THROW(db.exec("UPDATE verdict SET verdict = 'another'"), SQLite::Exception);
}

TEST_F(OldFile, SentencesOfEarlierVersionsBecomeColumns) {
  const struct {
    const char *verdict, *note;
    Acceptance accepted;
    std::optional<std::int64_t> fresh_pairs;
    Unmeasured unmeasured;
  } cases[] = {
      {"slower",
       "acknowledged by ann until 2026-06-15, up to +12 %: bounds checks; confirmed by 20 fresh pairs",
       {"ann", "2026-06-15", 0.12, "bounds checks"},
       20,
       Unmeasured::none},
      {"slower",
       "accepted by Bo B. until 2026-12-31, up to +7.5 %: safe; and small; confirmed by 24 more pairs",
       {"Bo B.", "2026-12-31", 0.075, "safe; and small"},
       24,
       Unmeasured::none},
      {"slower", "more than the +5 % that ann accepted; confirmed by 20 more pairs", {}, 20, Unmeasured::none},
      {"slower", "confirmed by the last 8 rounds", {}, {}, Unmeasured::none},
      {"same", "runs unchanged code", {}, {}, Unmeasured::unchanged_code},
      {"unsure", "not measured, because time ran out; allow more time", {}, {}, Unmeasured::no_time},
      {"missing", "only in base", {}, {}, Unmeasured::only_in_base},
  };
  {
    SQLite::Database db(path_, SQLite::OPEN_READWRITE);
    db.exec("DELETE FROM verdict");
    int id = 1;
    for (const auto& c : cases) {
      SQLite::Statement series(
          db,
          "INSERT INTO series SELECT ?, ?, version, metric, unit, better, kind, exact, is_primary, "
          "judged, impl, lane, clock, mode, machine_class FROM series WHERE id = 1");
      series.bind(1, ++id), series.bind(2, c.note), series.exec();
      SQLite::Statement verdict(
          db, "INSERT INTO verdict VALUES (?, 1, ?, ?, '', ?, 1, 2, 0.1, 0, 1, 0.01, 0, 0.05, 0, ?, ?)");
      const bool is_measured = c.unmeasured == Unmeasured::none;
      verdict.bind(1, id), verdict.bind(2, id), verdict.bind(3, c.verdict), verdict.bind(4, is_measured ? 8 : 0);
      verdict.bind(5, int(is_measured)), verdict.bind(6, c.note), verdict.exec();
    }
  }
  const std::vector<Verdict> found = open_sqlite(path_, Access::write)->verdicts(1);
  ASSERT_EQ(found.size(), std::size(cases));
  for (std::size_t i = 0; i < found.size(); ++i) {
    EXPECT_EQ(found[i].accepted, cases[i].accepted) << cases[i].note;
    EXPECT_EQ(found[i].fresh_pairs, cases[i].fresh_pairs) << cases[i].note;
    EXPECT_EQ(found[i].unmeasured, cases[i].unmeasured) << cases[i].note;
    EXPECT_EQ(found[i].note.text(), cases[i].note) << "it stays, for people";
  }
}

TEST_F(OldFile, GatesOfEarlierVersionsGetTheirResult) {
  const struct {
    const char *kind, *verdict, *note, *code;
    Result result;
    std::optional<int> exit;
    const char* headline;
  } cases[] = {
      {"gate", "slower", "", "W110", Result::slower, 1, "Gate failed: 1 of 1 slower"},
      {"gate", "slower", "accepted by ann until 2026-06-15, up to +12 %: why", "W110", Result::accepted, 0,
       "Gate passed: 1 of 1 slower, as accepted"},
      {"gate", "slower", "", "C501", Result::unchecked, 3, "No verdict: the self-check of this session failed"},
      {"gate", "same", "", "W110", Result::passed, 0, "Gate passed: no benchmark is slower"},
      {"gate", "unsure", "", "W160", Result::unsure, 3, "No verdict: too much is unsure"},
      {"gate", "failed", "", "W110", Result::not_run, 5, "Gate failed: 1 of 1 did not run"},
      {"gate", "missing", "", "W110", Result::incomparable, 4, "Gate failed: 1 of 1 cannot be compared"},
      {"gate", "new", "", "W110", Result::only_new, 0, "Gate passed: all benchmarks are new"},
      {"ab", "slower", "", "W110", Result::slower, 0, "1 of 1 slower"},
      {"ab", "same", "", "W110", Result::passed, 0, "No change was found"},
  };
  {
    SQLite::Database db(path_, SQLite::OPEN_READWRITE);
    db.exec("DELETE FROM finding; DELETE FROM verdict");
    int id = 1;
    for (const auto& c : cases) {
      db.exec(
          fmt::format("INSERT INTO session SELECT {0}, 'u{0}', '{1}', state, parent, machine, started_ns, ended_ns, "
                      "process, process_started, seed, base, head, tool, details FROM session WHERE id = 1",
                      ++id, c.kind));
      db.exec(
          fmt::format("INSERT INTO verdict VALUES ({0}, {0}, 1, '{1}', '', 8, 1, 2, 0.1, 0, 1, 0.01, 0, 0.05, 0, 1, "
                      "'{2}')",
                      id, c.verdict, c.note));
      db.exec(fmt::format("INSERT INTO finding VALUES ({0}, {0}, '{1}', '', 'text')", id, c.code));
    }
  }
  const std::vector<Session> sessions = open_sqlite(path_, Access::write)->sessions();
  ASSERT_EQ(sessions.size(), std::size(cases) + 1);
  for (std::size_t i = 0; i < std::size(cases); ++i) {
    const Conclusion& found = sessions[i + 1].conclusion;
    EXPECT_EQ(found.result, cases[i].result) << i;
    EXPECT_EQ(found.exit, cases[i].exit) << i;
    EXPECT_EQ(found.headline, cases[i].headline);
  }
}

// Round 0 has the values 1 and 2. A long run follows, and then the rounds begin again, with 4 and 8.
TEST_F(OldFile, LearnsWhichPairsWereReplacedAndWhichDecided) {
  {
    SQLite::Database db(path_, SQLite::OPEN_READWRITE);
    db.exec(R"(
      INSERT INTO launch SELECT id + step, session, arm, 0, side, slot, mode, pairing, seed, layout_seed, started_ns,
        elapsed_ns, core, overlap, steal, user_ns, system_ns, peak_rss_bytes, switches, exit, why, benchmarks
      FROM launch, (SELECT 2 AS step, 'apart: a long run' AS why UNION SELECT 4, '');
      INSERT INTO sample VALUES (5, 1, 10, x'0000000000001040'), (6, 1, 10, x'0000000000002040');
      UPDATE verdict SET base_median = 4, head_median = 8, note = 'judged by long runs; short ones show more')");
  }
  const auto store = open_sqlite(path_, Access::write);
  SQLite::Database db(path_, SQLite::OPEN_READONLY);
  EXPECT_EQ(db.execAndGet("SELECT group_concat(aside) FROM launch").getString(), "replaced,replaced,apart,apart,,");
  const Verdict v = store->verdicts(1).at(0);
  EXPECT_EQ(v.values.base, std::vector{4.0});
  EXPECT_EQ(v.values.head, std::vector{8.0});
  EXPECT_DOUBLE_EQ(v.values.differences.at(0), std::log(2));
  EXPECT_EQ(v.note.remarks.at(0).text, "judged by long runs");
  EXPECT_EQ(v.note.text(), "judged by long runs; short ones show more");
}

TEST_F(OldFile, LearnsThatItsTimesWereScaledToTheOldAmountOfWork) {
  SQLite::Database(path_, SQLite::OPEN_READWRITE).exec("UPDATE verdict SET head_median = 1");
  const Verdict v = open_sqlite(path_, Access::write)->verdicts(1).at(0);
  EXPECT_EQ(v.values.head, std::vector{1.0});
  EXPECT_EQ(v.values.differences, std::vector{0.0});
}

TEST_F(OldFile, GivesItsFindingsFactsToTheirRowsAlsoInAFileOfABranch) {
  {
    SQLite::Database db(path_, SQLite::OPEN_READWRITE);
    for (const char* schema : schemas.subspan(1, 7)) db.exec(schema);
    db.exec(R"(PRAGMA user_version = 8;
      UPDATE verdict SET note = 'edited in b.cpp: each version ran its own; more';
      INSERT INTO finding(session, code, subject, text, facts) VALUES
        (1, 'N070', 'b', '', '{"lane": "native", "function": "parse", "share": 0.9, "file": "a.c", "line": 7,
          "text": "x++;", "reason": null, "detail": null, "source": [["{"], "  x++;", ["}"]],
          "commit": {"id": "abc", "subject": "Count", "position": 2, "commits": 3, "bisected": true},
          "suspects": [], "stacks": [[["main", "parse"], 0.5, 1.5]]}'),
        (1, 'N080', 'b', '', '{"lane": "native", "impl": "own", "base_calls": null, "head_calls": null,
          "base_bytes": 8, "head_bytes": 24, "function": null}'),
        (1, 'W134', 'b', '', '{"benchmarks": ["b"]}'),
        (1, 'N071', 'b', '', '{"lane": 3, "source": 1, "stacks": "x", "commit": []}'))");
  }
  const std::string joined = folder_.path + "/joined.db", merged = folder_.path + "/merged.db";
  RunFileMerge(joined).add(path_);
  merge(merged, joined);
  const Cause cause{.benchmark = "b",
                    .lane = "native",
                    .function = "parse",
                    .file = "a.c",
                    .share = 0.9,
                    .line = 7,
                    .line_text = "x++;",
                    .commit = CauseCommit{"abc", "Count", 2, 3, true},
                    .lines_before = {"{"},
                    .lines_after = {"}"},
                    .indented_line = "  x++;",
                    .stacks = {{{"main", "parse"}, 0.5, 1.5}}};
  for (const std::string& file : {merged, path_}) {
    const auto store = open_sqlite(file, Access::read);
    const ComparisonResult result = store->load(store->sessions().at(0));
    const Verdict& v = result.verdicts.at(0);
    EXPECT_TRUE(v.cause == cause) << file;
    EXPECT_TRUE(v.allocations == AllocationChange({.base_bytes = 8, .head_bytes = 24})) << file;
    EXPECT_TRUE(v.is_edited);
    EXPECT_EQ(v.note.remarks.at(0).reason, Reason::edited_benchmark);
    EXPECT_EQ(result.exits, std::vector{Exit::regression});
    EXPECT_EQ(result.findings.size(), 5U);
  }
}

TEST_F(OldFile, IsBroughtForwardByAReaderToo) {
  EXPECT_EQ(open_sqlite(path_, Access::read)->verdicts(1).size(), 1u);
  EXPECT_EQ(version(path_), int(schemas.size()));
}

TEST_F(OldFile, ThatIsReadOnlyIsReadFromACopy) {
  fs::permissions(path_, fs::perms(0444));
  fs::permissions(folder_.path, fs::perms(0555));
  const std::string room = folder_.path + "-room";  // in which anybody may write
  fs::create_directory(room);
  fs::permissions(room, fs::perms(0777));
  const char* const usual = getenv("TMPDIR");
  const std::string before = usual == nullptr ? "" : usual;
  setenv("TMPDIR", room.c_str(), 1);
  const std::string merged = room + "/merged.db";
  const bool is_root = geteuid() == 0;
  std::error_code none;
  if (is_root && (seteuid(65534) != 0 || !fs::exists(path_, none))) {
    seteuid(0);
    GTEST_SKIP() << "root may write anything, and others can't read " << folder_.path;
  }
  const auto verdicts = open_sqlite(path_, Access::read)->verdicts(1);
  const std::int64_t copied = merge(merged, path_).sessions;
  EXPECT_THROW(open_sqlite(path_, Access::write), Error);
  if (is_root) seteuid(0);
  usual == nullptr ? unsetenv("TMPDIR") : setenv("TMPDIR", before.c_str(), 1);
  fs::remove_all(room);
  EXPECT_EQ(verdicts.size(), 1u);
  EXPECT_EQ(copied, 1);
  EXPECT_EQ(version(path_), 1);
  EXPECT_FALSE(fs::exists(copy_));
}

TEST_F(OldFile, OfABranchIsReadWithOrWithoutItsWholeSchema) {
  const std::string bare = folder_.path + "/bare.db";
  {
    SQLite::Database db(bare, SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
    db.exec(
        fmt::format("PRAGMA application_id = {}; PRAGMA user_version = 1; ATTACH '{}' AS old", application_id, path_));
    for (const char* table : {"machine", "build", "session", "arm", "series", "launch", "sample", "verdict", "finding"})
      db.exec(fmt::format("CREATE TABLE {0} AS SELECT * FROM old.{0}", table));
  }
  for (const std::string& file : {bare, path_}) {
    RunFileMerge(file + ".joined").add(file);
    const auto joined = open_sqlite(file + ".joined", Access::read);
    EXPECT_EQ(joined->launches(1).size(), 2U) << file;
    ASSERT_EQ(joined->verdicts(1).size(), 1U) << file;
    EXPECT_EQ(joined->verdicts(1)[0].change, 0.69) << file;
  }
}

TEST_F(OldFile, IsLikeANewOneAfterwards) {
  open_sqlite(path_, Access::write);
  open_sqlite(folder_.path + "/new.db", Access::write);
  const auto texts = [](const std::string& path) {
    SQLite::Database db(path, SQLite::OPEN_READONLY);
    SQLite::Statement row(db, "SELECT coalesce(sql, name) FROM sqlite_master ORDER BY name");
    std::vector<std::string> out;
    while (row.executeStep()) out.push_back(row.getColumn(0).getString());
    return out;
  };
  EXPECT_EQ(texts(path_), texts(folder_.path + "/new.db"));
}

TEST_F(OldFile, LeavesNoPartOfACopyThatFindsNoRoom) {
  struct rlimit usual = {};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &usual), 0);
  const auto usually = std::signal(SIGXFSZ, SIG_IGN);
  const struct rlimit small = {8192, usual.rlim_max};
  setrlimit(RLIMIT_FSIZE, &small);
  EXPECT_THROW(open_sqlite(path_, Access::write), Error);
  setrlimit(RLIMIT_FSIZE, &usual);
  std::signal(SIGXFSZ, usually);
  EXPECT_EQ(version(path_), 1);
  for (const fs::directory_entry& entry : fs::directory_iterator(folder_.path)) EXPECT_EQ(entry.path(), path_);
}

TEST_F(OldFile, StaysAsItWasWhereTheMigrationFails) {
  {
    SQLite::Database db(path_, SQLite::OPEN_READWRITE);
    db.exec("CREATE TABLE scorecard (x)");  // in the way of the new one
  }
  EXPECT_THROW(open_sqlite(path_, Access::write), Error);
  EXPECT_EQ(version(path_), 1);
  SQLite::Database db(path_, SQLite::OPEN_READONLY);
  EXPECT_EQ(db.execAndGet("SELECT count(*) FROM pragma_table_info('verdict') WHERE name = 'spread'").getInt(), 0);
}

}  // namespace
}  // namespace harness
