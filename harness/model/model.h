// The terms of docs/team.md as plain structs. process/ produces them, store/ keeps them, stats/ and gate/ judge
// them, and text/ prints them. Times are in seconds per operation, sizes in bytes, shares of 1; *_ns are
// nanoseconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/cause.h"
#include "harness/model/note.h"
#include "harness/model/outcome.h"
#include "harness/model/platforms.h"
#include "harness/support/words.h"

namespace harness {

enum class Better { less, more };
constexpr std::array<std::string_view, 2> words_of(Better) { return {"less", "more"}; }

enum class MetricKind { time, bytes, count, share };
constexpr std::array<std::string_view, 4> words_of(MetricKind) { return {"time", "bytes", "count", "share"}; }

// The kind of data that a launch measured: times, allocations, instructions, or the functions that took the time.
enum class Mode { time, alloc, insn, profile };
constexpr std::array<std::string_view, 4> words_of(Mode) { return {"time", "alloc", "insn", "profile"}; }

enum class SessionKind { run, ab, gate, confirm, profile, import };
constexpr std::array<std::string_view, 6> words_of(SessionKind) {
  return {"run", "ab", "gate", "confirm", "profile", "import"};
}

enum class SessionState { running, done, partial };
constexpr std::array<std::string_view, 3> words_of(SessionState) { return {"running", "done", "partial"}; }

enum class Side { base, head, solo };
constexpr std::array<std::string_view, 3> words_of(Side) { return {"base", "head", "solo"}; }

// How both sides of a pair ran: at once on one core (twin), in turn after each batch (lockstep), or one after the other
// (alternate). Verdicts without pairs have `none`.
enum class Pairing { none, solo, twin, lockstep, alternate };
constexpr std::array<std::string_view, 5> words_of(Pairing) { return {"", "solo", "twin", "lockstep", "alternate"}; }

// Why a successful launch doesn't count: it was repeated because something disturbed it, it had another purpose (a long
// run, a probe of code layouts, or half of a ratio), or later pairs replaced it.
enum class Aside { none, repeated, apart, replaced };
constexpr std::array<std::string_view, 4> words_of(Aside) { return {"", "repeated", "apart", "replaced"}; }

// `added` is written as "new". A benchmark is `skipped` if the suites of both sides say that they don't run it here.
enum class VerdictKind { slower, faster, same, unsure, failed, missing, added, incomparable, skipped };
constexpr std::array<std::string_view, 9> words_of(VerdictKind) {
  return {"slower", "faster", "same", "unsure", "failed", "missing", "new", "incomparable", "skipped"};
}

enum class Severity { none, warning, critical };
constexpr std::array<std::string_view, 3> words_of(Severity) { return {"", "warning", "critical"}; }

// Clocks are text, because files of other tools may name others.
inline constexpr std::string_view cpu_clock = "cpu", process_cpu_clock = "process_cpu", wall_clock = "wall";
// The project's own implementation. Others are competitors and references.
inline constexpr std::string_view own_impl = "own";
// The bytes that each operation leaves alive.
inline constexpr const char* retained_metric = "retained bytes";

// Describes a series of values. Only values of the same series are compared or joined to a history.
struct Series {
  std::string benchmark;
  std::int64_t version = 1;
  std::string metric = "time";
  std::string unit = "s";
  Word<Better> better = Better::less;
  Word<MetricKind> kind = MetricKind::time;
  bool exact = false;
  bool primary = true;
  bool judged = true;  // false: a counter that nobody declared
  std::string impl = "own";
  std::string lane = "native";
  std::string clock = "cpu";  // cpu | process_cpu | wall
  Word<Mode> mode = Mode::time;
  std::string machine_class = {};
  std::string printed = {};  // the program's name for this number, if it isn't in `benchmark`

