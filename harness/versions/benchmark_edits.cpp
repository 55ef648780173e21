#include "harness/versions/benchmark_edits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <filesystem>
#include <regex>
#include <sstream>

#include "harness/git/git.h"
#include "harness/support/whole_file.h"
#include "harness/versions/benchmark_files.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using Lines = std::vector<std::string>;

// std::regex recurses for every character, so the lines are kept short.
Lines lines_of(const std::string& text) {
  constexpr std::size_t max_length = 400;
  Lines lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line.substr(0, max_length));
  return lines;
}

bool contains_word(const std::string& text, const std::string& word) {
  const auto is_letter = [&](std::size_t at) {
    return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
  };
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    if (!is_letter(at - 1) && !is_letter(at + word.size())) return true;
  }
  return false;
}

bool begins_benchmark(const std::string& line) {
  static const std::regex pattern(
      R"(benchmark::State|^\s*BENCH(MARK\w*)?\s*[({]|\*testing\.B\b|@Benchmark\b|def test.*\bbenchmark\b|)"
      R"(def (time|timeraw|track|mem|peakmem)_|\b(bench|add)\(\s*['"`]|&mut (Criterion|Bencher)|Bencher\)|)"
      R"(\.bench_(function|with_input)\(|#\[(divan::)?bench)");
  return std::regex_search(line, pattern);
}

bool begins_test(const std::string& line) {
  static const std::regex pattern(
      R"(^\s*(TEST\w*\(|func (Test|Example|Fuzz)|(async )?def test|@Test\b|#\[test\]|(it|test)\(\s*['"`]))");
  return std::regex_search(line, pattern);
}

bool runs_at_startup(const std::string& text) {
  return text.find("func init(") != std::string::npos || text.find("func TestMain(") != std::string::npos;
}

// Comments don't run, and imports and lists of benchmarks change whenever a benchmark is added.
bool is_incidental(const std::string& line) {
  static const std::regex pattern(
      R"(^\s*($|//|/\*|\* |\*/|#( |$)|#include|import\b|from \S+ import|use \w|criterion_group!|"[\w./-]+"$|\)$))");
  return std::regex_search(line, pattern);
}

// Returns the first line of the benchmark that contains this line, or "". Indentation shows what contains what.
std::string enclosing_benchmark(const Lines& lines, std::size_t at) {
  const auto is_annotation = [&](std::size_t i) {
    const std::size_t first = lines[i].find_first_not_of(" \t");
    return first != std::string::npos && (lines[i][first] == '@' || lines[i].compare(first, 2, "#[") == 0) &&
           !lines[i].ends_with('{') && !lines[i].ends_with('}') && !lines[i].ends_with(';');
  };
  while (at + 1 < lines.size() && is_annotation(at)) ++at;
  std::string outermost;
  std::size_t depth = std::string::npos;
  for (std::size_t i = std::min(at + 1, lines.size()); i-- > 0;) {
    const std::size_t indent = lines[i].find_first_not_of(" \t");
    if (indent >= depth || (i != at && lines[i][indent] == '{')) continue;
    depth = indent;
    std::string head = lines[i];
    for (std::size_t above = i; above > 0 && is_annotation(above - 1); --above) head += "\n" + lines[above - 1];
    if (begins_benchmark(head)) outermost = head;
  }
  return outermost;
}

// Whether the line defines a number, such as the size of an input, that only benchmarks use.
bool is_constant_of_benchmarks(const Lines& lines, std::size_t at) {
  static const std::regex definition(R"(^[^(=]*?(\w+)(\s*:[^=]+)?\s*=\s*[\[{(]?\d)");
  std::smatch found;
  if (at >= lines.size() || !std::regex_search(lines[at], found, definition)) return false;
  std::size_t uses = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (i == at || !contains_word(lines[i], found[1])) continue;
    if (enclosing_benchmark(lines, i).empty()) return false;
    ++uses;
  }
  return uses > 0;
}

struct Hunk {
  std::size_t first = 0;  // the first removed line, from 0, or else the line after which lines are added
  Lines removed = {}, added = {};
};

std::vector<Hunk> hunks_between(const std::string& old_file, const std::string& new_file) {
  const ShellResult diff = git("diff --no-index --no-ext-diff --no-textconv --no-color --inter-hunk-context=0 -U0 -- " +
                                   harness::quoted(old_file) + " " + harness::quoted(new_file),
                               "/", {}, 60, Command::Keep::whole);
  std::vector<Hunk> hunks;
  for (const std::string& line : lines_of(diff.output)) {
    if (std::size_t first = 0; std::sscanf(line.c_str(), "@@ -%zu", &first) == 1) {
      hunks.push_back({std::max<std::size_t>(first, 1) - 1});
    } else if (!hunks.empty() && (line.starts_with('-') || line.starts_with('+'))) {
      (line[0] == '-' ? hunks.back().removed : hunks.back().added).push_back(line.substr(1));
    }
  }
  return hunks;
}

bool leaves_benchmarks_alone(const Hunk& hunk) {
  if (!std::ranges::all_of(hunk.removed, is_incidental)) return false;
  if (std::ranges::any_of(hunk.added, runs_at_startup)) return false;
  if (std::ranges::all_of(hunk.added, is_incidental)) return true;
  // A benchmark that is added within another one, as in a group of criterion, is new all the same.
  return std::ranges::any_of(hunk.added, begins_benchmark) || std::ranges::any_of(hunk.added, begins_test);
}

