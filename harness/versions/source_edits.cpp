#include "harness/versions/source_edits.h"

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <fstream>
#include <functional>
#include <regex>
#include <span>
#include <sstream>

#include "harness/git/checked_git.h"
#include "harness/git/diff.h"
#include "harness/source/outline.h"
#include "harness/source/words.h"
#include "harness/support/lower_case.h"
#include "harness/support/temporary.h"
#include "harness/versions/benchmark_files.h"

namespace harness {
namespace {

constexpr std::size_t max_searched_length = 400;  // std::regex recurses for every character.

std::string joined_lines(const OutlinedLines& lines, std::size_t begin = 0, std::size_t end = std::string::npos) {
  std::string text;
  for (std::size_t i = begin; i < std::min(end, lines.size()); ++i) text += lines[i] + '\n';
  return text;
}

// Returns the first group of the pattern, or "" if the line doesn't match.
std::string captured_name(const std::string& line, const std::regex& pattern) {
  const std::string start = line.substr(0, max_searched_length);
  std::smatch found;
  return std::regex_search(start, found, pattern) ? found[1].str() : "";
}

bool runs_at_startup(const std::string& text) {
  return text.find("func init(") != std::string::npos || text.find("func TestMain(") != std::string::npos;
}

// Removes the blocks that `is_chosen` accepts, and returns their text.
std::string erase_blocks(OutlinedLines& lines, const std::function<bool(const SourceBlock&)>& is_chosen) {
  std::string erased;
  for (std::size_t at = 0; at < lines.size();) {
    const SourceBlock block = block_at(lines, at);
    if (!is_chosen(block)) {
      at = block.head + 1;
      continue;
    }
    erased += joined_lines(lines, block.begin, block.end);
    lines.erase(lines.begin() + std::ptrdiff_t(block.begin), lines.begin() + std::ptrdiff_t(block.end));
  }
  return erased;
}

// Removes the unit tests whose edits can't affect a benchmark, and returns their text. In Go, Rust and Java, that's all
// of them. Elsewhere, a test may be a benchmark by way of a fixture, so it only goes if the change deletes it. Added
// tests stay, because they explain the helpers that come with them.
std::string erase_unit_tests(OutlinedLines& lines, bool is_old_version, const std::string& other_text) {
  static const std::regex never_timed(R"((\*testing\.[TF]\)|#\[test\]|@Test\b))");
  static const std::regex signature(R"(^\s*(.*(?:def|func|fn|mod) \w+|[^{]*))");
  return erase_blocks(lines, [&](const SourceBlock& block) {
    if (std::ranges::none_of(std::span(lines).subspan(block.begin, block.head - block.begin + 1), begins_test))
      return false;
    const std::string text = joined_lines(lines, block.begin, block.end);
    if (runs_at_startup(text) || lower_case(text).find("bench") != std::string::npos) return false;
    if (!contains_word(other_text, captured_name(lines[block.head], signature))) return is_old_version;
    return !captured_name(joined_lines(lines, block.begin, block.head + 1), never_timed).empty();
  });
}

// Removes the plain functions that only `tests` called, if the new version has dropped them, too.
void erase_helpers_of(const std::string& tests, OutlinedLines& lines, const std::string& new_text) {
  static const std::regex function(R"(^(?:func|def|fn|function) (\w+))");
  erase_blocks(lines, [&](const SourceBlock& block) {
    const std::string name = captured_name(lines[block.begin], function);
    return !name.empty() && contains_word(tests, name) && !contains_word(new_text, name) &&
           !runs_at_startup(lines[block.begin]) &&
           !contains_word(joined_lines(lines, 0, block.begin) + joined_lines(lines, block.end), name);
  });
}

// A path is one word, so that a longer path isn't mistaken for an addition.
OutlinedLines words_of_import(std::string statement) {
  std::ranges::replace_if(
      statement, [](char c) { return std::string_view("(){},;").find(c) != std::string_view::npos; }, ' ');
  OutlinedLines words;
  std::istringstream stream(statement);
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

// Whether `longer` only adds names to `shorter`. "SMALL as DATA" doesn't add to "DATA": it replaces it.
bool extends_import(const OutlinedLines& longer, const OutlinedLines& shorter) {
  auto next = shorter.begin();
  bool follows_added_as = false;
  for (const std::string& word : longer) {
    const bool is_known = next != shorter.end() && word == *next;
    if (is_known && follows_added_as) return false;
    if (is_known) ++next;
    follows_added_as = !is_known && word == "as";
  }
  return next == shorter.end();
}

bool has_all_imports(const OutlinedLines& all, const OutlinedLines& wanted) {
  return std::ranges::all_of(wanted, [&](const std::string& statement) {
    const OutlinedLines words = words_of_import(statement);
    return std::ranges::any_of(all,
                               [&](const std::string& other) { return extends_import(words_of_import(other), words); });
  });
}

// Go imports a package by the name _ only for its side effects.
std::ptrdiff_t count_blank_imports(const OutlinedLines& imports) {
  return std::ranges::count(words_of_import(joined_lines(imports)), "_");
}

// Whether the line defines a number, such as the size of an input, that only benchmarks use.
bool is_constant_of_benchmarks(const OutlinedLines& lines, std::size_t at) {
  static const std::regex definition(R"(^[^(=]*?(\w+)(\s*:[^=]+)?\s*=\s*[\[{(]?\d)");
  const std::string name = at < lines.size() ? captured_name(lines[at], definition) : "";
  if (name.empty()) return false;
  std::size_t uses = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (i == at || !contains_word(lines[i], name)) continue;
    if (enclosing_benchmark(lines, i).empty()) return false;
    ++uses;
  }
  return uses > 0;
}

struct Hunk {
  std::size_t first = 0;  // the first removed line, from 0, or else the line after which lines are added
  OutlinedLines removed = {}, added = {};
};

std::vector<Hunk> hunks_between(const OutlinedLines& before, const OutlinedLines& after) {
  if (before == after) return {};
  const TemporaryFolder folder;
  std::ofstream(folder.path + "/old") << joined_lines(before);
  std::ofstream(folder.path + "/new") << joined_lines(after);
  const ShellResult diff =
      git("diff --no-index --text --no-ext-diff --no-textconv --no-color --inter-hunk-context=0 -U0 old new",
          folder.path, {}, 60, Command::Keep::whole);
  std::vector<Hunk> hunks;
  for (const FileDiff& file : parse_diff(diff.output)) {
    for (const DiffHunk& hunk : file.hunks)
      hunks.push_back({std::size_t(std::max(hunk.old_first, 1) - 1), hunk.lines_with('-'), hunk.lines_with('+')});
  }
  // If git failed, everything counts as edited.
  if (hunks.empty()) hunks.push_back({0, before, after});
  return hunks;
}

// Returns the first line of the existing benchmark into which a hunk inserts its lines, or "".
std::string benchmark_around_insertion(OutlinedLines lines, const Hunk& hunk) {
  lines.resize(std::min(hunk.first + 1, lines.size()));
  lines.push_back(hunk.added[0].substr(0, hunk.added[0].find_first_not_of(" \t")) + "statement");
  return enclosing_benchmark(lines, lines.size() - 1);
}

bool only_adds_benchmarks_or_tests(const Hunk& hunk, const OutlinedLines& lines) {
  static const std::regex assignment(R"(^(\w+)\s*[-+*/]?=)");
  const auto affects_others = [&](const std::string& line) {
    const std::string name = captured_name(line, assignment);
    return runs_at_startup(line) || (!name.empty() && contains_word(joined_lines(lines), name));
  };
  if (!hunk.removed.empty() || std::ranges::any_of(hunk.added, affects_others)) return false;
  // A benchmark that is added within another one, as in a group of criterion, is new all the same.
  if (!benchmark_around_insertion(lines, hunk).empty()) return std::ranges::any_of(hunk.added, declares_benchmark);
  return std::ranges::any_of(hunk.added, begins_benchmark) || std::ranges::any_of(hunk.added, begins_test);
}

bool only_removes_benchmarks(SourceOutline before, const SourceOutline& after) {
  const std::string removed = erase_blocks(before.code, [&](const SourceBlock& block) {
    const auto heading = std::span(before.code).subspan(block.begin, block.head - block.begin + 1);
    return std::ranges::any_of(heading, begins_benchmark) &&
           std::ranges::count(after.code, before.code[block.head]) == 0;
  });
  return !removed.empty() && before.code == after.code && has_all_imports(before.imports, after.imports) &&
         count_blank_imports(before.imports) == count_blank_imports(after.imports);
}

}  // namespace

BenchmarkEdit classify_source_edit(const std::string& path, const std::string& old_text, const std::string& new_text) {
  BenchmarkEdit edit{.path = path, .text = old_text};
  SourceOutline before = outline_of(path, old_text), after = outline_of(path, new_text);
  const std::string old_code = joined_lines(before.code), new_code = joined_lines(after.code);
  const std::string old_tests = erase_unit_tests(before.code, true, new_code),
                    new_tests = erase_unit_tests(after.code, false, old_code);
  erase_helpers_of(old_tests, before.code, new_code);
  const bool is_product_file = !is_named_like_benchmark(path) && !is_named_like_test(path);
  // No product is built from Go's test files, but their startup code can change how the product behaves.
  const bool is_only_for_tests = path.ends_with("_test.go") && !runs_at_startup(old_text);
  const auto record = [&](const std::string& function, bool may_be_under_test) {
    edit.alters_benchmarks = true;
    edit.functions.push_back(function);
    edit.may_alter_code_under_test |= is_product_file || may_be_under_test;
  };

  for (const Hunk& hunk : hunks_between(before.code, after.code)) {
    if (only_adds_benchmarks_or_tests(hunk, before.code)) continue;
    const bool adds_startup_code = std::ranges::any_of(hunk.added, runs_at_startup);
    for (std::size_t i = 0; i < std::max<std::size_t>(hunk.removed.size(), 1); ++i) {
      const std::size_t at = hunk.first + i;
      const bool is_insertion = hunk.removed.empty();
      const std::string function =
          is_insertion ? benchmark_around_insertion(before.code, hunk) : enclosing_benchmark(before.code, at);
      const bool is_benchmark_code =
          !function.empty() || is_only_for_tests || (!is_insertion && is_constant_of_benchmarks(before.code, at));
      record(function, adds_startup_code || !is_benchmark_code);
    }
  }

  const bool drops_imports_of_tests = old_tests != new_tests && has_all_imports(before.imports, after.imports) &&
                                      count_blank_imports(before.imports) == count_blank_imports(after.imports);
  if (!has_all_imports(after.imports, before.imports) && !drops_imports_of_tests) record("", !is_only_for_tests);
  edit.only_removes_benchmarks = !is_product_file && only_removes_benchmarks(before, after);
  if (edit.only_removes_benchmarks) edit.may_alter_code_under_test = false;
  return edit;
}

}  // namespace harness
