// Earlier names for the declarations of the header below.
#pragma once

#include "harness/store/shared/address.h"

namespace harness {

inline void refuse_near_address(const std::string& db) { reject_mistyped_address(db); }
inline std::string for_library(std::string address, int version, const std::string& authorities) {
  return address_for_libpq(std::move(address), version, authorities);
}

}  // namespace harness
