#include "workloads/runtime/state/store.h"

#include <xxhash.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <map>
#include <thread>

#include "workloads/runtime/state/file_locks.h"
#include "workloads/runtime/state/sqlite_file.h"

namespace workloads::swarm {
namespace {

using wire::Bytes, wire::View;

// A turn is one call of save(). Most turns store only deltas, but every agent's state is written in full once every
// `turns_kept` turns, so older turns aren't needed.
constexpr std::int64_t turns_kept = 32;
constexpr int store_application_id = 0x53574152;  // "SWAR"
// The maximum size of a turn. Half of it is for changed states, and half for states that are due to be written in full.
constexpr std::size_t turn_bytes_max = 256u << 20;

// Each turn appends one row. With a row for each agent, the rows would be scattered, and changing 60 bytes would write
// a 4 KiB page. A turn is a sequence of entries, compressed as a whole if that makes it smaller than `size_bytes`.
// SQLite detects damage to a page's structure, and the checksum detects damage inside a row.
constexpr char create_turns_table[] =
    "begin immediate;"
    "create table if not exists turns(turn integer primary key, size_bytes integer, data blob, checksum integer);"
    "pragma user_version = 1;"
    "commit";

constexpr char create_names_table[] =
    "create table if not exists names(name text primary key, number integer) without rowid";
constexpr AgentId first_named_id = AgentId(1) << 31;  // Lower IDs are for numbered records.

struct Entry {
  std::uint32_t agent, size_bytes, is_delta;
};

std::int64_t checksum_of(std::int64_t turn, std::int64_t size_bytes, View data) {
  const std::int64_t numbers[] = {turn, size_bytes};
  return std::int64_t(XXH3_64bits_withSeed(data.data(), data.size(), XXH3_64bits(numbers, sizeof numbers)));
}
// The row must begin with the columns turn, size_bytes and data.
std::int64_t checksum_of(const SqliteFile::Rows& row) {
  return checksum_of(row.number(0), row.number(1), row.bytes(2));
}

// Accepts "17", but not "017", which is a different name.
std::optional<AgentId> as_number(const std::string& name) {
  AgentId number = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  if (error != std::errc() || std::to_string(number) != name) return std::nullopt;
  return number;
}

// Agents in the same rotation group are written in full in the same turns.
std::size_t rotation_group_of(AgentId agent) { return agent % std::size_t(turns_kept); }
std::size_t entry_bytes(std::size_t state_bytes) { return sizeof(Entry) + state_bytes; }

// Appends an entry to a turn: the full state, or its XOR with `previous` if that isn't null.
void append_state(Bytes& turn, AgentId agent, View state, const Bytes* previous) {
  const Entry entry{agent, std::uint32_t(state.size()), previous != nullptr};
  const std::size_t at = turn.size();
  turn.resize(at + sizeof entry + state.size());
  std::memcpy(&turn[at], &entry, sizeof entry);
  for (std::size_t i = 0; i < state.size(); ++i)
    turn[at + sizeof entry + i] = previous ? state[i] ^ (*previous)[i] : state[i];
}

// Applies a turn's entries, and returns false if they are malformed. A delta whose base was in a deleted turn is
// skipped, because a later turn has that agent's full state.
bool replay(View turn, std::map<AgentId, Bytes>& states) {
  while (!turn.empty()) {
    Entry entry;
    if (turn.size() < sizeof entry) return false;
    std::memcpy(&entry, turn.data(), sizeof entry);
    turn = turn.subspan(sizeof entry);
    if (turn.size() < entry.size_bytes) return false;
    const auto existing = states.find(entry.agent);
    if (!entry.is_delta) {
      states[entry.agent].assign(turn.begin(), turn.begin() + entry.size_bytes);
    } else if (existing != states.end()) {
      if (existing->second.size() != entry.size_bytes) return false;
      for (std::size_t i = 0; i < entry.size_bytes; ++i) existing->second[i] ^= turn[i];
    }
    turn = turn.subspan(entry.size_bytes);
  }
  return true;
}

}  // namespace

struct StateStore::Parts {
  explicit Parts(const std::string& path) : locks(path) {}

  // The first store that writes locks the file, so that a second program can't make the first one's saves fail.
  bool lock() {
    for (int retry = 0; !is_locked; ++retry) {
      const FileLocks::Result result = locks.try_lock("state");
      is_locked = result == FileLocks::Result::locked;
      if (result == FileLocks::Result::failed) return file.refuse(locks.problem());
      if (!is_locked && retry == FileLocks::retries)
        return file.refuse("another program is saving to this file; give each program its own");
      if (!is_locked) std::this_thread::sleep_for(FileLocks::retry_pause);
    }
    return true;
  }

