#include "harness/profile/suspects.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <optional>
#include <regex>

#include "harness/profile/program_contents.h"
#include "harness/source/comments.h"
#include "harness/source/file_kinds.h"
#include "harness/source/functions.h"
#include "harness/source/outline.h"
#include "harness/source/words.h"
#include "harness/versions/benchmark_files.h"

namespace harness {
namespace {

enum class LineReach { never, unlikely, possibly, certainly };

// Suspects are ordered by these facts. Each one only decides if all earlier ones are equal. An edit that the benchmark
// is known to run or read comes first, then one that matches how it became slower (it waits longer, or allocates more),
// then one near the extra time. Among the rest, a line that looks expensive beats one that doesn't.
struct SuspectRank {
  LineReach reach = LineReach::never;
  bool matches_symptom = false;
  bool is_near_extra_time = false;
  bool looks_expensive = false;
  double line_share = 0;  // a fraction of the new version's samples
  bool is_added = false;

  auto operator<=>(const SuspectRank&) const = default;
};

struct RankedEdit {
  ChangedLines::Edit edit;
  SuspectRank rank = {};
};

// Comments, braces and the like cost no time.
bool may_cost_time(const ChangedLines::Edit& edit) {
  return std::ranges::any_of(edit.text, [](unsigned char c) { return std::isalnum(c) != 0; }) &&
         !is_comment_line(edit.file, edit.text) && !is_document(edit.file);
}

// Whether the file determines how programs are built, or with which dependencies.
bool configures_build(const std::filesystem::path& file) {
  static const std::regex name(
      R"((GNUm|[Mm])akefile.*|CMake.*|meson.*|configure.*|BUILD.*|Cargo\..*|go\.(mod|work)|package.*\.json|pom\.xml|)"
      R"(.*[.-]lock(\.yaml)?|requirements.*|tsconfig.*|(bench|config|pyproject)\.toml|.*\.(cmake|mk|gradle|kts|bzl))");
  return std::regex_match(file.filename().string(), name);
}

// Whether a line that isn't code is of a kind that's written for speed: a compiler's option, or a database's index.
bool tunes_speed(const ChangedLines::Edit& edit) {
  constexpr std::size_t max_length = 400;  // The library's regular expressions recurse over each character.
  static const std::regex option(
      R"((^|[^\w-])-(O[0-3gsz]?\b|f[a-z]|m(arch|tune|avx|sse)|gcflags|race|X[Xm])|NDEBUG|)"
      R"(BUILD_TYPE|buildtype|opt-level|\blto\b|codegen-units|debug-assertions|overflow-checks)");
  static const std::regex index(R"(\b(index|primary key|pragma)\b)", std::regex::icase);
  const std::string text = std::string(edit.text, 0, max_length);
  return edit.file.ends_with(".sql") ? std::regex_search(text, index)
                                     : configures_build(edit.file) && std::regex_search(text, option);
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
  return has_word_part(text, {"buffer", "buffered", "cache", "delete", "for", "index", "sort", "sorted", "while"});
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
    contents_.emplace(sampled_files_, clues.compiled_names, clues.project_files, profiles.lines_of);
    for (const auto& [function, shares] : function_shares_) {
      if (shares[1] == 0) continue;
      const auto& [file, name] = function;
      for (const SourceFunction& sampled : outline_of(true, file).functions()) {
        if (sampled.name != name) continue;
        for (const std::string& word : sampled.words)
          users_[word][file] = std::max(users_[word][file], extra_share(shares));
      }
    }
  }

  SuspectRank rank(const ChangedLines::Edit& edit) {
    SuspectRank rank = is_source_file(edit.file) ? rank_of_code(edit) : rank_of_other_file(edit);
    rank.is_added = !edit.is_removed;
    return rank;
  }

 private:
  using Shares = std::array<double, 2>;  // the fractions of all samples in the old and in the new version

  SuspectRank rank_of_other_file(const ChangedLines::Edit& edit) const {
    const bool is_read = clues_.files.contains(edit.file), is_tuning = tunes_speed(edit);
    const bool is_hidden = edit.file.starts_with('.') && !configures_build(edit.file);  // such as a CI job
    return {.reach = is_read || is_tuning          ? LineReach::certainly
                     : configures_build(edit.file) ? LineReach::possibly
                     : is_hidden                   ? LineReach::never
                                                   : LineReach::unlikely,
            .is_near_extra_time = is_tuning,
            .looks_expensive = is_tuning};
  }

