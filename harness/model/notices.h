// The messages of findings, by code. docs/findings.md explains the codes at length.
#pragma once

#include "harness/model/notice.h"

namespace harness::notices {

using std::string;
using Count = std::size_t;

// --- the policy of the gate ---

inline constexpr Notice<> policy_of_work_tree{
    "P401", "bench.toml is not committed yet; the one of the work tree is used for both sides", {}, Urgency::urgent};
inline constexpr Notice<> policy_of_change{
    "P401",
    "the base commit has no bench.toml that measures anything; the one of this change is used for both",
    {},
    Urgency::urgent};
inline constexpr Notice<string> policy_edited{
    "P402",
    "this change edits the gate's policy in bench.toml; the old one was used, and the edits apply after the merge: {}",
    {"edits"},
    Urgency::urgent};
inline constexpr Notice<string> acceptances_edited{
    "P403",
    "this change edits the accepted slowdowns; the old list was used, and the edits apply after the merge: {}",
    {"edits"},
    Urgency::urgent};
inline constexpr Notice<string, string, string> acceptance_expired{
    "P404",
    "{} accepted slowdowns only until {} ({}), so they fail the gate again; remove the entry from "
    "baselines/acknowledged.toml, or renew it",
    {"owner", "until", "reason"},
    Urgency::urgent};
inline constexpr Notice<string, string> renamed{
    "P405",
    "compared with {} of the old version on {}, because bench.toml says that it was renamed",
    {"old_name", "lane"},
    Urgency::urgent};

inline constexpr Notice<string, string> may_be_renamed{
    "P409",
    "{0} is gone and {1} is new; if that's the same benchmark, add this to bench.toml, so that both are compared: "
    "[[rename]] with from = \"{0}\" and to = \"{1}\"",
    {"from", "to"}};

// --- the last release ---

inline constexpr Notice<string, string, string, std::int64_t> slower_than_release{
    "P406", "{} since {} on {} ({} pairs)", {"change", "release", "lane", "pairs"}, Urgency::urgent};
inline constexpr Notice<string, string, string, std::int64_t, string> accepted_since_release{
    "P406", "{} since {} on {} ({} pairs); accepted {}", {"change", "release", "lane", "pairs", "accepted"}};
inline constexpr Notice<> no_release_of_builds{
    "P407", "builds or executables are compared, so there is no release to compare with", {}, Urgency::urgent};
inline constexpr Notice<> no_release_tag{
    "P407",
    "no release tag was found in the history of base, so there is nothing to compare with",
    {},
    Urgency::urgent};
inline constexpr Notice<string, string, string> not_run_in_release{
    "P408", "{} on {}: {}", {"benchmark", "lane", "why"}, Urgency::withholds};
inline constexpr Notice<string> release_lost{"P408", "{}", {"why"}, Urgency::withholds};

// --- the self-check ---

inline constexpr Notice<double, Count> saw_identical_code_change{
    "C501",
    "self-check failed: identical code was measured as {:+.1f} % after {} pairs, so no result of this session can be "
    "trusted",
    {"seen_percent", "pairs"},
    Urgency::withholds};
inline constexpr Notice<int, double, Count> missed_injected_slowdown{
    "C502",
    "self-check failed: an injected slowdown of {} % was measured as {:+.1f} % after {} pairs, so no result of this "
    "session can be trusted",
    {"injected_percent", "seen_percent", "pairs"},
    Urgency::withholds};
inline constexpr Notice<> no_self_check{"C503", "swarmperf-control is missing, so nothing checks this session"};
inline constexpr Notice<string> self_check_broke{"C504", "{}", {"why"}, Urgency::withholds};
inline constexpr Notice<string, Count, Count> self_check_unfinished{
    "C505",
    "{}: the self-check didn't finish ({} of {} pairs), so this session is unchecked",
    {"check", "pairs", "wanted"}};

// --- what was compared ---

inline constexpr Notice<string> layouts_differ{
    "W110",
    "the linker placed the code of each {} differently, which alone can change times by tens of per cent; comparing "
    "commits avoids that",
    {"what"}};
inline constexpr Notice<> one_build{"W111", "both versions are the same build, so any difference is noise"};
inline constexpr Notice<std::int64_t, string, string> doubtful_commit{
    "W112",
    "this build is the one that session #{} measured for commit {}, so it may not contain commit {}; the result is "
    "stored without a commit; build again, then run again",
    {"session", "measured", "commit"}};
inline constexpr Notice<string> stale_program{"W112",
                                              "{} changed after this program was built, so the program may not contain "
                                              "the change; the result is stored without a "
                                              "commit; build again, then run again",
                                              {"source"}};
inline constexpr Notice<> unshuffled{
    "W113", "the code layout was not shuffled, so a difference of a few per cent may be a layout artefact"};
inline constexpr Notice<string> unshuffled_because{
    "W113",
    "the code layout was not shuffled, so a difference of a few per cent may be a layout artefact: {}",
    {"why"}};
inline constexpr Notice<string> part_of_branch{"W114", "{}", {"what"}};
inline constexpr Notice<string> competitor{"N040", "{}", {"about"}};
inline constexpr Notice<Count, string> one_may_be_unchanged{
    "N050", "{} benchmark is measured although the code may be unchanged: {}", {"benchmarks", "why"}};
inline constexpr Notice<Count, string> some_may_be_unchanged{
    "N050", "{} benchmarks are measured although the code may be unchanged: {}", {"benchmarks", "why"}};
inline constexpr Notice<string> only_comments_changed{
    "N051",
    "only comments, docstrings or annotations changed in {}, so benchmarks that run this code weren't measured",
    {"files"}};

// --- how it was measured ---

inline constexpr Notice<double> unequal_iterations{
    "W120", "one version measured {:.1f} times as long as the other, so its caches may be warmer", {"ratio"}};
inline constexpr Notice<Count, Count, string, Count> disturbed{
    "W121",
    "{} of {} pairs were disturbed ({}) but kept; {} others were measured again",
    {"disturbed", "pairs", "why", "repeated"}};
inline constexpr Notice<Count, Count, string, Count> disturbed_together{
    "W121",
    "{} of {} pairs were disturbed ({}) but kept; {} others were measured again; with lockstep pairing both versions "
    "would wait for each other",
    {"disturbed", "pairs", "why", "repeated"}};
inline constexpr Notice<Count> same_name{
    "W122",
    "the suite has {} benchmarks with this name; they are judged as one; give each its own name",
    {"benchmarks"}};
inline constexpr Notice<string> unlisted{"W123", "{}", {"why"}};
inline constexpr Notice<string, string> unlisted_side{"W123", "{}: {}", {"side", "why"}};
inline constexpr Notice<Count, string> no_time_for_one{
    "W124", "no time was left for {1}; allow more time, or choose fewer benchmarks", {"benchmarks", "first"}};
inline constexpr Notice<Count, string> no_time_for_some{
    "W124",
    "no time was left for {} benchmarks, the first of them {}; allow more time, or choose fewer",
    {"benchmarks", "first"}};
inline constexpr Notice<string, string> prepares_each_time{
    "W125",
    "each process takes about {} to measure for {}, because the benchmark prepares its data on every call; keep the "
    "data in a static variable, or use Google Benchmark 1.8 or newer, which can do with one call",
    {"process", "measured"}};
inline constexpr Notice<string, string> prepares_for_long{
    "W125",
    "each process takes about {} to measure for {}, because the benchmark prepares its data first; with less data, "
    "comparing it would take less time",
    {"process", "measured"}};
inline constexpr Notice<> whole_process{
    "W140", "the suite does not report when it measured, so this is the end of its run, and may include its setup"};
inline constexpr Notice<double> lost_samples{
    "W141", "{:.0f} % of the samples were lost, because the machine was too busy to store them", {"lost_percent"}};
inline constexpr Notice<string, string> functions_of_runtime{
    "W142",
    "these are functions of {0} itself, not of the program that it runs; to see those, {1}",
    {"runtime", "remedy"}};
inline constexpr Notice<string> not_counted{"W150", "not counted: {}", {"why"}};
inline constexpr Notice<Count, string> several_not_counted{
    "W150", "not counted (and {} others): {}", {"others", "why"}};
inline constexpr Notice<> no_program_to_weigh{"W150", "memory was not compared: no benchmark's memory can be measured"};
inline constexpr Notice<string, double> unsteady_counts{
    "W151", "its {} differ by {:.2g} % between two processes of the same build", {"metric", "spread_percent"}};

inline constexpr Notice<string, string> undecided_gate{
    "W160", "the gate can neither pass nor fail: {1}", {"remedy", "why"}, Urgency::withholds};
inline constexpr Notice<string, string> undecided{"W160", "undecided: {1}", {"remedy", "why"}, Urgency::withholds};

// Reported only if a verdict is withheld.
inline constexpr Notice<double> busy_machine{
    "N020",
    "other programs used {:.0f} % of the processors meanwhile, which makes results vary; measure again when they have "
    "ended, before you change a tolerance",
    {"others_percent"}};

// For benchmarks that can't share a core. The first of them is the finding's subject.
inline constexpr Notice<string> takes_turns{"N060", "both versions take turns: {}", {"why"}};
inline constexpr Notice<Count, string> several_take_turns{
    "N060", "both versions take turns, here and in {} more: {}", {"others", "why"}};

// --- stored runs and files ---

inline constexpr Notice<string> measured_apart{
    "W201",
    "measured {} apart, so a difference may come from the machine; to know, measure both at once: swarmperf ab OLD NEW",
    {"time"}};
inline constexpr Notice<string> measured_anywhere{"W201",
                                                  "the files do not say {} they were measured, so a difference may "
                                                  "come from the machine; to know: swarmperf ab OLD NEW",
                                                  {"missing"}};
inline constexpr Notice<string, string> two_machines{
    "W202", "the runs are from two machines, so their times say nothing about a change: {} | {}", {"base", "head"}};
inline constexpr Notice<> one_process{
    "W203", "all values are from one process, so the intervals are too narrow: processes differ from each other"};
inline constexpr Notice<string> unconfirmed{
    "W204", "{}; add 8 more rounds to the file, or let swarmperf measure: swarmperf ab OLD NEW", {"seen"}};
inline constexpr Notice<string> odd_rounds{"W206", "{}", {"rounds"}};
inline constexpr Notice<string> rounds_left_out{"W206", "left out: {}", {"rounds"}};
inline constexpr Notice<> one_pair{"W206", "there is only one pair; at least 8 are needed"};
inline constexpr Notice<> equal_values{
    "W206", "all values of one version are equal: the clock may be too coarse, or the values are copies"};
inline constexpr Notice<> others_pairs{
    "W207", "these pairs were not measured by swarmperf: it is unknown how they were run and on which machine"};
inline constexpr Notice<Count, Count, string> failed_runs{
    "W208", "failed: {} of {} runs: {}", {"failed", "runs", "why"}};
inline constexpr Notice<Count, Count> too_few_processes{
    "W209",
    "too few processes for an interval: {} of {} benchmarks; 4 processes of each version are enough",
    {"without", "benchmarks"}};
inline constexpr Notice<string, string, string> other_work{
    "W210",
    "each operation now handles {} instead of {}, so its times are compared per {}; head's are for the old amount",
    {"head", "base", "unit"}};
inline constexpr Notice<string, string, string> other_runtime{
    "W211", "base ran with {0} {1}, head with {0} {2}, so the code may not be the cause", {"what", "base", "head"}};
inline constexpr Notice<string, string, string> other_conditions{
    "W211", "{}: {} for base, {} for head, so their times say nothing about a change", {"what", "base", "head"}};
inline constexpr Notice<string, string, string> mixed_conditions{
    "W211", "the files of one version differ in {}: {} and {}", {"what", "first", "other"}};
inline constexpr Notice<string, string> only_ones{
    "W212",
    "each side has one benchmark, so they are compared although their names differ: {} and {}",
    {"base", "head"}};

// --- imported files ---

inline constexpr Notice<string> not_imported{"W205", "not imported: {}", {"why"}};
inline constexpr Notice<Count> more_not_imported{"W205", "not imported: {} more", {"records"}};
inline constexpr Notice<Count> sums_up_others{"W205", "not imported: line {} sums up the others", {"line"}};
inline constexpr Notice<string> guessed_decimals{
    "W205",
    "the point in {} was taken for a decimal point; if it separates thousands, save the file without separators",
    {"number"}};
inline constexpr Notice<string> settings_in_name{
    "W205", "measured with more than one value of '{}', which became part of its name", {"setting"}};
inline constexpr Notice<> torn_result{"W205",
                                      "not imported: its result is incomplete, or other output is in the middle of it"};
inline constexpr Notice<string> failed_in_file{"W205", "the benchmark failed: {}", {"why"}};
inline constexpr Notice<> failed_in_go{"W205", "go test reports that this benchmark failed"};
inline constexpr Notice<string> numbered_name{
    "W205", "several benchmarks have this name; this one was imported as '{}'", {"name"}};
inline constexpr Notice<Count> bounds_left_out{
    "W205", "the bounds of {} values were not imported, because another tool computed them", {"values"}};
inline constexpr Notice<> only_a_score{"W205", "the file has no individual iterations; the score was imported as one"};
inline constexpr Notice<string> only_an_average{
    "W205", "the file has no individual runs; the {} was imported as one", {"average"}};
inline constexpr Notice<Count> only_aggregates{
    "W205", "{} benchmarks have only aggregates; the median of each was imported as one value", {"benchmarks"}};
inline constexpr Notice<Count, Count> runs_without_time{
    "W205", "{} of {} runs have a time of 0 and were not imported", {"without_time", "runs"}};
inline constexpr Notice<int> ignored_exit_code{
    "W205", "every run ended with exit code {}, which hyperfine was set to ignore", {"exit_code"}};
inline constexpr Notice<> wall_time_instead{"W205", "CPU time is 0, so wall time is used"};
inline constexpr Notice<> renamed_counter{"W205", "the counter 'time' was imported as time_counter"};
inline constexpr Notice<> time_of_all_threads{
    "W205",
    "Google Benchmark 1.9 adds up the wall times of a benchmark's threads; the sum was divided by their number, as "
    "older versions do"};
inline constexpr Notice<string> measured_earlier{
    "W205", "measured {} before the newest result, so perhaps on another version", {"age"}};
inline constexpr Notice<> not_in_utf8{"W205",
                                      "the file is not in UTF-8, so it was read as Latin-1 (Windows code page 1252)"};
inline constexpr Notice<> time_of_file{"W205", "the file has no time of measurement; its modification time is used"};

// --- histories ---

inline constexpr Notice<std::int64_t, std::int64_t> clock_went_back{
    "H601",
    "session #{} started before #{}: a clock went backwards, or databases were merged; runs without a commit are "
    "ordered by the clock",
    {"session", "before"}};
inline constexpr Notice<Count, Count> unknown_commits{
    "H602",
    "{} of {} commits are not in this repository: the history was rewritten, or they belong to another clone",
    {"unknown", "commits"}};
inline constexpr Notice<Count, Count> not_finite{
    "H604", "{} of {} points are not finite and were left out", {"left_out", "points"}};
inline constexpr Notice<string, string> changed_without_code{
    "H605",
    "changed by {} between two sessions that ran the same code, at commit {}; the code is not the cause",
    {"change", "commit"}};

}  // namespace harness::notices
