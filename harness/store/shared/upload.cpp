// Uploads a file's results to a server. The bulk of the data, the launches, is written concurrently with other uploads.
// Rows that several uploads may share, such as a series, are written at the end, one upload at a time. Uploads
// therefore never deadlock, and their revisions are numbered in the order in which they become visible.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "harness/store/ids.h"
#include "harness/store/shared/copy_format.h"
#include "harness/store/shared/id_map.h"
#include "harness/store/shared/long_text.h"
#include "harness/store/shared/store_on_server.h"
#include "harness/store/shared/transfer.h"
#include "harness/store/shared/upload_state.h"

namespace harness {
namespace {

using Items = std::vector<UploadState::Item>;
using Kind = SharedTable::Kind;

constexpr std::int64_t launches_per_upload_batch = 100'000;

std::string sql_id_array(const std::vector<std::int64_t>& ids) {
  return fmt::format("'{{{}}}'::bigint[]", fmt::join(ids, ","));
}

class Upload {
 public:
  Upload(Connection& file, Server& server, const std::vector<SharedTable>& tables)
      : file_(file), server_(server), tables_(tables), ids_(file, tables) {
    ids_.met = [this](const SharedTable& table, std::int64_t id, std::int64_t on_server) {
      if (table.name == "machine" || table.name == "build" || table.name == "arm" || table.name == "series")
        queue_entity(table, id, on_server);
      if (table.name == "build") queue_rows(table_of("code_identity"), "build", id);
    };
  }

  // Returns the upload's revision, or 0 if the server already had all of the sessions.
  std::int64_t send_sessions(const Items& items, TransferResult& result) {
    server_.begin();
    std::vector<std::int64_t> server_ids;
    for (const UploadState::Item& item : items) server_ids.push_back(ids_.on_server("session", item.id));
    std::vector<std::int64_t> sorted = server_ids;
    std::sort(sorted.begin(), sorted.end());
    server_.run(fmt::format("SELECT pg_advisory_xact_lock(id) FROM unnest({}) AS id", sql_id_array(sorted)));
    std::map<std::int64_t, std::string> server_stamps;
    server_.read(fmt::format("SELECT id, {} FROM session WHERE id = ANY ({})", session_stamp, sql_id_array(sorted)),
                 [&](Server::Row row) { server_stamps[std::stoll(row[0])] = row[1]; });
    std::vector<std::int64_t> changed, replaced;
    for (std::size_t i = 0; i < items.size(); ++i) {
      const auto remote = server_stamps.find(server_ids[i]);
      if (remote != server_stamps.end() && remote->second == items[i].stamp) continue;
      changed.push_back(items[i].id);
      if (remote != server_stamps.end()) replaced.push_back(server_ids[i]);
    }
    std::int64_t revision = 0;
    if (!changed.empty()) {
      for (const SharedTable& table : tables_) {
        if (table.kind != Kind::part || table.key.front() != "session") continue;
        if (!replaced.empty())
          server_.run(fmt::format("DELETE FROM {} WHERE session = ANY ({})", table.name, sql_id_array(replaced)));
        send_parts(table, changed);
      }
      for (const std::int64_t id : changed) queue_entity(table_of("session"), id, ids_.on_server("session", id));
      revision = next_revision();
      send_queued(revision);
    }
    server_.run("COMMIT");
    result.sessions += std::int64_t(changed.size());
    result.launches += std::int64_t(launch_positions_.size());
    launch_positions_.clear();
    return revision;
  }

