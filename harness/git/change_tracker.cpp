#include "harness/git/change_tracker.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <sstream>

#include "harness/git/git.h"

namespace harness {
namespace {

// Returns nothing if the repository lacks one of the commits.
std::optional<std::set<std::string>> listed_commits(const std::string& folder, const std::string& options,
                                                    const std::string& before, const std::string& after) {
  constexpr double limit_s = 60;
  if (!is_hash(before) || !is_hash(after)) return std::nullopt;
  const ShellResult listed = git(fmt::format("rev-list {} {}..{} --", options, before, after), folder, not_fetching,
                                 limit_s, Command::Keep::whole);
  if (listed.exit != 0) return std::nullopt;
  std::istringstream lines(listed.output);
  return std::set<std::string>(std::istream_iterator<std::string>(lines), {});
}

}  // namespace

std::optional<LineRange> range_on(const BranchLine& line, const std::string& before, const std::string& after) {
  const std::optional<std::size_t> first = line.position_of(before), last = line.position_of(after);
  if (!first || !last || *first >= *last) return std::nullopt;
  return LineRange{*first, *last};
}

const std::set<std::string>& ChangeTracker::commits_of(const std::string& base, const std::string& head) {
  const auto [known, is_new] = commits_.try_emplace({base, head});
  if (is_new) known->second = listed_commits(folder_, "", base, head).value_or(std::set<std::string>());
  return known->second;
}

// Returns the position of the line's last commit that `commit` contains.
std::optional<std::size_t> ChangeTracker::fork_of(const std::string& commit) const {
  if (line_.commits().empty() || line_.position_of(commit)) return line_.position_of(commit);
  const auto later = listed_commits(folder_, "--first-parent", commit, line_.commits().back().id);
  if (!later || later->size() >= line_.commits().size()) return std::nullopt;
  return line_.commits().size() - later->size() - 1;
}

// The repository has the tree of uncommitted files once they're committed, and that of a CI's merge once it's merged.
Patch ChangeTracker::patch_of(const JudgedChange& change) const {
  for (const std::string& files : {change.head, change.tree}) {
    if (Patch patch = patch_between(folder_, change.base, files); !patch.files.empty()) return patch;
  }
  return change.patch;
}

// Returns the shortest runs of commits after `start` whose edits of the patch's files add up to `hash`.
std::vector<LineRange> ChangeTracker::candidates_for(const Patch& patch, std::uint64_t hash, std::size_t start) const {
  // A change that lands or is reverted after this many commits is left to the history's own measurements.
  constexpr std::size_t max_searched_commits = 1000;
  const std::size_t end = std::min(start + max_searched_commits, line_.commits().size() - 1);
  std::vector<LineRange> candidates;
  std::map<std::uint64_t, std::size_t> firsts;  // positions, by the sum of the hashes before them
  std::uint64_t sum = 0;
  for (const CommitPatch& commit : commits_changing(folder_, patch, id_at(start), id_at(end))) {
    const std::size_t position = line_.position_of(commit.commit).value_or(0);
    if (position == 0) continue;
    firsts[sum] = position;
    sum += commit.hash;
    if (const auto first = firsts.find(sum - hash); first != firsts.end())
      candidates.push_back({first->second - 1, position});
  }
  return candidates;
}

std::optional<Landing> ChangeTracker::landing_of(const JudgedChange& change) {
  const std::optional<std::size_t> start = fork_of(change.base), end = line_.position_of(change.head);
  if (!start || (end && *end <= *start)) return std::nullopt;
  if (end && line_.position_of(change.base)) return Landing{{*start, *end}};
  if (end && commits_of(change.head, change.base).empty()) {
    Landing landing{{*start, *end}};
    const auto merges = listed_commits(folder_, "--first-parent --merges", change.base, change.head);
    for (const std::string& merge : merges.value_or(std::set<std::string>()))
      landing.updates.insert(line_.position_of(merge).value_or(0));
    return landing;
  }
  const Patch patch = patch_of(change);
  for (const LineRange& shortest : candidates_for(patch, patch.hash, *start)) {
    // A rebase may also bring commits that only edit other files, and later restore them.
    constexpr std::size_t max_rebased_commits = 30;
    std::vector<LineRange> ranges = {shortest};
    for (std::size_t length = std::min(change.commits, max_rebased_commits), after = shortest.after;
         after <= shortest.before + length && after < line_.commits().size(); ++after) {
      if (after >= *start + length) ranges.push_back({after - length, after});
    }
    for (const LineRange& range : ranges) {
      const std::string &before = id_at(range.before), &after = id_at(range.after);
      if (patch_id(folder_, before, after) == patch.id ||
          patch_id_without_acceptances(folder_, before, after) == patch.id)
        return Landing{range};
    }
  }
  return std::nullopt;
}

std::optional<LineRange> ChangeTracker::inexact_landing_of(const JudgedChange& change) {
  const std::optional<std::size_t> start = fork_of(change.base);
  if (!start) return std::nullopt;
  const Patch patch = patch_of(change);
  if (const auto candidates = candidates_for(patch, patch.hash, *start); !candidates.empty()) return candidates[0];
  const auto descendants = listed_commits(folder_, "--ancestry-path", change.head, line_.commits().back().id);
  for (std::size_t position = *start + 1; descendants && position < line_.commits().size(); ++position) {
    if (descendants->contains(id_at(position))) return LineRange{position - 1, position};
  }
  return std::nullopt;
}

std::optional<std::size_t> ChangeTracker::revert_of(const LineRange& range) {
  const auto [known, is_new] = reverts_.try_emplace({range.before, range.after});
  if (!is_new || range.after + 1 == line_.commits().size()) return known->second;
  const Patch patch = patch_between(folder_, id_at(range.before), id_at(range.after));
  for (const LineRange& inverse : candidates_for(patch, -patch.hash, range.after)) {
    if (patch_id(folder_, id_at(inverse.after), id_at(inverse.before)) == patch.id)
      return known->second = inverse.after;
  }
  return std::nullopt;
}

bool ChangeTracker::restores_a_file(const LineRange& earlier, const LineRange& later) {
  const auto hashes_of = [&](const LineRange& range, bool is_inverse) -> const std::set<std::uint64_t>& {
    const auto [known, is_new] = file_hashes_.try_emplace({range.before, range.after, is_inverse});
    if (is_new) known->second = file_hashes(folder_, id_at(range.before), id_at(range.after), is_inverse);
    return known->second;
  };
  return std::ranges::any_of(hashes_of(earlier, false),
                             [&](std::uint64_t hash) { return hashes_of(later, true).contains(hash); });
}

}  // namespace harness
