// The referee of an optimisation loop: somebody changes the program, and it says whether that's worth keeping. It asks
// the engine for the comparison, and owns the rule of a night (gain.h, error_share.h), the journal, and the versions.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/config/loop_rules.h"
#include "harness/listener.h"
#include "harness/referee/gain.h"
#include "harness/referee/versions.h"
#include "harness/session/compared.h"
#include "harness/session/pair_rule.h"
#include "harness/sides/request.h"
#include "harness/store/journal.h"

namespace referee {

struct Asked {
  std::string words = {};             // what the idea is
  harness::Measuring measuring = {};  // its filter names the benchmarks to make faster; none: all
  harness::LoopRules rules = {};      // count only if the best version has no bench.toml
  std::optional<double> least = {};   // instead of that of the rules
  std::string project = ".";          // where the checks run
  bool apply = false;                 // commit what is kept, and restore the best version otherwise
  bool anew = false;                  // begin another loop, at the commit that is checked out
  bool allow_edits = false;           // of the rules, the benchmarks and the checks (protected_files.h)
  bool trust_gain = false;            // keep a gain that seems too good to be true (session/second_look.h)
};

struct Answered {
  harness::Idea idea = {};  // without an answer if the files are the best version, so that there was nothing to try
  harness::Verdict verdict = {};  // that decided
  // On other benchmarks that clearly changed: those that became slower first, and the largest change first.
  std::vector<harness::Verdict> also = {};
  std::size_t tried = 0, kept = 0;  // in this loop, with this idea
  harness::Exit broken_by = harness::Exit::build;
  std::string moved = {}, moved_words = {};  // the best version, if it was kept elsewhere and these files lack it
  std::string merge = {};                    // the command that brings it here, as the files and the branch are now
  std::string pick = {};  // and the next one, which puts this idea on top of it, if that may be even faster
  std::vector<std::string> remarks = {};
  bool has_checks = false;
};

// What was gained since the start, by pairs of its own.
struct Total {
  std::string start, best;
  std::vector<harness::Verdict> verdicts;
  std::vector<std::string> remarks;
};

class Referee {
 public:
  // Engine::compare(), by a rule or by the gate's.
  using Compare = std::function<harness::Compared(const harness::Request&, const harness::PairRule*)>;

  Referee(Compare compare, Versions& versions, harness::Journal& journal, harness::Listener& listener)
      : compare_(std::move(compare)), versions_(versions), journal_(journal), listener_(listener) {}

  // Tries the files as they are. Throws Error if nobody can tell anything of them; the journal then says `stopped`.
  Answered answer(const Asked& given);
  // Measures the total again, and notes it in the journal. Throws Error(usage) if nothing was kept.
  Total total(const Asked& given);

 private:
  struct Loop : LoopVersions {
    std::vector<harness::Idea> ideas;
  };
  Loop loop_here(bool anew, std::vector<std::string>& remarks);
  void complete(const Asked& asked, const Loop& loop, Answered& answered);
  Asked with_rules_of(const std::string& best, Asked asked) const;
  void resume_kept(const Files& files, Loop& loop);
  void commit(const LoopVersions& loop, Answered& answered);
  void commit_earlier(const Loop& loop, Answered& answered);
  void restore(const std::string& files, const Loop& loop, Answered& answered);
  void review(const Asked& asked, Answered& answered);
  void judge(const Asked& asked, const Loop& loop, Answered& answered);
  void compare(const Asked& asked, Answered& answered);
  void look_at_others(const Asked& asked, const harness::Compared& compared, Answered& answered);
  void check(const Asked& asked, Answered& answered);
  void tell_moved(const Loop& loop, Answered& answered) const;
  void tell_commands(const std::string& files, bool is_faster, Answered& answered) const;
  void measure_total(const Asked& asked, Answered& answered);
  harness::Compared since(const std::string& start, const std::string& best, const harness::Measuring& measuring);

  Compare compare_;
  Versions& versions_;
  harness::Journal& journal_;
  harness::Listener& listener_;
};

// What a comparison by the rule of gain.h says, by its verdicts: answer, deciding verdict and reason.
struct Decision {
  harness::Answer answer;
  harness::Verdict verdict = {};
  std::string reason = {};
};
Decision decide(const std::vector<harness::Verdict>& verdicts, double least);

// Why an idea is broken that a benchmark fails with, or that removes it; "" if it's neither.
std::string fault_of(const harness::Verdict& verdict);
// Why nobody can tell what an idea does to a benchmark that fails in the best version; "" if it doesn't fail there.
std::string fault_of_best(const harness::Verdict& verdict);

// What a verdict has as its change, or as an end of its interval, as a share of the old value; positive is worse, and
// it's infinite if that was 0.
std::optional<double> share_of(const std::optional<double>& change, const harness::Verdict& verdict);

// The rule for an idea that may be kept at that error.
harness::PairRule rule_for(double least, double error);
// The rule for a number that isn't to decide anything: what was gained in all.
harness::PairRule rule_of_total();

}  // namespace referee
