// Downloads a server's results in one transaction on each side, so that a consistent snapshot appears in the file all
// at once. The file assigns its own ids; the server's ids only link the rows.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/store/earlier_results.h"
#include "harness/store/ids.h"
#include "harness/store/shared/copy_format.h"
#include "harness/store/shared/id_map.h"
#include "harness/store/shared/long_text.h"
#include "harness/store/shared/store_on_server.h"
#include "harness/store/shared/transfer.h"
#include "harness/store/shared/upload_state.h"
#include "harness/support/error.h"

namespace harness {
namespace {

using Kind = SharedTable::Kind;

constexpr std::size_t sessions_per_download_batch = 200;

class Download {
 public:
  Download(const std::string& path, Connection& file, Server& server, const std::vector<SharedTable>& tables,
           std::set<std::int64_t> pending_sessions)
      : path_(path),
        file_(file),
        server_(server),
        tables_(tables),
        ids_(file, tables),
        long_texts_(long_texts(server)),
        pending_sessions_(std::move(pending_sessions)) {}

  TransferResult download_since(std::int64_t since_revision) {
    for (const char* name : {"machine", "build", "code_identity", "arm", "series"})
      download_rows(table_of(name), since_revision);
    download_sessions(since_revision);
    for (const char* name :
         {"regression", "regression_event", "trend_look", "scorecard", "budget_result", "metric_value", "score"})
      download_rows(table_of(name), since_revision);
    download_parts(table_of("change_point"), scanned_series_);
    return result_;
  }

 private:
  const SharedTable& table_of(const std::string& name) const {
    return *std::find_if(tables_.begin(), tables_.end(), [&](const SharedTable& t) { return t.name == name; });
  }

  static std::vector<std::string> quoted_columns(const SharedTable& table) {
    std::vector<std::string> names;
    for (const SharedColumn& c : table.columns) names.push_back('"' + c.name + '"');
    return names;
  }

  // Binds the cells of a row, starting at `first`. A session's parent may arrive later, so download_sessions() sets it
  // last.
  void bind(SQLite::Statement& statement, const SharedTable& table, Server::Row row, std::size_t first) {
    int index = 0;
    for (const SharedColumn& c : table.columns) {
      const char* cell = row[first++];
      ++index;
      if (const auto full_text = is_in_key(table, c) ? long_texts_.find(cell) : long_texts_.end();
          full_text != long_texts_.end()) {
        statement.bind(index, full_text->second);
      } else if (cell == nullptr || c.refers_to.empty()) {
        bind_cell(statement, index, c.type, cell);
      } else if (c.refers_to == "launch") {
        statement.bind(index, launches_.at({std::stoll(row[0]), std::stoll(cell)}));
      } else if (c.name == "parent") {
        statement.bind(index);
      } else {
        statement.bind(index, local_id(c.refers_to, std::stoll(cell)));
      }
    }
  }

  std::int64_t local_id(const std::string& table, std::int64_t on_server) {
    if (const auto id = ids_.here(table, on_server)) return *id;
    throw Error(Exit::store, fmt::format("the server's results refer to a {} that is not there", table));
  }

  std::int64_t insert(const SharedTable& table, Server::Row row, std::size_t first) {
    std::string parameters = "?";
    for (std::size_t i = 1; i < table.columns.size(); ++i) parameters += ",?";
    const std::string sql =
        fmt::format("INSERT {} INTO {}({}) VALUES ({})", table.kind == Kind::fact ? "OR IGNORE" : "", table.name,
                    fmt::join(quoted_columns(table), ", "), parameters);
    SQLite::Statement& statement = file_.prepared(sql);
    bind(statement, table, row, first);
    statement.exec();
    return file_.database().getLastInsertRowid();
  }

  void update(const SharedTable& table, Server::Row row, std::size_t first, std::int64_t id) {
    SQLite::Statement& statement = file_.prepared(
        fmt::format("UPDATE {} SET {} = ? WHERE id = ?", table.name, fmt::join(quoted_columns(table), " = ?, ")));
    bind(statement, table, row, first);
    statement.bind(int(table.columns.size()) + 1, id);
    statement.exec();
  }

  void download_rows(const SharedTable& table, std::int64_t since_revision) {
    const bool is_entity = table.kind == Kind::thing;
    server_.read(
        fmt::format("SELECT {}, {} FROM {} WHERE revision > {} ORDER BY revision, place", is_entity ? "id" : "0",
                    fmt::join(quoted_columns(table), ", "), table.name, since_revision),
        [&](Server::Row row) {
          if (table.name == "trend_look") {
            merge_trend_scan(table, row);
          } else if (!is_entity) {
            insert(table, row, 1);
          } else {
            merge_entity(table, row);
          }
        });
  }

