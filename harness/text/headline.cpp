#include "harness/text/headline.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "harness/model/figure.h"
#include "harness/model/noisy.h"
#include "harness/model/uncompared.h"
#include "harness/model/warm_up.h"
#include "harness/text/effect_text.h"
#include "harness/text/metric_direction.h"
#include "harness/text/printable_text.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

constexpr std::size_t max_headline_name_length = 80;  // in characters; a headline truncates longer names
constexpr std::size_t max_failure_length = 120, max_reason_length = 160;

using Names = std::set<std::string>;

// A benchmark counts once, even if it's measured in several lanes.
template <class Predicate>
Names names_of(std::span<const Verdict> verdicts, Predicate matches) {
  Names names;
  for (const Verdict& v : verdicts) {
    if (matches(v)) names.insert(v.series.benchmark);
  }
  return names;
}

// Returns "2 of 7 benchmarks are" or "the benchmark is".
std::string benchmarks_are_text(std::size_t matching, std::size_t total) {
  if (total <= 1) return "the benchmark is";
  if (matching == total) return fmt::format("all {} benchmarks are", total);
  return fmt::format("{} of {} benchmarks {}", matching, total, matching == 1 ? "is" : "are");
}

// Counts the benchmarks that are shown with one of these verdicts.
template <class... Words>
std::size_t count_shown_as(std::span<const Verdict> verdicts, Words... words) {
  return names_of(verdicts, [&](const Verdict& v) { return !is_repaired(v) && ((shown_as(v) == words) || ...); })
      .size();
}

std::string min_to_max_text(const std::set<double>& values, const char* pattern) {
  const std::string least = fmt::format(fmt::runtime(pattern), *values.begin());
  return values.size() == 1 ? least : least + " to " + fmt::format(fmt::runtime(pattern), *values.rbegin());
}

std::string cut_for_headline(const std::string& text, std::size_t max_length) {
  const std::string whole = visible_name(text);
  std::string_view rest = whole;
  for (std::size_t i = 0; i < max_length && !rest.empty(); ++i) rest.remove_prefix(first_character(rest).bytes);
  return whole.substr(0, whole.size() - rest.size()) + (rest.empty() ? "" : "…");
}

std::string name_of(const Verdict& v) {
  return cut_for_headline(v.series.benchmark, max_headline_name_length) +
         (is_secondary_metric(v.series) ? " [" + visible_name(v.series.metric) + "]" : "");
}

// Names the largest change with this verdict, and counts the rest: "BM_A takes 2.9 times as long, and 2 others are
// slower".
std::string largest_change_text(std::span<const Verdict> verdicts, Shown word) {
  const Verdict* largest_change = nullptr;
  for (const Verdict& v : verdicts) {
    if (shown_as(v) == word && (largest_change == nullptr || size_of_effect(v) > size_of_effect(*largest_change)))
      largest_change = &v;
  }
  if (largest_change == nullptr) return "";
  const std::size_t others = count_shown_as(verdicts, word) - 1;
  const bool are_times =
      std::ranges::none_of(verdicts, [&](const Verdict& v) { return shown_as(v) == word && has_own_words(v.series); });
  return name_of(*largest_change) + " " + effect_text(*largest_change) +
         (others == 0 ? ""
                      : fmt::format(", and {} {} {}", others, others == 1 ? "other is" : "others are",
                                    word == Shown::faster ? (are_times ? "faster" : "better")
                                                          : (are_times ? "slower" : "worse")));
}

// Returns whether an unsure benchmark seems to have changed a lot. It must have changed by twice its tolerance, with an
// interval that excludes 0, or by 50 % if there are too few pairs for an interval. Returns false if a confirmation
// refuted the change.
bool seems_changed(const Verdict& v) {
  constexpr double min_ratio_without_interval = 1.5;
  const bool is_refuted = (v.confirmed == false || is_secondary_metric(v.series)) && !v.lacks_pairs;
  if (shown_as(v) != Shown::unsure || !v.change || is_refuted) return false;
  if (*v.change < 0 && may_not_be_warm(v.series.lane)) return false;  // A possible slowdown is still worth a warning.
  const bool has_interval = v.lo && v.hi, is_one_sided = has_interval && *v.lo * *v.hi > 0;
  return has_interval ? is_one_sided && size_of_effect(v) >= 1 + 2 * v.tolerance
                      : size_of_effect(v) >= min_ratio_without_interval;
}

