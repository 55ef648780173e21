#include "harness/profile/suspects.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <optional>

#include "harness/git/file_kinds.h"
#include "harness/profile/named_functions.h"

namespace harness {
namespace {

enum class LineReach { never, not_code, possibly, certainly };

struct RankedEdit {
  ChangedLines::Edit edit;
  LineReach reach = LineReach::never;
  double score = 0;
};

bool is_source_file(const std::string& path) {
  return std::ranges::any_of(all_languages(), [&](const Language& each) { return each.is_source_or_header(path); });
}

// Comments, braces and the like cost no time.
bool may_cost_time(const ChangedLines::Edit& edit) {
  const std::string& text = edit.text;
  const bool is_directive = text.size() > 1 && text[1] != ' ' && !edit.file.ends_with(".py");
  const auto starts = [&](std::string_view prefix) { return text.starts_with(prefix); };
  constexpr std::string_view comments[] = {"//", "/*", "* ", "*/", "\"\"\"", "'''"};
  return std::ranges::any_of(text, [](unsigned char c) { return std::isalnum(c) != 0; }) &&
         std::ranges::none_of(comments, starts) && (text[0] != '#' || is_directive);
}

// Splits "mu.RLock(readFileSync)" into lower-case parts such as "lock" and "sync", and looks for one of `wanted`.
bool has_word_part(const std::string& text, const std::set<std::string>& wanted) {
  std::string part;
  for (const char c : text + ' ') {
    const auto letter = static_cast<unsigned char>(c);
    if (std::islower(letter) == 0) {
      if (wanted.contains(part)) return true;
      part.clear();
    }
    if (std::isalpha(letter) != 0) part += char(std::tolower(letter));
  }
  return false;
}

bool looks_like_allocation(const std::string& text) {
  return has_word_part(text, {"alloc", "append", "box", "calloc", "clone", "collect", "concat", "copy", "deepcopy",
                              "format", "make", "malloc", "new", "owned", "pool", "push", "reserve", "sprintf"});
}

bool looks_like_waiting(const std::string& text) {
  return text.find("<-") != std::string::npos ||
         has_word_part(text, {"acquire", "await", "delay", "flush", "fsync", "lock", "mutex", "nanosleep", "poll",
                              "recv", "sleep", "sync", "synchronized", "timeout", "usleep", "wait"});
}

bool looks_like_more_work(const std::string& text) {
  return has_word_part(text, {"delete", "for", "import", "require", "sort", "sorted", "while"});
}

// Returns the names that a line at the top level may define: its words up to the "=", if it has one.
std::set<std::string> names_defined_by(const std::string& text) {
  static const std::set<std::string> keywords = {"auto",   "const",  "constexpr", "double",  "export",   "import",
                                                 "inline", "int",    "let",       "private", "public",   "static",
                                                 "std",    "string", "struct",    "type",    "unsigned", "var"};
  std::set<std::string> names = words_in(text.substr(0, text.find('=')));
  std::erase_if(names, [](const std::string& word) { return keywords.contains(word); });
  return names;
}

class SuspectRanking {
 public:
  SuspectRanking(const ComparedProfiles& profiles, const SuspectClues& clues) : profiles_(profiles), clues_(clues) {
    add_samples(false);
    add_samples(true);
    for (const auto& [file, name] : clues.functions) running_files_.insert(file);
    for (const auto& [function, shares] : function_shares_) {
      if (shares[1] == 0) continue;
      const auto& [file, name] = function;
      for (const SourceFunction& sampled : outline_of(true, file).functions()) {
        if (sampled.name != name) continue;
        for (const std::string& word : sampled.words) used_[word] = std::max(used_[word], extra_share(shares));
      }
    }
  }

  RankedEdit rank(const ChangedLines::Edit& edit) {
    RankedEdit ranked{edit};
    if (!is_source_file(edit.file)) {
      ranked.reach = clues_.files.contains(edit.file) ? LineReach::certainly : LineReach::not_code;
      return ranked;
    }
    const SourceFunction* const function =
        outline_of(!edit.is_removed, edit.file).function_at(edit.is_removed ? edit.old_number : edit.number);
    // A constant, or a function that was inlined, has no samples of its own. The code that uses it does.
    std::optional<double> users_share;
    for (const std::string& name : function != nullptr ? std::set{function->name} : names_defined_by(edit.text)) {
      if (const auto use = used_.find(name); use != used_.end())
        users_share = std::max(users_share.value_or(0), use->second);
    }
    ranked.reach = reach_of(edit.file, function, users_share.has_value());
    ranked.score = 2 * users_share.value_or(0) + score_of_text(edit.text) - (edit.is_removed ? 0.5 : 0);
    if (function != nullptr) ranked.score += function->name == name_in_source(clues_.allocating_function) ? 2 : 0.5;
    if (const auto line = line_shares_.find({edit.file, edit.number}); line != line_shares_.end() && !edit.is_removed) {
      ranked.reach = LineReach::certainly;
      ranked.score += 0.5 + 3 * line->second;
    }
    return ranked;
  }

 private:
  using Shares = std::array<double, 2>;  // the fractions of all samples in the old and in the new version