void classify_hunks(const std::vector<Hunk>& hunks, BenchmarkEdit& edit) {
  const Lines lines = lines_of(edit.text);
  const bool is_product_file = !is_named_like_benchmark(edit.path) && !is_named_like_test(edit.path);
  // No product is built from Go's test files, but their startup code can change how the product behaves.
  const bool is_only_for_tests = edit.path.ends_with("_test.go") && !runs_at_startup(edit.text);
  for (const Hunk& hunk : hunks) {
    if (leaves_benchmarks_alone(hunk)) continue;
    edit.alters_benchmarks = true;
    edit.may_alter_code_under_test |= is_product_file || std::ranges::any_of(hunk.added, runs_at_startup);
    for (std::size_t i = 0; i < std::max<std::size_t>(hunk.removed.size(), 1); ++i) {
      if (i < hunk.removed.size() && hunk.removed.size() > 1 && is_incidental(hunk.removed[i])) continue;
      const std::size_t at = hunk.first + i;
      const std::string& function = edit.functions.emplace_back(enclosing_benchmark(lines, at));
      // An unindented line that follows a benchmark isn't a part of it.
      const bool is_outside = function.empty() || (hunk.removed.empty() && hunk.added[0].find_first_not_of(" \t") == 0);
      edit.may_alter_code_under_test |= is_outside && !is_only_for_tests && !is_constant_of_benchmarks(lines, at);
    }
  }
}

// Returns "BM_Parse" for "BM_Parse/64", and "test_parse" for "bench/test_a.py::test_parse[64]".
std::string declared_name(std::string name) {
  name = name.substr(0, name.find('['));
  for (const std::string_view separator : {"::", " > "}) {
    if (const std::size_t at = name.rfind(separator); at != std::string::npos) name.erase(0, at + separator.size());
  }
  name = name.substr(0, name.find_first_of("/<"));
  return name.substr(name.rfind('.') + 1);
}

}  // namespace

std::vector<BenchmarkEdit> find_benchmark_edits(const VersionPair& sides) {
  if (!sides.base.footprints || !sides.head.footprints || sides.is_one_build || sides.base.suites.empty()) return {};
  const Manifest &before = sides.base.footprints->manifest(), &after = sides.head.footprints->manifest();
  const std::string old_root = sides.base.footprints->folders().root, new_root = sides.head.footprints->folders().root;
  const auto has_file = [](const Manifest& manifest, const std::string& path) {
    const auto found = manifest.find(path);
    return found != manifest.end() && found->second.is_tracked && found->second.type != ManifestEntry::Type::folder;
  };
  ComparedFiles versions{
      .root = old_root,
      .old_commit = "",
      .old_files = {},
      .old_text = [&](const std::string& path) { return whole_file(old_root + "/" + path).value_or(""); },
      .new_text = [&](const std::string& path) { return whole_file(new_root + "/" + path).value_or(""); }};
  for (const auto& [path, entry] : before) {
    if (has_file(before, path)) versions.old_files.insert(versions.old_files.end(), path);
  }
  std::vector<SuiteCommand> suites;
  for (const SuiteSpec& suite : sides.base.suites)
    suites.push_back({suite.kind, fmt::format("{}", fmt::join(suite.command, " "))});
  const fs::path project = fs::path(sides.base.suites[0].folder).lexically_relative(old_root);
  BenchmarkFiles benchmark_files(std::move(versions), project, std::move(suites));
  std::vector<BenchmarkEdit> edits;
  for (const std::string& path : differing_paths(before, after)) {
    const bool is_new = !has_file(before, path);
    if ((is_new && !has_file(after, path)) || fs::path(path).filename() == "bench.toml") continue;
    BenchmarkEdit edit{.path = fs::path(path).lexically_relative(project)};
    const bool is_included = benchmark_files.includes(path);
    if (!is_included && !(is_new && path.ends_with("_test.go"))) continue;
    if (is_new) {
      // Tools load some new files by themselves, such as conftest.py. Others only matter through an edited file.
      edit.alters_benchmarks = is_included && !is_named_like_benchmark(fs::path(edit.path).parent_path());
      edit.may_alter_code_under_test = edit.alters_benchmarks;
    } else if (is_source_code(path) && has_file(after, path)) {
      edit.text = whole_file(old_root + "/" + path).value_or("");
      classify_hunks(hunks_between(old_root + "/" + path, new_root + "/" + path), edit);
      if (!edit.alters_benchmarks) continue;
    } else {
      edit.alters_benchmarks = edit.may_alter_code_under_test = true;
    }
    edits.push_back(std::move(edit));
  }
  return edits;
}

std::vector<std::string> benchmarks_altered_by(const BenchmarkEdit& edit, const std::vector<std::string>& names) {
  if (!edit.alters_benchmarks) return {};
  const auto named_in = [&](const std::string& text) {
    std::vector<std::string> found = names;
    std::erase_if(found, [&](const std::string& name) { return !contains_word(text, declared_name(name)); });
    return found;
  };
  const bool are_all_known = !edit.functions.empty() && std::ranges::none_of(edit.functions, [&](const auto& function) {
    return named_in(function).empty();
  });
  if (are_all_known) return named_in(fmt::format("{}", fmt::join(edit.functions, "\n")));
  // A helper may serve the benchmarks of other files, too.
  const bool is_helper = edit.functions.empty() || std::ranges::count(edit.functions, "") > 0;
  return is_helper || named_in(edit.text).empty() ? names : named_in(edit.text);
}

}  // namespace harness
