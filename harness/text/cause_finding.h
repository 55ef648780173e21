// The cause of a slowdown. It's stored as the facts of a finding, from which screens, comments and files read it back.
#pragma once

#include <array>
#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// The reason why no function is named. `spread_out`, `waiting` and `unclear` are results of a profile. The values after
// them mean that profiling wasn't possible.
enum class NoCause {
  none,
  spread_out,
  waiting,
  unclear,
  no_debug_information,
  stripped,
  no_permission,
  no_time,
  no_samples,
  webassembly,
  failed
};
constexpr std::array<std::string_view, 11> words_of(NoCause) {
  return {"",        "spread out", "waiting",     "unclear", "no debug information", "stripped", "no permission",
          "no time", "no samples", "webassembly", "failed"};
}

struct CauseCommit {
  std::string id = {}, subject = {};
  std::size_t position = 0, count = 0;  // This is commit `position` of the `count` on the branch.
  bool is_bisected = false;             // If false, this is the branch's only commit that edits the line.
};

// A call stack, and its time in both versions, as fractions of the old version's time.
struct StackTimes {
  std::vector<std::string> functions = {};  // the outermost first
  double base = 0, head = 0;
};

struct Cause {
  std::string benchmark = {}, lane = {};
  Word<NoCause> missing = {};
  std::string detail = {};               // the program without debug information, or the text of an error
  std::string function = {}, file = {};  // The path is relative to the repository's root, if there is one.
  double share = 0;                      // the fraction of the extra time that is spent in the function
  int line = 0;                          // the changed line that is responsible, or 0
  std::string line_text = {};
  std::optional<CauseCommit> commit = {};
  // Only the report shows these:
  std::vector<std::string> lines_before = {}, lines_after = {};  // around `line`
  std::string indented_line = {};
  std::vector<StackTimes> stacks = {};
};

Finding finding_of(const Cause& cause);
// Returns nothing if the finding is about something else.
std::optional<Cause> cause_in(const Finding& finding);
// Returns the cause of a verdict, if one was searched for.
std::optional<Cause> cause_for(const Verdict& verdict, std::span<const Finding> findings);

// Returns "lexer.go:114", or the file alone if no line is known.
std::string location_text(const Cause& cause);
// Returns "91 % of the extra time is in"; the caller appends the function's name.
std::string share_text(const Cause& cause);
// Returns `came with 4f2a1c9e01 "Copy tokens" (commit 3 of 7)`, or "" if the commit is unknown.
std::string commit_text(const Cause& cause);
// Returns everything that's known about the cause as one line, except for the text of the changed line.
std::string cause_text(const Cause& cause);

nlohmann::json json_of(const Cause& cause);

}  // namespace harness