// Describes the largest change that seems_changed() accepts: "BM_Parse takes 4.0 times as long (not confirmed)".
std::string largest_unconfirmed_text(std::span<const Verdict> verdicts) {
  const Verdict* largest_change = nullptr;
  for (const Verdict& v : verdicts) {
    if (seems_changed(v) && (largest_change == nullptr || size_of_effect(v) > size_of_effect(*largest_change)))
      largest_change = &v;
  }
  return largest_change == nullptr ? ""
                                   : name_of(*largest_change) + " " + effect_text(*largest_change) + " (not confirmed)";
}

// Counts the results with each verdict: "1 slower", "2 faster", "2 same".
std::vector<std::string> verdict_count_texts(std::span<const Verdict> verdicts, std::optional<Shown> without = {},
                                             const char* accepted_word = "accepted") {
  std::vector<std::string> counts;
  const auto add = [&](const std::string& word, const auto& matches) {
    if (const auto count = std::ranges::count_if(verdicts, matches); count > 0)
      counts.push_back(fmt::format("{} {}", count, word));
  };
  for (const Shown word : {Shown::slower, Shown::failed, Shown::missing, Shown::incomparable, Shown::acknowledged,
                           Shown::faster, Shown::same, Shown::unsure, Shown::added, Shown::skipped}) {
    add(word == Shown::acknowledged ? accepted_word : text_of(word),
        [&](const Verdict& v) { return shown_as(v) == word && word != without && !is_repaired(v); });
  }
  add(repaired_word, is_repaired);
  return counts;
}

// If nothing became worse, the headline leads with the speed-up.
bool is_only_faster(std::span<const Verdict> verdicts) {
  return count_shown_as(verdicts, Shown::faster) > 0 &&
         count_shown_as(verdicts, Shown::slower, Shown::acknowledged, Shown::failed, Shown::missing,
                        Shown::incomparable) == 0;
}

// Returns a text such as "BM_Split is 33 % faster, 4 same".
std::string faster_text(std::span<const Verdict> verdicts) {
  std::string text = largest_change_text(verdicts, Shown::faster);
  for (const std::string& others : verdict_count_texts(verdicts, Shown::faster)) text += ", " + others;
  return text;
}

// Returns ": 3 were measured, 15 don't run the changed code", or "" if none was left out as unchanged.
std::string coverage_suffix(std::span<const Verdict> verdicts) {
  const Names measured = names_of(verdicts, [](const Verdict& v) { return v.change && !runs_unchanged_code(v); });
  const std::size_t unchanged = names_of(verdicts, [&](const Verdict& v) {
                                  return runs_unchanged_code(v) && !measured.contains(v.series.benchmark);
                                }).size();
  if (unchanged == 0) return "";
  if (verdicts.size() == 1) return ": it doesn't run the changed code";
  if (measured.empty()) return ": none runs the changed code";
  return fmt::format(": {} {} measured, {} {} run the changed code", measured.size(),
                     measured.size() == 1 ? "was" : "were", unchanged, unchanged == 1 ? "doesn't" : "don't");
}

// Returns a text such as "the peak of BM_Parse [peak bytes]", or "the metric misses of BM_Parse".
std::string figure_text(const Verdict& v) {
  const std::string metric = visible_name(metric_argument(v.series));
  if (is_heap_metric(v.series)) return fmt::format("the {} of {}", metric, name_of(v));
  return fmt::format("the metric {} of {}", metric, cut_for_headline(v.series.benchmark, max_headline_name_length));
}

