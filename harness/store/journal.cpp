#include "harness/store/journal.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "harness/store/connection.h"
#include "harness/store/liveness.h"

namespace harness {

void fields(Is<Idea> auto& i, auto&& field) {
  field("start", i.start);
  field("words", i.words);
  field("answer", i.answer);
  field("reason", i.reason);
  field("best", i.best);
  field("commit_id", i.commit);
  field("benchmark", i.benchmark);
  field("pairs", i.pairs);
  field("change", i.change);
  field("lo", i.lo);
  field("hi", i.hi);
  field("total", i.total);
  field("total_lo", i.total_lo);
  field("total_hi", i.total_hi);
  field("least", i.least);
  field("error", i.error);
  field("checks_s", i.checks_s);
  field("started_ns", i.started_ns);
  field("ended_ns", i.ended_ns);
  field("process", i.process);
  field("process_started", i.process_started);
  field("session", i.session);
}

namespace {

using IdeaCallback = std::function<void(Idea&, std::span<const Idea>)>;

class SqliteJournal final : public Journal {
 public:
  SqliteJournal(const std::string& path, Access access) : connection_(path, access) {}

  std::vector<Idea> ideas() override {
    return connection_.guarded([&] { return read("1 = 1", 0, ""); });
  }

  Idea begin(Idea idea, const IdeaCallback& prepare) override {
    return transaction([&] {
      idea.started_ns = now_ns();
      idea.process = getpid();
      idea.process_started = process_start(idea.process);
      prepare(idea, read("start = ?2", 0, idea.start));
      idea.id = connection_.insert("INSERT INTO idea", columns<Idea>(), idea);
      return idea;
    });
  }

  Idea end(Idea idea, const IdeaCallback& settle) override {
    return transaction([&] {
      settle(idea, read("start = ?2 AND id <> ?1", idea.id, idea.start));
      idea.ended_ns = now_ns();
      update(idea);
      return idea;
    });
  }

  void write(const Idea& idea) override {
    transaction([&] {
      update(idea);
      return idea;
    });
  }

 private:
  Idea transaction(const std::function<Idea()>& work) {
    return connection_.guarded([&] {
      SQLite::Transaction transaction = connection_.transaction();
      Idea result = work();
      transaction.commit();
      return result;
    });
  }

  void update(const Idea& idea) {
    connection_.run(fmt::format("UPDATE idea SET ({}) = ({}) WHERE id = ?", columns<Idea>(), parameter_list()), idea,
                    idea.id);
  }

  static std::string parameter_list() {
    const std::string names = columns<Idea>();
    std::string parameter_list = "?";
    for (const char c : names) parameter_list += c == ',' ? ", ?" : "";
    return parameter_list;
  }

  std::vector<Idea> read(const std::string& condition, std::int64_t id, const std::string& start) {
    std::vector<Idea> found;
    SQLite::Statement row(connection_.database(),
                          fmt::format("SELECT id, {} FROM idea WHERE {} AND ?1 = ?1 AND ?2 = ?2 "
                                      "ORDER BY id",
                                      columns<Idea>(), condition));
    bound(row, id, start);
    while (row.executeStep()) {
      Idea& idea = found.emplace_back();
      read_row(row, idea.id, idea);
      if (idea.answer == Answer::none && !is_alive(idea.process, idea.process_started)) idea.answer = Answer::stopped;
    }
    return found;
  }

  Connection connection_;
};

}  // namespace

Verdict deciding_verdict(const Idea& idea, Store& store) {
  if (idea.session) {
    for (const Verdict& v : store.verdicts(*idea.session)) {
      if (v.series.benchmark == idea.benchmark) return v;
    }
  }
  Verdict unknown;
  unknown.series.benchmark = idea.benchmark;
  return unknown;
}

std::unique_ptr<Journal> open_journal(const std::string& path, Access access) {
  return std::make_unique<SqliteJournal>(path, access);
}

}  // namespace harness