  SuspectRank rank_of_code(const ChangedLines::Edit& edit) {
    constexpr double min_extra_share = 0.25;
    const auto [lacks, is_new] = lacks_.try_emplace(edit.file);
    if (is_new) lacks->second = contents_->lacks(edit.file);
    if (lacks->second) return {};
    const SourceFunction* const function =
        outline_of(!edit.is_removed, edit.file).function_at(edit.is_removed ? edit.old_number : edit.number);
    // A constant, or a function that was inlined, has no samples of its own. The code that uses it does.
    std::optional<double> users_share;
    for (const std::string& name : function != nullptr ? std::set{function->name} : names_defined_by(edit.text)) {
      for (const auto& [file, share] : users_[name]) {
        if (contents_->sees(file, edit.file)) users_share = std::max(users_share.value_or(0), share);
      }
    }
    const auto line = edit.is_removed ? line_shares_.end() : line_shares_.find({edit.file, edit.number});
    const bool is_sampled = line != line_shares_.end();
    const LineReach reach = is_sampled ? LineReach::certainly : reach_of(edit.file, function, users_share.has_value());
    if (is_import_line(edit.file, edit.text) && !is_sampled) return {std::min(reach, LineReach::unlikely)};
    const bool allocates = looks_like_allocation(edit.text), waits = looks_like_waiting(edit.text);
    const bool is_in_allocator = function != nullptr && function->name == name_in_source(clues_.allocating_function);
    const auto own = function != nullptr ? function_shares_.find({edit.file, function->name}) : function_shares_.end();
    const double share =
        std::max(users_share.value_or(0), own != function_shares_.end() ? extra_share(own->second) : 0);
    return {.reach = reach,
            .matches_symptom = clues_.waits_longer ? waits : clues_.allocates_more && (allocates || is_in_allocator),
            .is_near_extra_time = share >= min_extra_share,
            .looks_expensive = allocates || waits || looks_like_more_work(edit.text),
            .line_share = is_sampled ? line->second : 0};
  }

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
    if (!is_loaded && is_named_like_test(file) && !clues_.compiled_names.contains(file.substr(file.rfind('/') + 1)))
      return LineReach::unlikely;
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

  const ComparedProfiles& profiles_;
  const SuspectClues& clues_;
  std::map<std::pair<bool, std::string>, NamedFunctions> outlines_;
  std::map<std::pair<std::string, std::string>, Shares> function_shares_;  // by file and name, with callees
  std::map<std::pair<std::string, int>, double> line_shares_;              // in the new version, with callees
  // For each word in a sampled function, and for each file, this has the largest share of the extra time that such a
  // function has.
  std::map<std::string, std::map<std::string, double>> users_;
  std::optional<ProgramContents> contents_;
  std::map<std::string, bool> lacks_;  // by file
  std::set<std::string> running_files_, sampled_files_;
};

// A removed line is only worth naming if no suspect took its place.
void drop_replaced_lines(const ChangedLines& changes, std::vector<RankedEdit>& candidates) {
  std::set<std::pair<std::string, int>> added;
  std::map<std::size_t, int> growth;  // by hunk
  for (const auto& [edit, rank] : candidates) {
    if (!edit.is_removed) added.emplace(edit.file, edit.number);
    growth[edit.hunk] += edit.is_removed ? -1 : 1;
  }
  std::erase_if(candidates, [&](const RankedEdit& candidate) {
    const ChangedLines::Edit& edit = candidate.edit;
    if (!edit.is_removed) return false;
    if (growth[edit.hunk] >= 0) return true;
    const auto replacement = changes.replacement_of(edit.file, edit.old_number);
    return replacement && added.contains({edit.file, replacement->number});
  });
}

}  // namespace

std::vector<Suspect> find_suspects(const ChangedLines& changes, const ComparedProfiles& profiles,
                                   const SuspectClues& clues) {
  constexpr std::size_t max_suspects = 3;
  SuspectRanking ranking(profiles, clues);
  std::vector<RankedEdit> candidates;
  LineReach best_code = LineReach::unlikely;
  for (const ChangedLines::Edit& edit : changes.edits()) {
    const bool is_code = is_source_file(edit.file);
    if (!may_cost_time(edit) || (is_code && profiles.lines_of(true, edit.file).empty())) continue;
    const SuspectRank rank = ranking.rank(edit);
    if (rank.reach != LineReach::never) candidates.push_back({edit, rank});
    if (is_code) best_code = std::max(best_code, rank.reach);
  }
  // Code that is known to run hides code that only might. It says nothing about other files.
  std::erase_if(candidates,
                [&](const RankedEdit& one) { return one.rank.reach < best_code && is_source_file(one.edit.file); });
  drop_replaced_lines(changes, candidates);
  std::ranges::stable_sort(candidates, std::greater(), &RankedEdit::rank);
  // The reader of a suspect sees the rest of its hunk anyway, so other hunks get their turn first.
  std::set<std::size_t> hunks;
  std::vector<const RankedEdit*> first, later;
  for (const RankedEdit& one : candidates) {
    const bool is_new_hunk = hunks.insert(one.edit.hunk).second;
    (is_new_hunk && one.rank.reach > LineReach::unlikely ? first : later).push_back(&one);
  }
  first.insert(first.end(), later.begin(), later.end());
  std::vector<Suspect> suspects;
  for (const RankedEdit* one : first) {
    const ChangedLines::Edit& edit = one->edit;
    const int line = std::max(1, std::min(edit.number, int(profiles.lines_of(true, edit.file).size())));
    const auto is_listed = [&](const Suspect& other) {
      return other.file == edit.file && other.line == line && other.is_removed == edit.is_removed;
    };
    if (suspects.size() == max_suspects) break;
    if (std::ranges::none_of(suspects, is_listed)) suspects.push_back({edit.file, line, edit.text, edit.is_removed});
  }
  return suspects;
}

}  // namespace harness
