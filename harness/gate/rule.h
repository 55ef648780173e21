// The rule of a comparison: a pure function from a figure's pairs so far to its next step. A figure is a benchmark's
// time, or any other of its metrics. judge.h judges the numbers at each look, and compare/times/sampling.h launches
// what the rule asks for. docs/judging.md explains the rule in words.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "harness/gate/contrast.h"
#include "harness/gate/slow_runs.h"

namespace gate {

// Changes are log ratios. The looks and the confirmation's error rate are in judge.h, which programs may include.
struct Thresholds {
  // Runs of 15 ms have twice the noise, which costs four times the pairs.
  double short_run_s = 0.03;
  // If a process is slow to start, a run lasts as long as its share of the start, because that saves pairs. Beyond this
  // length, most of the noise comes from the differences between processes.
  double max_short_run_s = 0.15;

  // A benchmark is `same` if its first pairs are all within the tolerance, and their mean is within half of it. Four
  // pairs cover all code alignments.
  std::size_t agreeing_pairs = 4;

  // A change is large if every pair shows this many tolerances, and at least `min_large_change`.
  double large_in_tolerances = 2, min_large_change = 0.08;
  // A large change is suspected after this many pairs.
  std::size_t early_pairs = 3;
  // It's confirmed by this many new pairs, divided by the square root of the smallest change in any pair: three for
  // twice the time, and six for 20 %. Small changes need more, because they're more often an accident of alignment.
  double early_new_pairs = 2.5;
  // The chance that a session confirms any large change by accident.
  double early_error = 0.005;
  // If each process runs at one of two speeds, the new version is the slower one in at most this fraction of the pairs.
  double two_speeds_chance = 0.25;

  // If time runs out, a benchmark is slower without a confirmation if every pair shows `far_change`, and their number
  // times the smallest change reaches `far_sum`: four pairs at twice the time, or two at 3.5 times.
  double far_change = 0.4, far_sum = 2.5;

  // The chance that a session calls any figure slower by accident, when it judges all pairs because time ran out.
  double pooled_error = 0.005;

  // A pair that's slower than the median by this many tolerances may have met a rare cost.
  double spike_in_tolerances = 3;
  // A single process may be unlucky, so long pairs have to keep disagreeing. Four also cover all code alignments.
  std::size_t max_long_pairs = 4, min_disagreeing_long_pairs = 3;
  // If a single long pair is far slower, they go on up to this number, to see whether that happens again.
  std::size_t long_pairs_after_slow_run = 12;
  // Single pairs differ by this much by chance, however small the tolerance is.
  double min_long_run_margin = 0.02;
  // A large change rarely has exactly the same size in short and long runs.
  double margin_fraction_of_change = 0.15;

  // A benchmark is noisy if this fraction of its pairs differ from the rest by more than the tolerance, as with one
  // slow alignment out of four, or with a garbage collection in every fourth run.
  double noisy_fraction = 0.24;
  // A few bad pairs can make a benchmark look hopeless, so it gets this many before the rule gives up.
  std::size_t pairs_before_giving_up = 24;

