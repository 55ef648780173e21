#include "harness/git/change_tracker.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <sstream>

#include "harness/git/git.h"
#include "harness/git/patch_hash.h"

namespace harness {
namespace {

std::string log_output(const std::string& folder, const std::string& arguments) {
  constexpr double limit_s = 60;
  const ShellResult log =
      git("log --no-show-signature " + arguments + " --", folder, not_fetching, limit_s, Command::Keep::whole);
  return log.exit == 0 ? log.output : "";
}

// Returns the first run of commits whose patches add up to `hash`.
std::optional<LineRange> range_with_hash(const std::vector<CommitPatch>& commits, std::uint64_t hash,
                                         const BranchLine& line) {
  std::map<std::uint64_t, std::size_t> starts;  // positions, by the sum of the hashes before them
  std::uint64_t sum = 0;
  for (const CommitPatch& commit : commits) {
    const std::size_t position = line.position_of(commit.commit).value_or(0);
    if (position == 0) continue;
    starts[sum] = position;
    sum += commit.hash;
    if (const auto start = starts.find(sum - hash); start != starts.end())
      return LineRange{start->second - 1, position};
  }
  return std::nullopt;
}

}  // namespace

std::optional<LineRange> range_on(const BranchLine& line, const std::string& before, const std::string& after) {
  const std::optional<std::size_t> first = line.position_of(before), last = line.position_of(after);
  if (!first || !last || *first >= *last) return std::nullopt;
  return LineRange{*first, *last};
}

void ChangeTracker::read_commits_after(std::size_t position) {
  if (read_after_ && *read_after_ <= position) return;
  read_after_ = position;
  commits_.clear();
  const std::vector<BranchLine::Commit>& line = line_.commits();
  std::istringstream rows(
      log_output(folder_, fmt::format("--format='%H %T %P' {}..{}", line[position].id, line.back().id)));
  for (std::string row; std::getline(rows, row);) {
    std::istringstream words(row);
    std::string id;
    words >> id;
    Commit& commit = commits_[id];
    words >> commit.tree;
    while (words >> id) commit.parents.push_back(id);
  }
  while (++position < line.size()) {
    for (std::vector<std::string> pending = {line[position].id}; !pending.empty();) {
      const auto commit = commits_.find(pending.back());
      pending.pop_back();
      if (commit == commits_.end() || commit->second.arrival != 0) continue;
      commit->second.arrival = position;
      pending.insert(pending.end(), commit->second.parents.begin(), commit->second.parents.end());
    }
  }
}

std::optional<std::size_t> ChangeTracker::position_containing(const std::string& commit) {
  if (const std::optional<std::size_t> position = line_.position_of(commit)) return position;
  read_commits_after(0);
  const auto found = commits_.find(commit);
  return found == commits_.end() ? std::nullopt : std::optional(found->second.arrival);
}

// A change that lands or is reverted after this many commits is left to the history's own measurements.
std::string ChangeTracker::search_end(std::size_t position) const {
  constexpr std::size_t max_searched_commits = 1000;
  return line_.commits()[std::min(position + max_searched_commits, line_.commits().size() - 1)].id;
}

// If the change has commits of the line between its base and its head, its range begins with those.
std::optional<Arrival> ChangeTracker::merged_arrival(std::size_t base, const std::string& head) {
  const auto found = commits_.find(head);
  if (found == commits_.end() || found->second.arrival < base) return std::nullopt;
  const std::size_t after = found->second.arrival;
  std::size_t first = after;
  std::map<std::string, bool> is_visited;
  for (std::vector<std::string> pending = {head}; !pending.empty();) {
    const auto commit = commits_.find(pending.back());
    pending.pop_back();
    if (commit == commits_.end() || commit->second.arrival <= base || std::exchange(is_visited[commit->first], true))
      continue;
    first = std::min(first, commit->second.arrival);
    pending.insert(pending.end(), commit->second.parents.begin(), commit->second.parents.end());
  }
  return Arrival{{first - 1, after}, head};
}

std::optional<Arrival> ChangeTracker::copied_arrival(const std::string& base, const std::string& head) {
  const Patch patch = patch_between(folder_, base, head);
  if (patch.hash == 0) return std::nullopt;
  // A stacked change has a base that isn't on the line.
  std::optional<std::size_t> start = line_.position_of(base);
  if (!start) {
    const std::string tip = line_.commits().back().id;
    start = position_containing(git(fmt::format("merge-base {} {}", base, tip), folder_, not_fetching).output);
  }
  if (!start) return std::nullopt;
  const std::optional<LineRange> range = range_with_hash(
      commits_changing(folder_, patch, line_.commits()[*start].id, search_end(*start)), patch.hash, line_);
  return range ? std::optional(Arrival{*range, head}) : std::nullopt;
}

std::optional<Arrival> ChangeTracker::arrival_of(const std::string& base, const std::string& head,
                                                 const std::string& tree) {
  if (line_.commits().empty()) return std::nullopt;
  if (const std::optional<LineRange> range = range_on(line_, base, head)) return Arrival{*range, head};
  if (const std::optional<std::size_t> start = position_containing(base)) {
    if (line_.position_of(head) && line_.position_of(base)) return std::nullopt;  // The base is the newer one.
    read_commits_after(line_.position_of(base) ? *start : 0);
    if (commits_.contains(head)) return merged_arrival(*start, head);
    // Other commits have the same files if the edits were committed later, or if GitHub made the head.
    std::optional<Arrival> first;
    for (const auto& [id, commit] : commits_) {
      if (commit.tree == tree && commit.arrival > *start && (!first || commit.arrival < first->range.after))
        first = merged_arrival(*start, id);
    }
    if (first && !head.empty()) first->head = head;
    if (first) return first;
  }
  return copied_arrival(base, head);
}

bool ChangeTracker::is_ancestor(const std::string& commit, const std::string& descendant) {
  if (commit == descendant || range_on(line_, commit, descendant)) return true;
  if (!is_hash(commit) || !is_hash(descendant)) return false;
  const auto [known, is_new] = ancestors_.try_emplace({commit, descendant});
  if (is_new)
    known->second =
        git(fmt::format("merge-base --is-ancestor {} {}", commit, descendant), folder_, not_fetching).exit == 0;
  return known->second;
}

const std::vector<ChangeTracker::Revert>& ChangeTracker::reverts() {
  constexpr std::string_view phrase = "This reverts commit ";
  if (reverts_) return *reverts_;
  reverts_.emplace();
  for (const std::string& entry :
       split_at_nul(log_output(folder_, fmt::format("-z --format='%H %B' --fixed-strings --grep='{}' {}", phrase,
                                                    line_.commits().back().id)))) {
    for (std::size_t at = entry.find(phrase); at != std::string::npos; at = entry.find(phrase, at)) {
      at += phrase.size();
      reverts_->push_back(
          {entry.substr(0, entry.find(' ')), entry.substr(at, entry.find_first_not_of("0123456789abcdef", at) - at)});
    }
  }
  return *reverts_;
}

std::vector<std::size_t> ChangeTracker::named_reverts_of(const LineRange& range) {
  std::vector<std::size_t> positions;
  for (const Revert& revert : reverts()) {
    const std::size_t reverted = position_containing(revert.reverted).value_or(0);
    if (reverted <= range.before || reverted > range.after) continue;
    if (const std::size_t position = position_containing(revert.commit).value_or(0); position > range.after)
      positions.push_back(position);
  }
  std::ranges::sort(positions);
  return positions;
}

std::optional<std::size_t> ChangeTracker::revert_of(const LineRange& range) {
  const auto [known, is_new] = reverts_by_range_.try_emplace({range.before, range.after});
  if (!is_new || range.after + 1 == line_.commits().size()) return known->second;
  const std::string& last = line_.commits()[range.after].id;
  const Patch patch = patch_between(folder_, line_.commits()[range.before].id, last);
  if (const auto undoing =
          range_with_hash(commits_changing(folder_, patch, last, search_end(range.after)), -patch.hash, line_))
    return known->second = undoing->after;
  // A revert that had conflicts has other lines, but it still names its commit.
  for (const Revert& revert : reverts()) {
    if (range.before + 1 == range.after && line_.position_of(revert.reverted) == range.after)
      known->second = position_containing(revert.commit);
  }
  return known->second;
}

}  // namespace harness