  bool operator==(const Series&) const = default;
};

// Whether a benchmark reports this metric beside its main one. The peak memory of a process isn't reported by it.
inline bool is_secondary_metric(const Series& series) {
  return !series.primary && series.mode == Mode::time && series.metric != "time" &&
         (series.metric != "memory" || series.lane != process_platform);
}

// Whether changes are ratios. Those of other kinds are differences.
constexpr bool has_ratios(MetricKind kind) { return kind == MetricKind::time || kind == MetricKind::bytes; }

struct Sample {
  Series series;
  std::int64_t iterations = 1;  // operations per value
  std::vector<double> values;   // one per batch
  double step = 0;              // the value of the last digit that a script printed, or 0; not stored
};

struct Machine {
  std::string fingerprint;
  std::string machine_class;
  std::string details;  // JSON
};

// The first 10 digits, as git shows them in large repositories.
inline std::string short_commit(std::string_view id, bool dirty = false) {
  return std::string(id.substr(0, 10)) + (dirty ? "+dirty" : "");
}

struct Build {
  std::string key;
  std::string label;
  std::string commit;  // "" if there is none
  std::optional<std::int64_t> commit_time_s;
  bool dirty = false;
  std::string details = "{}";  // JSON
};

struct Session {
  std::int64_t id = 0;
  std::string uuid;
  Word<SessionKind> kind;
  Word<SessionState> state;
  std::optional<std::int64_t> parent;
  Machine machine;
  std::int64_t started_ns = 0;
  std::optional<std::int64_t> ended_ns;
  std::int64_t process = 0;
  std::int64_t process_started = 0;
  std::int64_t seed = 0;
  std::optional<Build> base;
  std::optional<Build> head;
  std::string tool;
  std::string details = "{}";  // JSON
  Conclusion conclusion = {};  // of a comparison
};

struct Launch {
  std::int64_t round = 0;
  Word<Side> side = Side::solo;
  int slot = 0;  // 0: started first
  std::string impl = "own";
  std::string lane;
  Word<Mode> mode = Mode::time;
  Word<Pairing> pairing = Pairing::solo;
  std::int64_t seed = 0;
  std::optional<std::int64_t> layout_seed;
  std::int64_t started_ns = 0;
  std::int64_t elapsed_ns = 0;
  std::optional<int> core;
  std::optional<double> overlap;
  std::optional<double> steal;
  std::int64_t user_ns = 0;
  std::int64_t system_ns = 0;
  std::int64_t peak_rss_bytes = 0;
  std::int64_t switches = 0;
  int exit = 0;         // exit code, or minus the signal
  std::string failure;  // "", what went wrong, or why the launch was set aside
  Word<Aside> aside;
  std::vector<std::string> benchmarks;
  std::vector<Sample> samples;
  // When each batch was measured, if the suite says so. `overlap` is computed from that. Not stored.
  struct Batch {
    double start_s, end_s;  // CLOCK_MONOTONIC
  };
  std::vector<Batch> batches = {};
  // Whether the suite itself left out the benchmark, with the reason in `failure`. Not stored.
  bool skipped = false;
  // Whether it failed only because the other version of its pair kept it waiting. Not stored.
  bool only_waited = false;
  // Whether the suite wrote only medians, so that the number of operations is unknown. Not stored.
  bool has_medians = false;
  // Whether a plain run on a shared core gave work to other threads or processes. Not stored.
  bool used_several_threads = false;
  // The warnings that the process printed, a line each. Not stored.
  std::string printed_errors = {};
  // If several processes with different code alignments make up the launch, the typical value of each. Not stored.
  std::vector<double> values_by_alignment = {};
  // Whether it failed although the suite ended well and reported no error. Not stored.
  bool has_unreadable_results = false;
};

// Whether the launch succeeded and is stored, but doesn't count.
inline bool set_aside(const Launch& launch) { return launch.aside != Aside::none; }
// Sets it aside. `failure` also gets the reason, for people.
inline void set_aside(Launch& launch, Aside as, const std::string& why) {
  launch.aside = as;
  launch.failure = text_of(as) + ": " + why;
}

// The pairs that decided a verdict, in the order measured. If the new version does another amount of work, its values
// are scaled to the old amount.
struct PairValues {
  std::vector<double> base = {}, head = {};  // the median of each launch
  std::vector<double> differences = {};      // on the scale of the verdict's change

