#include "harness/versions/likely_renames.h"

#include <algorithm>
#include <map>
#include <set>

namespace harness {
namespace {

// Two names are considered the same if they share this fraction of their bigrams. "BM_fold_chained" and
// "BM_fold_codeword" share 0.55, whereas names with only a common prefix, such as BM_fold_chained and BM_hash, share
// 0.3.
constexpr double min_name_similarity = 0.45;

// Maps each family to its arguments: BM_Parse/8/real_time belongs to the family BM_Parse.
using Families = std::map<std::string, std::set<std::string>>;

Families families_of(std::span<const std::string> names) {
  Families families;
  for (const std::string& name : names) {
    const std::size_t end = std::min(name.find('/'), name.size());
    families[name.substr(0, end)].insert(name.substr(end));
  }
  return families;
}

// Returns Dice's coefficient of the bigrams of two names.
double similarity(const std::string& a, const std::string& b) {
  if (a.size() < 2 || b.size() < 2) return a == b ? 1 : 0;
  std::multiset<std::string> bigrams;
  for (std::size_t i = 0; i + 1 < a.size(); ++i) bigrams.insert(a.substr(i, 2));
  std::size_t common = 0;
  for (std::size_t i = 0; i + 1 < b.size(); ++i) {
    const auto found = bigrams.find(b.substr(i, 2));
    if (found == bigrams.end()) continue;
    bigrams.erase(found);
    ++common;
  }
  return 2.0 * double(common) / double(a.size() + b.size() - 2);
}

std::string pattern_of(const std::string& family, const std::set<std::string>& arguments) {
  return arguments.size() == 1 ? family + *arguments.begin() : family + "/*";
}

}  // namespace

std::vector<Rename> likely_renames(std::span<const std::string> removed, std::span<const std::string> added) {
  struct RenameCandidate {
    double similarity;
    std::string from, to;
  };
  Families before = families_of(removed), after = families_of(added);
  std::vector<RenameCandidate> candidates;
  for (const auto& [from, arguments] : before) {
    if (arguments.size() > 1 && arguments.contains("")) continue;  // No pattern covers both X and X/8.
    for (const auto& [to, new_arguments] : after) {
      if (arguments == new_arguments && from != to) candidates.push_back({similarity(from, to), from, to});
    }
  }
  std::stable_sort(candidates.begin(), candidates.end(),
                   [](const RenameCandidate& a, const RenameCandidate& b) { return a.similarity > b.similarity; });
  std::vector<Rename> renames;
  for (const RenameCandidate& c : candidates) {
    if (c.similarity < min_name_similarity || !before.contains(c.from) || !after.contains(c.to)) continue;
    renames.push_back({pattern_of(c.from, before[c.from]), pattern_of(c.to, after[c.to])});
    before.erase(c.from);
    after.erase(c.to);
  }
  return renames;
}

}  // namespace harness
