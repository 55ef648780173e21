// Formats the text that all screens use to describe a history: how many benchmarks are slower, the title of a block of
// changes, and its age.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "harness/git/commit_names.h"
#include "harness/text/row_values.h"
#include "harness/trend/current_changes.h"

namespace trend {

// The subjects and authors of the commits in a history.
struct Commits {
  std::string project;                               // a folder of their repository, or ""
  std::map<std::string, harness::CommitName> names;  // by hash
};
// Reads the subjects and authors from the database at `db`. Blamed commits that the database lacks are looked up in the
// repository containing `project`.
Commits commits_of(const ScanResult& scan, const std::string& db, const std::string& project);

struct BlockName {
  std::string title;                // "Mix the high bits", "One of 3 commits", "Slow drift, no single commit"
  harness::CommitName commit = {};  // the culprit, if the range has only one commit
};
BlockName name_of(const Block& block, const Commits& commits);

// Returns "2 of 4 benchmarks became slower and still are", "No benchmark is slower", or a note that the runs are too
// noisy.
std::string headline(const ScanResult& scan, const HistoryResult& result);
// Returns the sentences below the headline: how many commits are to blame, what's new, and what else changed.
std::vector<std::string> grounds(const ScanResult& scan, const HistoryResult& result);

// Returns "accepted: bounds checks" for a block of accepted slowdowns.
std::string acceptance_text(const Block& block);

// Formats a change in a history. A count changes by per cent, too, unless it begins or ends at zero, or changes too
// little for that.
std::string size_text(double change, const harness::Series& series, double base);

std::string age_text(std::int64_t ns);  // in a natural unit: "today", "6 days", "2 months"
std::string day_text(std::int64_t ns);  // "11 May 2026", in UTC

// Formats the levels of a change. A level that's a point of the history is rounded as that point is everywhere else.
harness::RowValues level_values(double before, double after, double change, const harness::SeriesHistory& history,
                                bool utf8);

}  // namespace trend
