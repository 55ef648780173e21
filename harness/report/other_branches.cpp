#include "harness/report/other_branches.h"

#include <algorithm>

#include "harness/runs/branch_history.h"

namespace page {

std::vector<std::string> other_branches(const ReportData& report) {
  constexpr std::size_t max_branches = 3, max_searches = 10, max_tried_names = 3;
  std::vector<std::string> names;
  std::vector<harness::BranchLine> lines;
  std::size_t searches = 0;
  for (const std::string& commit : report.history->other_commits()) {
    const auto has_commit = [&](const harness::BranchLine& line) { return line.position_of(commit).has_value(); };
    if (std::ranges::any_of(lines, has_commit)) continue;
    if (names.size() == max_branches || ++searches > max_searches) break;
    std::vector<std::string> candidates = harness::branches_containing(report.options.project, commit);
    candidates.resize(std::min(candidates.size(), max_tried_names));
    for (const std::string& name : candidates) {
      harness::BranchLine line = harness::BranchLine::of(report.options.project, name);
      if (!has_commit(line)) continue;  // The branch has only merged the commit.
      names.push_back(name);
      lines.push_back(std::move(line));
      break;
    }
  }
  return names;
}

}  // namespace page