// Returns the reason of the first row that matches, as in " (BM_Parse: its clock has changed)", or "".
template <class Predicate>
std::string first_reason_text(std::span<const Verdict> verdicts, Predicate matches) {
  const auto first = std::ranges::find_if(verdicts, [&](const Verdict& v) { return matches(v) && !v.note.empty(); });
  if (first == verdicts.end()) return "";
  return fmt::format(" ({}: {})", name_of(*first), cut_for_headline(first->note.text(), max_reason_length));
}

bool fails_in_both_versions(const Verdict& v) { return v.unmeasured == Unmeasured::failed_in_both; }
bool is_incomparable(const Verdict& v) { return v.verdict == VerdictKind::incomparable; }

// The word "unsure" would suggest noise, and that the benchmark's time is in doubt.
bool withholds_without_comparison(const Verdict& v) {
  constexpr std::int64_t first_look = 8;
  return v.withholds && v.pairs < (is_secondary_metric(v.series) ? first_look : 1);
}

// Returns a text such as "BM_Parse and 2 more only run in the new version", or "".
std::string uncompared_text(std::span<const Verdict> verdicts) {
  std::string text;
  if (const auto first = std::ranges::find_if(verdicts, is_unattributed); first != verdicts.end())
    text = name_of(*first) + " " + effect_text(*first) + ", which may come from earlier commits that don't build";
  for (const auto matches : {only_runs_in_head, is_refused}) {
    const auto first = std::ranges::find_if(verdicts, matches);
    if (first == verdicts.end()) continue;
    const std::size_t others = names_of(verdicts, matches).size() - 1;
    text += (text.empty() ? "" : "; ") + name_of(*first) + (others == 0 ? "" : fmt::format(" and {} more", others)) +
            (is_refused(*first) ? " can't be measured"
             : others == 0      ? " only runs in the new version"
                                : " only run in the new version");
  }
  if (const auto first = std::ranges::find_if(verdicts, is_unchecked_figure); first != verdicts.end()) {
    const std::size_t others = names_of(verdicts, is_unchecked_figure).size() - 1;
    text += fmt::format("{}{} wasn't compared ({}){}", text.empty() ? "" : "; ", figure_text(*first),
                        cut_for_headline(first->note.text(), max_reason_length),
                        others == 0 ? "" : fmt::format(", nor that of {} more", others));
  }
  return text;
}

// Returns "none is more than 14 % slower", or "" if one of these has no such bound, or all are within the tolerance.
std::string bound_text(std::span<const Verdict> unsure) {
  double bound = 0;
  bool is_time = true, exceeds_tolerance = false;
  for (const Verdict& v : unsure) {
    if (!is_too_noisy(v) || !Figure(v.series).is_ratio()) return "";
    bound = std::max(bound, std::expm1(*v.hi));
    is_time = is_time && v.series.kind == MetricKind::time;
    exceeds_tolerance = exceeds_tolerance || std::expm1(*v.hi) > v.tolerance;
  }
  if (!exceeds_tolerance) return "";
  return fmt::format("{} {:.0f} % {}", unsure.size() == 1 ? "it's at most" : "none is more than",
                     std::ceil(100 * bound), is_time ? "slower" : "worse");
}

// An unsure benchmark is no doubt if it can only be the same or faster.
bool is_doubt(const Verdict& v) {
  return shown_as(v) == Shown::unsure &&
         !(is_too_noisy(v) && Figure(v.series).is_ratio() && std::expm1(*v.hi) < v.tolerance);
}

// Returns the parts of a passing headline that keep it from claiming too much, each after a semicolon.
std::string caveats_text(std::span<const Verdict> verdicts) {
  std::vector<Verdict> unsure;
  std::ranges::copy_if(verdicts, std::back_inserter(unsure), is_doubt);
  const std::string bound = bound_text(unsure);
  const std::size_t removed = count_shown_as(verdicts, Shown::missing);
  return (bound.empty() ? "" : "; " + bound) +
         (removed == 0 ? "" : fmt::format("; {} {} removed", removed, removed == 1 ? "was" : "were"));
}

