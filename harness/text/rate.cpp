#include "harness/text/rate.h"

#include <map>
#include <set>

#include "harness/support/lower_case.h"

namespace harness {
namespace {

// These abbreviations imply "per second". Each may have a prefix, as in Mbps.
const std::set<std::string> rate_abbreviations = {"fps",  "qps", "rps", "tps",   "ips",
                                                  "iops", "bps", "pps", "flops", "mips"};

}  // namespace

std::optional<Seconds> seconds_in(const std::string& word) {
  static const std::map<std::string, Seconds> known = {
      {"s", {}},
      {"sec", {}},
      {"secs", {}},
      {"second", {}},
      {"seconds", {}},
      {"ms", {1, 1e3}},
      {"msec", {1, 1e3}},
      {"msecs", {1, 1e3}},
      {"millis", {1, 1e3}},
      {"millisecond", {1, 1e3}},
      {"milliseconds", {1, 1e3}},
      {"us", {1, 1e6}},
      {"µs", {1, 1e6}},
      {"μs", {1, 1e6}},
      {"usec", {1, 1e6}},
      {"usecs", {1, 1e6}},
      {"microsecond", {1, 1e6}},
      {"microseconds", {1, 1e6}},
      {"ns", {1, 1e9}},
      {"nsec", {1, 1e9}},
      {"nsecs", {1, 1e9}},
      {"nanosecond", {1, 1e9}},
      {"nanoseconds", {1, 1e9}},
      {"ps", {1, 1e12}},
      {"picoseconds", {1, 1e12}},
      {"min", {60, 1}},
      {"mins", {60, 1}},
      {"minute", {60, 1}},
      {"minutes", {60, 1}},
      {"h", {3600, 1}},
      {"hr", {3600, 1}},
      {"hrs", {3600, 1}},
      {"hour", {3600, 1}},
      {"hours", {3600, 1}},
      {"day", {86400, 1}},
      {"days", {86400, 1}},
  };
  const auto found = known.find(word);
  return found == known.end() ? std::nullopt : std::optional(found->second);
}

bool is_rate(const std::string& unit) {
  const std::string word = lower_case(unit);
  if (const std::size_t slash = word.rfind('/'); slash != std::string::npos)
    return seconds_in(word.substr(slash + 1)).has_value();
  if (rate_abbreviations.contains(word)) return true;
  return word.size() > 3 && std::string("kmgt").find(word[0]) != std::string::npos &&
         rate_abbreviations.contains(word.substr(1));
}

std::optional<double> ratio_of_rate(double change, const Series& series, double base) {
  if (series.kind != MetricKind::count || !(base > 0) || !is_rate(series.unit)) return std::nullopt;
  return 1 + (series.better == Better::more ? -change : change) / base;
}

}  // namespace harness
