#include "harness/profile/extra_time.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <optional>
#include <regex>
#include <set>
#include <tuple>

#include "harness/terminal/short_names.h"

namespace harness {
namespace {

constexpr double least_share_of_place = 0.5;
constexpr double required_standard_errors = 3;  // a place's share must exceed half the minimum share by this many
constexpr double wanted_standard_error = 0.15;  // Sampling continues until the share is this precise.

// The fractions of all samples that fell into a place, in the old and in the new version.
using SampleShares = std::array<double, 2>;

// A function, or the part of it that one hunk changes.
struct SampledPlace {
  SampleShares shares = {};
  std::string function = {}, file = {};
  std::map<int, SampleShares> lines = {};  // by the line of the new version
  double weighted_depth = 0;               // in the new version; the innermost frame has depth 0
};

// The hunk, which is 0 for whole functions, the file, and the function's unqualified name.
using SampledPlaceKey = std::tuple<std::size_t, std::string, std::string>;
using SampledPlaces = std::map<SampledPlaceKey, SampledPlace>;

struct ShareOfExtraTime {
  double value = 0, error = 0;  // The error is one standard error.

  bool reaches(double least) const { return value >= least && value - required_standard_errors * error >= least / 2; }
  bool may_reach(double least) const { return value + 2 * error >= least; }
};

// Returns the headers of the loops around a line, innermost first. They're found by indentation, which works in every
// language.
std::vector<int> enclosing_loop_heads(const std::vector<std::string>& lines, int number) {
  static const std::regex loop(R"(^('?\w+: )?(for|while)\b)");
  constexpr std::size_t longest_start = 40;
  std::vector<int> heads;
  if (number < 1 || std::size_t(number) > lines.size()) return heads;
  std::size_t indentation = lines[std::size_t(number - 1)].find_first_not_of(" \t");
  for (int above = number - 1; above > 0 && indentation > 0; --above) {
    const std::string& text = lines[std::size_t(above - 1)];
    const std::size_t own = text.find_first_not_of(" \t\r");
    if (own >= indentation || text[own] == '#' || text[own] == '/' || text[own] == '{') continue;
    indentation = own;
    if (std::regex_search(text.substr(own, longest_start), loop)) heads.push_back(above);
  }
  return heads;
}

class ExtraTimeLocator {
 public:
  ExtraTimeLocator(const ComparedProfiles& profiles, const ChangedLines& changes)
      : profiles_(profiles),
        changes_(changes),
        counts_{double(count_samples(profiles.base)), double(count_samples(profiles.head))},
        seen_ratio_(profiles.ratio * std::min(1.0, profiles.head.seen_share / profiles.base.seen_share)),
        needs_growth_(profiles.base.has_untimed_work || profiles.head.has_untimed_work || !profiles.is_reproduced) {
    add_profile(false);
    add_profile(true);
  }

  ExtraTime locate() {
    // Garbage collectors work outside the project's stacks, so a line that allocates accounts for only part of the
    // time.
    const double least_for_line = std::clamp(0.75 * share_of(in_project_).value, 0.25, least_share_of_place);
    const Candidates lines = candidates_in(hunks_, least_for_line);
    const Candidates functions = candidates_in(functions_, least_share_of_place);
    const Candidate* const function = functions.empty() ? nullptr : &functions.front();
    if (const Candidate* const line = responsible_line(lines); line != nullptr && !is_only_caller(*line, function)) {
      ExtraTime found = result_for(*line);
      for (const Candidate& other : lines) found.changed_lines.emplace_back(other.place->file, hottest_line(other));
      return found;
    }
    if (function != nullptr) {
      ExtraTime found = result_for(*function);
      found.needs_more_samples |= lines.empty() && may_have_place(hunks_, least_for_line);
      return found;
    }
    const bool is_open = may_have_place(functions_, least_share_of_place) || may_have_place(hunks_, least_for_line);
    if (seen_ratio_ - 1 < (profiles_.ratio - 1) / 2) return {.missing = NoCause::waiting};
    return {.missing = is_open || needs_growth_ ? NoCause::unclear : NoCause::spread_out,
            .needs_more_samples = is_open};
  }

 private:
  struct Candidate {
    const SampledPlace* place;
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
    double total = 0;
    for (const StackSample& sample : samples) total += sample.weight;
    std::map<std::pair<std::string, int>, std::optional<ChangedLines::Line>> changed_lines;
    std::map<std::string, std::string> unqualified;
    for (const StackSample& sample : samples) {
      if (sample.frames.empty() || total <= 0) continue;
      const double share = sample.weight / total;
      const auto place_of = [&](SampledPlaces& places, std::size_t hunk, const SourceFrame& frame) -> SampledPlace& {
        const auto [name, is_new] = unqualified.try_emplace(frame.function);
        if (is_new) name->second = unqualified_name(frame.function);
        SampledPlace& place = places[{hunk, frame.file, name->second}];
        // Some compilers leave out the class when they inline a function.
        if (frame.function.size() > place.function.size()) place.function = frame.function;
        place.file = frame.file;
        return place;
      };
      in_project_[is_head] += share;
      place_of(functions_, 0, sample.frames.front()).shares[is_head] += share;
      std::set<const SampledPlace*> counted;  // A recursive call counts once.
      for (std::size_t depth = 0; depth < sample.frames.size(); ++depth) {
        const SourceFrame& frame = sample.frames[depth];
        const auto [entry, is_new] = changed_lines.try_emplace({frame.file, frame.line});
        if (is_new) entry->second = find_changed_line(is_head, frame);
        const std::optional<ChangedLines::Line> line = entry->second;
        if (!line) continue;
        SampledPlace& place = place_of(hunks_, line->hunk, frame);
        if (!counted.insert(&place).second) continue;
        place.shares[is_head] += share;
        place.lines[line->number][is_head] += share;
        if (is_head) place.weighted_depth += share * double(depth);
      }
    }
  }

