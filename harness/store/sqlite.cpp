// The SQLite store: each add() is one transaction, so that a kill loses at most the launch in flight.
#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/store/connection.h"
#include "harness/store/ids.h"
#include "harness/store/liveness.h"
#include "harness/store/sqlite_history.h"
#include "harness/store/sqlite_read.h"
#include "harness/store/sqlite_write.h"
#include "harness/store/store.h"
#include "harness/support/error.h"

namespace harness {
namespace {

class SqliteStore final : public Store {
 public:
  SqliteStore(const std::string& path, Access access)
      : path_(path), connection_(path, access), ids_(connection_), history_(connection_, ids_) {}

  std::int64_t begin(const Session& s) override {
    return transaction([&] {
      mark_dead_sessions();
      const auto machine = ids_.machine(s.machine);
      std::optional<std::int64_t> base, head;
      if (s.base) base = ids_.build(*s.base);
      if (s.head) head = ids_.build(*s.head);
      Session running = s;
      running.state = SessionState::running;
      running.ended_ns.reset();
      running.conclusion = {};
      const std::int64_t id = write_session(connection_, std::move(running), machine, base, head, "{}");
      contexts_[id] = {base, head, s.machine.machine_class};
      return id;
    });
  }

  Session reopen(std::int64_t id, const std::string& fingerprint) override {
    return transaction([&] {
      mark_dead_sessions();
      std::optional<Session> found = read_session(connection_, id);
      if (!found) throw Error(Exit::usage, fmt::format("cannot resume session #{}: it does not exist", id));
      Session s = std::move(*found);
      if (s.state != SessionState::partial) {
        throw Error(
            Exit::usage,
            fmt::format("cannot resume session #{}: it is {}, and only an interrupted (partial) session can be resumed",
                        id, s.state == SessionState::done ? "done" : "still running"));
      }
      if (s.machine.fingerprint != fingerprint) {
        throw Error(Exit::incomparable,
                    fmt::format("cannot resume session #{}: it was measured on another machine ({}); "
                                "resume it there, or start a new one",
                                id, s.machine.machine_class));
      }
      s.state = SessionState::running;
      s.ended_ns.reset();
      s.process = getpid();
      s.process_started = process_start(getpid());
      s.conclusion = {};
      write_conclusion(connection_, id, s.conclusion);
      connection_.run(
          "UPDATE session SET state = 'running', ended_ns = NULL, process = ?, process_started = ? WHERE id = ?",
          s.process, s.process_started, id);
      std::optional<std::int64_t> base, head;
      if (s.base) base = ids_.build(*s.base);
      if (s.head) head = ids_.build(*s.head);
      contexts_[id] = {base, head, s.machine.machine_class};
      return s;
    });
  }

  void add(std::int64_t session, std::span<const Launch> launches) override {
    transaction([&] {
      for (const Launch& launch : launches) insert_launch(session, launch);
    });
  }

  void add(std::int64_t session, const Verdict& v) override { add(session, std::span(&v, 1)); }
  void add(std::int64_t session, std::span<const Verdict> verdicts) override {
    transaction([&] {
      for (const Verdict& v : verdicts)
        write_verdict(connection_, session, ids_.series(v.series, contexts_[session].machine_class), v);
    });
  }

  void add(std::int64_t session, const Finding& f) override { add(session, std::span(&f, 1)); }
  void add(std::int64_t session, std::span<const Finding> findings) override {
    transaction([&] {
      for (const Finding& f : findings) write_finding(connection_, session, f);
    });
  }

  void replace_pairs(std::int64_t session, std::span<const Launch> launches) override {
    transaction([&] {
      for (Launch launch : launches) {
        set_aside(launch, Aside::replaced, "long runs decide instead");
        connection_.run(
            "UPDATE launch SET aside = ?, failure = ? WHERE session = ? AND side = ? AND mode = ? AND benchmarks = ? "
            "AND failure = '' AND arm IN (SELECT id FROM arm WHERE impl = ? AND lane = ?)",
            launch.aside, launch.failure, session, launch.side, launch.mode, launch.benchmarks, launch.impl,
            launch.lane);
      }
    });
  }