  // An undecided benchmark goes on if `settling_s` more would probably settle it, up to twice that in all. A gate gives
  // less to one that can't be slower. If only a few are undecided, they share `cheap_pairs_s` instead; those that can't
  // be slower get half a share.
  double settling_s = 5, harmless_settling_s = 2, cheap_pairs_s = 30;
  // Suspects are confirmed in processes of their own, until starting those has cost this much.
  double own_processes_s = 60;
  // A gate spends about this long on confirming speed-ups, which can't change its result.
  double faster_confirmations_s = 30;
};
inline constexpr Thresholds thresholds;

// Everything that the rule knows about a benchmark.
struct Observations {
  const Judged& judged;  // the pairs that count, which don't include the confirmation's
  std::size_t pairs = 0;
  std::size_t first_look = looks.front().pairs;
  std::vector<double> fresh = {};                // the differences of the confirmation's pairs
  std::vector<double> long_runs = {};            // the differences of the long pairs that check the short ones
  bool has_short_runs = false;                   // they can miss a rare cost, so long pairs have to agree with them
  bool long_run_counts = false;                  // the first long pair is also one of the pairs that count
  bool has_both_orders = true;                   // each version has started first in some pair
  bool is_confirmable = true;                    // false for self-checks, and for rules that confirm nothing
  bool may_stop_early = true;                    // false if something else needs the pairs of the first look
  bool is_too_imprecise = false;                 // the user asked for a narrower interval
  bool may_get_quieter = false;                  // the noise of the first pairs may not be typical
  std::optional<std::size_t> custom_pairs = {};  // the total that a custom test wants, instead of the gate's looks
  std::size_t benchmarks = 1;                    // the session's benchmarks share the error rate
  std::size_t suspects = 0;                      // how many are confirmed together; 0 while tests are still running
  std::size_t cheap_pairs = 0;                   // up to this total, the session can afford its pairs
  bool unsure_blocks = true;                     // if not, a bound is enough
  bool ends_if_pairs_agree = false;              // Four pairs may be enough (judge_agreement()).
  bool is_gated = true;                          // If not, only a clear change is worth more pairs.
  bool has_relative_differences = false;         // They're fractions, so they count like log ratios.
  bool has_slower_plain_pairs = false;           // The long pairs are plain ones that have kept showing a slowdown.
  SlowRuns slow_runs = {};                       // in the pairs that count, and in the confirmation's
  bool are_pairs_cheap = false;                  // Dozens of them take only a few seconds.
};

enum class Phase {
  screening,           // a first, short pair shows which benchmarks are urgent
  suspecting,          // the first pair shows a large change, which a few more have to repeat
  testing,             // the sequential test
  checking_long_runs,  // a long pair is missing, or disagrees with the short ones
  switching_to_long,   // long pairs keep disagreeing, so they replace the short ones
  confirming_early,    // new pairs for a large change, without waiting for other benchmarks
  confirming,          // new pairs for any other change; they're judged once all tests are over
  done,
};

struct Step {
  Phase phase = Phase::done;
  std::size_t pairs = 0, long_pairs = 0, fresh_pairs = 0;  // how many more of each kind
  bool needs_quieter_pairs = false;                        // later pairs should have longer runs, or more processes
  bool is_cheap = false;                                   // The pairs are worth it, however little they promise.
};

Step next_step(const Observations& seen);

// The parts of the rule that results and forecasts need, too:

// Returns `same` if there are too few pairs for the first look, but they agree. The interval spans all of them, so with
// four pairs, it misses the true change on each side in one case of 16.
std::optional<Judgement> judge_agreement(const Judged& judged, double slack);
// Whether there are differences, and all of them exceed the tolerance in one direction.
bool all_show_change(std::span<const double> differences, double tolerance);
// Whether the figure will be called slower or faster if new pairs confirm it.
bool looks_changed(const Observations& seen);
// Whether slow runs make the benchmark slower, although its typical pair doesn't.
bool is_slower_by_mean(const Observations& seen);
// Whether a benchmark that was to go without a long pair needs one after all.
bool calls_for_long_pair(const Observations& seen);
// Returns the total number of pairs that the sequential test needs for its next decision.
std::size_t pairs_for_test(const Observations& seen);
// Returns the next look if the benchmark is undecided, and the pairs until then are cheap and may decide it; else 0.
std::size_t next_cheap_look(const Observations& seen);
// Whether the benchmark skips the sequential test, because all of its pairs show a large change.
bool is_early_suspect(const Observations& seen);
// Returns the number of pairs at the first look after `pairs`.
std::size_t next_look(std::size_t pairs);

struct LongRunCheck {
  bool agrees = true;
  double mean = 0, short_change = 0;  // the change in the long pairs and in the short ones
  std::size_t disagreeing = 0;        // single long pairs that differ in the same direction as their mean
};
// Needs at least one long pair.
LongRunCheck check_long_runs(const Observations& seen);
// Whether a rare cost is still possible, because long pairs are missing.
bool lacks_long_runs(const Observations& seen);

// Returns the smallest change in any pair, with its sign, if all pairs show a large change in one direction; else 0.
double large_change(const Observations& seen);
// Returns how many new pairs a large change needs at least.
std::size_t early_new_pairs(double change);
// Returns the result of the new pairs if they've confirmed a large change. Its `p` is already corrected for all of the
// session's benchmarks.
std::optional<Confirmation> early_confirmation(const Observations& seen);
// Whether the benchmark is so much slower in every pair that it fails a gate even if time ran out.
bool is_far_slower(const Observations& seen);
// Takes all pairs of a figure whose test or confirmation ran out of time. Returns whether they prove a slowdown without
// new pairs, even as the worst of all the session's benchmarks.
bool proves_slowdown(const Judged& pooled, std::size_t benchmarks, bool has_both_orders);

}  // namespace gate
