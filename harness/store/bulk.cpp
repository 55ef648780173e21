#include "harness/store/bulk.h"

#include <unordered_map>

#include "harness/store/connection.h"
#include "harness/store/earlier_results.h"
#include "harness/store/exported_code_hashes.h"
#include "harness/store/ids.h"
#include "harness/store/sqlite_write.h"
#include "harness/support/error.h"

namespace harness {
namespace {

class Writer {
 public:
  explicit Writer(Connection& connection) : connection_(connection), ids_(connection) {}

  BulkAdded add(const Record& record) {
    Session s = record.session;
    if (const auto known = session_of(s.uuid)) return {*known, false};
    std::optional<std::int64_t> base, head;
    if (s.base) base = build(*s.base);
    if (s.head) head = build(*s.head);
    s.parent = session_of(record.parent_uuid);
    const std::int64_t id = write_session(connection_, s, ids_.machine(s.machine), base, head, record.outcome);
    for (const Launch& launch : record.launches) {
      const auto& of = launch.side == Side::base ? base : head;
      if (!of) throw Error(Exit::internal, "a launch of side '" + launch.side + "' in a session without that build");
      add_launch(id, *of, launch, s.machine.machine_class);
    }
    for (const Verdict& v : record.verdicts)
      write_verdict(connection_, id, ids_.series(v.series, s.machine.machine_class), v);
    for (const Finding& f : record.findings) write_finding(connection_, id, f);
    return {id, true};
  }

 private:
  std::int64_t build(Build build) {
    const std::vector<CodeIdentity> code = extract_code_hashes(build.details);
    const std::int64_t id = ids_.build(build);
    for (const CodeIdentity& one : code) {
      connection_.run("INSERT OR IGNORE INTO code_identity(build, lane, benchmark, hash) VALUES (?,?,?,?)", id,
                      one.lane, one.benchmark, one.hash);
    }
    return id;
  }

  std::optional<std::int64_t> session_of(const std::string& uuid) {
    SQLite::Statement& row = connection_.query("SELECT id FROM session WHERE uuid = ?", uuid);
    std::optional<std::int64_t> id;
    if (row.executeStep()) id = row.getColumn(0).getInt64();
    row.tryReset();
    return id;
  }

  void refuse_another_unit(std::int64_t id, const Series& s) {
    const auto [stored, fresh] = units_.try_emplace(id);
    if (fresh) {
      SQLite::Statement& row = connection_.query("SELECT kind, unit, better FROM series WHERE id = ?", id);
      row.executeStep();
      stored->second = unit_text(text(row.getColumn(0)), text(row.getColumn(1)), text(row.getColumn(2)));
      row.tryReset();
    }
    const std::string unit = unit_text(s.kind, s.unit, s.better);
    if (unit != stored->second) throw two_units(s.metric + " of " + s.benchmark, unit, stored->second);
  }

  void add_launch(std::int64_t session, std::int64_t build, const Launch& l, const std::string& machine_class) {
    const std::int64_t id = write_launch(connection_, session, ids_.arm(build, l.impl, l.lane), l);
    for (const Sample& s : l.samples) {
      const std::int64_t series = ids_.measured(s.series, machine_class);
      refuse_another_unit(series, s.series);
      write_sample(connection_, id, series, s);
    }
  }

  Connection& connection_;
  Ids ids_;
  std::unordered_map<std::int64_t, std::string> units_;  // of a series, by its id
};

}  // namespace

std::vector<BulkAdded> add_records(const std::string& path, std::span<const Record> records) {
  Connection connection(path, Access::write);
  return connection.guarded([&] {
    connection.database().exec("PRAGMA cache_size = -262144");  // 256 MiB: very many names come out of order
    SQLite::Transaction transaction = connection.transaction();
    std::vector<BulkAdded> added;
    Writer writer(connection);
    for (const Record& record : records) added.push_back(writer.add(record));
    complete_earlier_results(connection);
    transaction.commit();
    return added;
  });
}

}  // namespace harness
