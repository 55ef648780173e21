#include "harness/unchanged/untouched.h"

#include <fmt/format.h>

#include <utility>

#include "harness/notices.h"
#include "harness/unchanged/unentered.h"

namespace harness {
namespace {

std::pair<const Listing*, std::string> key_of(const Task& task) {
  return {&task.head_arm->listing, task.head.suite_name};
}

Finding may_be_unchanged(std::size_t benchmarks, const std::string& why) {
  return (benchmarks == 1 ? notices::one_may_be_unchanged : notices::some_may_be_unchanged)("", benchmarks, why);
}

// Collects why benchmarks are measured although they may be unchanged, and why others aren't although files changed.
class Reasons {
 public:
  void add(const CodeOf& found) {
    if (!found.doubt.empty()) ++doubts_[found.doubt];
    if (found.is_unchanged) commented_.insert(found.commented.begin(), found.commented.end());
  }

  std::vector<Finding> findings() const {
    std::vector<Finding> findings;
    findings.reserve(doubts_.size() + 1);
    for (const auto& [why, count] : doubts_) findings.push_back(may_be_unchanged(count, why));
    if (!commented_.empty()) {
      const std::size_t others = commented_.size() - 1;
      findings.push_back(notices::only_comments_changed(
          "", *commented_.begin() + (others == 0 ? "" : fmt::format(" and {} more", others))));
    }
    return findings;
  }

 private:
  std::map<std::string, std::size_t> doubts_;
  std::set<std::string> commented_;
};

}  // namespace

void Untouched::take(const Task& task) {
  evidence_.push_back({.contrast = {series_of(task.base, task.base_arm->listing.lane), {}, {}},
                       .tolerance = tolerance_,
                       .runs_unchanged_code = true});
}

std::vector<Finding> Untouched::leave_out(std::vector<Task>& tasks, UnchangedCode code) {
  Reasons reasons;
  std::erase_if(tasks, [&](const Task& task) {
    CodeOf found = code.of(task);
    reasons.add(found);
    if (found.is_unchanged) take(task);
    return (reached_[key_of(task)] = std::move(found)).is_unchanged;
  });
  return reasons.findings();
}

std::vector<Finding> Untouched::leave_out_unentered(std::vector<Task>& tasks, Tools& tools, Random& random,
                                                    double limit_s, std::size_t most_cores) {
  std::vector<Finding> findings;
  std::vector<Candidate> candidates;
  for (const Task& task : tasks) {
    const auto found = reached_.find(key_of(task));
    // A command may start processes, whose end it need not tell.
    if (found != reached_.end() && found->second.altered && !is_whole_program(task.head_arm->suite.kind))
      candidates.push_back({&task, *found->second.altered});
  }
  if (candidates.empty()) return findings;
  const Unentered unentered = enter_nothing_altered(candidates, tools, random, limit_s, most_cores);
  std::set<std::pair<const Listing*, std::string>> left_out;
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    if (!unentered.found[i]) continue;
    take(*candidates[i].task);
    left_out.insert(key_of(*candidates[i].task));
  }
  std::erase_if(tasks, [&](const Task& task) { return left_out.contains(key_of(task)); });
  if (unentered.untried > 0)
    findings.push_back(may_be_unchanged(unentered.untried, "time ran out before a trial could show it"));
  return findings;
}

bool Untouched::knows_cause(const Task& task) const {
  const auto found = reached_.find(key_of(task));
  return found != reached_.end() && found->second.doubt.empty() && found->second.may_read.empty();
}

std::vector<std::string> Untouched::changed_functions(const Task& task) const {
  const auto found = reached_.find(key_of(task));
  return found == reached_.end() ? std::vector<std::string>() : found->second.changed;
}

}  // namespace harness