  void save(const ComparisonResult& result) override {
    const Session& s = result.session;
    transaction([&] {
      connection_.run("DELETE FROM verdict WHERE session = ?", s.id);
      connection_.run("DELETE FROM finding WHERE session = ?", s.id);
      for (const Verdict& v : result.verdicts)
        write_verdict(connection_, s.id, ids_.series(v.series, s.machine.machine_class), v);
      for (const Finding& f : result.findings) write_finding(connection_, s.id, f);
      write_outcome(connection_, s.id, result);
      write_conclusion(connection_, s.id, s.conclusion);
    });
  }

  void end(std::int64_t session, Word<SessionState> state) override {
    connection_.guarded(
        [&] { connection_.run("UPDATE session SET state = ?, ended_ns = ? WHERE id = ?", state, now_ns(), session); });
  }

  void conclude(std::int64_t session, const Conclusion& conclusion) override {
    connection_.guarded([&] { write_conclusion(connection_, session, conclusion); });
  }

  std::vector<Session> sessions() override {
    return connection_.guarded([&] { return read_sessions(connection_); });
  }
  std::vector<Launch> launches(std::int64_t session) override {
    return connection_.guarded([&] { return read_launches(connection_, session); });
  }
  std::vector<Verdict> verdicts(std::int64_t session) override {
    return connection_.guarded([&] { return read_verdicts(connection_, session); });
  }
  std::vector<Finding> findings(std::int64_t session) override {
    return connection_.guarded([&] { return read_findings(connection_, session); });
  }
  ComparisonResult load(const Session& session) override {
    return connection_.guarded([&] {
      ComparisonResult result = read_result(connection_, session);
      if (const std::optional<Session> release = read_session(connection_, result.release_session))
        result.since_release.push_back(read_result(connection_, *release));
      return result;
    });
  }
  History& history() override { return history_; }
  std::string path() const override { return path_; }

 private:
  struct Context {
    std::optional<std::int64_t> base, head;
    std::string machine_class;
  };

  template <class F>
  auto transaction(F&& work) -> decltype(work()) {
    return connection_.guarded([&] {
      SQLite::Transaction transaction = connection_.transaction();
      try {
        if constexpr (std::is_void_v<decltype(work())>) {
          work();
          transaction.commit();
        } else {
          auto result = work();
          transaction.commit();
          return result;
        }
      } catch (...) {
        ids_.forget();
        throw;
      }
    });
  }

  void mark_dead_sessions() {
    SQLite::Statement& row = connection_.query(
        "SELECT id, process, process_started, max(started_ns, coalesce((SELECT max(started_ns) FROM launch WHERE "
        "session = session.id), 0)) FROM session WHERE state = 'running'");
    std::vector<std::int64_t> dead;
    while (row.executeStep()) {
      const Life life = life_of(row.getColumn(1).getInt64(), row.getColumn(2).getInt64());
      const bool is_silent = now_ns() - row.getColumn(3).getInt64() > silence_ns;
      if (life == Life::gone || (life == Life::unseen && is_silent)) dead.push_back(row.getColumn(0).getInt64());
    }
    for (const std::int64_t id : dead) connection_.run("UPDATE session SET state = 'partial' WHERE id = ?", id);
  }

  void insert_launch(std::int64_t session, const Launch& l) {
    const Context& context = contexts_.at(session);
    const auto build = l.side == Side::base ? context.base : context.head;
    if (!build) throw Error(Exit::internal, "a launch of side '" + l.side + "' in a session without that build");
    const std::int64_t id = write_launch(connection_, session, ids_.arm(*build, l.impl, l.lane), l);
    for (const Sample& s : l.samples) write_sample(connection_, id, ids_.measured(s.series, context.machine_class), s);
  }

  std::string path_;
  Connection connection_;
  Ids ids_;
  SqliteHistory history_;
  std::map<std::int64_t, Context> contexts_;
};

}  // namespace

std::unique_ptr<Store> open_sqlite(const std::string& path, Access access) {
  if (access == Access::read && !std::filesystem::exists(path)) {
    throw Error(Exit::store, fmt::format("database {}: not found; measure first: swarmperf run", path));
  }
  return std::make_unique<SqliteStore>(path, access);
}

}  // namespace harness
