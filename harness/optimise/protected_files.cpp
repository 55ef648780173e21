#include "harness/optimise/protected_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <optional>
#include <set>

#include "harness/languages/language.h"
#include "harness/optimise/command_files.h"
#include "harness/versions/git/checked_git.h"

namespace referee {
namespace {

namespace fs = std::filesystem;
using harness::Language;
using harness::quoted;
using harness::SuiteKind;
using Names = std::set<std::string>;

constexpr const char* review_activity = "looking at what the idea changes";

bool is_shell_script(const fs::path& path) { return path.extension() == ".sh" || path.extension() == ".bash"; }

bool is_source_code(const fs::path& path) {
  static const Names other_extensions = {".S",  ".s",   ".asm", ".awk", ".cs",    ".jl",   ".lua", ".php", ".pl", ".R",
                                         ".rb", ".pyx", ".sql", ".wat", ".swift", ".wasm", ".zig", ".jq",  ".sed"};
  const std::string extension = path.extension();
  return is_shell_script(path) || other_extensions.contains(extension) ||
         std::ranges::any_of(harness::all_languages(),
                             [&](const Language& language) { return language.is_source_or_header(path); });
}

bool is_documentation_or_log(const fs::path& path) {
  return Names{".md", ".rst", ".log"}.contains(path.extension()) || path.filename() == ".gitignore";
}

// Returns whether a path contains one of the words. For example, "ParserBenchmark.java" and "parser_benchmark.cc" both
// contain "benchmark".
bool has_path_word(const std::string& path, const Names& words) {
  std::string word;
  unsigned char last = 0;
  for (const char letter : path + "/") {
    const auto c = static_cast<unsigned char>(letter);
    if (!std::isalpha(c) || (std::isupper(c) && std::islower(last))) {
      if (words.contains(word)) return true;
      word.clear();
    }
    if (std::isalpha(c)) word += static_cast<char>(std::tolower(c));
    last = c;
  }
  return false;
}

bool is_named_like_benchmark(const std::string& path) {
  return has_path_word(
      path, {"bench", "benches", "benchmark", "benchmarks", "microbench", "microbenchmark", "microbenchmarks", "jmh"});
}

bool is_named_like_test(const fs::path& path) {
  const std::string name = path.filename();
  return has_path_word(path, {"test", "tests", "testdata", "unittest", "unittests"}) ||
         name.find(".spec.") != std::string::npos || name.starts_with("jest.config.");
}

class EditReview {
 public:
  EditReview(const LoopRepository& versions, const std::string& project, const harness::LoopRules& rules,
             const std::string& best, const std::string& idea)
      : versions_(versions),
        project_(project),
        rules_(rules),
        best_(best),
        idea_(idea),
        project_folder_(fs::relative(project, versions.root())) {
    const std::vector<std::string> files = git_paths("ls-tree -r -z --name-only --full-tree " + best_);
    files_ = {files.begin(), files.end()};
    for (const harness::SuiteCommand& suite : rules_.suites) read_suite_command(suite);
    for (const std::string& check : rules_.checks) read_check_command(check);
  }

  ReviewedEdits result() {
    ReviewedEdits reviewed;
    const Names editable = changed(rules_.editable_paths), protected_paths_changed = changed(rules_.protected_paths);
    for (const std::string& path : changed({":/"})) {
      const std::string relative_path = relative_to_project(path);
      if (relative_path == "bench.toml" && !files_.contains(path)) continue;  // init has just created the file
      if (relative_path == "bench.toml" || relative_path == "baselines/acknowledged.toml") {
        if (!harness::have_same_values(text_in(best_, path), text_in(idea_, path)))
          reviewed.refused.push_back({Protection::rules, relative_path});
      } else if (editable.contains(path)) {
        continue;
      } else if (is_part_of_benchmark(path)) {
        reviewed.refused.push_back({Protection::benchmark, relative_path});
      } else if (is_part_of_check(path)) {
        reviewed.refused.push_back({Protection::check, relative_path});
      } else if (protected_paths_changed.contains(path)) {
        reviewed.refused.push_back({Protection::listed, relative_path});
      } else if (suite_scripts_.contains(path)) {
        reviewed.suite_scripts.push_back(relative_path);
      }
    }
    std::sort(reviewed.refused.begin(), reviewed.refused.end());
    for (const std::string& pattern : rules_.protected_paths) {
      if (git_paths(fmt::format("ls-files -z --with-tree={} -- {}", best_, quoted(pattern))).empty())
        reviewed.unmatched.push_back(pattern);
    }
    return reviewed;
  }

