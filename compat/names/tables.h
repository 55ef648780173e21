// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/tables.h"

namespace harness {

inline std::string creating(const std::vector<SharedTable>& tables) { return create_tables_sql(tables); }

}  // namespace harness
