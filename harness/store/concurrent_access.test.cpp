// Tests a store that other programs and containers access while a session is being measured.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>

#include "harness/store/connection.h"
#include "harness/store/liveness.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

class ConcurrentAccess : public testing::Test {
 protected:
  static Session session(const std::string& uuid) {
    Session s;
    s.uuid = uuid;
    s.kind = "run";
    s.machine = {"f", "class", "{}"};
    s.head = Build{"k", "main", "abc", 7, false, "{}"};
    s.started_ns = now_ns();
    s.process = getpid();
    s.process_started = process_start(getpid());
    return s;
  }
  const TemporaryFolder folder_;
  const std::string path_ = folder_.path + "/x.db";
};

// Another process holds a read or write lock until the test process reports that it's waiting.
class LockHolder : public ConcurrentAccess, public testing::WithParamInterface<const char*> {};

TEST_P(LockHolder, IsWaitedForAndNamed) {
  open_sqlite(path_, Access::write)->begin(session("u1"));
  int locked_pipe[2], release_pipe[2];
  ASSERT_EQ(pipe(locked_pipe) + pipe(release_pipe), 0);
  const pid_t child = fork();
  if (child == 0) {
    close(release_pipe[1]);
    SQLite::Database file(path_, SQLite::OPEN_READWRITE);
    file.exec(GetParam());
    char signal_byte = 0;
    const bool was_released =
        write(locked_pipe[1], &signal_byte, 1) == 1 && read(release_pipe[0], &signal_byte, 1) == 0;
    _exit(was_released ? 0 : 1);
  }
  char byte = 0;
  ASSERT_EQ(read(locked_pipe[0], &byte, 1), 1);
  std::string message;
  BusyHandler::say = [&](const std::string& text) {
    message += text;
    close(release_pipe[1]);
  };
  EXPECT_EQ(open_sqlite(path_, Access::write)->begin(session("u2")), 2);
  BusyHandler::say = [](const std::string&) {};
  EXPECT_NE(message.find("(process " + std::to_string(child) + "), which uses " + path_), std::string::npos) << message;
  int status = 0;
  waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
}

INSTANTIATE_TEST_SUITE_P(Store, LockHolder, testing::Values("BEGIN IMMEDIATE", "BEGIN; SELECT count(*) FROM session"),
                         [](const auto& p) { return p.index == 0 ? "Writer" : "Reader"; });

// Returns SQLite's file change counter, which counts the transactions that modified the file.
std::uint32_t transactions(const std::string& path) {
  const std::string header = whole_file(path).value_or("").substr(24, 4);
  std::uint32_t count = 0;
  for (const char byte : header) count = count << 8 | static_cast<unsigned char>(byte);
  return count;
}

TEST_F(ConcurrentAccess, ThousandsOfVerdictsTakeOneTransaction) {
  const auto store = open_sqlite(path_, Access::write);
  const std::int64_t id = store->begin(session("u1"));
  std::vector<Verdict> verdicts(2000);
  for (std::size_t i = 0; i < verdicts.size(); ++i) verdicts[i].series.benchmark = std::to_string(i);
  const std::uint32_t before = transactions(path_);
  store->add(id, verdicts);
  store->add(id, std::vector<Finding>(2));
  EXPECT_EQ(transactions(path_), before + 2);
  EXPECT_EQ(store->verdicts(id).size(), verdicts.size());
  EXPECT_EQ(store->findings(id).size(), 2u);
}

TEST_F(ConcurrentAccess, AReaderRollsBackAnInterruptedCommit) {
  open_sqlite(path_, Access::write)->begin(session("u1"));
  SQLite::Database writer(path_, SQLite::OPEN_READWRITE);
  writer.exec("PRAGMA cache_size = 1");
  writer.exec("BEGIN; UPDATE session SET uuid = 'lost'; CREATE TABLE large(data)");
  for (int i = 0; i < 50; ++i) writer.exec("INSERT INTO large VALUES (zeroblob(100000))");
  const std::string killed = folder_.path + "/killed.db";
  fs::copy_file(path_, killed);
  fs::copy_file(path_ + "-journal", killed + "-journal");
  const auto store = open_sqlite(killed, Access::read);
  ASSERT_EQ(store->sessions().size(), 1u);
  EXPECT_EQ(store->sessions()[0].uuid, "u1");
}

TEST_F(ConcurrentAccess, AWalFileCanBeWrittenWhileOpenElsewhere) {
  open_sqlite(path_, Access::write);
  {
    SQLite::Database other(path_, SQLite::OPEN_READWRITE);
    other.exec("PRAGMA journal_mode = WAL; SELECT count(*) FROM session");
    EXPECT_GT(open_sqlite(path_, Access::write)->begin(session("u1")), 0);
  }
  Connection alone(path_, Access::write);
  EXPECT_EQ(alone.database().execAndGet("PRAGMA journal_mode").getString(), "truncate");
}

TEST_F(ConcurrentAccess, AProcessInAnotherContainerIsNotAssumedDead) {
  const std::int64_t own_start = process_start(getpid());
  const std::int64_t other_container = own_start ^ std::int64_t(1) << 32, other_boot = own_start ^ std::int64_t(1)
                                                                                                       << 42;
  EXPECT_EQ(life_of(getpid(), own_start), Life::alive);
  EXPECT_EQ(life_of(getpid(), own_start ^ 1), Life::gone);
  EXPECT_EQ(life_of(getpid(), other_boot), Life::gone);
  EXPECT_EQ(life_of(getpid(), other_container), Life::unseen);
  EXPECT_LT(own_start, std::int64_t(1) << 53) << "a number of JavaScript";

  const auto store = open_sqlite(path_, Access::write);
  Session live = session("live"), silent = session("silent");
  live.process_started = silent.process_started = other_container;
  silent.started_ns -= 2 * silence_ns;
  store->begin(live);
  store->begin(silent);
  store->begin(session("next"));
  EXPECT_EQ(store->sessions()[0].state, SessionState::running);
  EXPECT_EQ(store->sessions()[1].state, SessionState::partial);
}

}  // namespace
}  // namespace harness
