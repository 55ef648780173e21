// Fuzzes the agents' state store, which has a row for each turn. The store must either reject a row, or read it and
// stay usable.
#include <sqlite3.h>

#include <cstdint>
#include <cstdlib>
#include <cstring>

#include "workloads/runtime/state/store.h"

namespace {

using namespace workloads::swarm;

// The in-memory database exists while a connection is open. The store opens it by the same name.
constexpr const char* path = "file:turns?mode=memory&cache=shared";

void run(sqlite3* database, const char* sql) {
  if (sqlite3_exec(database, sql, nullptr, nullptr, nullptr) != SQLITE_OK) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int*, char***) { return sqlite3_config(SQLITE_CONFIG_URI, 1) == SQLITE_OK ? 0 : 1; }

// The input is the turn's uncompressed size (2 bytes), followed by the row's data.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::uint16_t size_bytes;
  if (size < sizeof size_bytes) return 0;
  std::memcpy(&size_bytes, data, sizeof size_bytes);
  sqlite3* database = nullptr;
  if (sqlite3_open(path, &database) != SQLITE_OK) std::abort();
  // This is the schema from before rows had checksums, so the store adds valid checksums itself.
  run(database,
      "pragma application_id = 1398227282; create table turns(turn integer primary key, size_bytes integer, data "
      "blob)");
  sqlite3_stmt* insert = nullptr;
  sqlite3_prepare_v2(database, "insert into turns values(1, ?, ?)", -1, &insert, nullptr);
  sqlite3_bind_int64(insert, 1, size_bytes);
  sqlite3_bind_blob(insert, 2, data + sizeof size_bytes, int(size - sizeof size_bytes), SQLITE_STATIC);
  if (sqlite3_step(insert) != SQLITE_DONE) std::abort();
  sqlite3_finalize(insert);

  const StateChange change{1, std::as_bytes(std::span(data, size))};
  bool saved = false;
  {
    StateStore store(path);
    const bool is_sound = store.problem().empty();
    saved = store.save({&change, 1});
    if (saved != is_sound) std::abort();
  }
  if (saved) {
    const auto state = StateStore(path).load(change.agent);
    if (!state || state->size() != size || std::memcmp(state->data(), data, size) != 0) std::abort();
  }
  sqlite3_close(database);
  return 0;
}