  bool operator==(const PairValues&) const = default;
};

// The medians of a figure that a benchmark's pairs reported beside the judged one.
struct OtherMetric {
  Series series;
  double base = 0, head = 0;

  bool operator==(const OtherMetric&) const = default;
};

// The allocations of one operation in both versions.
struct AllocationChange {
  std::optional<double> base_calls = {}, head_calls = {};  // the JVM only counts bytes
  double base_bytes = 0, head_bytes = 0;
  std::string function = {};  // the function that allocates more, if known

  bool operator==(const AllocationChange&) const = default;
};

// The verdict on one series. Changes are log ratios for times and bytes, else differences; positive is worse.
struct Verdict {
  Series series;
  Word<VerdictKind> verdict = VerdictKind::unsure;
  Word<Severity> severity;
  std::int64_t pairs = 0;
  std::optional<double> base_median, head_median, change, lo, hi, error, p;
  double tolerance = 0.05;
  std::optional<double> detectable;
  std::optional<bool> confirmed;
  Note note;
  Word<Pairing> pairing;                        // of the launches that it's based on
  std::optional<double> spread, layout_spread;  // standard deviation of the differences, and the part from layout
  Acceptance accepted;                          // of a confirmed slowdown
  Word<Unmeasured> unmeasured;
  std::optional<std::int64_t> fresh_pairs;          // measured to confirm a change
  std::vector<std::string> changed_functions = {};  // that the benchmark reaches, the likeliest cause first, if known
  std::string source;                               // file:line where head declares it, or ""
  bool lacks_pairs = false;  // the new pairs agree with the first ones but are too few, or there was no time for any
  bool withholds = false;    // it's unsure, and the session has no verdict because of it
  std::string base_failure = {};  // how the old version failed, if it did: then the change isn't to blame
  bool is_edited = false;         // The change edits the benchmark itself.
  PairValues values = {};
  std::vector<OtherMetric> other_metrics = {};
  std::optional<Cause> cause = {};                   // only for the worst slowdowns
  std::optional<AllocationChange> allocations = {};  // only if they clearly changed

  bool operator==(const Verdict&) const = default;
};

inline bool runs_unchanged_code(const Verdict& verdict) { return verdict.unmeasured == Unmeasured::unchanged_code; }

// The word that people see: that of the verdict, or "acknowledged". Tables are sorted in this order.
enum class Shown { failed, slower, missing, incomparable, unsure, acknowledged, faster, same, added, skipped };
constexpr std::array<std::string_view, 10> words_of(Shown) {
  return {"failed", "slower", "missing", "incomparable", "unsure", "acknowledged", "faster", "same", "new", "skipped"};
}
inline Word<Shown> shown_as(const Verdict& verdict) {
  return verdict.accepted.empty() ? Word<Shown>(verdict.verdict.text()) : Word<Shown>(Shown::acknowledged);
}

// A warning: a code and values, from which harness/model/notice.h writes the text.
struct Finding {
  std::string code;     // swarmperf explain CODE
  std::string subject;  // benchmark, lane or ""
  std::string text;     // for people only
  Word<Urgency> urgency = {};
  std::string facts = "{}";  // JSON: the values in the text, by name

  bool operator==(const Finding&) const = default;
};

// A session with everything that's stored about it. Imported and exported files are converted to and from this.
struct Record {
  Session session;
  std::string parent_uuid;  // of a confirmation: the session whose changes it measures again
  std::vector<Launch> launches;
  std::vector<Verdict> verdicts;
  std::vector<Finding> findings;
  std::string outcome = "{}";  // a ComparisonOutcome as JSON; "" if the file is older than that
};

}  // namespace harness
