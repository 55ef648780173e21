// A form of benchmark that would get a wrong number is refused. Its adapter returns it among the listing's skipped
// benchmarks (Adapter::skipped), with a reason that begins with the marker below. Hooks in other languages write the
// same marker.
#pragma once

#include <string>
#include <string_view>

#include "harness/process/suite.h"

namespace harness {

inline constexpr std::string_view refusal_marker = "swarmperf can't measure it: ";

// `why` names the form, and says what to write instead.
inline ListedSkip refusal(const std::string& name, const std::string& why) {
  return {name, std::string(refusal_marker) + why};
}

}  // namespace harness