  // Uploads one kind of derived result, such as regressions, and returns the upload's revision.
  std::int64_t send_derived_results(const std::string& kind, const Items& items) {
    server_.begin();
    const std::int64_t revision = next_revision();
    if (kind == "trend_look") {
      send_trend_scans(items);
    } else {
      for (const UploadState::Item& item : items) {
        queue_entity(table_of(kind), item.id, ids_.on_server(kind, item.id));
        if (kind == "scorecard") {
          for (const char* table : {"budget_result", "metric_value", "score"})
            queue_rows(table_of(table), "scorecard", item.id);
          continue;
        }
        for (const std::int64_t event :
             query_ids("SELECT id FROM regression_event WHERE regression = ? ORDER BY id", item.id))
          queue_entity(table_of("regression_event"), event, ids_.on_server("regression_event", event));
      }
    }
    send_queued(revision);
    server_.run("COMMIT");
    return revision;
  }

 private:
  void send_trend_scans(const Items& scans) {
    // Skip the series that another client has scanned more recently.
    std::vector<std::int64_t> series, server_ids;
    std::map<std::int64_t, std::int64_t> scan_times;
    for (const UploadState::Item& item : scans) server_ids.push_back(ids_.on_server("series", item.id));
    server_.read(fmt::format("SELECT series, at_ns FROM trend_look WHERE series = ANY ({})", sql_id_array(server_ids)),
                 [&](Server::Row row) { scan_times[std::stoll(row[0])] = std::stoll(row[1]); });
    server_ids.clear();
    for (const UploadState::Item& item : scans) {
      const std::int64_t server_id = ids_.on_server("series", item.id);
      if (const auto remote = scan_times.find(server_id);
          remote != scan_times.end() && remote->second >= std::stoll(item.stamp))
        continue;
      series.push_back(item.id);
      server_ids.push_back(server_id);
      queue_rows(table_of("trend_look"), "series", item.id);
    }
    if (series.empty()) return;
    server_.run(fmt::format("DELETE FROM change_point WHERE series = ANY ({})", sql_id_array(server_ids)));
    send_parts(table_of("change_point"), series);
  }

  // Incrementing the revision locks out other uploads until the end of the transaction.
  std::int64_t next_revision() {
    return std::stoll(server_.value("UPDATE store SET revision = revision + 1 RETURNING revision"));
  }

  const SharedTable& table_of(const std::string& name) const {
    return *std::find_if(tables_.begin(), tables_.end(), [&](const SharedTable& t) { return t.name == name; });
  }

  std::vector<std::int64_t> query_ids(const std::string& sql, std::int64_t owner) {
    SQLite::Statement& row = file_.query(sql, owner);
    std::vector<std::int64_t> out;
    while (row.executeStep()) out.push_back(row.getColumn(0).getInt64());
    return out;
  }

  // Appends the row's columns, starting at `first`, to a line in COPY's format.
  void append_copy_row(std::string& line, const SharedTable& table, SQLite::Statement& row, int first) {
    for (const SharedColumn& c : table.columns) {
      const SQLite::Column value = row.getColumn(first++);
      line += '\t';
      if (is_in_key(table, c)) {
        append_text(line, key_text(sanitise_utf8(value.getString()), long_texts_));
      } else if (c.refers_to.empty() || value.isNull()) {
        append_cell(line, c.type, value);
      } else if (c.refers_to == "launch") {
        fmt::format_to(std::back_inserter(line), "{}", launch_positions_.at(value.getInt64()));
      } else {
        fmt::format_to(std::back_inserter(line), "{}", ids_.on_server(c.refers_to, value.getInt64()));
      }
    }
    line += '\n';
  }

  static std::string select_list(const SharedTable& table) {
    std::string out;
    for (const SharedColumn& c : table.columns) out += fmt::format(", {}.\"{}\"", table.name, c.name);
    return out;
  }

  void queue_entity(const SharedTable& table, std::int64_t id, std::int64_t on_server) {
    // This can't use a cached statement, because writing one entity may recursively write another of the same kind.
    SQLite::Statement row(file_.database(),
                          fmt::format("SELECT id{} FROM {} WHERE id = ?", select_list(table), table.name));
    row.bind(1, id);
    row.executeStep();
    std::string line = fmt::format("{}\t{}", on_server, id);
    append_copy_row(line, table, row, 1);
    queued_lines_[table.name][on_server] = std::move(line);
  }

