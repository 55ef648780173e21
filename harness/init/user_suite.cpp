#include "harness/init/user_suite.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <filesystem>
#include <regex>
#include <set>
#include <stdexcept>

#include "harness/builds/committed_programs.h"
#include "harness/discovery/benchmark_programs.h"
#include "harness/discovery/build_folder.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/init/command_name.h"
#include "harness/init/script_figures.h"
#include "harness/languages/javascript/init/npm_package.h"
#include "harness/languages/javascript/init/npm_scripts.h"
#include "harness/languages/python/init/python_dependencies.h"
#include "harness/languages/python/init/python_package.h"
#include "harness/process/adapter.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/language.h"
#include "harness/process/process.h"
#include "harness/process/scripts/printed_numbers.h"
#include "harness/process/scripts/script_suite.h"
#include "harness/process/starting/typed_command.h"
#include "harness/support/error.h"
#include "harness/text/printable_text.h"

namespace setup {
namespace {

using namespace harness;
namespace fs = std::filesystem;

constexpr double listing_limit_s = 60;  // the same as a suite's default limit
constexpr double script_limit_s = 3600;

// Returns the environment prefix of a command, such as "env PYTHONPATH=src", so that another suite can reuse it.
std::string env_prefix_of(const std::string& command) {
  std::string env_prefix;
  const std::vector<std::string> words = split_arguments(command);
  for (std::size_t i = 1; i < words.size() && words[0] == "env" && words[i].find('=') != std::string::npos; ++i)
    env_prefix += " " + harness::quoted(words[i]);
  return env_prefix.empty() ? "" : "env" + env_prefix + " ";
}

// Returns whether the tool's command runs suites of this kind. For example, `cargo bench` also runs divan benches.
bool tool_runs_suite(SuiteKind tool, SuiteKind suite) {
  return suite == tool || (tool_of(tool).command_compiles && &language_of(tool) == &language_of(suite));
}

// Returns the options that affect the build. init builds the programs itself, without these options.
std::string build_options_in(const std::vector<std::string>& words) {
  static const std::set<std::string> build_options = {"--all-features", "--features", "--no-default-features",
                                                      "--profile",      "-F",         "-gcflags",
                                                      "-ldflags",       "-race",      "-tags"};
  std::string found;
  for (const std::string& word : words) {
    const std::string name = word.substr(0, word.find('='));
    if (build_options.contains(name)) found += (found.empty() ? "" : " and ") + name;
  }
  return found;
}

// Returns whether `cargo bench --bench NAME` or `go test ./FOLDER` would run this suite.
bool is_selected_by(const FoundSuite& suite, const std::vector<std::string>& words) {
  const auto bench_option = std::find(words.begin(), words.end(), "--bench");
  if (bench_option != words.end() && bench_option + 1 != words.end())
    return suite.name == bench_option[1] || suite.name.ends_with("/" + bench_option[1]);
  for (const std::string& word : words) {
    if (!word.starts_with("./") || word.ends_with("...") || !fs::is_directory(word)) continue;
    return fs::path(word).lexically_normal() / "" == fs::path(suite.name).lexically_normal() / "";
  }
  return true;
}

std::string unknown_build_message(const std::string& program, const std::string& command) {
  return fmt::format(
      "nothing here says how {} is built; name the command that does it: swarmperf init --force --build COMMAND "
      "--suite {}",
      program, harness::quoted(command));
}

// Returns the recipe for a command that starts a known benchmark tool. The build steps and environment are taken from
// the suites that init finds by itself. cargo and go compile every time they run, so the recipe starts the built
// programs instead.
Recipe recipe_for_tool(const std::string& command, SuiteKind kind, Search& search) {
  search.may_build = true;
  search.has_native = false;
  const std::vector<std::string> words = split_arguments(command);
  Recipe recipe = recipe_here(search);
  std::erase_if(recipe.suites,
                [&](const FoundSuite& suite) { return !tool_runs_suite(kind, suite.kind) || !suite.problem.empty(); });
  const BenchmarkTool& tool = tool_of(kind);
  if (tool.command_compiles && !recipe.suites.empty()) {
    std::vector<FoundSuite> selected = recipe.suites;
    std::erase_if(selected, [&](const FoundSuite& suite) { return !is_selected_by(suite, words); });
    if (!selected.empty()) recipe.suites = std::move(selected);
    if (const std::string options = build_options_in(words); !options.empty())
      recipe.remarks.push_back(fmt::format(
          "the benchmarks are built without {}; if they need that, add it to [build] commands in bench.toml", options));
    return recipe;
  }
  std::string env_prefix;
  const bool uses_own_environment = !recipe.suites.empty() && starts_own_environment(recipe.suites[0].command);
  if (recipe.suites.empty()) {
    recipe = {.what = "a project", .has_build = false};
    if (language_of(kind).needs_npm_package) add_package(search, recipe);
  } else {
    env_prefix = env_prefix_of(recipe.suites[0].command);
  }
  recipe.suites = {{tool.is_loaded_by_script ? suite_name_from_command(words) : std::string(text_of(kind)),
                    (words[0] == "env" ? "" : env_prefix) + command, "", kind}};
  if (uses_own_environment) recipe.suites[0].command = in_own_environment(recipe.suites[0].command);
  search.say("running it once, to see what it measures");
  list_benchmarks_of(recipe.suites);
  if (!recipe.suites[0].problem.empty()) throw Error(Exit::usage, "--suite: " + recipe.suites[0].problem);
  for (const std::string& word : words) {
    if (tool.built_ending.empty() || !word.ends_with(tool.built_ending) || !fs::is_regular_file(word)) continue;
    if (recipe.commands.empty()) recipe.remarks.push_back(unknown_build_message(word, command));
  }
  return recipe;
}

std::string without_numbers(const std::string& text) {
  std::string out;
  for (const char c : text) {
    if (!std::isdigit(static_cast<unsigned char>(c)) && c != '.') out += c;
  }
  return out;
}

Outcome run_with_arguments(const std::string& command, const std::vector<std::string>& extra_arguments) {
  Command invocation;
  invocation.arguments = command_arguments(command, true);
  invocation.arguments.insert(invocation.arguments.end(), extra_arguments.begin(), extra_arguments.end());
  invocation.output = Command::Keep::whole;
  Limits limits;
  limits.seconds = listing_limit_s;
  return run(invocation, limits);
}

// Returns whether the command lists benchmarks on request, as a wrapper script for Google Benchmark does. Other
// programs ignore the flags, and print the same output with any filter.
bool lists_benchmarks(const std::string& command) {
  const std::string list_flag = "--benchmark_list_tests=true";
  const Outcome listed = run_with_arguments(command, {list_flag});
  if (listed.exit != 0 || !listed.failure.empty()) return false;
  const Outcome filtered = run_with_arguments(command, {list_flag, "--benchmark_filter=^no benchmark has this name$"});
  return without_numbers(listed.output) != without_numbers(filtered.output);
}

std::optional<SuiteKind> tool_that_printed(const Outcome& outcome) {
  for (const Language& language : all_languages()) {
    for (const BenchmarkTool& tool : language.tools) {
      try {
        if (tool.is_recognised_by_output && !adapter_of(tool.kind).read({}, outcome).empty()) return tool.kind;
      } catch (const std::runtime_error&) {
        // The output isn't this tool's.
      }
    }
  }
  return std::nullopt;
}

// Both streams are kept in their order, as they are in a gate.
Outcome run_whole_script(const std::string& command, bool with_fast_clock = false) {
  const TemporaryFolder folder;
  Command invocation;
  invocation.arguments = command_arguments(command);
  invocation.output = Command::Keep::with_errors;
  if (with_fast_clock) load_fast_clock(invocation, folder.path);
  Limits limits;
  limits.seconds = script_limit_s;
  return run(invocation, limits);
}

// Throws Error(usage) if the run has failed.
Outcome successful(Outcome outcome, const std::string& command) {
  if (outcome.took_too_long)
    throw Error(Exit::usage, fmt::format("--suite: {} runs for more than an hour; give one that ends sooner", command));
  const std::string failure = how_it_ended(outcome);
  if (failure.empty()) return outcome;
  const bool may_lack_package = failure.find("No module named") != std::string::npos && fs::is_directory("src") &&
                                command.find("PYTHONPATH=") == std::string::npos;
  throw Error(Exit::usage,
              fmt::format("--suite: {} fails: {}; {}: --suite {}", command, failure,
                          may_lack_package ? "if that's in src/, say so" : "if it needs arguments, give them, too",
                          harness::quoted(may_lack_package ? "PYTHONPATH=src " + command : command + " 1000")));
}

// A script that fails in a fresh clone may only lack what the project's `build` makes.
Outcome first_run(const std::string& command, const std::vector<std::string>& build, const Search& search) {
  search.say("running it once, to see what it measures");
  Outcome outcome = run_whole_script(command);
  const bool has_failed = outcome.exit != 0 || !missing_dependency_line(outcome.output).empty();
  if (has_failed && !outcome.took_too_long && !build.empty()) {
    search.say("that failed; building the project, to try again");
    if (run_and_get_error(build).empty()) outcome = run_whole_script(command);
  }
  return successful(std::move(outcome), command);
}

// A script that only prints errors ends quickly, and timing it would never fail a gate.
void refuse_if_only_errors(const std::string& command, const Outcome& outcome, bool is_metric) {
  const bool is_meant_to_report = is_metric || command.find("bench") != std::string::npos;
  const std::string error =
      is_meant_to_report ? error_line_in(outcome.output) : missing_dependency_line(outcome.output);
  if (error.empty()) return;
  throw Error(Exit::usage,
              fmt::format("--suite: {} prints no figure, but an error, so nothing was set up: {}\nonce that's "
                          "fixed, run swarmperf init again; to time it as it is, add --kind command",
                          command, visible(error)));
}

// Detects the suite's kind by the output of a successful run, and returns remarks for the user.
std::vector<std::string> detect_kind(FoundSuite& suite, const std::string& program, const Outcome& outcome,
                                     std::optional<SuiteKind> chosen, const Search& search) {
  const std::string& command = suite.command;
  const bool is_metric = chosen == SuiteKind::metric;
  // Two versions share a core, and a slowdown should be measured instead of being killed.
  constexpr double runs_in_limit = 6;
  const double needed_s = runs_in_limit * 1e-9 * double(outcome.elapsed_ns);
  if (needed_s > SuiteSpec().limit_s) suite.limit_s = 60 * std::ceil(needed_s / 60);
  suite.kind = chosen ? *chosen : tool_that_printed(outcome).value_or(SuiteKind::command);
  if (suite.kind != SuiteKind::metric && (chosen || suite.kind != SuiteKind::command)) return {};
  for (const std::string& name : metric_names(outcome)) suite.numbers.push_back({name, better_by_name(name)});
  if (!suite.numbers.empty()) {
    suite.kind = SuiteKind::metric;
    return {};
  }
  // A wrapper of Google Benchmark prints figures, too. Other scripts with figures are spared the flags.
  const bool may_be_wrapper = !chosen && !is_machine_code(program);
  const bool has_known_table = outcome.output.find(" Iterations") != std::string::npos;
  if (may_be_wrapper && has_known_table && lists_benchmarks(command)) {
    suite.kind = SuiteKind::benchmark;
    return {};
  }
  const auto run_again = [&](bool with_fast_clock) {
    search.say(with_fast_clock ? "running it with a faster clock, to see which numbers it measures"
                               : "running it again");
    return with_fast_clock ? run_whole_script(command, true) : successful(run_whole_script(command), command);
  };
  std::vector<std::string> remarks = find_script_figures(suite, outcome, run_again, is_metric);
  if (may_be_wrapper && !has_known_table && suite.figures.empty() && lists_benchmarks(command)) {
    suite.kind = SuiteKind::benchmark;
    return {};
  }
  if (suite.figures.empty()) refuse_if_only_errors(command, outcome, is_metric);
  if (is_metric && suite.figures.empty()) {
    remarks.emplace_back(
        R"(no figure such as "parse: 12.4 ms" was found; add a line to its [[suite]], such as pattern = '(\w+) took (\S+)')");
  } else if (suite.figures.empty() && remarks.empty() && command.find("bench") != std::string::npos &&
             outcome.output.find_first_of("0123456789") != std::string::npos) {
    remarks.emplace_back(
        R"(no figure such as "parse: 12.4 ms" was found, so the whole script is timed; to compare results in another )"
        "form, add --kind metric, and then set `pattern`");
  }
  return remarks;
}

// Returns the relative path of the project's program that a command starts, even through a wrapper such as nice or env.
// If it starts no such program, returns the command's first word.
std::string project_program_in(const std::vector<std::string>& words) {
  const StartedCommand started = strip_wrappers(words);
  const std::string& name = started.arguments[0];
  const fs::path path = started.entered / name;
  const bool is_in_project = path.is_relative() && name.find('/') != std::string::npos;
  return is_in_project && (is_machine_code(path) || !fs::exists(path)) ? path.string() : words[0];
}

bool runs_node(const std::vector<std::string>& words) {
  static const std::set<std::string> node_programs = {"bun", "node", "npm", "npx", "pnpm", "ts-node", "tsx", "yarn"};
  return std::ranges::any_of(words,
                             [](const std::string& word) { return node_programs.contains(fs::path(word).filename()); });
}

bool runs_python(const std::vector<std::string>& words) {
  return std::ranges::any_of(words, [](const std::string& word) {
    return is_python(word) || fs::path(word).filename().string().starts_with("python");
  });
}

// A script may ignore the errors of the tools that it starts. Throws Error(usage) if it then reports less with only the
// declared packages than it does in the user's environment.
void refuse_if_figures_are_lost(const std::string& command, const Outcome& with_declared, const PythonSetup& tried,
                                const Search& search) {
  const std::size_t count = count_likely_figures(with_declared.output);
  const std::string error = error_line_in(with_declared.output);
  if (error.empty() && (count > 0 || !metric_names(with_declared).empty())) return;
  search.say("running it in your own environment, to compare");
  if (count_likely_figures(run_whole_script(command).output) <= count &&
      (count > 0 || missing_dependency_line(error).empty()))
    return;
  static const std::regex module(R"(No module named '?([\w-]+))");
  std::string advice = "declare what it needs, as in requirements.txt, and run swarmperf init again";
  if (std::smatch found; std::regex_search(error, found, module)) {
    advice = fmt::format(
        "add {} to the project's dependencies, and run swarmperf init again; or let the build install it:\n  swarmperf "
        "init",
        found.str(1));
    const std::vector<PythonSetup> with_module = own_environment_setups(project_files(), {found.str(1)});
    for (const std::string& step : with_module.at(0).commands) advice += " --build " + harness::quoted(step);
    advice += " --suite " + harness::quoted(in_own_environment(command));
  }
  abandon_own_environment(tried, "");
  throw Error(Exit::usage,
              fmt::format("--suite: with only the project's declared packages, {} doesn't print its figures, so "
                          "nothing was set up: {}\n{}",
                          command, visible(error.empty() ? last_words(with_declared.output) : error), advice));
}

// Installs the project's declared packages, and returns the command that uses them, or "" if it doesn't work that way.
// `trial` gets the run of that command.
std::string with_python_environment(const std::string& command, bool expects_figures, const Search& search,
                                    Recipe& recipe, std::optional<Outcome>& trial) {
  const std::vector<std::string> files = project_files();
  const std::vector<PythonSetup> setups = own_environment_setups(files, {});
  if (setups.empty()) return "";
  std::string problem = run_python_setup(setups[0], search.say);
  std::string own_command = in_own_environment(command);
  if (problem.empty() && own_command == command) problem = "the command doesn't start their Python";
  Outcome outcome;
  if (problem.empty()) {
    search.say("running it once, to see what it measures");
    outcome = run_whole_script(own_command);
    problem = how_it_ended(outcome);
  }
  if (!problem.empty()) {
    recipe.remarks.push_back(abandon_own_environment(setups[0], problem));
    return "";
  }
  if (expects_figures) refuse_if_figures_are_lost(command, outcome, setups[0], search);
  trial = std::move(outcome);
  if (!recipe.has_build) recipe = {.what = "a Python project", .suites = recipe.suites};
  append_new(recipe.commands, setups[0].commands);
  append_new(recipe.remarks, remarks_on_extensions(files));
  const Preparation job = python_preparation(files, {}, setups[0].python);
  append_new(recipe.preparation.commands, job.commands);
  recipe.preparation.actions.push_back(job.actions[0]);
  recipe.preparation.programs = job.programs;
  if (recipe.preparation.image.empty()) recipe.preparation.image = job.image;
  return own_command;
}

// Compiles the extension modules of the project's package, if it has any, and returns the command that imports the
// package.
std::string with_python_package(const std::string& command, const Search& search, Recipe& recipe) {
  const std::vector<std::string> files = project_files();
  const PythonSetup python_setup = candidate_python_setups(files).front();
  std::string with_path =
      command.contains("PYTHONPATH=") ? command : "env PYTHONPATH=" + python_setup.path + " " + command;
  if (!has_extensions(files)) return is_python_project(files) && python_setup.path == "src" ? with_path : command;
  search.say("compiling the Python package");
  if (const std::string error = install_python_setup(python_setup); !error.empty())
    throw Error(Exit::build, fmt::format("the Python package cannot be installed: {}\nif it's built in another way: "
                                         "swarmperf init --build COMMAND --suite {}",
                                         error, harness::quoted(command)));
  recipe.what = "a Python project";
  recipe.commands = python_setup.commands;
  recipe.preparation = python_preparation(files, {}, "");
  recipe.runner = python_runner();
  recipe.remarks = remarks_on_extensions(files);
  recipe.has_build = true;
  return with_path;
}

}  // namespace

std::optional<Better> better_by_name(const std::string& number) {
  static const std::regex rate(R"((/|_per_)([mun]?s|sec|second|minute|hour)$)"), amount("_([mun]s|seconds|bytes)$");
  // These words can reverse the direction: fewer errors_per_second are better, and so are more saved_bytes.
  static const std::regex ambiguous(
      "alloc|collision|cost|crash|drop|err|evict|fail|fault|free|idle|interrupt|lost|miss|processed|retr|saved|stall|"
      "switch|throughput|timeout|uptime");
  if (std::regex_search(number, ambiguous)) return std::nullopt;
  if (std::regex_search(number, rate)) return Better::more;
  return std::regex_search(number, amount) ? std::optional(Better::less) : std::nullopt;
}

std::optional<SuiteKind> tool_in(const std::vector<std::string>& words) {
  for (const Language& language : all_languages()) {
    for (const BenchmarkTool& tool : language.tools) {
      if (tool.is_started_by != nullptr && tool.is_started_by(words)) return tool.kind;
    }
  }
  std::set<std::string> files;
  for (const std::string& word : words) {
    if (fs::is_regular_file(word)) files.insert(word);
  }
  const std::vector<Script> scripts = measuring_scripts(files);
  return scripts.empty() ? std::nullopt : std::optional(scripts[0].kind);
}

Recipe recipe_for_command(const std::string& given, const std::vector<std::string>& build, Search search,
                          std::optional<SuiteKind> kind) {
  const std::string script_command = command_run_by(split_arguments(given)),
                    command = script_command.empty() ? given : script_command;
  const std::vector<std::string> words = command_arguments(command);
  if (words.empty()) throw Error(Exit::usage, "--suite: give a command, such as './my_bench'");
  if (found_in_path(words[0]).empty())
    throw Error(Exit::usage,
                fmt::format("--suite: there's no program called {0}; install it, type ./{0} if it's in this folder, or "
                            "sh -c 'COMMAND' for a line of the shell",
                            words[0]));
  if (const auto tool = kind ? std::nullopt : tool_in(words)) {
    Recipe recipe = recipe_for_tool(command, *tool, search);
    if (!build.empty()) {
      recipe.commands = build;
      recipe.remarks.clear();  // they refer to the replaced commands
    }
    return recipe;
  }
  const std::string program_as_typed = project_program_in(words),
                    program = fs::path(program_as_typed).lexically_normal();
  const bool is_system_program =
      program.starts_with("node_modules/") || (program_as_typed.find('/') == std::string::npos && !fs::exists(program));
  const bool is_build_product = !is_system_program && (is_machine_code(program) || !fs::exists(program));
  search.may_build = false;
  if (is_build_product) search.program = program;
  Recipe recipe = recipe_here(search);
  if (build.empty() && (!script_command.empty() || (!is_build_product && runs_node(words))))
    add_package(search, recipe);
  if (!build.empty()) {
    recipe.commands = build;
  } else if (!recipe.has_build && is_build_product) {
    recipe.remarks.push_back(unknown_build_message(program, command));
  }
  recipe.suites = {{suite_name_from_command(words), command, "", kind_of(program)}};
  std::optional<Outcome> trial;
  // A server never ends, so it's only tried once bench.toml is written.
  if (kind == SuiteKind::server) {
    recipe.suites[0].kind = *kind;
    recipe.suites[0].name = "server";
    recipe.sure = true;
    return recipe;
  }
  if (build.empty() && !is_build_product && runs_python(words)) {
    std::string python_command = with_python_environment(command, kind != SuiteKind::command, search, recipe, trial);
    if (python_command.empty()) python_command = with_python_package(command, search, recipe);
    recipe.suites[0].command = python_command;
  }
  recipe.sure = true;
  // Don't build in the user's own build folder, so that it keeps its settings.
  const bool may_use_build_folder =
      recipe.build_folder.empty() || !fs::exists(recipe.build_folder) || recipe.build_folder == free_build_folder();
  std::string why = program + " isn't there yet";
  std::string build_error;
  // A script may start a program that the build makes, and a stale one would show the wrong figures.
  if (!build.empty() && !is_build_product) {
    search.say("building the project, to try " + command);
    build_error = run_and_get_error(build);
    if (!build_error.empty()) recipe.remarks.push_back("the build fails in your folder: " + build_error);
  }
  if (!is_system_program && !fs::exists(program) && !recipe.commands.empty() && may_use_build_folder) {
    search.say("building " + program + ", to try it");
    const std::string error = run_and_get_error(recipe.commands);
    why = error.empty() ? "the build makes no " + program : fmt::format("{} doesn't build: {}", program, error);
  }
  if (!is_system_program && !fs::exists(program) && kind) {
    recipe.suites[0].kind = *kind;
    recipe.remarks.push_back(why + ", so it wasn't tried");
    return recipe;
  }
  if (!is_system_program && !fs::exists(program)) {
    recipe.remarks.push_back(
        fmt::format("{}; init assumes that it's a Google Benchmark executable. If it isn't, type this once it's built: "
                    "swarmperf init --force --suite {}",
                    why, harness::quoted(command)));
    return recipe;
  }
  if (const auto framework = kind ? std::nullopt : framework_of(program)) {
    recipe.suites[0].kind = *framework;
  } else {
    if (!build_error.empty()) trial = run_whole_script(command);
    if (!build_error.empty() && trial && !how_it_ended(*trial).empty())
      throw Error(Exit::build, "--build: the project doesn't build, and nothing was written: " + build_error);
    const bool may_need_build = build.empty() && !is_build_product && may_use_build_folder;
    const Outcome first = trial ? *trial
                                : first_run(recipe.suites[0].command,
                                            may_need_build ? recipe.commands : std::vector<std::string>(), search);
    append_new(recipe.remarks, detect_kind(recipe.suites[0], program, first, kind, search));
  }
  std::vector<std::string> inferred_directions;
  for (const PrintedNumbers::Number& number : recipe.suites[0].numbers) {
    if (number.better) inferred_directions.push_back(fmt::format("{} {}", text_of(*number.better), number.name));
  }
  if (!inferred_directions.empty()) {
    recipe.remarks.push_back(
        fmt::format("going by the name{}, {} {} better; if that's wrong, change `better` in bench.toml",
                    inferred_directions.size() == 1 ? "" : "s", fmt::join(inferred_directions, " and "),
                    inferred_directions.size() == 1 ? "is" : "are"));
  }
  return recipe;
}

}  // namespace setup