  const NamedFunctions& outline_of(bool is_head, const std::string& file) {
    const auto known = outlines_.find({is_head, file});
    if (known != outlines_.end()) return known->second;
    return outlines_.try_emplace({is_head, file}, file, profiles_.lines_of(is_head, file)).first->second;
  }

  void add_samples(bool is_head) {
    const StackProfile& profile = is_head ? profiles_.head : profiles_.base;
    const double total = total_weight(profile);
    std::map<std::string, std::string> names;
    for (const StackSample& sample : profile.samples) {
      std::set<std::pair<std::string, std::string>> functions;  // A recursive call counts once.
      std::set<std::pair<std::string, int>> lines;
      for (const SourceFrame& frame : sample.frames) {
        const auto [name, is_new] = names.try_emplace(frame.function);
        if (is_new) name->second = name_in_source(frame.function);
        functions.emplace(frame.file, name->second);
        if (!is_head) continue;
        sampled_files_.insert(frame.file);
        if (frame.line > 0) lines.emplace(frame.file, frame.line);
      }
      for (const auto& function : functions) function_shares_[function][is_head] += sample.weight / total;
      for (const auto& line : lines) line_shares_[line] += sample.weight / total;
    }
  }

  double extra_share(const Shares& shares) const {
    return std::clamp((profiles_.ratio * shares[1] - shares[0]) / std::max(profiles_.ratio - 1, 0.01), 0.0, 1.0);
  }

  LineReach reach_of(const std::string& file, const SourceFunction* function, bool is_used) const {
    const bool is_loaded =
        running_files_.contains(file) || sampled_files_.contains(file) || clues_.files.contains(file);
    // The top level of an interpreted file runs when it's loaded.
    if (function == nullptr)
      return is_used || (is_loaded && !is_compiled_source(file)) ? LineReach::certainly : LineReach::possibly;
    const auto sampled = function_shares_.find({file, function->name});
    if ((sampled != function_shares_.end() && sampled->second[1] > 0) ||
        clues_.functions.contains({file, function->name}) || clues_.functions.contains({"", function->name}))
      return LineReach::certainly;
    if (clues_.has_all_functions && running_files_.contains(file)) return LineReach::never;
    return is_used ? LineReach::certainly : LineReach::possibly;
  }

  // Without a measured reason, the look of a line only breaks ties.
  double score_of_text(const std::string& text) const {
    constexpr double hint = 0.25;
    return (looks_like_allocation(text) ? (clues_.allocates_more ? 2 : hint) : 0) +
           (looks_like_waiting(text) ? (clues_.waits_longer ? 6 : hint) : 0) + (looks_like_more_work(text) ? hint : 0);
  }

  const ComparedProfiles& profiles_;
  const SuspectClues& clues_;
  std::map<std::pair<bool, std::string>, NamedFunctions> outlines_;
  std::map<std::pair<std::string, std::string>, Shares> function_shares_;  // by file and name, with callees
  std::map<std::pair<std::string, int>, double> line_shares_;              // in the new version, with callees
  // For each word in a sampled function, this has the largest share of the extra time that such a function has.
  std::map<std::string, double> used_;
  std::set<std::string> running_files_, sampled_files_;
};

}  // namespace

std::vector<Suspect> find_suspects(const ChangedLines& changes, const ComparedProfiles& profiles,
                                   const SuspectClues& clues) {
  constexpr std::size_t max_suspects = 3;
  constexpr double neighbour_penalty = 0.3;  // The reader of one suspect sees the rest of its hunk anyway.
  SuspectRanking ranking(profiles, clues);
  std::vector<RankedEdit> candidates;
  LineReach best_reach = LineReach::not_code;
  for (const ChangedLines::Edit& edit : changes.edits()) {
    if (is_document(edit.file) || !may_cost_time(edit) || profiles.lines_of(true, edit.file).empty()) continue;
    best_reach = std::max(best_reach, candidates.emplace_back(ranking.rank(edit)).reach);
  }
  std::erase_if(candidates, [&](const RankedEdit& candidate) { return candidate.reach != best_reach; });
  // A removed line is only worth naming if nothing took its place.
  std::set<std::size_t> hunks_with_new_code;
  for (const RankedEdit& candidate : candidates) {
    if (!candidate.edit.is_removed) hunks_with_new_code.insert(candidate.edit.hunk);
  }
  std::erase_if(candidates, [&](const RankedEdit& one) {
    return one.edit.is_removed && hunks_with_new_code.contains(one.edit.hunk);
  });
  std::vector<Suspect> suspects;
  while (suspects.size() < max_suspects && !candidates.empty()) {
    const ChangedLines::Edit best = std::ranges::max_element(candidates, {}, &RankedEdit::score)->edit;
    const int last_line = int(profiles.lines_of(true, best.file).size());
    suspects.push_back({best.file, std::clamp(best.number, 1, last_line), best.text, best.is_removed});
    std::erase_if(candidates, [&](const RankedEdit& other) {
      return other.edit.hunk == best.hunk && other.edit.number == best.number;
    });
    for (RankedEdit& other : candidates) other.score -= other.edit.hunk == best.hunk ? neighbour_penalty : 0;
  }
  return suspects;
}

}  // namespace harness