  ShareOfExtraTime share_of(const SampleShares& shares) const {
    const auto variance = [&](bool is_head) {
      const double count = counts_[is_head], share = (std::min(shares[is_head], 1.0) * count + 1) / (count + 2);
      return share * (1 - share) / (count + 2);
    };
    const auto [base, head] = shares;
    const double extra = profiles_.ratio - 1;
    if (!needs_growth_) {
      return {(seen_ratio_ * head - base) / extra,
              std::sqrt(seen_ratio_ * seen_ratio_ * variance(true) + variance(false)) / extra};
    }
    // Setup code has the same share in both versions, so it would seem to grow with the benchmark's time. Only an
    // increase in share counts here. The result is exact if all other code takes as long as before, and too low
    // otherwise.
    const double scale = seen_ratio_ / extra / std::max(1 - base, 1 / (counts_[0] + 2));
    return {(head - base) * scale, std::sqrt(variance(true) + variance(false)) * scale};
  }

  // Code that was moved or renamed gains time in one place and loses it in another. That isn't extra time.
  Candidates candidates_in(const SampledPlaces& places, double least) const {
    double saved = 0;
    for (const auto& [key, place] : places) {
      const ShareOfExtraTime share = share_of(place.shares);
      if (share.value < -required_standard_errors * share.error) saved -= share.value;
    }
    Candidates candidates;
    for (const auto& [key, place] : places) {
      ShareOfExtraTime share = share_of(place.shares);
      share.value -= saved;
      if (share.reaches(least)) candidates.push_back({&place, share});
    }
    std::ranges::sort(candidates, std::greater(), [](const Candidate& candidate) { return candidate.share.value; });
    return candidates;
  }

  bool may_have_place(const SampledPlaces& places, double least) const {
    return std::ranges::any_of(places,
                               [&](const auto& entry) { return share_of(entry.second.shares).may_reach(least); });
  }

  // Returns the fraction of a place's time that is new in head.
  double novelty_of(const Candidate& candidate) const {
    return 1 - candidate.place->shares[0] / (seen_ratio_ * candidate.place->shares[1]);
  }

  // Changed lines may call each other. The line whose time grew by the largest factor is responsible; in a tie, the
  // innermost line is the most precise answer.
  const Candidate* responsible_line(const Candidates& candidates) const {
    constexpr double comparable_share = 0.6, comparable_novelty = 0.05;
    const auto depth_of = [](const Candidate& c) { return c.place->weighted_depth / c.place->shares[1]; };
    const Candidate* best = nullptr;
    for (const Candidate& candidate : candidates) {
      if (candidate.share.value < comparable_share * candidates.front().share.value) break;
      const double gain = best == nullptr ? 1 : novelty_of(candidate) - novelty_of(*best);
      if (gain > comparable_novelty || (gain > -comparable_novelty && depth_of(candidate) < depth_of(*best)))
        best = &candidate;
    }
    return best;
  }

  // An edited call might not be to blame if the function that it calls has changed too, for example because a line was
  // deleted.
  bool is_only_caller(const Candidate& line, const Candidate* function) const {
    if (function == nullptr || line.place->shares[0] == 0 || function->place->shares[0] == 0) return false;
    const bool is_same_file = function->place->file == line.place->file;
    if (is_same_file && unqualified_name(function->place->function) == unqualified_name(line.place->function))
      return false;
    return changes_.count_hunks(function->place->file) > std::size_t(is_same_file);
  }

  int hottest_line(const Candidate& candidate) const {
    const auto& lines = candidate.place->lines;
    const auto hottest = std::ranges::max_element(
        lines, {}, [&](const auto& entry) { return seen_ratio_ * entry.second[1] - entry.second[0]; });
    return hottest == lines.end() ? 0 : hottest->first;
  }

  ExtraTime result_for(const Candidate& candidate) const {
    return {.function = short_function_name(candidate.place->function),
            .file = candidate.place->file,
            .line = hottest_line(candidate),
            .share = std::min(candidate.share.value, 1.0),
            .needs_more_samples = candidate.share.error > wanted_standard_error};
  }

  const ComparedProfiles& profiles_;
  const ChangedLines& changes_;
  const std::array<double, 2> counts_;
  const double seen_ratio_;  // the ratio of the times that the samples represent
  const bool needs_growth_;  // Only an increase in the share of samples counts.
  SampledPlaces functions_, hunks_;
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
