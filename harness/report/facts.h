// Collects the contents of a report, its "facts", as one JSON object. Every number and
// sentence comes from the functions that the terminal output uses; the page's script only draws them.
//
// These keys aren't obvious, or have an encoding that keeps a page small:
// - `tone`: `"worse"`, `"better"` or `""`: the colour.
// - `steps`: pairs of what a command is for, and the command to copy.
// - `id`: the address of a benchmark (`#id`), the same in every report.
// - `about`: what distinguishes benchmarks of the same name: platform, implementation, metric.
// - `runs`: the positions on the time axis, oldest first, as lists of equal length. `time` has the oldest run's seconds
//   since 1970, then differences. `author` indexes `authors`, with −1 if unknown.
// - `benchmarks[].unit`, `decimals`: a history's numbers are integers: 543 with 2 decimals and the unit `" µs"` is 5.43
//   µs.
// - `benchmarks[].lines`: one for each kind of machine. `values[0]` belongs to run `from`; the others are differences
//   from the last known value, or `null`. `spread` is a flat list of how far each 95 % interval reaches below and
//   above.
// - `benchmarks[].changes`: `at` and `to` index `runs`.
// - `benchmarks[].difference`: only for shares and counts: a difference of 1 is `times` `unit`.
// - `slower`, `faster`, `changed`: a block for each commit, whose `entries[].benchmark` indexes `benchmarks`.
// - `results[].pairs`: the change of each pair, in `unit`. Above 0 means more, which isn't always worse. A `low` or
//   `high` of `null` is an open end.
// - `results[].launches`: integers like those of a history, but not differences.
// - `calls`: a flame graph: `inner` has the functions that one calls, and `shade` runs from −3 (faster) to 3 (slower).
// - `targets.list[].times`: how many times better than the target: 0.1 is ten times worse. `missed_must_haves` and
//   `causes` index this list.
// - `charts`: the declared charts, which replace `peers`, `platforms` and `growth`.
// - `tables[].rows`: a cell is a text, or `[text, number to sort by, tone, link]`.
#pragma once

#include "harness/report/report_data.h"

namespace page {

json facts(harness::Store& store, const ReportOptions& options);

// Reports on two commits that were measured or compared. Returns nothing if the names don't match such commits.
std::optional<json> facts_of_two(harness::Store& store, const std::string& before, const std::string& after,
                                 const ReportOptions& options);

// Reports on a session that is still running. `interim` holds its current verdicts, and `confirmations` holds the
// verdicts of the benchmarks that are being measured again.
json facts_so_far(harness::Store& store, const harness::Session& session, const std::vector<harness::Verdict>& interim,
                  const std::vector<harness::Verdict>& confirmations);

// Returns an empty page with an explanation.
json no_facts(const std::string& headline, const std::string& why);

}  // namespace page
