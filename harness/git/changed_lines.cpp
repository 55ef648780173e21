#include "harness/git/changed_lines.h"

#include <algorithm>
#include <cstdlib>
#include <set>

#include "harness/git/diff.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

// Returns the Sørensen-Dice coefficient of the two lines' bigrams: 1 for equal texts, 0 for unrelated ones.
double similarity_of_lines(const std::string& a, const std::string& b) {
  const auto bigrams_of = [](std::string_view text) {
    std::set<std::string_view> bigrams;
    for (std::size_t i = 0; i + 1 < text.size(); ++i) bigrams.insert(text.substr(i, 2));
    return bigrams;
  };
  const std::set<std::string_view> first = bigrams_of(a), second = bigrams_of(b);
  const auto common = std::ranges::count_if(first, [&](std::string_view bigram) { return second.contains(bigram); });
  return common == 0 ? 0 : 2 * double(common) / double(first.size() + second.size());
}

}  // namespace

ChangedLines::ChangedLines(std::string_view diff) {
  const auto without_indentation = [](std::vector<std::string> lines) {
    for (std::string& line : lines) line = trimmed(line, " \t\r");
    return lines;
  };
  std::size_t next_hunk_id = 0;
  for (const FileDiff& file : parse_diff(diff)) {
    if (file.old_path != file.new_path) renamed_[file.old_path] = file.new_path;
    for (const DiffHunk& hunk : file.hunks) {
      files_[file.new_path].push_back({next_hunk_id++, hunk.old_first, hunk.new_first,
                                       without_indentation(hunk.lines_with('-')),
                                       without_indentation(hunk.lines_with('+'))});
    }
  }
}

ChangedLines ChangedLines::without(const std::function<bool(const Edit&, const Edit&)>& are_equivalent) const {
  constexpr std::size_t max_lookahead = 40;  // A rewritten file would take quadratic time.
  ChangedLines result;
  result.renamed_ = renamed_;
  std::size_t next_id = 0;
  for (const auto& [file, hunks] : files_) {
    std::vector<Hunk>& parts = result.files_[file];
    for (const Hunk& hunk : hunks) {
      const int old_first = hunk.old_first + int(hunk.removed.empty());
      const int new_first = hunk.new_first + int(hunk.added.empty());
      int old_done = 0, new_done = 0;
      const auto add_part = [&](int old_end, int new_end) {
        if (old_end == old_done && new_end == new_done) return;
        parts.push_back({next_id++,
                         old_first + old_done - int(old_end == old_done),
                         new_first + new_done - int(new_end == new_done),
                         {hunk.removed.begin() + old_done, hunk.removed.begin() + old_end},
                         {hunk.added.begin() + new_done, hunk.added.begin() + new_end}});
      };
      for (int i = 0; i < std::ssize(hunk.removed); ++i) {
        const Edit removed{file, hunk.removed[std::size_t(i)], hunk.id, new_first, true, old_first + i};
        const int end = int(std::min(hunk.added.size(), std::size_t(new_done) + max_lookahead));
        for (int k = new_done; k < end; ++k) {
          if (!are_equivalent(removed, {file, hunk.added[std::size_t(k)], hunk.id, new_first + k})) continue;
          add_part(i, k);
          old_done = i + 1;
          new_done = k + 1;
          break;
        }
      }
      add_part(int(hunk.removed.size()), int(hunk.added.size()));
    }
  }
  return result;
}

const std::string& ChangedLines::old_path(const std::string& new_path) const {
  const auto found = std::ranges::find_if(renamed_, [&](const auto& entry) { return entry.second == new_path; });
  return found == renamed_.end() ? new_path : found->first;
}

const std::string& ChangedLines::new_path(const std::string& old_path) const {
  const auto found = renamed_.find(old_path);
  return found == renamed_.end() ? old_path : found->second;
}

const std::vector<ChangedLines::Hunk>& ChangedLines::hunks_of(const std::string& file) const {
  static const std::vector<Hunk> none;
  const auto found = files_.find(file);
  return found == files_.end() ? none : found->second;
}

std::optional<ChangedLines::Line> ChangedLines::added(const std::string& file, int number) const {
  for (const Hunk& hunk : hunks_of(file)) {
    if (number >= hunk.new_first && number < hunk.new_first + int(hunk.added.size())) return Line{hunk.id, number};
  }
  return std::nullopt;
}

// If one side of a hunk is empty, git gives the number of the line before it.
std::optional<int> ChangedLines::new_number(const std::string& file, int old_number) const {
  int number = old_number;
  for (const Hunk& hunk : hunks_of(file)) {
    const int first = hunk.old_first + int(hunk.removed.empty());
    if (old_number < first) break;
    if (old_number < first + int(hunk.removed.size())) return std::nullopt;
    number += int(hunk.added.size()) - int(hunk.removed.size());
  }
  return number;
}

std::vector<ChangedLines::Edit> ChangedLines::edits() const {
  std::vector<Edit> all;
  for (const auto& [file, hunks] : files_) {
    for (const Hunk& hunk : hunks) {
      const int first = hunk.new_first + int(hunk.added.empty());
      for (std::size_t i = 0; i < hunk.added.size(); ++i) all.push_back({file, hunk.added[i], hunk.id, first + int(i)});
      for (std::size_t i = 0; i < hunk.removed.size(); ++i)
        all.push_back({file, hunk.removed[i], hunk.id, first, true, hunk.old_first + int(i)});
    }
  }
  return all;
}

std::vector<std::string> ChangedLines::files() const {
  std::vector<std::string> all;
  all.reserve(files_.size());
  for (const auto& [file, hunks] : files_) all.push_back(file);
  return all;
}

std::optional<ChangedLines::Line> ChangedLines::replacement_of(const std::string& file, int old_number) const {
  constexpr std::size_t min_moved_line_length = 8;  // Braces and the like occur everywhere.
  constexpr double min_similarity = 0.3;
  const std::vector<Hunk>& hunks = hunks_of(file);
  const auto own_hunk = std::ranges::find_if(hunks, [&](const Hunk& hunk) {
    return old_number >= hunk.old_first && old_number < hunk.old_first + int(hunk.removed.size());
  });
  if (own_hunk == hunks.end()) return std::nullopt;
  const std::string& text = own_hunk->removed[std::size_t(old_number - own_hunk->old_first)];
  Line best{own_hunk->id, 0};
  double best_similarity = min_similarity;
  for (std::size_t i = 0; i < own_hunk->added.size(); ++i) {
    const double similarity = similarity_of_lines(text, own_hunk->added[i]);
    if (similarity <= best_similarity) continue;
    best_similarity = similarity;
    best.number = own_hunk->new_first + int(i);
  }
  if (best_similarity == 1 || text.size() < min_moved_line_length) return best;
  for (const Hunk& hunk : hunks) {
    const auto moved = std::ranges::find(hunk.added, text);
    if (moved != hunk.added.end()) return Line{hunk.id, hunk.new_first + int(moved - hunk.added.begin())};
  }
  return best;
}

}  // namespace harness
