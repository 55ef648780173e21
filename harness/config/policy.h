// The gate's policy as plain values: tolerances, accepted slowdowns and renamed benchmarks. config/ reads it from the
// base commit, so that a change can't loosen its own gate, and gate/policy.h applies it.
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// The smallest absolute change that counts: "20ns" is {2e-8, "time"}, "4KiB" is {4096, "bytes"}, 10 is {10, "count"}.
struct Minimum {
  double value = 0;
  Word<MetricKind> kind;
  bool operator==(const Minimum&) const = default;
};

// The verdicts that fail a gate. If the list is empty, the gate only reports.
using FailOn = std::vector<Word<Shown>>;
// Returns what's wrong with such a list, or "".
std::string unknown_verdict(const std::vector<std::string>& verdicts);

// Settings for the benchmarks whose whole name matches. Those that are missing come from earlier overrides or the
// default.
struct Override {
  std::string benchmarks, lane;  // globs; lane "" is any
  std::optional<double> tolerance = {};
  std::optional<Minimum> minimum = {};
  std::optional<double> critical = {};  // slowdowns from here on are critical; default: twice the tolerance
  std::optional<FailOn> fail_on = {};
  std::string metric = {};  // a glob; "" is any
  bool operator==(const Override&) const = default;
};

using Date = std::chrono::year_month_day;

// A slowdown that its owner accepts, up to a limit and a day (which still counts).
struct Acknowledgement {
  std::string benchmarks, lane;  // globs; lane "" is any
  std::string reason, owner;
  double limit = 0;  // share: 0.12 is +12 %
  Date until{};
  bool is_removal = false;  // It accepts that the benchmarks are missing, instead of a slowdown.
  bool is_exact = false;    // `benchmarks` is one name, even if it has * or ?.
  bool operator==(const Acknowledgement&) const = default;
};

// How much worse a figure may become. An entry of a file has either a fraction or an amount.
struct SlowdownLimit {
  double fraction = 0;  // 0.12 is +12 %
  double amount = 0;    // in `unit`, for a figure that was zero
  std::string unit = {};
  bool operator==(const SlowdownLimit&) const = default;
};

// An entry of a file in baselines/accepted/.
struct AcceptedSlowdown {
  std::string benchmark, platform, metric;  // Each may be a glob.
  SlowdownLimit limit = {};
  std::string reason = {};
  std::string base = {}, file = {};  // its file's base commit and path
  bool is_exact = false;             // The benchmark and the metric are names, even if they have * or ?.
  bool has_benchmark(const std::string& name) const;
  bool has_metric(const std::string& name) const;
  // Whether both entries can apply to one figure.
  bool overlaps(const AcceptedSlowdown& other) const;
  bool operator==(const AcceptedSlowdown&) const = default;
};

// What can be measured of a benchmark.
enum class Metric { time, instructions, allocations, memory, declared, peak };
constexpr std::array<std::string_view, 6> words_of(Metric) {
  return {"time", "instructions", "allocations", "memory", "declared", "peak"};
}

struct Policy {
  double tolerance = 0.05;
  std::vector<std::string> tags = {"gate"};  // what a gate measures of suites that declare tags
  bool strict = false;                       // an unsure benchmark prevents a verdict
  std::optional<double> budget_s = {};
  std::vector<Word<Metric>> metrics = {Metric::time};
  std::string release = {};              // also compare with this release: a ref, or a pattern of tags; "": none
  std::vector<Override> overrides = {};  // for each key, the last match counts
  std::vector<Acknowledgement> acknowledgements = {};  // of baselines/acknowledged.toml
  bool is_tolerance_written = false;   // in bench.toml: then it also applies to exact numbers that suites print
  std::optional<FailOn> fail_on = {};  // without it, every verdict that can fail a gate does
  bool allows_accept = false;          // A change may accept its own slowdown, in a file.
  bool is_since_release = false;       // The changes that accepted nothing have a tolerance, too.
  std::vector<AcceptedSlowdown> accepted_slowdowns = {};  // of the files that only the head has
  bool operator==(const Policy&) const = default;
};

// A benchmark that has another name in head. Both are plain names, or both contain one *.
struct Rename {
  std::string from, to;
};

// * is any text, ? one character; the pattern is over the whole name. An empty pattern matches everything.
bool glob_matches(const std::string& pattern, const std::string& name);
inline bool has_wildcard(const std::string& text) { return text.find_first_of("*?") != std::string::npos; }
// Like glob_matches(), but an exact text only matches itself.
bool name_matches(const std::string& text, bool is_exact, const std::string& name);
// Returns the other name of a benchmark, or nothing if it wasn't renamed.
std::optional<std::string> new_name(const std::vector<Rename>& renames, const std::string& name);
std::optional<std::string> old_name(const std::vector<Rename>& renames, const std::string& name);

// Takes a metric's own name, or that of one of its rows, such as "peak bytes".
std::optional<Metric> metric_named(const std::string& name);
// Returns what's wrong with such a list, or "".
std::string unknown_metric(const std::vector<std::string>& metrics);
// Converts the list. Throws Error(usage) if unknown_metric() finds a mistake; the message calls the list `what`.
std::vector<Word<Metric>> parse_metrics(const std::vector<std::string>& metrics, const std::string& what);
bool has_metric(std::span<const Word<Metric>> metrics, Metric metric);
bool measures_time(std::span<const Word<Metric>> metrics);
// Whether to compare the peak memory of whole programs, and to check other benchmarks for leaks.
bool measures_memory(std::span<const Word<Metric>> metrics);
// Whether to watch the heap of each benchmark, which shows both its leaks and the peak of a call.
inline bool watches_heap(std::span<const Word<Metric>> metrics) {
  return measures_memory(metrics) || has_metric(metrics, Metric::peak);
}

// Whether any of these metrics comes from ordinary launches.
bool needs_launches(std::span<const Word<Metric>> metrics);

std::string date_text(const Date& date);  // 2026-12-31
Date today();                             // UTC
Minimum parse_minimum(const std::string& text, const std::string& what);

// Parses the text of baselines/acknowledged.toml. Messages call the file `shown_as`. Throws Error(usage).
inline constexpr const char* acknowledgements_path = "baselines/acknowledged.toml";
std::vector<Acknowledgement> parse_acknowledgements(const std::string& text, const std::string& shown_as);

}  // namespace harness