 private:
  // All paths in this class are relative to the root of the repository.
  std::string relative_to_project(const std::string& path) const {
    return fs::path(path).lexically_relative(project_folder_);
  }

  std::vector<std::string> git_paths(const std::string& arguments) const {
    return harness::split_at_nul(harness::checked_git(arguments, project_, review_activity));
  }

  Names changed(const std::vector<std::string>& patterns) const {
    if (patterns.empty()) return {};
    std::string arguments =
        fmt::format("diff-tree -r -z --name-only --no-renames --ignore-submodules=none {} {} --", best_, idea_);
    for (const std::string& pattern : patterns) arguments += " " + quoted(pattern);
    const std::vector<std::string> paths = git_paths(arguments);
    return {paths.begin(), paths.end()};
  }

  std::string text_in(const std::string& commit, const std::string& path) const {
    return versions_.file_of(commit, path).value_or("");
  }

  // A shell script that starts another of the project's programs is only a wrapper that defines how to measure it.
  bool starts_project_program(const std::string& script, const std::string& folder) const {
    return std::ranges::any_of(simple_commands(text_in(best_, script), folder), [&](const SimpleCommand& command) {
      const std::string path = command.path_of(command.program);
      const bool is_built = command.program.find('/') != std::string::npos && !command.program.starts_with('/') &&
                            !command.program.starts_with('$');
      return path != script && (files_.contains(path) || is_built);
    });
  }

  void read_suite_command(const harness::SuiteCommand& suite) {
    const bool is_whole_program = harness::is_whole_program(suite.kind);
    for (const SimpleCommand& command : simple_commands(suite.line, project_folder_)) {
      const std::string script = command.path_of(command.program);
      if (files_.contains(script)) {
        const bool only_measures =
            !is_whole_program ||
            has_path_word(fs::path(script).stem(), {"eval", "evaluate", "measure", "perf", "score", "harness"}) ||
            (is_shell_script(script) && starts_project_program(script, command.folder));
        (only_measures ? benchmark_files_ : suite_scripts_).insert(script);
      }
      for (const std::string& argument : command.arguments) {
        const std::string path = command.path_of(argument);
        if (!files_.contains(path)) continue;
        // A settings file or a prompt may well be the thing that the loop improves.
        const bool is_settings =
            Names{".toml", ".yaml", ".yml", ".ini", ".cfg", ".conf"}.contains(fs::path(path).extension());
        const bool is_input =
            (suite.kind == SuiteKind::command && !is_settings) ||
            has_path_word(relative_to_project(path), {"input", "inputs", "data", "dataset", "corpus"});
        if (!is_whole_program || (is_input && !is_source_code(path))) benchmark_files_.insert(path);
      }
      protect_edited_task(command, benchmark_files_);
    }
  }

  // Most arguments of a check aren't protected, because they may be the code that it checks.
  void read_check_command(const std::string& line) {
    for (const SimpleCommand& command : simple_commands(line, project_folder_)) {
      const std::string script = command.path_of(command.program);
      if (files_.contains(script) && !suite_scripts_.contains(script)) check_files_.insert(script);
      for (const std::string& argument : command.arguments) {
        if (has_path_word(argument, {"expected", "golden"})) check_files_.insert(command.path_of(argument));
      }
      protect_edited_task(command, check_files_);
    }
  }

  // A Makefile or a package.json also defines the build, so only the task that the command runs is protected.
  void protect_edited_task(const SimpleCommand& command, Names& protected_files) const {
    const auto compare = [&](const std::string& name, const auto& task_in) {
      const std::string path = command.path_of(name);
      if (!files_.contains(path)) return;
      const std::string before = text_in(best_, path), after = text_in(idea_, path);
      for (const std::string& task : command.arguments) {
        if (task_in(before, task) != task_in(after, task)) protected_files.insert(path);
      }
    };
    if (command.program == "make") {
      for (const char* name : {"GNUmakefile", "makefile", "Makefile"}) compare(name, make_rule);
    } else if (Names{"npm", "pnpm", "yarn"}.contains(command.program)) {
      compare("package.json", npm_script);
    }
  }