  bool open(const std::string& path) {
    if (!file.open(path)) return false;
    std::int64_t tables = 0, application_id = 0, version = 0;
    {
      auto header = file.rows(
          "select (select count(*) from sqlite_schema), application_id, user_version"
          " from pragma_application_id, pragma_user_version");
      if (!header.next()) return file.fail("cannot be read");
      tables = header.number(0), application_id = header.number(1), version = header.number(2);
    }
    const bool is_new = version == 0 && tables == 0, is_older = version == 0 && !is_new;
    if (!is_new && application_id != store_application_id) return file.refuse(path + " is another program's database");
    const std::string setup =
        "pragma application_id = " + std::to_string(store_application_id) + ";" + create_turns_table;
    if (!file.run("pragma journal_mode = wal; pragma synchronous = normal") || (is_new && !file.run(setup.c_str())) ||
        (is_older && !migrate())) {
      file.fail(is_older ? "cannot be brought forward" : "cannot be made");
      file.run("rollback");
      return false;
    }
    return (file.run(create_names_table) || file.fail("cannot have names")) && read_names() && read(path);
  }

  // Before version 1, rows had no checksum.
  bool migrate() {
    if (!file.run("begin immediate; alter table turns add column checksum integer; pragma user_version = 1"))
      return false;
    std::map<std::int64_t, std::int64_t> checksums;  // Keyed by turn.
    {
      auto rows = file.rows("select turn, size_bytes, data from turns");
      while (rows.next()) checksums[rows.number(0)] = checksum_of(rows);
      if (!rows.is_done()) return false;
    }
    for (const auto& [turn, checksum] : checksums) {
      if (!file.change("update turns set checksum = ? where turn = ?", checksum, turn)) return false;
    }
    return file.run("commit");
  }

  bool read_names() {
    auto rows = file.rows("select name, number from names");
    while (rows.next()) {
      const AgentId number = AgentId(rows.number(1));
      names.emplace(rows.text(0), number);
      next_named_id = std::max(next_named_id, number + 1);
    }
    return rows.is_done() || file.fail("cannot be read");
  }
  bool is_named(AgentId number) const {
    return std::any_of(names.begin(), names.end(), [number](const auto& item) { return item.second == number; });
  }
  std::optional<AgentId> add_name(const std::string& name) {
    if (!lock()) return std::nullopt;
    while (states.find(next_named_id) != states.end()) ++next_named_id;
    if (!file.change("insert into names values(?, ?)", name, next_named_id)) {
      file.fail("a name cannot be written");
      return std::nullopt;
    }
    return names[name] = next_named_id++;
  }

  // The row's columns are turn, size_bytes, data and checksum.
  bool replay_row(const SqliteFile::Rows& row) {
    last_turn = row.number(0);
    if (row.number(3) != checksum_of(row)) return false;
    const auto size_bytes = std::size_t(row.number(1));
    const View stored = row.bytes(2);
    if (stored.size() == size_bytes) return replay(stored, states);
    Bytes turn(size_bytes <= turn_bytes_max ? size_bytes : 0);
    return size_bytes <= turn_bytes_max && wire::decompress(stored, turn) && replay(turn, states);
  }

  bool read(const std::string& path) {
    std::int64_t turns = 0;
    auto rows = file.rows("select turn, size_bytes, data, checksum from turns order by turn");
    for (; rows.next(); ++turns) {
      if (!replay_row(rows)) return file.refuse(path + " is damaged in turn " + std::to_string(last_turn));
    }
    if (!rows.is_done()) return file.fail("cannot be read");
    if (turns != std::min(last_turn, turns_kept))
      return file.refuse(path + " lacks some of the turns until " + std::to_string(last_turn));
    for (const auto& [agent, state] : states) group_bytes[rotation_group_of(agent)] += entry_bytes(state.size());
    return true;
  }

