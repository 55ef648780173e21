// Describes how a comparison ended. Each output format builds its own text from these values. Code that makes decisions
// must read the values, never the text.
#pragma once

#include <fmt/format.h>

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "harness/support/words.h"

namespace harness {

// The result of a whole comparison. It distinguishes outcomes that share an exit code. Sessions that compare nothing or
// never finished have `none`.
enum class Result {
  none,
  passed,
  accepted,             // something is slower, but accepted
  only_new,             // the old version has none of the benchmarks
  slower,               // slower than base
  slower_than_release,  // but not slower than base
  not_run,              // a benchmark crashed, hung or computed a wrong result
  incomparable,
  unsure,
  unchecked,     // the self-check failed
  unmeasured,    // nothing was measured, or both versions skip everything
  release_lost,  // the comparison with the last release did not finish
  unbuilt,       // a version did not build
  stopped,       // stopped by a signal
  error
};
constexpr std::array<std::string_view, 15> words_of(Result) {
  return {"",          "passed",       "accepted", "only new",          "slower",           "slower than release",
          "not run",   "incomparable", "unsure",   "self-check failed", "nothing measured", "release not compared",
          "not built", "stopped",      "error"};
}

// In each session, swarmperf also measures programs with a known difference. `unfinished` means that time ran out.
enum class SelfCheck { none, passed, failed, unfinished };
constexpr std::array<std::string_view, 4> words_of(SelfCheck) { return {"", "passed", "failed", "unfinished"}; }

// Every report begins with `headline`, followed by its justification, `grounds`. Both are stored, for front ends that
// aren't written in C++.
struct Conclusion {
  Word<Result> result;
  std::optional<int> exit = {};  // exit code of the command that measured it
  Word<SelfCheck> self_check = {};
  std::string headline = {}, grounds = {};
  bool operator==(const Conclusion&) const = default;
};

// Why a benchmark wasn't measured, or has no pairs.
enum class Unmeasured {
  none,
  unchanged_code,  // both versions execute the same machine code on the same data
  only_in_base,
  only_in_head,  // or both have it, but only the new version can run it
  incomparable,  // its version, clock or metric changed
  skipped,       // both versions skip it
  failed,
  no_time,
  not_counted,    // no counts are available, or they aren't reproducible
  unpaired,       // no round in a file has values for both versions
  failed_in_both  // both fail in the same way, so the change isn't to blame
};
constexpr std::array<std::string_view, 11> words_of(Unmeasured) {
  return {"",       "unchanged code", "only in base", "only in head", "incomparable",  "skipped",
          "failed", "no time",        "not counted",  "unpaired",     "failed in both"};
}

// Somebody's decision to accept a confirmed slowdown. As text: "by ann until 2026-06-15, up to +12 %: bounds checks".
struct Acceptance {
  std::string owner;
  std::string until = {};  // the last day, such as 2026-06-15
  double limit = 0;        // the largest accepted slowdown, as a fraction
  std::string reason = {};

  bool empty() const { return owner.empty(); }  // true if the slowdown wasn't accepted
  std::string text() const {
    if (empty()) return "";
    std::string out = "by " + owner;
    if (!until.empty()) out += " until " + until;
    if (limit > 0) out += fmt::format(", up to +{:g} %", 100 * limit);
    return reason.empty() ? out : out + ": " + reason;
  }
  operator std::string() const { return text(); }
  bool operator==(const Acceptance&) const = default;
};

// A `note` doesn't affect a merge, an `urgent` finding should be read first, and `withholds` means that there's no
// verdict.
enum class Urgency { note, urgent, withholds };
constexpr std::array<std::string_view, 3> words_of(Urgency) { return {"", "urgent", "withholds"}; }

}  // namespace harness
