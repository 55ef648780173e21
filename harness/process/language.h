// Describes the supported languages and their benchmarking tools. Code outside languages/ consults these descriptions,
// and never names a tool. harness/README.md explains how to add a language.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/process/starting/built_by.h"
#include "harness/process/suite.h"

namespace harness {

class BuildExtension;
class Repository;
class StackSampler;
struct Checkout;
struct VersionPair;

// The files that an optimisation loop mustn't change if one of the project's suites uses a given tool.
struct ToolFiles {
  std::vector<std::string_view> loaded = {};  // names of files that the tool loads automatically, even new ones
  std::string_view settings_prefix = {};      // the prefix of the names of the tool's settings files
  std::string_view data_folder = {};          // the conventional name of folders with inputs
  std::string_view marker = {};               // like Language::marker, but too general for projects without the tool
  // The tool compiles all files with Language::benchmark_ending. A new file affects the benchmarks if it contains one
  // of these strings.
  std::vector<std::string_view> startup_code = {};
};

struct BenchmarkTool {
  SuiteKind kind = SuiteKind::command;
  std::string_view title = {};  // as in the list of tools in README.md

  bool measures_as_long_as_asked = false;
  bool is_test_framework = false;  // Its programs might have no benchmarks, and always run whole test cases.

  // `init` recognises the tool by the command that starts it, by a string in an executable, or by whether the tool's
  // adapter can read the output.
  bool (*is_started_by)(const std::vector<std::string>& words) = nullptr;
  std::vector<std::string_view> texts_in_executable = {};
  bool is_recognised_by_output = false;
  bool command_compiles = false;       // The tool's command builds and runs the suites of all the language's tools.
  bool is_loaded_by_script = false;    // The command names a script instead of the tool.
  std::string_view built_ending = {};  // A file with this ending in the command has to be built first.

  ToolFiles files = {};

  // The package that a Python environment needs for this tool, and the arguments with which Python starts it.
  std::string_view python_package = {}, python_arguments = {};

  bool isolates_benchmarks = false;  // Each benchmark gets a process of its own, so their order doesn't matter.
};

// The syntax of a benchmark declaration, which is used to search a diff for new benchmarks.
struct DeclarationSyntax {
  std::vector<std::string_view> words = {};  // The declaration's first line contains one of these.
  std::string_view name = {};                // an ECMAScript regular expression whose first group is the name
  bool needs_bench_in_path = false;          // set if ordinary code uses the same words
};

struct Language {
  std::string_view name = {};
  std::vector<BenchmarkTool> tools = {};

  // In a linked language, files with these endings only affect a benchmark through the executable, so listing a wrong
  // ending here could hide a change.
  std::vector<std::string_view> source_endings = {};
  std::vector<std::string_view> header_endings = {};
  std::string_view benchmark_ending = {};  // If it's set, only files with this ending can declare benchmarks.
  std::string_view marker = {};            // an extended regular expression that matches only lines of benchmarks
  DeclarationSyntax declaration = {};

  bool is_linked = true;  // The measured code comes from a linker, and isn't interpreted or compiled at run time.
  bool takes_compiler_flags = false;  // Builds get flags that align functions, which `init` mentions in bench.toml.
  bool needs_npm_package = false;

  // swarmperf reads these files on behalf of the build tool, in a suite's folder and in all folders above it.
  std::string_view settings_folder = {};
  std::vector<std::string_view> settings_files = {};  // inside settings_folder
  std::string_view settings_beside_program = {};      // the same, for a file that `built_by` writes
  // Hashes a build output with one of these endings, without the parts that differ between builds of the same code.
  std::vector<std::string_view> hashed_endings = {};
  std::string (*hash)(const std::string& file, const std::string& bytes) = nullptr;

  // Makes the sampler for profiles (profile/stack_sampler.h). If this is null, the kernel takes
  // the samples.
  std::unique_ptr<StackSampler> (*make_stack_sampler)() = nullptr;
  // A source file whose path contains one of these strings belongs to a library, and not to the project.
  std::vector<std::string_view> library_paths = {};

  // Expands `built_by`. `words` start the build tool in `folder`; if they don't suit it, this throws Error(usage).
  SuiteCommands (*built_by)(const std::vector<std::string>& words, const std::string& folder,
                            const std::string& suite) = nullptr;
  const BuildExtension* build_extension = nullptr;

  // swarmperf starts a suite without its build tool, so it would miss a change to how that tool starts it. This
  // function applies such a change to the suites, or throws Error(no_verdict).
  void (*check_commits)(VersionPair& sides, Repository& repository, const Checkout& base,
                        const Checkout& head) = nullptr;

  bool is_source_or_header(const std::filesystem::path& file) const;
};

// The order decides which tool wins if a command names several.
const std::vector<Language>& all_languages();

// The kinds `command` and `metric` belong to no language, and get default descriptions.
const Language& language_of(SuiteKind kind);
const BenchmarkTool& tool_of(SuiteKind kind);

// Returns whether a word of the command is this program, with or without a folder.
bool names_program(const std::vector<std::string>& words, std::string_view program);

}  // namespace harness