  // Returns whether no other program has saved since this store's last turn.
  bool is_newest() {
    auto row = file.rows("select coalesce(max(turn), 0) from turns");
    return row.next() && row.number(0) == last_turn;
  }
  bool write(const Bytes& turn) {
    if (!lock()) return false;
    Bytes compressed;
    const Bytes& data = wire::compress(turn, compressed) ? compressed : turn;
    if (!file.run("begin immediate")) return file.fail("is locked");
    const std::int64_t number = last_turn + 1, size_bytes = std::int64_t(turn.size());
    if (!is_newest()) {
      file.refuse("another program has saved since turn " + std::to_string(last_turn));
      locks.unlock("state");  // This store can never save again.
      is_locked = false;
    } else if (file.change("insert into turns values(?, ?, ?, ?)", number, size_bytes, data,
                           checksum_of(number, size_bytes, data)) &&
               file.change("delete from turns where turn <= ?", number - turns_kept) && file.run("commit")) {
      return true;
    } else {
      file.fail("cannot be written");
    }
    file.run("rollback");
    return false;
  }

  FileLocks locks;
  SqliteFile file{"agents' state"};
  std::map<AgentId, Bytes> states;
  std::map<std::string, AgentId> names;
  AgentId next_named_id = first_named_id;
  std::array<std::size_t, turns_kept> group_bytes{};  // The total size of the entries in each rotation group.
  std::int64_t last_turn = 0;                         // The number of the last turn.
  bool usable = false, is_too_large = false, is_locked = false;
};

StateStore::StateStore(const std::string& path) : parts_(std::make_unique<Parts>(path)) {
  parts_->usable = parts_->open(path);
}
StateStore::~StateStore() = default;

const std::string& StateStore::problem() const { return parts_->file.problem(); }
bool StateStore::is_too_large() const { return parts_->is_too_large; }

bool StateStore::save(std::span<const StateChange> changes) {
  Parts& impl = *parts_;
  if (!impl.usable) return false;
  std::map<AgentId, View> to_write;
  for (const StateChange& change : changes) to_write[change.agent] = change.state;
  std::array<std::size_t, turns_kept> group_bytes = impl.group_bytes;
  std::size_t size_bytes = 0;
  for (const auto& [agent, state] : to_write) {
    const auto existing = impl.states.find(agent);
    if (existing != impl.states.end()) group_bytes[rotation_group_of(agent)] -= entry_bytes(existing->second.size());
    group_bytes[rotation_group_of(agent)] += entry_bytes(state.size());
    size_bytes += entry_bytes(state.size());
  }
  const bool fits = std::all_of(to_write.begin(), to_write.end(), [&](const auto& item) {
    return group_bytes[rotation_group_of(item.first)] <= turn_bytes_max / 2;
  });
  impl.is_too_large = !fits || size_bytes > turn_bytes_max / 2;
  if (impl.is_too_large) {
    return impl.file.refuse(fits ? "a turn of more than 128 MiB"
                                 : "agents that are equal modulo 32 have more than 128 MiB");
  }
  // Agents are written in full in rotation, even if they haven't changed.
  const auto is_full_write_due = [&impl](AgentId agent) { return (impl.last_turn + 1 + agent) % turns_kept == 0; };
  for (const auto& [agent, state] : impl.states) {
    if (is_full_write_due(agent)) to_write.emplace(agent, state);
  }
  Bytes turn;
  for (const auto& [agent, state] : to_write) {
    const auto existing = impl.states.find(agent);
    const bool write_in_full =
        is_full_write_due(agent) || existing == impl.states.end() || existing->second.size() != state.size();
    append_state(turn, agent, state, write_in_full ? nullptr : &existing->second);
  }
  if (!impl.write(turn)) return false;
  ++impl.last_turn;
  impl.group_bytes = group_bytes;
  for (const StateChange& change : changes) impl.states[change.agent].assign(change.state.begin(), change.state.end());
  return true;
}

std::optional<AgentId> StateStore::number_of(const std::string& name, bool create_if_missing) {
  Parts& impl = *parts_;
  if (!impl.usable) return std::nullopt;
  if (const std::optional<AgentId> number = as_number(name)) {
    if (*number < first_named_id || !impl.is_named(*number)) return number;
    impl.file.refuse("the number " + name + " belongs to a record with another name; take a smaller one");
    return std::nullopt;
  }
  const auto existing = impl.names.find(name);
  if (existing != impl.names.end()) return existing->second;
  return create_if_missing ? impl.add_name(name) : std::nullopt;
}

std::optional<wire::Bytes> StateStore::load(AgentId agent) const {
  const auto existing = parts_->states.find(agent);
  if (!parts_->usable || existing == parts_->states.end()) return std::nullopt;
  return existing->second;
}

}  // namespace workloads::swarm
