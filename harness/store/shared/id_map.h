// Maps between the file's ids and the server's ids of machines, builds, series, sessions and regressions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/store/shared/tables.h"

namespace harness {

class IdMap {
 public:
  IdMap(Connection& file, const std::vector<SharedTable>& tables);

  // Called when on_server() sees an entity for the first time, after its server id is computed.
  std::function<void(const SharedTable& table, std::int64_t id, std::int64_t on_server)> met;

  // Returns the server id, a 63-bit hash of the key. Among a million entities, a collision has a probability of 5e-8.
  std::int64_t on_server(const std::string& table, std::int64_t id);
  // Returns the id in the file, if the file has that entity.
  std::optional<std::int64_t> here(const std::string& table, std::int64_t on_server);
  void add(const std::string& table, std::int64_t on_server, std::int64_t id);

 private:
  struct Known {
    const SharedTable* table = nullptr;
    std::unordered_map<std::int64_t, std::int64_t> on_server, here;
    bool is_complete = false;  // `here` covers every row of the file
  };
  // Computes the server id of a row from its key.
  std::int64_t named(Known& known, std::int64_t id);

  Connection& file_;
  std::unordered_map<std::string, Known> known_;
};

}  // namespace harness
