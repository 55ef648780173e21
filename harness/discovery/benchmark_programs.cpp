#include "harness/discovery/benchmark_programs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <regex>
#include <set>
#include <sstream>

#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/language.h"
#include "harness/process/process.h"
#include "harness/process/starting/shell.h"
#include "harness/support/hash_text.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// Limits on processor time. A program that only prints its usage exits immediately. A long-running program is too
// expensive, because each gate starts it about twenty times.
constexpr double min_program_cpu_s = 0.02, max_program_cpu_s = 20;
constexpr double busy_machine_factor = 6;  // wall time may be this many times the processor time on a busy machine

bool is_executable(const fs::path& path) {
  std::error_code ignored_error;
  const fs::file_status status = fs::status(path, ignored_error);
  return fs::is_regular_file(status) && (status.permissions() & fs::perms::owner_exec) != fs::perms::none;
}

std::string program_contents(const fs::path& path) {
  std::string text = whole_file(path).value_or("");
  if (text.starts_with("#!") && text.find("libtool") != std::string::npos)
    text = whole_file(path.parent_path() / ".libs" / path.filename()).value_or("");
  return text;
}

double cpu_time_used_s(const Outcome& outcome) { return double(outcome.user_ns + outcome.system_ns) * 1e-9; }

// Limits the command's processor time, because wall time means little on a busy machine.
Command with_cpu_time_limit(Command command, const std::string& wrapper, double max_cpu_s) {
  const std::string limit = std::to_string(int(std::ceil(max_cpu_s)));
  command.arguments.insert(command.arguments.begin(),
                           {"sh", "-c", "ulimit -t \"$0\" && exec " + wrapper + "\"$@\"", limit});
  return command;
}

// Returns the processor time of a command under Valgrind, or nothing if it exceeds `max_cpu_s`. Instructions are
// translated one by one, because with larger blocks, a simple loop takes barely twice its native time.
std::optional<double> time_under_valgrind_s(const Command& native_command, double max_cpu_s) {
  const Command command = with_cpu_time_limit(
      native_command, "valgrind --quiet --tool=none --vex-guest-max-insns=1 --trace-children=yes ", max_cpu_s);
  Limits limits;
  limits.seconds = 30 * max_cpu_s;  // other programs may be using the processor
  const Outcome outcome = run(command, limits);
  return outcome.exit < 0 || outcome.took_too_long ? std::nullopt : std::optional(cpu_time_used_s(outcome));
}

// Some programs count how much they can do in a second, so they take equally long in any version. Valgrind makes a
// fixed amount of work several times slower, but doesn't affect a program that stops by the clock.
std::string fixed_duration_problem(const Command& command, double native_s) {
  if (!is_installed("valgrind"))
    return "valgrind has to check that it always does the same work: apt-get install valgrind";
  Command empty_command;
  empty_command.arguments = {"true"};
  // Valgrind also slows down the loading of libraries: an empty C++ program takes about twice as long as `true`.
  constexpr double startup_factor = 2.5;
  const double max_startup_s = startup_factor * time_under_valgrind_s(empty_command, 60).value_or(0);
  const double max_fixed_duration_s = max_startup_s + 2 * native_s;
  const std::optional<double> valgrind_s = time_under_valgrind_s(command, max_fixed_duration_s + 1);
  const bool has_fixed_work = !valgrind_s || *valgrind_s > max_fixed_duration_s;
  return has_fixed_work ? "" : "it works for a fixed time, so it takes equally long in any version";
}

// Returns the program's shared libraries that are below this folder, but that the loader doesn't find, as after
// `c++ -L. -lparse`.
std::vector<std::string> libraries_not_found_by(const std::string& program) {
  std::vector<std::string> libraries;
  std::istringstream lines(shell("ldd " + harness::quoted(program)).output);  // <tab>NAME => not found
  for (std::string line; std::getline(lines, line);) {
    const std::size_t begin = line.find_first_not_of('\t'), end = line.find(" => not found");
    if (end == std::string::npos) continue;
    const std::string name = line.substr(begin, end - begin);
    std::error_code iteration_error, ignored_error;
    for (fs::recursive_directory_iterator at(".", fs::directory_options::skip_permission_denied, iteration_error), last;
         !iteration_error && at != last; at.increment(iteration_error)) {
      if (at->path().filename() != name || !at->is_regular_file(ignored_error)) continue;
      libraries.push_back(at->path().lexically_normal());
      break;
    }
  }
  return libraries;
}

// Returns whether the program is an ELF binary rather than a script.
bool is_machine_code(const fs::path& path) {
  return program_contents(path).starts_with(
      "\x7f"
      "ELF");
}

}  // namespace

