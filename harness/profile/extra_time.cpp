#include "harness/profile/extra_time.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "harness/source/outline.h"
#include "harness/text/short_names.h"

namespace harness {
namespace {

constexpr double min_share_of_location = 0.5;
constexpr double min_share_of_only_line = 0.35;       // if nothing else explains the extra time
constexpr double required_standard_errors = 3;        // the required margin above half of the minimum share
constexpr double target_share_standard_error = 0.15;  // Sampling continues until the share is this precise.

// The fractions of all samples that fell into a location, in the old and in the new version.
using SampleShares = std::array<double, 2>;

// A function, or the part of it that one hunk changes.
struct SampledLocation {
  SampleShares shares = {};
  std::string function = {}, file = {};
  std::map<int, SampleShares> lines = {};  // by the line of the new version
  double weighted_depth = 0;               // in the new version; the innermost frame has depth 0
  std::array<std::set<int>, 2> sampled_lines = {};
};

// A tuple of the hunk (0 for a whole function), the file, and the function's unqualified name.
using SampledLocationKey = std::tuple<std::size_t, std::string, std::string>;
using SampledLocations = std::map<SampledLocationKey, SampledLocation>;

struct ShareOfExtraTime {
  double value = 0, error = 0;  // The error is one standard error.

  bool reaches(double min_share) const {
    return value >= min_share && value - required_standard_errors * error >= min_share / 2;
  }
  bool may_reach(double min_share) const { return value + 2 * error >= min_share; }
};

class ExtraTimeLocator {
 public:
  ExtraTimeLocator(const ComparedProfiles& profiles, const ChangedLines& changes)
      : profiles_(profiles),
        changes_(changes),
        sample_counts_{double(count_samples(profiles.base)), double(count_samples(profiles.head))},
        sampled_ratio_(profiles.ratio * std::min(1.0, profiles.head.seen_share / profiles.base.seen_share)),
        counts_only_share_growth_(profiles.base.has_untimed_work || profiles.head.has_untimed_work ||
                                  !profiles.is_reproduced) {
    add_profile(false);
    add_profile(true);
  }

  ExtraTime locate() {
    // Garbage collectors work outside the project's stacks, so a line that allocates accounts for only part of the
    // time.
    const double min_share_for_line = std::clamp(0.75 * share_of(in_project_).value, 0.25, min_share_of_location);
    Candidates lines = candidates_in(hunks_, min_share_for_line);
    const Candidates functions = candidates_in(functions_, min_share_of_location);
    const Candidate* const function = functions.empty() ? nullptr : &functions.front();
    // An edit also changes how the code around it is compiled, which may spread the rest of the time.
    if (lines.empty() && (function == nullptr || function->share.value < 1 - min_share_of_only_line))
      lines = candidates_in(hunks_, min_share_of_only_line);
    if (const Candidate* const line = responsible_line(lines);
        line != nullptr && !merely_calls_changed_function(*line, function)) {
      ExtraTime found = result_for(*line);
      for (const Candidate& other : lines) found.changed_lines.emplace_back(other.location->file, hottest_line(other));
      return found;
    }
    if (function != nullptr) {
      ExtraTime found = result_for(*function);
      found.needs_more_samples |= lines.empty() && may_have_candidate(hunks_, min_share_for_line);
      return found;
    }
    const bool is_undecided =
        may_have_candidate(functions_, min_share_of_location) || may_have_candidate(hunks_, min_share_for_line);
    if (sampled_ratio_ - 1 < (profiles_.ratio - 1) / 2) return {.missing = NoCause::waiting};
    return {.missing = is_undecided || counts_only_share_growth_ ? NoCause::unclear : NoCause::spread_out,
            .needs_more_samples = is_undecided};
  }

 private:
  struct Candidate {
    const SampledLocation* location;
    ShareOfExtraTime share;
  };
  using Candidates = std::vector<Candidate>;

  std::optional<ChangedLines::Line> find_changed_line(bool is_head, const SourceFrame& frame) const {
    const auto changed = [&](int number) {
      return is_head ? changes_.added(frame.file, number) : changes_.replacement_of(frame.file, number);
    };
    if (frame.line == 0 || changes_.count_hunks(frame.file) == 0) return std::nullopt;
    if (const auto line = changed(frame.line)) return line;
    for (const int head : enclosing_loop_heads(profiles_.lines_of(is_head, frame.file), frame.line)) {
      if (const auto line = changed(head)) return line;
    }
    return std::nullopt;
  }

  void add_profile(bool is_head) {
    const std::vector<StackSample>& samples = (is_head ? profiles_.head : profiles_.base).samples;
    const double total = total_weight(is_head ? profiles_.head : profiles_.base);
    std::map<std::pair<std::string, int>, std::optional<ChangedLines::Line>> changed_lines;
    std::map<std::string, std::string> unqualified;
    for (const StackSample& sample : samples) {
      if (sample.frames.empty() || total <= 0) continue;
      const double share = sample.weight / total;
      const auto location_of = [&](SampledLocations& locations, std::size_t hunk,
                                   const SourceFrame& frame) -> SampledLocation& {
        const auto [name, is_new] = unqualified.try_emplace(frame.function);
        if (is_new) name->second = unqualified_name(frame.function);
        SampledLocation& location = locations[{hunk, frame.file, name->second}];
        // Some compilers leave out the class when they inline a function.
        if (frame.function.size() > location.function.size()) location.function = frame.function;
        location.file = frame.file;
        return location;
      };
      in_project_[is_head] += share;
      location_of(functions_, 0, sample.frames.front()).shares[is_head] += share;
      std::set<const SampledLocation*> counted;  // A recursive call counts once.
      for (std::size_t depth = 0; depth < sample.frames.size(); ++depth) {
        const SourceFrame& frame = sample.frames[depth];
        const auto [entry, is_new] = changed_lines.try_emplace({frame.file, frame.line});
        if (is_new) entry->second = find_changed_line(is_head, frame);
        const std::optional<ChangedLines::Line> line = entry->second;
        if (!line) continue;
        SampledLocation& location = location_of(hunks_, line->hunk, frame);
        location.sampled_lines[is_head].insert(frame.line);
        if (!counted.insert(&location).second) continue;
        location.shares[is_head] += share;
        location.lines[line->number][is_head] += share;
        if (is_head) location.weighted_depth += share * double(depth);
      }
    }
  }