bool is_metric_edit(const Verdict& v) {
  return is_secondary_metric(v.series) && (v.verdict == VerdictKind::missing || v.verdict == VerdictKind::incomparable);
}

// Returns a text such as "the change drops desk [tokens] and 2 more".
std::string metric_edits_text(std::span<const Verdict> verdicts) {
  std::string text;
  for (const VerdictKind kind : {VerdictKind::missing, VerdictKind::incomparable}) {
    const auto matches = [&](const Verdict& v) { return is_metric_edit(v) && v.verdict == kind; };
    const auto edits = std::ranges::count_if(verdicts, matches);
    if (edits == 0) continue;
    text += fmt::format(
        "{} {} {}{}", text.empty() ? "the change" : ", and", kind == VerdictKind::missing ? "drops" : "redefines",
        name_of(*std::ranges::find_if(verdicts, matches)), edits == 1 ? "" : fmt::format(" and {} more", edits - 1));
  }
  return text;
}

// Returns "BM_Last and 2 more did not run (shop.go:8 in head: it ended with ...)". A failure that the change has caused
// comes first.
std::string failure_text(std::span<const Verdict> verdicts, std::size_t count) {
  const Verdict& first = *std::ranges::min_element(verdicts, {}, [](const Verdict& v) {
    return std::tuple(shown_as(v) != Shown::failed, !v.base_failure.empty(), v.series.benchmark);
  });
  return fmt::format("{}{} did not run{}", name_of(first), count == 1 ? "" : fmt::format(" and {} more", count - 1),
                     first.note.empty() ? "" : " (" + cut_for_headline(first.note.text(), max_failure_length) + ")");
}

struct HeadlineParts {
  const char* outcome;
  std::string why;
};

