// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/conclusion.h"

namespace harness {

inline void keep_failure(Store& store, const NewSession& gate, const Error& error) {
  store_failed_gate(store, gate, error);
}

}  // namespace harness
