// Writes the two sentences of a comparison that people read first: the verdict, and the reason to trust it. All screens
// show them, and the report reads them from the store.
#pragma once

#include <span>
#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns a gate's headline: "Gate failed: BM_Parse takes 2.9 times as long, and 2 others are slower". `since_release`
// holds the verdicts against the last release. Names are printable and on one line, but not escaped for Markdown or
// HTML.
std::string headline(Result result, std::span<const Verdict> verdicts, std::span<const Verdict> since_release = {});
// Returns the part of the headline after the colon.
std::string reason(Result result, std::span<const Verdict> verdicts, std::span<const Verdict> since_release = {});
// The same for a gate that ended with this error. If benchmarks didn't run, it quotes the error's beginning.
std::string reason_after_error(Result result, const std::string& error);

// Returns the headline of a comparison that isn't a gate: "BM_Parse takes 2.9 times as long; BM_Split is 33 % faster".
std::string summary(std::span<const Verdict> verdicts);

// Returns "1 slower, 7 same". JSON has another word for an accepted slowdown.
std::string verdict_counts(std::span<const Verdict> verdicts, const char* accepted_word = "accepted");
// A benchmark may have results on several platforms, or for several metrics. Counts of rows then say "results", because
// the headline counts benchmarks.
bool has_several_results_per_benchmark(std::span<const Verdict> verdicts);

// Describes the evidence: "1 slower, 2 same. Measured side by side, then confirmed with 20 new pairs. Tolerance: 5 %."
std::string grounds(std::span<const Verdict> verdicts);

// Returns a text such as "26 are too noisy for 5 %; none is more than 14 % slower", or "" if none is.
std::string noise_text(std::span<const Verdict> verdicts);

}  // namespace harness