HeadlineParts headline_parts_of(Result result, std::span<const Verdict> verdicts,
                                std::span<const Verdict> since_release) {
  static constexpr const char *passed = "Gate passed", *failed = "Gate failed", *no_verdict = "No verdict";
  if (const std::string edits = metric_edits_text(verdicts); !edits.empty()) {
    std::vector<Verdict> rest(verdicts.begin(), verdicts.end());
    std::erase_if(rest, is_metric_edit);
    const HeadlineParts parts = headline_parts_of(result, rest, since_release);
    const bool is_only_reason =
        result == Result::incomparable && count_shown_as(rest, Shown::missing, Shown::incomparable) == 0;
    return {parts.outcome, is_only_reason ? edits : parts.why + "; " + edits};
  }
  const std::size_t total = names_of(verdicts, [](const Verdict&) { return true; }).size();
  const auto subject_for = [&](auto... words) {
    return benchmarks_are_text(count_shown_as(verdicts, words...), total);
  };
  const std::string unconfirmed = largest_unconfirmed_text(verdicts);
  const auto with_unconfirmed = [&](const std::string& text) {
    return text + (unconfirmed.empty() ? "" : "; " + unconfirmed);
  };
  const bool is_pass = result == Result::passed || result == Result::accepted || result == Result::only_new;
  const std::string uncompared = uncompared_text(verdicts);
  if (!uncompared.empty() && (is_pass || result == Result::unsure)) {
    std::vector<Verdict> rest(verdicts.begin(), verdicts.end());
    std::erase_if(rest, is_uncompared);
    const bool says_more =
        is_pass ? result != Result::only_new && !rest.empty() : std::ranges::any_of(rest, &Verdict::withholds);
    const std::string more = says_more ? "; of the rest, " + headline_parts_of(result, rest, since_release).why : "";
    if (is_pass || std::ranges::any_of(verdicts, &Verdict::withholds))
      return {is_pass ? "Not compared" : no_verdict, uncompared + more};
  }
  switch (result) {
    case Result::passed: {
      if (is_only_faster(verdicts)) return {passed, with_unconfirmed(faster_text(verdicts)) + caveats_text(verdicts)};
      // An unsure benchmark may still be slower, so the headline must not rule that out.
      if (const std::size_t doubts = names_of(verdicts, is_doubt).size(); doubts > 0) {
        const bool is_noise =
            std::ranges::all_of(verdicts, [](const Verdict& v) { return !is_doubt(v) || is_too_noisy(v); });
        const std::string others = !unconfirmed.empty() ? unconfirmed + ", "
                                   : doubts < total     ? "no slowdown was found, but "
                                                        : "";
        // The table counts all unsure benchmarks, so the headline has to explain why its number is lower.
        const std::size_t harmless =
            names_of(verdicts, [](const Verdict& v) { return shown_as(v) == Shown::unsure; }).size() - doubts;
        const std::string rest = harmless == 0 ? "" : fmt::format("; {} more can only be the same or faster", harmless);
        return {passed, others + benchmarks_are_text(doubts, total) + (is_noise ? " too noisy to judge" : " unsure") +
                            caveats_text(verdicts) + rest};
      }
      const auto is_unchanged_or_removed = [](const Verdict& v) {
        return runs_unchanged_code(v) || shown_as(v) == Shown::missing;
      };
      if (const std::size_t removed = count_shown_as(verdicts, Shown::missing);
          removed > 0 && std::ranges::all_of(verdicts, is_unchanged_or_removed))
        return {passed, fmt::format("{} unchanged, {} removed", total - removed, removed)};
      const std::size_t present = total - count_shown_as(verdicts, Shown::missing);
      const std::size_t run = names_of(verdicts, [](const Verdict& v) {
                                return shown_as(v) != Shown::skipped && shown_as(v) != Shown::missing;
                              }).size();
      const std::size_t skipped = present - std::min(present, run);
      const auto is_memory = [](const Verdict& v) { return is_heap_metric(v.series); };
      const bool is_only_memory =
          std::ranges::any_of(verdicts, is_memory) &&
          std::ranges::all_of(verdicts, [&](const Verdict& v) { return is_memory(v) || v.pairs == 0; });
      const bool has_peaks = std::ranges::any_of(verdicts, is_call_peak, &Verdict::series);
      const char* const worse = !is_only_memory ? "is slower" : has_peaks ? "needs more memory" : "has a new leak";
      const char* const not_worse = !is_only_memory ? "is not slower"
                                    : has_peaks     ? "needs no more memory"
                                                    : "has no new leak";
      return {
          passed,
          (run <= 1 ? fmt::format("the {}benchmark {}", present < total ? "remaining " : "", not_worse)
                    : fmt::format("none of {} benchmarks {}", run, worse)) +
              with_unconfirmed(coverage_suffix(verdicts)) +
              (skipped == 0 ? "" : fmt::format("; {} more {} not measured", skipped, skipped == 1 ? "was" : "were")) +
              first_reason_text(verdicts, fails_in_both_versions) + caveats_text(verdicts)};
    }
    case Result::accepted:
      return {passed, with_unconfirmed(largest_change_text(verdicts, Shown::acknowledged) + ", as accepted") +
                          caveats_text(verdicts)};
    case Result::only_new:
      return {passed, subject_for(Shown::added) + " new, so there is nothing to compare with"};
    case Result::slower:
      return {failed, with_unconfirmed(largest_change_text(verdicts, Shown::slower))};
    case Result::slower_than_release:
      return {failed, "since the last release, " + largest_change_text(since_release, Shown::slower)};
    case Result::not_run: {
      const std::size_t broken = count_shown_as(verdicts, Shown::failed);
      if (total == 0) return {failed, "the benchmarks did not run"};
      if (broken == 0) return {failed, "a benchmark of the last release did not run"};
      const std::string slower = largest_change_text(verdicts, Shown::slower);
      return {failed, failure_text(verdicts, broken) + (slower.empty() ? "" : ", " + slower)};
    }
    case Result::incomparable:
      if (const Names lost = names_of(verdicts, lacks_shard); !lost.empty())
        return {failed, fmt::format("no part measured {} of {} benchmarks", lost.size(), total)};
      if (total > 0 && count_shown_as(verdicts, Shown::missing, Shown::incomparable) == 0)
        return {failed, "a part of it did not report"};
      return {failed, total == 0 ? "the two versions cannot be compared"
                                 : fmt::format("{} of {} benchmarks cannot be compared",
                                               count_shown_as(verdicts, Shown::missing, Shown::incomparable), total) +
                                       first_reason_text(verdicts, is_incomparable)};
    case Result::unsure:
      if (std::ranges::none_of(verdicts, &Verdict::withholds))
        return {no_verdict, "the comparison with the last release is unsure"};
      return {no_verdict, (unconfirmed.empty() ? "" : unconfirmed + ", ") + subject_for(Shown::unsure) + " unsure" +
                              first_reason_text(verdicts, withholds_without_comparison)};
    case Result::unchecked:
      return {no_verdict, "the self-check of this session failed"};
    case Result::unmeasured:
      return {no_verdict, "nothing was measured"};
    case Result::release_lost:
      return {no_verdict, "the comparison with the last release did not finish"};
    case Result::unbuilt:
      return {no_verdict, "a version did not build"};
    case Result::stopped:
      return {no_verdict, "this session was stopped"};
    case Result::none:
    case Result::error:
      return {no_verdict, "this session did not finish"};
  }
  return {no_verdict, ""};
}

}  // namespace

