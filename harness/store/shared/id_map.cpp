#include "harness/store/shared/id_map.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <xxhash.h>

#include <algorithm>

#include "harness/store/shared/copy_format.h"

namespace harness {

IdMap::IdMap(Connection& file, const std::vector<SharedTable>& tables) : file_(file) {
  for (const SharedTable& table : tables) {
    if (table.kind == SharedTable::Kind::thing) known_[table.name].table = &table;
  }
}

// Hashes the key's values along with their lengths, so that different keys never produce the same text.
std::int64_t IdMap::named(Known& known, std::int64_t id) {
  const SharedTable& table = *known.table;
  SQLite::Statement& row =
      file_.query(fmt::format("SELECT \"{}\" FROM {} WHERE id = ?", fmt::join(table.key, "\", \""), table.name), id);
  row.executeStep();
  std::vector<std::string> values;
  values.reserve(table.key.size());
  for (int i = 0; i < int(table.key.size()); ++i) values.push_back(sanitise_utf8(text(row.getColumn(i))));
  row.tryReset();
  std::string key;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto column = std::find_if(table.columns.begin(), table.columns.end(),
                                     [&](const SharedColumn& c) { return c.name == table.key[i]; });
    if (!column->refers_to.empty() && !values[i].empty())
      values[i] = std::to_string(on_server(column->refers_to, std::stoll(values[i])));
    key += fmt::format("{}:{}", values[i].size(), values[i]);
  }
  return std::int64_t(XXH3_64bits(key.data(), key.size()) >> 1);
}

std::int64_t IdMap::on_server(const std::string& table, std::int64_t id) {
  Known& known = known_.at(table);
  if (const auto found = known.on_server.find(id); found != known.on_server.end()) return found->second;
  const std::int64_t server_id = named(known, id);
  add(table, server_id, id);
  if (met) met(*known.table, id, server_id);
  return server_id;
}

std::optional<std::int64_t> IdMap::here(const std::string& table, std::int64_t on_server_id) {
  Known& known = known_.at(table);
  if (const auto found = known.here.find(on_server_id); found != known.here.end()) return found->second;
  if (known.is_complete) return std::nullopt;
  known.is_complete = true;
  std::vector<std::int64_t> ids;
  SQLite::Statement& row = file_.query(fmt::format("SELECT id FROM {}", table));
  while (row.executeStep()) ids.push_back(row.getColumn(0).getInt64());
  for (const std::int64_t id : ids) on_server(table, id);
  return here(table, on_server_id);
}

void IdMap::add(const std::string& table, std::int64_t on_server_id, std::int64_t id) {
  Known& known = known_.at(table);
  known.on_server[id] = on_server_id;
  known.here[on_server_id] = id;
}

}  // namespace harness