  ShareOfExtraTime share_of(const SampleShares& shares) const {
    const auto variance = [&](bool is_head) {
      const double count = sample_counts_[is_head], share = (std::min(shares[is_head], 1.0) * count + 1) / (count + 2);
      return share * (1 - share) / (count + 2);
    };
    const auto [base, head] = shares;
    const double extra = profiles_.ratio - 1;
    if (!counts_only_share_growth_) {
      return {(sampled_ratio_ * head - base) / extra,
              std::sqrt(sampled_ratio_ * sampled_ratio_ * variance(true) + variance(false)) / extra};
    }
    // Setup code has the same share in both versions, so it would seem to grow with the benchmark's time. Only an
    // increase in share counts here. The result is exact if all other code takes as long as before, and too low
    // otherwise.
    const double scale = sampled_ratio_ / extra / std::max(1 - base, 1 / (sample_counts_[0] + 2));
    return {(head - base) * scale, std::sqrt(variance(true) + variance(false)) * scale};
  }

  // Code that was moved or renamed takes more time in one location and less in another. That isn't extra time.
  Candidates candidates_in(const SampledLocations& locations, double min_share) const {
    double saved = 0;
    for (const auto& [key, location] : locations) {
      const ShareOfExtraTime share = share_of(location.shares);
      if (share.value < -required_standard_errors * share.error) saved -= share.value;
    }
    Candidates candidates;
    for (const auto& [key, location] : locations) {
      ShareOfExtraTime share = share_of(location.shares);
      share.value -= saved;
      if (share.reaches(min_share)) candidates.push_back({&location, share});
    }
    std::ranges::sort(candidates, std::greater(), [](const Candidate& candidate) { return candidate.share.value; });
    return candidates;
  }

  bool may_have_candidate(const SampledLocations& locations, double min_share) const {
    return std::ranges::any_of(locations,
                               [&](const auto& entry) { return share_of(entry.second.shares).may_reach(min_share); });
  }

  // Returns the fraction of a location's time that is new in head.
  double new_time_fraction(const Candidate& candidate) const {
    return 1 - candidate.location->shares[0] / (sampled_ratio_ * candidate.location->shares[1]);
  }

  // Changed lines may call each other. The line whose time grew by the largest factor is responsible; in a tie, the
  // innermost line is the most precise answer.
  const Candidate* responsible_line(const Candidates& candidates) const {
    constexpr double comparable_share = 0.6, tie_margin = 0.05;
    const auto depth_of = [](const Candidate& c) { return c.location->weighted_depth / c.location->shares[1]; };
    const Candidate* best = nullptr;
    for (const Candidate& candidate : candidates) {
      if (candidate.share.value < comparable_share * candidates.front().share.value) break;
      const double gain = best == nullptr ? 1 : new_time_fraction(candidate) - new_time_fraction(*best);
      if (gain > tie_margin || (gain > -tie_margin && depth_of(candidate) < depth_of(*best))) best = &candidate;
    }
    return best;
  }

  // An edited call might not be to blame if the function that it calls has changed too, for example because a line was
  // deleted.
  bool merely_calls_changed_function(const Candidate& line, const Candidate* function) const {
    if (function == nullptr || line.location->shares[0] == 0 || function->location->shares[0] == 0) return false;
    const bool is_same_file = function->location->file == line.location->file;
    if (is_same_file && unqualified_name(function->location->function) == unqualified_name(line.location->function))
      return false;
    return changes_.count_hunks(function->location->file) > std::size_t(is_same_file);
  }

  int hottest_line(const Candidate& candidate) const {
    const auto& lines = candidate.location->lines;
    const auto hottest = std::ranges::max_element(
        lines, {}, [&](const auto& entry) { return sampled_ratio_ * entry.second[1] - entry.second[0]; });
    return hottest == lines.end() ? 0 : hottest->first;
  }

  ExtraTime result_for(const Candidate& candidate) const {
    return {.function = short_function_name(candidate.location->function),
            .file = candidate.location->file,
            .line = hottest_line(candidate),
            .share = std::min(candidate.share.value, 1.0),
            .needs_more_samples = candidate.share.error > target_share_standard_error,
            .sampled_lines = candidate.location->sampled_lines};
  }

  const ComparedProfiles& profiles_;
  const ChangedLines& changes_;
  const std::array<double, 2> sample_counts_;
  const double sampled_ratio_;           // the ratio of the times that the samples represent
  const bool counts_only_share_growth_;  // See share_of().
  SampledLocations functions_, hunks_;
  SampleShares in_project_ = {};
};

}  // namespace

std::size_t count_samples(const StackProfile& profile) {
  std::size_t count = 0;
  for (const StackSample& sample : profile.samples) count += sample.count;
  return count;
}

ExtraTime locate_extra_time(const ComparedProfiles& profiles, const ChangedLines& changes) {
  return ExtraTimeLocator(profiles, changes).locate();
}

}  // namespace harness