std::string headline(Result result, std::span<const Verdict> verdicts, std::span<const Verdict> since_release) {
  const HeadlineParts parts = headline_parts_of(result, verdicts, since_release);
  return std::string(parts.outcome) + ": " + parts.why;
}

std::string reason(Result result, std::span<const Verdict> verdicts, std::span<const Verdict> since_release) {
  return headline_parts_of(result, verdicts, since_release).why;
}

std::string reason_after_error(Result result, const std::string& error) {
  if (result != Result::not_run) return reason(result, {});
  return fmt::format("{} ({})", reason(result, {}),
                     cut_for_headline(error.substr(0, error.find('\n')), max_failure_length));
}

std::string noise_text(std::span<const Verdict> verdicts) {
  std::vector<Verdict> noisy;
  std::ranges::copy_if(verdicts, std::back_inserter(noisy), [](const Verdict& v) {
    return is_too_noisy(v) && Figure(v.series).is_ratio() && std::expm1(*v.hi) > v.tolerance;
  });
  if (noisy.empty()) return "";
  std::set<double> tolerances;
  for (const Verdict& v : noisy) tolerances.insert(100 * v.tolerance);
  const std::size_t benchmarks = count_shown_as(noisy, Shown::unsure);
  return fmt::format("{} too noisy for {} %; {}",
                     benchmarks == 1 ? name_of(noisy[0]) + " is" : fmt::format("{} are", benchmarks),
                     min_to_max_text(tolerances, "{:.3g}"), bound_text(noisy));
}

std::string summary(std::span<const Verdict> verdicts) {
  const std::size_t total = names_of(verdicts, [](const Verdict&) { return true; }).size();
  if (total == 0) return "Nothing was compared";
  const std::string unconfirmed = largest_unconfirmed_text(verdicts);
  if (is_only_faster(verdicts)) return faster_text(verdicts) + (unconfirmed.empty() ? "" : "; " + unconfirmed);
  std::string text;
  const auto add = [&](const std::string& part) {
    if (!part.empty()) text += (text.empty() ? "" : "; ") + part;
  };
  add(largest_change_text(verdicts, Shown::slower));
  if (const std::string accepted = largest_change_text(verdicts, Shown::acknowledged); !accepted.empty())
    add(accepted + ", as accepted");
  add(largest_change_text(verdicts, Shown::faster));
  add(unconfirmed);
  add(uncompared_text(verdicts));
  if (const std::size_t failed = count_shown_as(verdicts, Shown::failed); failed > 0)
    add(fmt::format("{} did not run", failed));
  const std::size_t unsure = count_shown_as(verdicts, Shown::unsure);
  if (text == unconfirmed && !text.empty()) return text + ", " + benchmarks_are_text(unsure, total) + " unsure";
  if (!text.empty()) return text;
  if (count_shown_as(verdicts, Shown::same) == 0) return "No answer: " + benchmarks_are_text(total, total) + " unsure";
  return "No change was found" + (unsure == 0 ? "" : ", but " + benchmarks_are_text(unsure, total) + " unsure");
}