  void queue_rows(const SharedTable& table, const std::string& owner, std::int64_t id) {
    SQLite::Statement row(file_.database(),
                          fmt::format("SELECT 0{} FROM {} WHERE {} = ?", select_list(table), table.name, owner));
    row.bind(1, id);
    std::map<std::int64_t, std::string>& lines = queued_lines_[table.name];
    while (row.executeStep()) {
      const auto position = std::int64_t(lines.size());
      std::string line = std::to_string(position);
      append_copy_row(line, table, row, 1);
      lines[position] = std::move(line);
    }
  }

  // Sends the rows of each owner in turn. An owner is a session or a series.
  void send_parts(const SharedTable& table, const std::vector<std::int64_t>& owners) {
    const std::string& owner = table.key.front();
    const bool has_id = std::find(table.key.begin(), table.key.end(), "id") != table.key.end();
    const std::string sql =
        table.name == "sample"
            ? fmt::format(
                  "SELECT launch.session{} FROM launch JOIN sample ON sample.launch = launch.id WHERE launch.session = "
                  "? ORDER BY launch.id, sample.series",
                  select_list(table))
            : fmt::format("SELECT {}{} FROM {} WHERE {} = ? ORDER BY {}", has_id ? "id" : "0", select_list(table),
                          table.name, owner, has_id ? "id" : fmt::format("{}", fmt::join(table.key, ", ")));
    auto at = owners.begin();
    server_.copy(table.name, table.names(), [&](std::string& lines) {
      SQLite::Statement& row = file_.query(sql, *at);
      std::int64_t position = 0;
      while (row.executeStep()) {
        ++position;
        std::string start;
        if (table.name == "sample") start = std::to_string(ids_.on_server("session", *at));
        if (has_id) start = std::to_string(position);
        if (table.name == "launch") launch_positions_[row.getColumn(0).getInt64()] = position;
        const std::size_t from = lines.size();
        lines += start;
        append_copy_row(lines, table, row, 1);
        if (start.empty()) lines.erase(from, 1);  // the tab before the first column
      }
      return ++at != owners.end();
    });
  }

  void send_queued(std::int64_t revision) {
    send_long_texts(server_, long_texts_);
    long_texts_.clear();
    for (const SharedTable& table : tables_) {
      const auto found = queued_lines_.find(table.name);
      if (found == queued_lines_.end() || found->second.empty()) continue;
      server_.run(
          fmt::format("CREATE TEMP TABLE incoming (LIKE {}) ON COMMIT DROP; ALTER TABLE incoming ALTER revision SET "
                      "DEFAULT {}",
                      table.name, revision));
      auto line = found->second.begin();
      server_.copy("incoming", table.names(), [&](std::string& lines) {
        lines += line->second;
        return ++line != found->second.end();
      });
      if (table.name == "series") check_same_units();
      server_.run(
          fmt::format("INSERT INTO {} SELECT * FROM incoming ORDER BY place ON CONFLICT ({}) {}; DROP TABLE incoming",
                      table.name, key_of(table), conflict_action(table)));
    }
    queued_lines_.clear();
  }

  static std::string key_of(const SharedTable& table) {
    return table.kind == Kind::thing ? "id" : fmt::format("{}", fmt::join(table.key, ", "));
  }

