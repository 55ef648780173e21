// The result of a profile: launches whose time is attributed to functions.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/cause.h"
#include "harness/model/model.h"

namespace harness {

struct ProfileResult {
  Session session;
  std::string benchmark, lane;
  std::vector<Launch> launches;  // side solo, or pairs of base and head
  std::size_t samples = 0;       // samples of the instruction pointer
  std::vector<Finding> findings;
  // If two refs were compared: the changed functions that the benchmark reaches, the likeliest cause first.
  std::vector<std::string> changed_functions = {};
  bool runs_unchanged_code = false;
  std::string doubt = {};                                 // why the changed functions are unknown, or ""
  std::map<std::string, std::string> hottest_lines = {};  // "file:line" by function
  std::optional<Cause> cause = {};  // if the new version is slower, and has a function or suspects
};

// The prefix of the stored metric for a function's self time.
inline constexpr std::string_view own_time = "time in ";
// The prefix for a call stack, outermost first and joined by ';'. The metric's value is the self time of the last
// function in that stack.
inline constexpr std::string_view call_time = "calls ";
// The prefix for a line of the project, as "file:line;function". The time includes the libraries that it calls.
inline constexpr std::string_view line_time = "line ";

}  // namespace harness
