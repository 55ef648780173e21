// The cause of a slowdown: its function, line and commit.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/support/words.h"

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

  bool operator==(const CauseCommit&) const = default;
};

// A call stack, and its time in both versions, as fractions of the old version's time.
struct StackTimes {
  std::vector<std::string> functions = {};  // the outermost first
  double base = 0, head = 0;

  bool operator==(const StackTimes&) const = default;
};

// A changed line that may have caused the slowdown, although no profile shows that.
struct Suspect {
  std::string file = {};
  int line = 0;  // For a removed line, this is the one that followed it.
  std::string text = {};
  bool is_removed = false;

  bool operator==(const Suspect&) const = default;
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

  std::vector<Suspect> suspects = {};  // the likeliest first; only if `line` is 0

  bool operator==(const Cause&) const = default;
};

}  // namespace harness
