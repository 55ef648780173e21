#include "harness/text/foreign_unit.h"

#include <map>
#include <optional>
#include <set>

#include "harness/support/lower_case.h"
#include "harness/support/trimmed.h"
#include "harness/text/rate.h"

namespace harness {
namespace {

const std::map<std::string, double> size_units = {{"b", 1},
                                                  {"byte", 1},
                                                  {"bytes", 1},
                                                  {"kib", 1024.0},
                                                  {"mib", 1048576.0},
                                                  {"gib", 1073741824.0},
                                                  {"tib", 1099511627776.0},
                                                  {"kb", 1e3},
                                                  {"mb", 1e6},
                                                  {"gb", 1e9},
                                                  {"tb", 1e12},
                                                  {"kilobytes", 1e3},
                                                  {"megabytes", 1e6},
                                                  {"gigabytes", 1e9}};
// A rate of one of these has the unit 1/s.
const std::set<std::string> work_words = {"1",     "op",         "ops",  "operation", "operations", "iter",
                                          "iters", "iterations", "loop", "loops",     "iteration"};
const std::map<char, double> work_prefixes = {{'k', 1e3}, {'m', 1e6}, {'g', 1e9}};

// Returns 1000 for "kops", and nothing for a word that doesn't count operations.
std::optional<double> work_in(const std::string& word) {
  if (work_words.contains(word)) return 1;
  const auto prefix = work_prefixes.find(word.empty() ? ' ' : word[0]);
  return prefix != work_prefixes.end() && work_words.contains(word.substr(1)) ? std::optional(prefix->second)
                                                                              : std::nullopt;
}

// Mb/s and b/s are bits, but mb/s means MB/s.
bool are_bits(const std::string& written) {
  return written == "b" || written == "kb" || (written.size() == 2 && written[1] == 'b' && written[0] < 'a');
}

}  // namespace

ForeignUnit foreign_unit(const std::string& text) {
  const std::string written = trimmed(text, " \t");
  const std::string word = lower_case(written);
  const std::size_t slash = word.rfind('/');
  const std::string top = trimmed(word.substr(0, slash), " \t");
  std::optional<Seconds> per;
  if (slash != std::string::npos) per = seconds_in(trimmed(word.substr(slash + 1), " \t"));
  const auto time = seconds_in(top);
  const auto size = size_units.find(top);
  if (!per) {  // alone, or of one operation, frame, request
    if (time) return {"s", MetricKind::time, Better::less, time->times, time->by};
    if (size != size_units.end()) return {"B", MetricKind::bytes, Better::less, size->second};
    if (word == "%" || word == "percent") return {"1", MetricKind::share, Better::less, 1, 100};
  } else if (!time) {
    if (size != size_units.end() && !are_bits(trimmed(written.substr(0, slash), " \t")))
      return {"B/s", MetricKind::count, Better::more, size->second * per->by, per->times};
    if (const auto pieces = work_in(top))
      return {"1/s", MetricKind::count, Better::more, *pieces * per->by, per->times};
  }
  const bool faster = !time && is_rate(written);
  return {written.empty() ? "1" : written, MetricKind::count, faster ? Better::more : Better::less, 1};
}

}  // namespace harness