std::string verdict_counts(std::span<const Verdict> verdicts, const char* accepted_word) {
  if (verdicts.empty()) return "nothing was compared";
  return fmt::format("{}", fmt::join(verdict_count_texts(verdicts, {}, accepted_word), ", "));
}

bool has_several_results_per_benchmark(std::span<const Verdict> verdicts) {
  return names_of(verdicts, [](const Verdict&) { return true; }).size() < verdicts.size();
}

std::string grounds(std::span<const Verdict> verdicts) {
  std::vector<const Verdict*> judged;
  for (const Verdict& v : verdicts) {
    if (v.change && !runs_unchanged_code(v)) judged.push_back(&v);
  }
  if (judged.empty()) {
    const bool is_unchanged = !verdicts.empty() && std::all_of(verdicts.begin(), verdicts.end(), runs_unchanged_code);
    return is_unchanged ? "Nothing was measured, because the benchmarked code is unchanged." : "";
  }
  std::set<double> confirmation_pairs, pairs, tolerances;
  std::vector<double> detectable;
  bool is_timed = false, is_confirmed = false, is_exact = true;
  const bool has_main_metric = std::ranges::any_of(judged, [](const Verdict* v) { return !has_own_words(v->series); });
  for (const Verdict* v : judged) {
    is_timed = is_timed || v->pairing != Pairing::none;
    const bool needs_no_interval = v->series.exact && v->error.value_or(0) == 0;
    is_exact = is_exact && needs_no_interval;
    if (!has_main_metric || !has_own_words(v->series)) {
      tolerances.insert(100 * v->tolerance);
      pairs.insert(double(v->pairs));
    }
    if (v->verdict == VerdictKind::slower && v->confirmed.value_or(false) && !needs_no_interval) {
      is_confirmed = true;
      if (v->fresh_pairs) confirmation_pairs.insert(double(*v->fresh_pairs));
    }
    if (v->detectable && std::isfinite(*v->detectable) && Figure(v->series).is_ratio())
      detectable.push_back(100 * std::expm1(*v->detectable));
  }
  const std::vector<std::string> counts = verdict_count_texts(verdicts);
  const bool is_in_headline = counts.size() == 1 || is_only_faster(verdicts);
  std::string text = is_in_headline ? "" : fmt::format("{}. ", fmt::join(counts, ", "));
  if (!is_in_headline && has_several_results_per_benchmark(verdicts))
    text = fmt::format("{} results: {}", verdicts.size(), text);
  text += is_timed ? "Measured side by side" : "Counted, not timed";
  if (is_exact && is_timed) {
    text += judged.size() == 1 ? "; the number is exact." : "; the numbers are exact.";
  } else if (is_confirmed && is_timed) {
    text += confirmation_pairs.empty()
                ? ", then confirmed in a second session."
                : fmt::format(", then confirmed with {} new pairs.", min_to_max_text(confirmation_pairs, "{:.0f}"));
  } else {
    text += is_timed ? fmt::format(", in {} {}.", min_to_max_text(pairs, "{:.0f}"),
                                   pairs == std::set{1.0} ? "pair" : "pairs")
                     : ".";
    if (!detectable.empty()) {
      std::nth_element(detectable.begin(), detectable.begin() + std::ptrdiff_t(detectable.size() / 2),
                       detectable.end());
      if (const double typical = detectable[detectable.size() / 2]; typical >= 0.05)
        text += fmt::format(" Changes of about {:.2g} % could be seen.", typical);
    }
  }
  if (tolerances == std::set{0.0}) return text + " Any change counts.";
  return text + fmt::format(" Tolerance: {} %.", min_to_max_text(tolerances, "{:.3g}"));
}

}  // namespace harness
