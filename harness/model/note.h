// The remarks on a verdict. Code goes by their reasons, and only people read their texts.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/support/words.h"

namespace harness {

enum class Reason {
  unknown,       // An earlier version stored only the text.
  not_measured,  // Verdict::unmeasured says why.
  failed,
  flaky,
  edited_benchmark,
  edited_metric,
  accepted,
  beyond_accepted_limit,
  earlier_commits,  // The slowdown may come from the commits that broke the base.
  below_minimum,
  within_tolerance,
  near_tolerance,
  needs_time,
  stopped,
  confirmed,
  not_confirmed,
  noise,
  no_ratio,
  rounding,
  slow_runs,
  long_runs,
  real_time,
  changed_work,
  unequal_calls,
  counts,
  memory
};
constexpr std::array<std::string_view, 26> words_of(Reason) {
  return {"",
          "not measured",
          "failed",
          "flaky",
          "edited benchmark",
          "edited metric",
          "accepted",
          "beyond accepted limit",
          "earlier commits",
          "below minimum",
          "within tolerance",
          "near tolerance",
          "needs time",
          "stopped",
          "confirmed",
          "not confirmed",
          "noise",
          "no ratio",
          "rounding",
          "slow runs",
          "long runs",
          "real time",
          "changed work",
          "unequal calls",
          "counts",
          "memory"};
}

struct Remark {
  Word<Reason> reason;
  std::string text = {};
  std::string detail = {};  // an explanation or advice, which a table leaves out

  bool operator==(const Remark&) const = default;
};

struct Note {
  std::vector<Remark> remarks;  // the most important one first

  Note() = default;
  // An empty `text` makes an empty note.
  Note(Reason reason, std::string text, std::string detail = "") {
    if (!text.empty()) remarks.push_back({reason, std::move(text), std::move(detail)});
  }

  bool empty() const { return remarks.empty(); }
  // Returns all remarks, separated by semicolons.
  std::string text() const {
    std::string all;
    for (const Remark& remark : remarks)
      all += (all.empty() ? "" : "; ") + remark.text + (remark.detail.empty() ? "" : "; " + remark.detail);
    return all;
  }

  Note& operator+=(const Note& more) {
    remarks.insert(remarks.end(), more.remarks.begin(), more.remarks.end());
    return *this;
  }
  friend Note operator+(Note first, const Note& more) { return first += more; }
  bool operator==(const Note&) const = default;
};

// The advice for a benchmark that time ran out for.
inline Note time_ran_out(std::string text) { return {Reason::needs_time, std::move(text), "allow more time"}; }

}  // namespace harness
