// Earlier names for the declarations of the header below.
#pragma once

#include "harness/screens/verdict_screen.h"

namespace screens {

inline std::vector<harness::Finding> told_once(const std::vector<harness::Finding>& findings) {
  return merge_similar_findings(findings);
}

}  // namespace screens
