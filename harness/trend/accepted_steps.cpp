#include "harness/trend/accepted_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <sstream>

#include "harness/config/accepted_file.h"
#include "harness/git/git.h"
#include "harness/runs/configuration.h"
#include "harness/store/liveness.h"
#include "harness/support/error.h"
#include "harness/trend/current_changes.h"

namespace trend {
namespace {

using namespace harness;

struct MergedAcceptance {
  AcceptedFile file;
  std::size_t after = 0, until = 0;  // It covers the positions (after, until] of the line.
};

// A stacked or rebased change has a base that isn't on the line.
std::size_t position_of_base(const std::string& base, std::size_t arrival, const std::string& project,
                             const BranchLine& line) {
  if (const auto position = line.position_of(base)) return *position;
  const ShellResult common =
      git(fmt::format("merge-base {} {}", base, line.commits()[arrival].id), project, not_fetching);
  return line.position_of(common.exit == 0 ? common.output : base).value_or(std::max<std::size_t>(arrival, 1) - 1);
}

// Returns the last version of each file, by its id. Renaming or rewording a file doesn't extend its range.
std::map<std::string, MergedAcceptance> merged_acceptances(const std::string& project, const BranchLine& line) {
  const std::string log = fmt::format(
      "log --first-parent -m --reverse --no-show-signature --format=%H --raw --no-abbrev --no-renames --diff-filter=AM "
      "{} -- '{}/*.toml'",
      line.commits().back().id, accepted_folder);
  std::istringstream lines(git(log, project, {}, 60, Command::Keep::whole).output);
  std::map<std::string, MergedAcceptance> all;
  std::size_t arrival = 0;
  for (std::string text, blob; std::getline(lines, text);) {
    if (is_hash(text)) arrival = line.position_of(text).value_or(0);
    if (!text.starts_with(':')) continue;
    std::istringstream(text) >> blob >> blob >> blob >> blob;  // It follows both modes and the old blob.
    try {
      const AcceptedFile file =
          parse_accepted_file(git("cat-file blob " + blob, project, {}, 60, Command::Keep::whole).output, "");
      MergedAcceptance& known = all[file.id];
      if (std::ranges::equal(known.file.slowdowns, file.slowdowns, {}, &AcceptedSlowdown::limit,
                             &AcceptedSlowdown::limit))
        continue;
      const std::size_t until = file.commit.empty() ? arrival : line.position_of(file.commit).value_or(0);
      known = {file, position_of_base(file.base, until, project, line), until};
    } catch (const Error& error) {
      if (error.exit != Exit::usage) throw;  // The gate has reported a malformed file.
    }
  }
  return all;
}

// Returns the reason, if what's left of the limits covers the step. `used` has the share of each limit that's gone.
std::string use_limits(const ChangePoint& step, Series series, const std::map<std::string, MergedAcceptance>& merged,
                       const BranchLine& line, std::map<const AcceptedSlowdown*, double>& used) {
  series.lane = plain_lane(series.lane);
  const auto before = line.position_of(step.commit_before), after = line.position_of(step.commit_after);
  if (!before || !after || step.change <= 0) return "";
  const bool is_from_zero = has_ratios(series.kind) && step.before <= 0;
  const double needed = is_from_zero ? step.after : step.change;
  double available = 0;
  std::vector<const AcceptedSlowdown*> entries;
  for (const auto& [id, acceptance] : merged) {
    for (const AcceptedSlowdown& entry : acceptance.file.slowdowns) {
      if (*after <= acceptance.after || *before >= acceptance.until || !covers(entry, series)) continue;
      available +=
          (1 - used[&entry]) * (is_from_zero ? entry.limit.amount : allowed_change(entry.limit, series, step.before));
      entries.push_back(&entry);
    }
  }
  if (entries.empty() || needed > available) return "";
  for (const AcceptedSlowdown* entry : entries) used[entry] += (1 - used[entry]) * needed / available;
  return entries.front()->reason;
}

void mark_as_accepted(Regression& r, const std::string& reason, std::vector<Turn>& turns) {
  r.state = RegressionState::acknowledged;
  r.note = "accepted: " + reason;
  r.changed_ns = now_ns();
  std::erase_if(turns,
                [&](const Turn& t) { return t.regression.series == r.series && t.regression.session == r.session; });
  turns.push_back({r, {r.id, r.changed_ns, r.state, r.session, "trend", r.note}});
}

}  // namespace

void accept_by_files(ScanResult& scan, const std::string& project, const BranchLine& line) {
  const auto is_open = [](const Regression& r) { return r.state == RegressionState::open; };
  if (project.empty() || line.commits().empty() || std::ranges::none_of(scan.regressions, is_open)) return;
  const std::map<std::string, MergedAcceptance> merged = merged_acceptances(project, line);
  if (merged.empty()) return;
  std::map<std::int64_t, std::map<const AcceptedSlowdown*, double>> used;  // by series
  for (std::size_t i = scan.changes.size(); i-- > 0;) {
    const ChangePoint& step = scan.changes[i];
    if (step.kind != ChangeKind::step && step.kind != ChangeKind::drift) continue;
    const auto history =
        std::ranges::find(scan.histories, step.series, [](const SeriesHistory& h) { return h.stored.id; });
    const std::string reason = use_limits(step, history->stored.series, merged, line, used[step.series]);
    for (Regression& r : scan.regressions) {
      if (!reason.empty() && is_open(r) && r.series == step.series && remaining_slowdown(r, {&step, 1}))
        mark_as_accepted(r, reason, scan.turns);
    }
  }
}

}  // namespace trend
