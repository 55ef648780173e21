// Records the intervals between the main thread's readings of the clock. Catch2 reads the clock before and after each
// sample, but reports only their mean, so the samples are recovered from these intervals.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>

namespace fair_clock {

// Names the file to which a process appends the intervals at exit, as 64-bit nanoseconds. If it's unset, none are
// recorded.
inline constexpr const char* readings_variable = "SWARMPERF_CLOCK_READINGS";

// Decides which intervals are kept. A program that estimates the clock's resolution, or warms up, reads it millions of
// times without measuring anything. So only the first of several consecutive short intervals is kept.
class IntervalFilter {
 public:
  // Returns the interval since the last reading, or 0 if this interval is dropped. The result is negated if the
  // previous interval was dropped.
  std::int64_t until(std::int64_t now_ns) {
    constexpr std::int64_t short_ns = 5000;  // a Catch2 sample takes at least as long as a thousand readings
    const std::int64_t passed_ns = std::max<std::int64_t>(1, now_ns - last_ns_);
    const bool follows_a_gap = short_streak_ > 1;
    last_ns_ = now_ns;
    short_streak_ = passed_ns < short_ns ? short_streak_ + 1 : 0;
    if (short_streak_ > 1) return 0;
    return follows_a_gap ? -passed_ns : passed_ns;
  }
  // Whether the interval before the last reading was a long one.
  bool follows_a_pause() const { return short_streak_ == 0; }

 private:
  std::int64_t last_ns_ = 0, short_streak_ = 0;
};

// Detects the end of a trial in which Catch2 estimates the clock's resolution. The estimate takes one to two seconds,
// while measuring takes a tenth of a second. Catch2 reads the clock 10,000 times, then 20,000 times, and so on: first
// until a trial has taken a tenth of a second, then until one has taken half a second. The first trial is enough, so
// the clock is set forward when it ends, and Catch2 concludes that the trial was long enough.
class ResolutionTrialDetector {
 public:
  // Returns whether a trial ends with this reading. Many machines interrupt a program every millisecond, so the trial
  // may have begun after any recent pause. With a slow clock, a trial takes up to 50 ms. If a trial were missed, a
  // benchmark's warm-up could be mistaken for one, and the benchmark's first sample would be too long.
  bool end_with_reading(bool follows_a_pause) {
    ++readings_;
    if (!follows_a_pause) return false;
    bool ends = false;
    for (const std::int64_t pause : pauses_) ends = ends || (pause > 0 && is_trial(readings_ - pause - 1));
    if (ends) std::fill(std::begin(pauses_), std::end(pauses_), 0);
    pauses_[next_++ % std::size(pauses_)] = readings_;
    return ends;
  }

 private:
  static bool is_trial(std::int64_t intervals) {
    constexpr std::int64_t fewest = 10'000, slack = 2;
    for (std::int64_t trial = fewest; trial <= intervals; trial *= 2) {
      if (intervals <= trial + slack) return true;
    }
    return false;
  }

  std::int64_t readings_ = 0, pauses_[64] = {};  // the indices of readings that followed a pause
  std::size_t next_ = 0;
};

extern bool keeps_readings;
// Any thread may call this, but only the main thread's readings are kept. Returns true if it has set the clock forward,
// in which case the program has to be given the new time.
bool keep_reading(std::int64_t now_ns);

}  // namespace fair_clock
