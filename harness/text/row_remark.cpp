#include "harness/text/row_remark.h"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <vector>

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

}  // namespace

std::string row_remark(const Verdict& v, bool is_edited) {
  constexpr std::string_view separator = "; ";
  constexpr std::size_t max_columns = 90;
  const bool has_result = v.base_median && v.verdict != VerdictKind::failed;
  std::string note = v.note;
  if (const std::size_t end = note.find(separator); is_edited && (has_result || end != std::string::npos))
    note.erase(0, end == std::string::npos ? end : end + separator.size());
  if (!has_result) return note;
  if (v.verdict == VerdictKind::same && !exceeds_tolerance(v)) return "";
  const std::vector<std::string> lines = wrapped(note.substr(0, note.find(separator)), max_columns);
  return lines.empty() ? "" : lines[0] + (lines.size() > 1 ? " ..." : "");
}

}  // namespace harness
