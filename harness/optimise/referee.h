// The referee of an optimisation loop decides whether a change to the program is worth keeping. The engine does the
// comparison; the referee owns the decision rule (gain_detection.h, false_discovery.h), the journal and the versions.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/compare/times/stopping_rule.h"
#include "harness/config/loop_rules.h"
#include "harness/model/comparison_result.h"
#include "harness/model/listener.h"
#include "harness/optimise/gain_detection.h"
#include "harness/optimise/loop_repository.h"
#include "harness/store/journal.h"
#include "harness/versions/request.h"

namespace referee {

struct IdeaOptions {
  std::string words = {};                      // a description of the idea
  harness::MeasurementOptions measuring = {};  // its filter selects the benchmarks to speed up; empty means all
  harness::LoopRules rules = {};               // used only if the best version has no bench.toml
  std::optional<double> least = {};            // overrides the minimum gain of the rules
  std::string project = ".";                   // the folder in which the checks run
  bool apply = false;                          // commit a kept idea, and restore the best version otherwise
  bool start_new_loop = false;                 // start a new loop at the checked-out commit
  bool allow_edits = false;                    // allow edits to rules, benchmarks and checks (protected_files.h)
  bool trust_gain = false;                     // keep a gain that seems too good to be true
};

struct TryResult {
  harness::Idea idea = {};        // has no answer if the files equal the best version, so there was nothing to try
  harness::Verdict verdict = {};  // the deciding verdict
  // Verdicts on other benchmarks that clearly changed: slowdowns first, then by the size of the change.
  std::vector<harness::Verdict> other_changes = {};
  std::size_t tried = 0, kept = 0;  // counts for this loop, including this idea
  harness::Exit broken_by = harness::Exit::build;
  std::string newer_best = {}, newer_best_words = {};  // set if another work tree kept a version
  std::string merge = {};                              // the command that merges that version into this branch
  std::string pick = {};  // the command that reapplies this idea after the merge, if that may be even faster
  std::vector<std::string> remarks = {};
  bool has_checks = false;
};

// The total gain since the start of the loop, from a separate measurement.
struct TotalGain {
  std::string start, best;
  std::vector<harness::Verdict> verdicts;
  std::vector<std::string> remarks;
};

class Referee {
 public:
  // Calls Engine::compare() with the given stopping rule, or with the gate's rule if the pointer is null.
  using Compare = std::function<harness::ComparisonResult(const harness::Request&, const harness::StoppingRule*)>;

  Referee(Compare compare, LoopRepository& versions, harness::Journal& journal, harness::Listener& listener)
      : compare_(std::move(compare)), versions_(versions), journal_(journal), listener_(listener) {}

  // Evaluates the current files as an idea. Throws Error if they can't be judged; the journal then records `stopped`.
  TryResult answer(const IdeaOptions& given_options);
  // Measures the total gain again, and records it in the journal. Throws Error(usage) if nothing was kept.
  TotalGain total(const IdeaOptions& given_options);

 private:
  struct Loop : LoopVersions {
    std::vector<harness::Idea> ideas;
  };
  Loop current_loop(bool start_new_loop, std::vector<std::string>& remarks);
  void finish_restoring(const IdeaOptions& options, const Loop& loop, TryResult& result);
  IdeaOptions with_rules_of(const std::string& best, IdeaOptions options) const;
  void resume_kept(const SavedFiles& files, Loop& loop);
  void commit(const LoopVersions& loop, TryResult& result);
  void commit_best_version(const Loop& loop, TryResult& result);
  void restore(const std::string& files, const Loop& loop, TryResult& result);
  void review(const IdeaOptions& options, TryResult& result);
  void judge(const IdeaOptions& options, const Loop& loop, TryResult& result);
  void compare(const IdeaOptions& options, TryResult& result);
  void check_other_benchmarks(const IdeaOptions& options, const harness::ComparisonResult& compared, TryResult& result);
  void check(const IdeaOptions& options, TryResult& result);
  void report_newer_best(const Loop& loop, TryResult& result) const;
  void suggest_merge_commands(const std::string& files, bool is_faster, TryResult& result) const;
  void measure_total(const IdeaOptions& options, TryResult& result);
  harness::ComparisonResult compare_with_start(const std::string& start, const std::string& best,
                                               const harness::MeasurementOptions& measuring, const std::string& metric);

  Compare compare_;
  LoopRepository& versions_;
  harness::Journal& journal_;
  harness::Listener& listener_;
};

// The answer that follows from the verdicts of a gain test, with the deciding verdict and the reason.
struct Decision {
  harness::Answer answer;
  harness::Verdict verdict = {};
  std::string reason = {};
};
Decision decide(const std::vector<harness::Verdict>& verdicts, double least);

// Returns why the idea is broken if it removes the benchmark or makes it fail, and "" otherwise.
std::string failure_caused_by_idea(const harness::Verdict& verdict);
// Returns why the idea can't be judged if the benchmark fails in the best version, and "" otherwise.
std::string failure_of_best_version(const harness::Verdict& verdict);

// Converts a verdict's change, or an end of its interval, to a fraction of the old value. Positive is worse. The result
// is infinite if the old value was 0.
std::optional<double> relative_change(const std::optional<double>& change, const harness::Verdict& verdict);

// Returns the stopping rule for an idea, given the minimum gain and the significance level.
harness::StoppingRule stopping_rule_for_idea(double least, double error);
// Returns the stopping rule for measuring the total gain, which is only reported and decides nothing.
harness::StoppingRule stopping_rule_for_total();

}  // namespace referee