std::optional<SuiteKind> framework_of(const std::string& path) {
  const std::string text = program_contents(path);
  const auto contains_marker = [&](std::string_view marker) { return text.find(marker) != std::string::npos; };
  for (const harness::Language& language : harness::all_languages()) {
    for (const harness::BenchmarkTool& tool : language.tools) {
      if (std::ranges::any_of(tool.texts_in_executable, contains_marker)) return tool.kind;
    }
  }
  return std::nullopt;
}

SuiteKind kind_of(const std::string& path) {
  return framework_of(path).value_or(is_machine_code(path) ? SuiteKind::command : SuiteKind::benchmark);
}

std::string problem_of_program(const FoundSuite& suite) {
  Command command;
  command.arguments = split_arguments(suite.command);
  Limits limits;
  limits.seconds = busy_machine_factor * max_program_cpu_s;
  const Outcome outcome = run(with_cpu_time_limit(command, "", max_program_cpu_s), limits);
  // The kernel kills a process at its CPU time limit, give or take a clock tick.
  if (outcome.took_too_long || cpu_time_used_s(outcome) >= 0.99 * max_program_cpu_s)
    return fmt::format("it runs for more than {:.0f} s", max_program_cpu_s);
  if (outcome.exit != 0 || !outcome.failure.empty()) return "it fails without arguments: " + how_it_ended(outcome);
  if (cpu_time_used_s(outcome) < min_program_cpu_s) return "it ends at once, so it probably needs arguments";
  return fixed_duration_problem(command, cpu_time_used_s(outcome));
}

bool has_benchmark_name(const std::string& path) {
  static const std::regex name_pattern(
      R"((^|[^a-z])(micro)?(bench|perf)(mark)?(s|es|ing|er)?([^a-z]|$)|bench(mark)?s?$|^bench)", std::regex::icase);
  return std::regex_search(fs::path(path).stem().string(), name_pattern);
}

std::vector<std::string> executables_below(const std::string& folder) {
  std::vector<std::string> executables;
  std::error_code iteration_error, ignored_error;
  for (fs::recursive_directory_iterator at(folder, fs::directory_options::skip_permission_denied, iteration_error), end;
       !iteration_error && at != end; at.increment(iteration_error)) {
    const fs::path& path = at->path();
    const std::string name = path.filename();
    if (at->is_directory(ignored_error)) {
      if (name.starts_with('.') || name == "node_modules" || name == "CMakeFiles" ||
          fs::exists(path / ".git", ignored_error))
        at.disable_recursion_pending();
    } else if (is_executable(path) && name.find(".so") == std::string::npos && is_machine_code(path)) {
      executables.push_back(path.lexically_normal());
    }
  }
  std::sort(executables.begin(), executables.end());
  return executables;
}

void add_programs(const std::vector<Program>& programs, Search& search, Recipe& recipe) {
  std::set<std::string> seen_hashes;
  for (const Program& program : programs) {
    const std::optional<SuiteKind> kind = framework_of(program.path);
    const bool is_benchmark = program.is_benchmark || has_benchmark_name(program.path);
    if (!kind && !is_benchmark) continue;
    if (!seen_hashes.insert(hash_text(program_contents(program.path))).second) continue;  // a duplicate program
    std::string command = program.path.find('/') == std::string::npos ? "./" + program.path : program.path;
    command = harness::quoted(command);
    for (const std::string& variable : program.variables) command.insert(0, harness::quoted(variable) + " ");
    if (!program.variables.empty()) command.insert(0, "env ");
    std::vector<FoundSuite> suite = {
        {fs::path(program.path).filename(), command, "", kind.value_or(SuiteKind::command)}};
    make_names_unique(suite, recipe.suites, folder_of(program.path));
    search.say("asking " + suite[0].name);
    if (!kind) suite[0].problem = problem_of_program(suite[0]);
    list_benchmarks_of(suite, search.taken);
    if (kind && harness::tool_of(*kind).is_test_framework && !is_benchmark && !suite[0].problem.empty()) continue;
    recipe.suites.push_back(suite[0]);
  }
}

void add_programs_here(Search& search, Recipe& recipe) {
  std::vector<Program> programs;
  for (const std::string& path : executables_below(".")) {
    Program program = {path};
    std::string folders;
    if (framework_of(path) || has_benchmark_name(path)) {
      for (const std::string& library : libraries_not_found_by(path))
        folders += (folders.empty() ? "" : ":") + folder_of(library);
    }
    if (!folders.empty()) program.variables = {"LD_LIBRARY_PATH=" + folders};
    programs.push_back(std::move(program));
  }
  add_programs(programs, search, recipe);
}

}  // namespace setup