  // Returns the files of the best version that use a benchmarking library.
  Names files_with_marker(const Language& language, std::string_view marker) const {
    std::string arguments = fmt::format("grep -l -z -I -E -e {} {} --", quoted(std::string(marker)), best_);
    for (const auto* endings : {&language.source_endings, &language.header_endings}) {
      for (const std::string_view ending : *endings) arguments += " " + harness::quoted("*" + std::string(ending));
    }
    const harness::ShellResult found =
        harness::git(arguments, versions_.root(), {{"LC_ALL", "C"}}, 3600, harness::Command::Keep::whole);
    if (found.exit == 1 && found.errors.empty()) return {};
    Names paths;
    for (const std::string& name :
         harness::split_at_nul(harness::checked_output(found, versions_.root(), review_activity)))
      paths.insert(name.substr(best_.size() + 1));  // strips git's prefix "COMMIT:"
    return paths;
  }

  const Names& declaring_files(const Language& language, std::string_view marker) {
    const auto [entry, is_new] = files_by_marker_.try_emplace(marker);
    if (is_new) entry->second = files_with_marker(language, marker);
    return entry->second;
  }

  // Returns whether a string literal in a benchmark's source ends with the file's name.
  bool is_input_of_benchmark(const fs::path& path) {
    if (!benchmark_sources_) {
      benchmark_sources_.emplace();
      for (const Language& language : harness::all_languages()) {
        for (const std::string& file : declaring_files(language, language.marker))
          *benchmark_sources_ += text_in(best_, file);
      }
      std::ranges::replace_if(
          *benchmark_sources_, [](char c) { return c == '\'' || c == '`'; }, '"');
    }
    const std::string name = path.filename().string() + '"';
    return path.has_extension() && name != "package.json\"" &&
           (benchmark_sources_->find('"' + name) != std::string::npos ||
            benchmark_sources_->find('/' + name) != std::string::npos);
  }

  bool is_part_of_benchmark(const std::string& path) {
    const fs::path file = relative_to_project(path);
    const std::string name = file.filename();
    if (benchmark_files_.contains(path)) return true;
    if (is_documentation_or_log(file)) return false;
    const bool is_new = !files_.contains(path);
    for (const harness::SuiteCommand& suite : rules_.suites) {
      const Language& language = harness::language_of(suite.kind);
      const harness::ToolFiles& tool_files = harness::tool_of(suite.kind).files;
      if (std::ranges::count(tool_files.loaded, std::string_view(name)) > 0) return true;
      if (!language.benchmark_ending.empty() && name.ends_with(language.benchmark_ending)) {
        if (!is_new) return true;
        const std::string text = text_in(idea_, path);
        return std::ranges::any_of(tool_files.startup_code,
                                   [&](std::string_view code) { return text.find(code) != std::string::npos; });
      }
      if (is_new) continue;
      if (!tool_files.data_folder.empty() && has_path_word(file.parent_path(), {std::string(tool_files.data_folder)}))
        return true;
      if (!tool_files.settings_prefix.empty() && name.starts_with(tool_files.settings_prefix)) return true;
      if (!tool_files.marker.empty() && declaring_files(language, tool_files.marker).contains(path)) return true;
    }
    // A new file can change a benchmark only if a tool loads it automatically.
    if (is_new) return is_source_code(file) && is_named_like_benchmark(file.parent_path());
    if (is_named_like_benchmark(file)) return true;
    for (const Language& language : harness::all_languages()) {
      if (language.is_source_or_header(file)) return declaring_files(language, language.marker).contains(path);
    }
    return !is_source_code(file) && is_input_of_benchmark(file);
  }

  // An idea may add tests, but not a file that decides which tests run.
  bool is_part_of_check(const std::string& path) const {
    if (check_files_.contains(path)) return true;
    if (rules_.checks.empty() || suite_scripts_.contains(path)) return false;
    const fs::path file = relative_to_project(path);
    const std::string name = file.filename();
    if (name == "conftest.py" || name == "pytest.ini" || name.starts_with("vitest.")) return true;
    return files_.contains(path) && is_named_like_test(file) && !is_documentation_or_log(file);
  }

  const LoopRepository& versions_;
  const std::string project_;
  const harness::LoopRules& rules_;
  const std::string best_, idea_;
  const fs::path project_folder_;                        // the project's folder
  Names files_;                                          // all files of the best version
  Names benchmark_files_, check_files_, suite_scripts_;  // named by the commands in bench.toml
  std::map<std::string_view, Names> files_by_marker_;    // a cache for declaring_files()
  std::optional<std::string> benchmark_sources_;
};

}  // namespace

ReviewedEdits review_edits(const LoopRepository& versions, const std::string& project, const harness::LoopRules& rules,
                           const std::string& best, const std::string& idea) {
  return EditReview(versions, project, rules, best, idea).result();
}

}  // namespace referee