  void merge_entity(const SharedTable& table, Server::Row row) {
    const std::int64_t server_id = std::stoll(row[0]);
    const auto known = ids_.here(table.name, server_id);
    if (!known) {
      ids_.add(table.name, server_id, insert(table, row, 1));
      return;
    }
    if (table.name == "series") check_same_unit(table, row, *known);
    if (table.newer == "*" ||
        (!table.newer.empty() && integer_cell(table, row, table.newer) > local_value(table, table.newer, *known)))
      update(table, row, 1, *known);
  }

  static std::int64_t integer_cell(const SharedTable& table, Server::Row row, const std::string& column) {
    return std::stoll(cell(table, row, column));
  }
  static std::string cell(const SharedTable& table, Server::Row row, const std::string& column) {
    const auto found = std::find_if(table.columns.begin(), table.columns.end(),
                                    [&](const SharedColumn& c) { return c.name == column; });
    return row[std::size_t(found - table.columns.begin()) + 1];
  }
  std::int64_t local_value(const SharedTable& table, const std::string& column, std::int64_t id) {
    SQLite::Statement& row = file_.query(fmt::format("SELECT {} FROM {} WHERE id = ?", column, table.name), id);
    row.executeStep();
    const std::int64_t found = row.getColumn(0).getInt64();
    row.tryReset();
    return found;
  }

  void check_same_unit(const SharedTable& table, Server::Row row, std::int64_t id) {
    // The direction of a series (`better`) is compared only if the series is judged in both databases.
    const std::string better = cell(table, row, "better");
    SQLite::Statement& known = file_.query("SELECT kind, unit, iif(judged AND ?, better, ?) FROM series WHERE id = ?",
                                           integer_cell(table, row, "judged"), better, id);
    known.executeStep();
    const std::string local_unit =
        unit_text(text(known.getColumn(0)), text(known.getColumn(1)), text(known.getColumn(2)));
    known.tryReset();
    const std::string server_unit = unit_text(cell(table, row, "kind"), cell(table, row, "unit"), better);
    if (local_unit == server_unit) return;
    const std::string why = fmt::format(
        "{} of {} is {} in {}, but on the server, it's {}. To get the server's results, move that file away",
        cell(table, row, "metric"), cell(table, row, "benchmark"), local_unit, path_, server_unit);
    throw DataRejected(why, why, Exit::usage);
  }

  void merge_trend_scan(const SharedTable& table, Server::Row row) {
    const std::int64_t on_server = integer_cell(table, row, "series"), series = local_id("series", on_server);
    SQLite::Statement& known = file_.query("SELECT at_ns FROM trend_look WHERE series = ?", series);
    const bool is_newer = !known.executeStep() || known.getColumn(0).getInt64() < integer_cell(table, row, "at_ns");
    known.tryReset();
    if (!is_newer) return;
    file_.run("DELETE FROM trend_look WHERE series = ?", series);
    file_.run("DELETE FROM change_point WHERE series = ?", series);
    insert(table, row, 1);
    scanned_series_.push_back(on_server);
  }

  void download_sessions(std::int64_t since_revision) {
    const SharedTable& table = table_of("session");
    std::vector<std::int64_t> downloaded_ids;
    std::vector<std::pair<std::int64_t, std::int64_t>> parents;
    server_.read(fmt::format("SELECT id, {}, {} FROM session WHERE revision > {} ORDER BY revision, place",
                             fmt::join(quoted_columns(table), ", "), session_stamp, since_revision),
                 [&](Server::Row row) {
                   const std::int64_t server_id = std::stoll(row[0]);
                   const std::string uuid = cell(table, row, "uuid");
                   SQLite::Statement& found = file_.query(
                       fmt::format("SELECT id, {}, state FROM session WHERE uuid = ?", session_stamp), uuid);
                   std::int64_t id = 0;
                   bool keeps_local_copy = false;
                   if (found.executeStep()) {
                     id = found.getColumn(0).getInt64();
                     keeps_local_copy = text(found.getColumn(1)) == row[table.columns.size() + 1] ||
                                        pending_sessions_.contains(id) ||
                                        text(found.getColumn(2)) == text_of(SessionState::running);
                   }
                   found.tryReset();
                   if (keeps_local_copy) return;
                   if (id == 0) {
                     id = insert(table, row, 1);
                   } else {
                     file_.run("UPDATE session SET outcome = '' WHERE id = ?", id);  // An older server has none.
                     update(table, row, 1, id);
                     delete_parts(id);
                   }
                   ids_.add("session", server_id, id);
                   downloaded_ids.push_back(server_id);
                   const char* parent = row[std::size_t(column_index(table, "parent"))];
                   if (parent != nullptr) parents.emplace_back(id, std::stoll(parent));
                 });
    for (const auto& [id, parent] : parents)
      file_.run("UPDATE session SET parent = ? WHERE id = ?", local_id("session", parent), id);
    result_.sessions = std::int64_t(downloaded_ids.size());
    for (std::size_t at = 0; at < downloaded_ids.size(); at += sessions_per_download_batch) {
      const std::vector<std::int64_t> batch(
          downloaded_ids.begin() + std::ptrdiff_t(at),
          downloaded_ids.begin() + std::ptrdiff_t(std::min(at + sessions_per_download_batch, downloaded_ids.size())));
      launches_.clear();
      for (const char* part : {"launch", "sample", "thinned", "verdict", "finding"})
        download_parts(table_of(part), batch);
      result_.launches += std::int64_t(launches_.size());
    }
  }

