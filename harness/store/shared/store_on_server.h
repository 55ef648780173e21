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
  bool has_older_schema = false;
};

// Reads the server's store. Throws Error(store) if its schema is newer than ours.
StoreOnServer store_on(Server& server);
// Like store_on(), but creates the tables, or migrates older ones. If several clients race, only one does that.
StoreOnServer make_store(Server& server, const std::vector<SharedTable>& tables);
// Removes the columns that the server lacks, so that an older one can be read as it is.
std::vector<SharedTable> with_columns_of(Server& server, std::vector<SharedTable> tables);

}  // namespace harness
