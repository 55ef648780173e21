#include "harness/text/row_remark.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>
#include <vector>

#include "harness/text/allocation_text.h"
#include "harness/text/text.h"

namespace harness {
namespace {

// Returns whether the numbers of a row that's `same` seem to contradict that word.
bool exceeds_tolerance(const Verdict& v) {
  if (!v.change) return true;
  const double largest = std::max({std::abs(*v.change), v.hi.value_or(0), -v.lo.value_or(0)});
  const double scale = v.series.kind == MetricKind::count ? std::abs(v.base_median.value_or(0)) : 1;
  return change_value(largest, v.series) > v.tolerance * scale;
}

// Returns the note's first remark, which is the most important one, or nothing if the row is clear without it. A row
// without a result keeps all remarks, since they're the reason. That a benchmark was edited is left to a finding.
Note row_remark(const Verdict& v) {
  constexpr std::size_t max_columns = 90;
  const bool has_result = v.base_median && v.verdict != VerdictKind::failed;
  Note note = v.note;
  std::erase_if(note.remarks, [](const Remark& remark) { return remark.reason == Reason::edited_benchmark; });
  if (!has_result) return note.empty() ? v.note : note;
  if (note.empty() || (v.verdict == VerdictKind::same && !exceeds_tolerance(v))) return {};
  const Remark& first = note.remarks.front();
  const std::vector<std::string> lines = wrapped(first.text, max_columns);
  return lines.empty() ? Note() : Note(first.reason, lines[0] + (lines.size() > 1 ? " ..." : ""));
}

}  // namespace

std::vector<Verdict> with_shown_notes(std::vector<Verdict> verdicts, bool explains, bool utf8) {
  std::set<std::pair<std::string, std::string>> with_allocations;  // benchmark and platform
  for (Verdict& v : verdicts) {
    if (!explains) v.note = row_remark(v);
    if (!v.allocations || !with_allocations.emplace(v.series.benchmark, v.series.lane).second) continue;
    const Note allocations(Reason::memory, "allocations " + allocation_text(*v.allocations, utf8));
    if (explains) {
      v.note = allocations + v.note;
    } else if (v.verdict != VerdictKind::failed) {
      v.note = v.base_median ? allocations : v.note + allocations;
    }
  }
  return verdicts;
}

}  // namespace harness
