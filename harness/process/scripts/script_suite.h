// Lists and reads a suite of the kind `metric` whose program reports named figures, instead of METRIC lines or a single
// number (printed_numbers.h). One process gives all of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/process/process.h"
#include "harness/process/scripts/figures.h"
#include "harness/process/suite.h"

namespace harness {

// Returns false if the suite's settings or files show that it has no named figures, so that it needn't run to be
// listed.
bool may_report_figures(const SuiteSpec& suite);

// Returns all figures in a script's output, with the names and units that its settings give them.
std::vector<ScriptFigure> reported_figures(const PrintedNumbers& numbers, const std::string& output);

// Runs the script once, and lists the figures that this version has. Returns nothing if it turns out to have METRIC
// lines or a single number. Throws Error(benchmark) if it fails.
std::optional<Listing> list_script(const SuiteSpec& suite);

// Makes the command's clocks run fast (fair_clock/fast_clock.h), if that library can be loaded. Only `init` uses this.
void load_fast_clock(Command& command, const std::string& folder);

// Whether the suite lists its figures, and all of them are times or rates.
bool reports_only_speeds(const SuiteSpec& suite);

// Whether the listing skipped this figure because several lines fit its place.
bool is_ambiguous_figure(const ListedSkip& skip);

// Whether the benchmark was listed by list_script().
bool is_script_figure(const Benchmark& benchmark);

// Returns the figure's value and step in its base unit. Throws std::runtime_error if the output doesn't have it.
Reading read_script_figure(const SuiteSpec& suite, const Benchmark& benchmark, const Outcome& outcome);

// Returns how long an operation takes, given a time or a rate in its base unit. Returns 0 for any other figure.
double seconds_of_figure(const MetricInfo& metric, double value);

}  // namespace harness