  // Returns the ON CONFLICT action for a row that already exists.
  static std::string conflict_action(const SharedTable& table) {
    if (table.newer.empty()) return "DO NOTHING";
    std::vector<std::string> assignments = {"revision = EXCLUDED.revision"}, existing_values, incoming_values;
    for (const SharedColumn& c : table.columns) {
      assignments.push_back(fmt::format("\"{0}\" = EXCLUDED.\"{0}\"", c.name));
      existing_values.push_back(fmt::format("{}.\"{}\"", table.name, c.name));
      incoming_values.push_back(fmt::format("EXCLUDED.\"{}\"", c.name));
    }
    std::string update = fmt::format("DO UPDATE SET {}", fmt::join(assignments, ", "));
    if (table.name == "session") return update;  // its parts have changed, even if its own row hasn't
    if (table.newer == "*")
      return fmt::format("{} WHERE ({}) IS DISTINCT FROM ({})", update, fmt::join(existing_values, ", "),
                         fmt::join(incoming_values, ", "));
    return fmt::format("{0} WHERE {1}.{2} < EXCLUDED.{2}", update, table.name, table.newer);
  }

  void check_same_units() {
    std::string series, local_unit, server_unit;
    server_.read(
        "SELECT i.metric || ' of ' || i.benchmark, i.kind, i.unit, i.better, s.kind, s.unit, s.better FROM incoming AS "
        "i JOIN series AS s USING (id) WHERE (i.kind, i.unit) <> (s.kind, s.unit) OR (i.better <> s.better AND "
        "i.judged <> 0 AND s.judged <> 0) LIMIT 1",
        [&](Server::Row row) {
          series = row[0];
          local_unit = unit_text(row[1], row[2], row[3]);
          server_unit = unit_text(row[4], row[5], row[6]);
        });
    if (series.empty()) return;
    const std::string why =
        fmt::format("{} is {}, but on the server, it's {}; give the benchmark another version, and measure it again",
                    series, local_unit, server_unit);
    throw DataRejected(why, why);
  }

  Connection& file_;
  Server& server_;
  const std::vector<SharedTable>& tables_;
  IdMap ids_;
  std::map<std::string, std::map<std::int64_t, std::string>> queued_lines_;  // lines by table and id
  std::unordered_map<std::int64_t, std::int64_t> launch_positions_;          // each launch's position in its session
  LongTexts long_texts_;
};

// Takes as many sessions from `waiting` as one transaction should hold.
Items next_batch(Connection& file, Items& waiting) {
  Items batch;
  std::int64_t launches = 0;
  auto at = waiting.begin();
  for (; at != waiting.end() && launches < launches_per_upload_batch && batch.size() < 1000; ++at) {
    SQLite::Statement& row = file.query("SELECT count(*) FROM launch WHERE session = ?", at->id);
    row.executeStep();
    launches += row.getColumn(0).getInt64();
    row.tryReset();
    batch.push_back(*at);
  }
  waiting.erase(waiting.begin(), at);
  return batch;
}

// Sends all pending items. If the server rejects one, the others are still sent.
class PendingUploads {
 public:
  PendingUploads(const std::string& address, Connection& file, UploadState& upload_state)
      : address_(address), file_(file), upload_state_(upload_state), tables_(shared_tables(file)) {
    attempt_.emplace(address_, file_, tables_);
    store_ = make_store(attempt_->server, tables_);
    known_revision_ = upload_state_.revision(store_.id, store_.revision);
    held_back_ = upload_state_.left_out();
  }

  TransferResult send_all() {
    for (Items sessions = upload_state_.waiting("session"); !sessions.empty();)
      send("session", next_batch(file_, sessions));
    for (const char* kind : kinds_sent) {
      if (std::string(kind) != "session") send(kind, upload_state_.waiting(kind));
    }
    return result_;
  }

 private:
  // After an error, both the connection and the upload's state are discarded.
  struct Attempt {
    Attempt(const std::string& address, Connection& file, const std::vector<SharedTable>& tables)
        : server(address), upload(file, server, tables) {}
    Server server;
    Upload upload;
  };

