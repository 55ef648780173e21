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
#include "harness/source/type_members.h"
#include "harness/source/words.h"
#include "harness/support/accepted_folder.h"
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
  bool loses_something = false;  // a compiler's option, or a type's alignment
  double line_share = 0;         // a fraction of the new version's samples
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
         !is_comment_line(edit.file, edit.text) && !is_document(edit.file) &&
         !("/" + edit.file).contains("/" + std::string(accepted_folder) + "/");
}

// Whether the file determines how programs are built, or with which dependencies.
bool configures_build(const std::filesystem::path& file) {
  static const std::regex name(
      R"((GNUm|[Mm])akefile.*|CMake.*|meson.*|configure.*|BUILD.*|Cargo\..*|go\.(mod|work)|package.*\.json|pom\.xml|)"
      R"(.*[.-]lock(\.yaml)?|requirements.*|tsconfig.*|(bench|config|pyproject)\.toml|.*\.(cmake|mk|gradle|kts|bzl))");
  return std::regex_match(file.filename().string(), name);
}

constexpr std::size_t max_searched_length = 400;  // The library's regular expressions recurse over each character.

// Returns the options on a line that passes some to a compiler or a linker. Warnings don't change the code.
std::set<std::string> compiler_options_in(const std::string& line) {
  static const std::regex passes_options(
      R"(flags|opt(ion)?s|definitions|args|cc\b|\+\+|cxx|clang|rustc|go |java |^\W*-)", std::regex::icase);
  static const std::regex option(R"((?:^|[\s"'(=;:])(-(?!W[a-z-]+(?![,a-z-]))[A-Za-z][^\s"');>]*))");
  const std::string text = line.substr(0, max_searched_length);
  std::set<std::string> options;
  if (!std::regex_search(text, passes_options)) return options;
  for (std::sregex_iterator match(text.begin(), text.end(), option), end; match != end; ++match)
    options.insert(match->str(1));
  return options;
}

// The text of a changed line in both versions. It's "" in a version that lacks the line.
struct EditedText {
  std::string before, after;

  bool matches(const std::regex& pattern) const {
    return std::regex_search(before.substr(0, max_searched_length), pattern) ||
           std::regex_search(after.substr(0, max_searched_length), pattern);
  }
};

// Whether an edit outside of the code is of a kind that decides speed: it changes how the code is compiled, or a
// database's index.
bool tunes_speed(const std::string& file, const EditedText& text) {
  static const std::regex setting(
      R"(NDEBUG|BUILD_TYPE|buildtype|opt-level|\blto\b|codegen-units|debug-assertions|overflow-checks)");
  static const std::regex index(R"(\b(index|primary key|pragma)\b)", std::regex::icase);
  if (file.ends_with(".sql")) return text.matches(index);
  return configures_build(file) &&
         (text.matches(setting) || compiler_options_in(text.before) != compiler_options_in(text.after));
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

  SuspectRank rank(const ChangedLines::Edit& edit, const EditedText& text) {
    SuspectRank rank = is_source_file(edit.file) ? rank_of_code(edit, text) : rank_of_other_file(edit, text);
    rank.is_added = !edit.is_removed;
    return rank;
  }

 private:
  using Shares = std::array<double, 2>;  // the fractions of all samples in the old and in the new version

  SuspectRank rank_of_other_file(const ChangedLines::Edit& edit, const EditedText& text) const {
    const bool is_read = clues_.files.contains(edit.file), is_tuning = tunes_speed(edit.file, text);
    const bool loses_option = !std::ranges::includes(compiler_options_in(text.after), compiler_options_in(text.before));
    const bool is_hidden = edit.file.starts_with('.') && !configures_build(edit.file);  // such as a CI job
    return {.reach = is_read || is_tuning          ? LineReach::certainly
                     : configures_build(edit.file) ? LineReach::possibly
                     : is_hidden                   ? LineReach::never
                                                   : LineReach::unlikely,
            .is_near_extra_time = is_tuning,
            .looks_expensive = is_tuning,
            .loses_something = is_tuning && loses_option};
  }

  SuspectRank rank_of_code(const ChangedLines::Edit& edit, const EditedText& text) {
    constexpr double min_extra_share = 0.25;
    const auto [lacks, is_new] = lacks_.try_emplace(edit.file);
    if (is_new) lacks->second = contents_->lacks(edit.file);
    if (lacks->second) return {};
    const int number = edit.is_removed ? edit.old_number : edit.number;
    const SourceFunction* const function = outline_of(!edit.is_removed, edit.file).function_at(number);
    // The layout of a type matters to all code that uses one of its members.
    const std::set<std::string> members =
        function == nullptr && is_compiled_source(edit.file)
            ? members_laid_out_by(profiles_.lines_of(!edit.is_removed, edit.file), number)
            : std::set<std::string>();
    std::set<std::string> names = function != nullptr ? std::set{function->name} : names_defined_by(edit.text);
    names.insert_range(members);
    // A constant, or a function that was inlined, has no samples of its own. The code that uses it does.
    std::optional<double> users_share;
    for (const std::string& name : names) {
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
            .looks_expensive =
                allocates || waits || looks_like_more_work(text.before + " " + text.after) || !members.empty(),
            .loses_something = text.before.contains("align") && !text.after.contains("align"),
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
  const std::vector<ChangedLines::Edit> edits = changes.edits();
  std::map<std::pair<std::string, int>, std::string> replaced;  // the old text of each new line
  for (const ChangedLines::Edit& edit : edits) {
    const auto replacement = edit.is_removed ? changes.replacement_of(edit.file, edit.old_number) : std::nullopt;
    if (replacement) replaced[{edit.file, replacement->number}] += edit.text + " ";
  }
  for (const ChangedLines::Edit& edit : edits) {
    const bool is_code = is_source_file(edit.file);
    if (!may_cost_time(edit) || (is_code && profiles.lines_of(true, edit.file).empty())) continue;
    const SuspectRank rank = ranking.rank(
        edit, edit.is_removed ? EditedText{edit.text, ""} : EditedText{replaced[{edit.file, edit.number}], edit.text});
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
