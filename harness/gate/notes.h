// What is said beside a verdict: small changes that are proven, and where the noise of an undecided one comes from.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/gate/verdict.h"

namespace gate {

// Which of a session's contrasts hold a change that is real although it is within the tolerance: `same`, and its
// two-sided p, adjusted for the looks and by Benjamini-Hochberg over all that were judged, is at most 5 %.
std::vector<bool> small_changes(std::span<const Judged> judged);

inline harness::Note small_change_note() {
  return {harness::Reason::within_tolerance, "a real change, but within the tolerance"};
}

// Says what makes the pairs noisy. The note is empty if less noise isn't needed. `base` and `head` hold the batches of
// each pair's launches.
harness::Note noise_note(const Judged& judged, std::span<const std::vector<double>> base,
                         std::span<const std::vector<double>> head);

// A remark for a change that may look too small, or "": other programs slowed the benchmark by half or more in some
// pairs, as happens if it needs much memory. Both versions then wait longer for the same things, so the ratio of their
// times comes closer to 1.
std::string load_note(const Judged& judged, const Contrast& contrast);

}  // namespace gate