  static std::ptrdiff_t column_index(const SharedTable& table, const std::string& column) {
    return std::find_if(table.columns.begin(), table.columns.end(),
                        [&](const SharedColumn& c) { return c.name == column; }) -
           table.columns.begin() + 1;
  }

  void delete_parts(std::int64_t session) {
    file_.run("DELETE FROM sample WHERE launch IN (SELECT id FROM launch WHERE session = ?)", session);
    for (const char* part : {"launch", "thinned", "verdict", "finding"})
      file_.run(fmt::format("DELETE FROM {} WHERE session = ?", part), session);
  }

  // Downloads the rows that belong to the given sessions or series.
  void download_parts(const SharedTable& table, const std::vector<std::int64_t>& owners) {
    if (owners.empty()) return;
    const bool is_launch = table.name == "launch";
    server_.read(fmt::format("SELECT {0}, {1}{2} FROM {3} WHERE {0} = ANY ('{{{4}}}'::bigint[]) ORDER BY {5}",
                             table.key.front(), is_launch ? "id, " : "", fmt::join(quoted_columns(table), ", "),
                             table.name, fmt::join(owners, ","), fmt::join(table.key, ", ")),
                 [&](Server::Row row) {
                   const std::int64_t id = insert(table, row, is_launch ? 2 : 1);
                   if (is_launch) launches_[{std::stoll(row[0]), std::stoll(row[1])}] = id;
                 });
  }

  const std::string& path_;
  Connection& file_;
  Server& server_;
  const std::vector<SharedTable>& tables_;
  IdMap ids_;
  const LongTexts long_texts_;
  std::set<std::int64_t> pending_sessions_;                                 // sessions not yet uploaded
  std::map<std::pair<std::int64_t, std::int64_t>, std::int64_t> launches_;  // by session and position
  std::vector<std::int64_t> scanned_series_;                                // server ids of scanned series
  TransferResult result_;
};

}  // namespace

TransferResult download(const std::string& address, const std::string& path, FileRole role) {
  Server server(address);
  server.begin("ISOLATION LEVEL REPEATABLE READ READ ONLY");
  const StoreOnServer store = store_on(server);
  Connection file(path, Access::write);  // opened late, so that a server error leaves no file behind
  return file.guarded([&] {
    TransferResult result;
    SQLite::Transaction transaction = file.transaction();
    UploadState upload_state(file, role == FileRole::copy);
    const std::int64_t since_revision = upload_state.revision(store.id, store.revision);
    if (!store.id.empty() && since_revision < store.revision) {
      std::map<std::string, std::set<std::int64_t>> waiting;
      for (const char* kind : kinds_sent) {
        for (const UploadState::Item& item : upload_state.waiting(kind)) waiting[kind].insert(item.id);
      }
      const std::vector<SharedTable> tables =
          store.has_older_schema ? with_columns_of(server, shared_tables(file)) : shared_tables(file);
      result = Download(path, file, server, tables, waiting["session"]).download_since(since_revision);
      complete_earlier_results(file);
      // Mark the downloaded items as uploaded. Items that were already waiting still have to be sent.
      for (const char* kind : kinds_sent) {
        std::vector<UploadState::Item> downloaded = upload_state.waiting(kind);
        std::erase_if(downloaded, [&](const UploadState::Item& item) { return waiting[kind].contains(item.id); });
        upload_state.mark(kind, downloaded);
      }
      upload_state.reach(store.id, store.revision);
    }
    transaction.commit();
    return result;
  });
}

}  // namespace harness
