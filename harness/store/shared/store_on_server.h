// Reads or creates the row that identifies a server's store and its schema version.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/store/shared/server.h"
#include "harness/store/shared/tables.h"

namespace harness {

struct StoreOnServer {
  std::string id;  // "" if the server has no store
  std::int64_t revision = 0;
};

// Reads the server's store. Throws Error(store) if its schema version differs from ours.
StoreOnServer store_on(Server& server);
// Like store_on(), but creates the tables if there are none. If several clients race, only one creates them.
StoreOnServer make_store(Server& server, const std::vector<SharedTable>& tables);

}  // namespace harness