  void send(const std::string& kind, Items items) {
    if (kind == "session") std::erase_if(items, [&](const UploadState::Item& item) { return is_held_back(item.id); });
    if (items.empty()) return;
    try {
      const std::int64_t revision = kind == "session" ? attempt_->upload.send_sessions(items, result_)
                                                      : attempt_->upload.send_derived_results(kind, items);
      record_upload(kind, items, revision);
      return;
    } catch (const DataRejected& error) {
      if (items.size() == 1) record_rejection(kind, items.front().id, error);
    }
    attempt_.emplace(address_, file_, tables_);
    if (items.size() == 1) return;
    const auto half = items.begin() + std::ptrdiff_t(items.size() / 2);
    send(kind, Items(items.begin(), half));
    send(kind, Items(half, items.end()));
  }

  // Returns whether the session's parent, which is sent before it, is held back. The session is then held back, too.
  bool is_held_back(std::int64_t session) {
    SQLite::Statement& row = file_.query("SELECT parent FROM session WHERE id = ?", session);
    const bool is_parent_held = row.executeStep() && held_back_.contains(row.getColumn(0).getInt64());
    row.tryReset();
    if (is_parent_held) held_back_.insert(session);
    return is_parent_held;
  }

  void record_rejection(const std::string& kind, std::int64_t id, const DataRejected& error) {
    constexpr std::size_t max_rejections = 10;  // more would suggest a common cause, and each costs several retries
    if (result_.refused.size() == max_rejections) throw Error(error);
    if (kind != "session") {
      result_.refused.push_back({kind == "trend_look" ? "a result of trend" : "a " + kind, 0, error.reason});
      return;
    }
    held_back_.insert(id);
    result_.refused.push_back({fmt::format("session #{}", id), id, error.reason});
  }

  void record_upload(const std::string& kind, const Items& items, std::int64_t revision) {
    SQLite::Transaction transaction = file_.transaction();
    upload_state_.mark(kind, items);
    // If the file was up to date before this upload, it's still up to date after it.
    if (revision == known_revision_ + 1) upload_state_.reach(store_.id, known_revision_ = revision);
    transaction.commit();
  }

  const std::string& address_;
  Connection& file_;
  UploadState& upload_state_;
  const std::vector<SharedTable> tables_;
  std::set<std::int64_t> held_back_;  // sessions that aren't uploaded
  std::optional<Attempt> attempt_;
  StoreOnServer store_;
  std::int64_t known_revision_ = 0;
  TransferResult result_;
};

}  // namespace

TransferResult upload(const std::string& address, const std::string& path, FileRole role) {
  Connection file(path, role == FileRole::copy ? Access::write : Access::read);
  return file.guarded([&] {
    if (role == FileRole::other) file.database().exec("PRAGMA query_only = OFF");  // for temporary tables
    UploadState upload_state(file, role == FileRole::copy);
    const bool has_pending = std::any_of(kinds_sent.begin(), kinds_sent.end(),
                                         [&](const char* kind) { return !upload_state.waiting(kind).empty(); });
    return has_pending ? PendingUploads(address, file, upload_state).send_all() : TransferResult();
  });
}

void leave_out(const std::string& path, std::int64_t session) {
  Connection file(path, Access::write);
  file.guarded([&] {
    UploadState upload_state(file, true);
    const Items waiting = upload_state.waiting("session");
    const auto found =
        std::find_if(waiting.begin(), waiting.end(), [&](const UploadState::Item& item) { return item.id == session; });
    if (found == waiting.end())
      throw Error(Exit::usage, fmt::format("session #{} doesn't wait for the server; see swarmperf log", session));
    upload_state.mark("left out", std::span(&*found, 1));
  });
}

bool has_reached_server(const std::string& path) {
  Connection file(path, Access::read);
  return file.guarded([&] {
    return file.database().tableExists("shared_store") && file.query("SELECT 1 FROM shared_store").executeStep();
  });
}

bool has_sessions(const std::string& path) {
  Connection file(path, Access::read);
  return file.guarded([&] { return file.query("SELECT 1 FROM session").executeStep(); });
}

}  // namespace harness
