// Shows the effect of one change on each kind of machine. Values from different kinds are never compared, but their
// verdicts are: a slowdown that appears on all of them is caused by the code.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/config/filter.h"
#include "harness/gate/contrast.h"
#include "harness/model/model.h"
#include "harness/runs/stored_run.h"
#include "harness/store/store.h"

namespace harness {

struct MachineResult {
  std::string machine_class;
  Word<Shown> word;                    // the verdict
  std::optional<double> change, base;  // as in a Verdict
};

struct ResultsByMachine {
  Series series;                    // the series on the first machine
  std::vector<MachineResult> said;  // one result for each kind of machine
};

// Whether the machines with a clear verdict agree. It's `unknown` if fewer than two have such a verdict.
enum class Agreement { unknown, agree, differ };
constexpr std::array<std::string_view, 3> words_of(Agreement) { return {"unknown", "yes", "no"}; }
Agreement agreement(const ResultsByMachine& row);

// Returns whether the rows cover more than one kind of machine.
bool has_several_machines(const std::vector<ResultsByMachine>& rows);

// Returns a key that identifies a benchmark's metric regardless of the machine.
std::string machine_independent_key(const Series& series);

// Two commits that were compared or measured, by their full hashes.
struct TwoCommits {
  std::string base, head;
};
// Resolves both names, or returns nothing unless they are two different commits in the store. A name is a hash prefix
// or a git ref.
std::optional<TwoCommits> two_commits(const std::vector<Session>& sessions, const std::string& base,
                                      const std::string& head);

// Returns every benchmark that was measured at both commits, with a result for each kind of machine. The result is the
// verdict of the newest paired comparison of the two commits, or else a comparison of the newest run of each commit.
std::vector<ResultsByMachine> compare_on_each_machine(Store& store, const TwoCommits& commits, const Filter& filter,
                                                      const gate::Tolerance& tolerance);

// Returns the newest runs of both commits on one kind of machine, preferably the kind that swarmperf is running on.
std::optional<std::pair<StoredRun, StoredRun>> runs_on_same_machine(Store& store, const TwoCommits& commits);

}  // namespace harness
