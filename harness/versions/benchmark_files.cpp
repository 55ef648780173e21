#include "harness/versions/benchmark_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "harness/git/checked_git.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using Names = std::set<std::string>;

bool is_shell_script(const fs::path& path) { return path.extension() == ".sh" || path.extension() == ".bash"; }

}  // namespace

bool is_source_code(const fs::path& path) {
  static const Names other_extensions = {".S",  ".s",   ".asm", ".awk", ".cs",    ".jl",   ".lua", ".php", ".pl", ".R",
                                         ".rb", ".pyx", ".sql", ".wat", ".swift", ".wasm", ".zig", ".jq",  ".sed"};
  const std::string extension = path.extension();
  return is_shell_script(path) || other_extensions.contains(extension) ||
         std::ranges::any_of(all_languages(),
                             [&](const Language& language) { return language.is_source_or_header(path); });
}

bool is_documentation_or_log(const fs::path& path) {
  return Names{".md", ".rst", ".log"}.contains(path.extension()) || path.filename() == ".gitignore";
}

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

BenchmarkFiles::BenchmarkFiles(ComparedFiles versions, fs::path project_folder, std::vector<SuiteCommand> suites)
    : versions_(std::move(versions)), project_folder_(std::move(project_folder)), suites_(std::move(suites)) {
  for (const SuiteCommand& suite : suites_) read_suite_command(suite);
}

// A shell script that starts another of the project's programs is only a wrapper that defines how to measure it.
bool BenchmarkFiles::starts_project_program(const std::string& script, const std::string& folder) const {
  return std::ranges::any_of(simple_commands(versions_.old_text(script), folder), [&](const SimpleCommand& command) {
    const std::string path = command.path_of(command.program);
    const bool is_built = command.program.find('/') != std::string::npos && !command.program.starts_with('/') &&
                          !command.program.starts_with('$');
    return path != script && (versions_.old_files.contains(path) || is_built);
  });
}

void BenchmarkFiles::read_suite_command(const SuiteCommand& suite) {
  const bool is_whole_program = harness::is_whole_program(suite.kind);
  for (const SimpleCommand& command : simple_commands(suite.line, project_folder_)) {
    const std::string script = command.path_of(command.program);
    if (versions_.old_files.contains(script)) {
      const bool only_measures =
          !is_whole_program ||
          has_path_word(fs::path(script).stem(), {"eval", "evaluate", "measure", "perf", "score", "harness"}) ||
          (is_shell_script(script) && starts_project_program(script, command.folder));
      (only_measures ? benchmark_files_ : suite_scripts_).insert(script);
    }
    for (const std::string& argument : command.arguments) {
      const std::string path = command.path_of(argument);
      if (!versions_.old_files.contains(path)) continue;
      // A settings file or a prompt may well be the thing that is measured.
      const bool is_settings =
          Names{".toml", ".yaml", ".yml", ".ini", ".cfg", ".conf"}.contains(fs::path(path).extension());
      const bool is_input = (suite.kind == SuiteKind::command && !is_settings) ||
                            has_path_word(fs::path(path).lexically_relative(project_folder_),
                                          {"input", "inputs", "data", "dataset", "corpus"});
      if (!is_whole_program || (is_input && !is_source_code(path))) benchmark_files_.insert(path);
    }
    add_edited_task(command, benchmark_files_);
  }
}

// A Makefile or a package.json also defines the build, so only the task that the command runs counts.
void BenchmarkFiles::add_edited_task(const SimpleCommand& command, Names& files) const {
  const auto compare = [&](const std::string& name, const auto& task_in) {
    const std::string path = command.path_of(name);
    if (!versions_.old_files.contains(path)) return;
    const std::string before = versions_.old_text(path), after = versions_.new_text(path);
    for (const std::string& task : command.arguments) {
      if (task_in(before, task) != task_in(after, task)) files.insert(path);
    }
  };
  if (command.program == "make") {
    for (const char* name : {"GNUmakefile", "makefile", "Makefile"}) compare(name, make_rule);
  } else if (Names{"npm", "pnpm", "yarn"}.contains(command.program)) {
    compare("package.json", npm_script);
  }
}

// Returns the files of the old version that use a benchmarking library.
Names BenchmarkFiles::files_with_marker(const Language& language, std::string_view marker) const {
  const bool is_folder = versions_.old_commit.empty();
  std::string arguments =
      fmt::format("grep {} -l -z -I -E -e {} {} --", is_folder ? "--no-index --exclude-standard" : "",
                  harness::quoted(std::string(marker)), versions_.old_commit);
  for (const auto* endings : {&language.source_endings, &language.header_endings}) {
    for (const std::string_view ending : *endings) arguments += " " + harness::quoted("*" + std::string(ending));
  }
  const ShellResult found = git(arguments, versions_.root, {{"LC_ALL", "C"}}, 3600, Command::Keep::whole);
  if (found.exit == 1 && found.errors.empty()) return {};
  Names paths;
  for (const std::string& name :
       split_at_nul(checked_output(found, versions_.root, "looking for the files of the benchmarks")))
    paths.insert(is_folder ? name : name.substr(versions_.old_commit.size() + 1));  // strips git's prefix "COMMIT:"
  return paths;
}

const Names& BenchmarkFiles::declaring_files(const Language& language, std::string_view marker) {
  const auto [entry, is_new] = files_by_marker_.try_emplace(marker);
  if (is_new) entry->second = files_with_marker(language, marker);
  return entry->second;
}

// Returns whether a string literal in a benchmark's source ends with the file's name.
bool BenchmarkFiles::is_input_of_benchmark(const fs::path& path) {
  if (!benchmark_sources_) {
    benchmark_sources_.emplace();
    for (const Language& language : all_languages()) {
      for (const std::string& file : declaring_files(language, language.marker))
        *benchmark_sources_ += versions_.old_text(file);
    }
    std::ranges::replace_if(
        *benchmark_sources_, [](char c) { return c == '\'' || c == '`'; }, '"');
  }
  const std::string name = path.filename().string() + '"';
  return path.has_extension() && name != "package.json\"" &&
         (benchmark_sources_->find('"' + name) != std::string::npos ||
          benchmark_sources_->find('/' + name) != std::string::npos);
}

bool BenchmarkFiles::includes(const std::string& path) {
  const fs::path file = fs::path(path).lexically_relative(project_folder_);
  const std::string name = file.filename();
  if (benchmark_files_.contains(path)) return true;
  if (is_documentation_or_log(file)) return false;
  const bool is_new = !versions_.old_files.contains(path);
  for (const SuiteCommand& suite : suites_) {
    const Language& language = language_of(suite.kind);
    const ToolFiles& tool_files = tool_of(suite.kind).files;
    if (std::ranges::count(tool_files.loaded, std::string_view(name)) > 0) return true;
    if (!language.benchmark_ending.empty() && name.ends_with(language.benchmark_ending)) {
      if (!is_new) return true;
      const std::string text = versions_.new_text(path);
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
  for (const Language& language : all_languages()) {
    if (language.is_source_or_header(file)) return declaring_files(language, language.marker).contains(path);
  }
  return !is_source_code(file) && is_input_of_benchmark(file);
}

}  // namespace harness
