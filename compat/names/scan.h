// Earlier names for the declarations of the header below.
#pragma once

#include "harness/trend/scan.h"

namespace trend {

using LookRequest = ScanRequest;
using Looked = ScanResult;
inline ScanResult look(const ScanRequest& request, harness::History& history) {
  return scan_histories(request, history);
}

}  // namespace trend
