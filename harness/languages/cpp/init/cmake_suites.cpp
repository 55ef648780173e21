#include "harness/languages/cpp/init/cmake_suites.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <iterator>
#include <optional>
#include <regex>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/discovery/benchmark_programs.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/cpp/init/cmake_options.h"
#include "harness/process/starting/shell.h"
#include "harness/support/lower_case.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

using namespace harness;
namespace fs = std::filesystem;
using LogFunction = std::function<void(const std::string&)>;

constexpr std::size_t max_configure_attempts = 12;  // each attempt configures the project once
constexpr std::size_t max_explained_failures = 5;   // failed targets that are rebuilt to get their errors
constexpr int max_project_depth = 5;                // folders below the root
constexpr std::size_t max_cmake_projects = 20;

bool is_cmake_file(const fs::path& path) { return path.filename() == "CMakeLists.txt" || path.extension() == ".cmake"; }

// Calls `visit` for each CMake file below a folder, skipping build folders and nested repositories.
void for_each_cmake_file(const fs::path& root, const std::function<void(const fs::path&)>& visit) {
  std::error_code failed, ignored_error;
  for (fs::recursive_directory_iterator at(root, fs::directory_options::skip_permission_denied, failed), end;
       !failed && at != end; at.increment(failed)) {
    const std::string name = at->path().filename().string();
    if (!at->is_directory(ignored_error)) {
      if (is_cmake_file(at->path())) visit(at->path());
    } else if (name.starts_with('.') || name == "node_modules" || at.depth() >= max_project_depth ||
               fs::exists(at->path() / "CMakeCache.txt", ignored_error) ||
               fs::exists(at->path() / ".git", ignored_error)) {
      at.disable_recursion_pending();
    }
  }
}

bool mentions(const fs::path& root, const std::regex& words) {
  bool found = false;
  for_each_cmake_file(root, [&](const fs::path& path) {
    found = found || std::regex_search(whole_file(path.string()).value_or(""), words);
  });
  return found;
}

bool mentions_benchmarks(const fs::path& root) { return mentions(root, std::regex("benchmark", std::regex::icase)); }

// Returns whether a source has a Catch2 benchmark. Catch2's macro takes a string literal, whereas Google Benchmark's
// takes a function. Projects may wrap the macro in one of their own, but such a macro may also be a timer of their own.
bool has_catch2_benchmark(const std::string& source, const CMakeExecutable& program) {
  if (source.find("catch2/benchmark/catch_benchmark") != std::string::npos) return true;
  const bool names_catch2 = lower_case(source + program.link_options).contains("catch");
  for (const std::string_view macro : {"BENCHMARK(", "BENCHMARK_ADVANCED("}) {
    for (std::size_t at = source.find(macro); at != std::string::npos; at = source.find(macro, at + 1)) {
      const bool is_own_macro = at > 0 && !std::isspace(static_cast<unsigned char>(source[at - 1]));
      if (is_own_macro && !names_catch2) continue;
      const std::size_t first = source.find_first_not_of(" \n", at + macro.size());
      if (first != std::string::npos && source[first] == '"') return true;
    }
  }
  return false;
}

// Detects a program's benchmark framework from its libraries and sources. Returns nothing if there's no sign of one.
std::optional<SuiteKind> framework_in(const CMakeExecutable& program) {
  if (program.links_google_benchmark) return SuiteKind::benchmark;
  for (const std::string& source : program.sources) {
    const std::string text = whole_file(source).value_or("");
    if (text.find("nanobench.h") != std::string::npos) return SuiteKind::nanobench;
    if (has_catch2_benchmark(text, program)) return SuiteKind::catch2;
  }
  return std::nullopt;
}

struct Candidate {
  std::string target, path;  // the path is relative to the build folder
  SuiteKind kind;
};

bool is_in_benchmark_folder(const CMakeExecutable& program) {
  const fs::path folder = program.folder;
  return std::any_of(folder.begin(), folder.end(), [](const fs::path& part) { return has_benchmark_name(part); });
}

// Returns a project's benchmark programs: those with a framework, or else those named like benchmarks, or else those in
// a folder with such a name.
std::vector<Candidate> candidates_in(const CMakeProject& project) {
  std::vector<Candidate> found, by_name, by_folder;
  for (const CMakeExecutable& entry : project.executables) {
    if (const auto kind = framework_in(entry)) {
      found.push_back({entry.target, entry.path, *kind});
    } else if (has_benchmark_name(entry.target)) {
      by_name.push_back({entry.target, entry.path, SuiteKind::command});
    } else if (is_in_benchmark_folder(entry)) {
      by_folder.push_back({entry.target, entry.path, SuiteKind::command});
    }
  }
  if (!found.empty()) return found;
  return by_name.empty() ? by_folder : by_name;
}

bool have_framework(const std::vector<Candidate>& candidates) {
  return !candidates.empty() && candidates[0].kind != SuiteKind::command;
}

// CMake's cache records the packages that it searched for and didn't find.
bool lacks_google_benchmark(const CMakeProject& project) {
  return std::any_of(project.cache.begin(), project.cache.end(), [](const CMakeEntry& entry) {
    return entry.name == "benchmark_DIR" && entry.value.ends_with("-NOTFOUND");
  });
}

constexpr const char* missing_google_benchmark_message =
    "Google Benchmark is not installed: apt-get install libbenchmark-dev";

// Returns a hint with the command line that may fix the configuration, or "" if no workaround is known.
std::string workaround_hint(const CMakeProject& failed, const std::vector<std::string>& given) {
  const std::vector<std::string> options =
      workaround_options(failed.error, entries_not_set_by_user(failed.cache, given));
  if (options.empty()) return "";
  std::string command_line = "swarmperf init";
  for (const std::string& option : options) command_line += " --cmake=" + harness::quoted(option);
  return fmt::format("\n{} may help: {}", options.size() == 1 ? "this option" : "these options", command_line);
}

struct CMakeConfiguration {
  CMakeRequest request;  // with the options that were needed
  CMakeProject project;
  std::vector<Candidate> candidates = {};
};

// Configures the project, and retries with the argument that CMake 4 needs if the project is old.
CMakeProject query_with_policy_fallback(CMakeRequest& request) {
  CMakeProject project = query_cmake(request);
  const std::string option = option_for_old_project(project.error);
  if (option.empty()) return project;
  request.arguments.push_back(option);
  return query_cmake(request);
}

// Configures the project with more and more options until a program uses a benchmark framework. The options that
// `initial` sets are never changed.
CMakeConfiguration configure_with_benchmarks(CMakeRequest initial, const LogFunction& report_progress) {
  report_progress("asking CMake about " + (initial.source == "." ? "this project" : initial.source));
  CMakeProject found = query_with_policy_fallback(initial);
  CMakeConfiguration best = {initial, std::move(found)};
  best.candidates = candidates_in(best.project);
  if (!best.project.error.empty()) best.project.error += workaround_hint(best.project, initial.arguments);
  if (!best.project.error.empty() || have_framework(best.candidates) || !mentions_benchmarks(initial.source))
    return best;
  std::string error = lacks_google_benchmark(best.project) ? missing_google_benchmark_message : "";
  const auto options_of = [&](const CMakeProject& project) {
    return benchmark_options(entries_not_set_by_user(project.cache, initial.arguments));
  };
  std::vector<std::vector<std::string>> options = options_of(best.project);
  std::set<std::vector<std::string>> tried;
  for (std::size_t i = 0; i < options.size() && tried.size() < max_configure_attempts; ++i) {
    if (!tried.insert(options[i]).second) continue;
    CMakeConfiguration attempt = {initial, {}};
    attempt.request.arguments.insert(attempt.request.arguments.end(), options[i].begin(), options[i].end());
    report_progress(fmt::format("trying {}", fmt::join(options[i], " ")));
    attempt.project = query_with_policy_fallback(attempt.request);
    attempt.candidates = candidates_in(attempt.project);
    if (have_framework(attempt.candidates)) return attempt;
    if (error.empty() && lacks_google_benchmark(attempt.project)) error = missing_google_benchmark_message;
    if (error.empty() && !attempt.project.error.empty())
      error = fmt::format("with {}: {}{}", fmt::join(options[i], " "), attempt.project.error,
                          workaround_hint(attempt.project, attempt.request.arguments));
    // Enabling one option may reveal further options.
    for (std::vector<std::string>& next : options_of(attempt.project)) {
      next.insert(next.begin(), options[i].begin(), options[i].end());
      std::sort(next.begin(), next.end());
      next.erase(std::unique(next.begin(), next.end()), next.end());
      options.push_back(std::move(next));
    }
    if (best.candidates.empty() && !attempt.candidates.empty()) best = std::move(attempt);
  }
  if (best.candidates.empty()) best.project.error = error;
  const bool will_be_built = !best.candidates.empty() || initial.uses_emscripten;
  if (will_be_built && !tried.empty()) query_cmake(best.request);  // The folder has the options of the last try.
  return best;
}

// Returns the Debian packages that own the system files which the configuration found.
std::vector<std::string> packages_of(const CMakeProject& project) {
  std::string paths;
  for (const CMakeEntry& entry : project.cache) {
    if (entry.value.starts_with("/usr/") && !entry.name.starts_with("CMAKE_"))
      paths += " " + harness::quoted(entry.value);
  }
  std::vector<std::string> found;
  if (paths.empty()) return found;
  std::istringstream lines(shell("dpkg-query -S" + paths + " 2>/dev/null").output);  // PACKAGE[:ARCH]: PATH
  for (std::string line; std::getline(lines, line);) {
    const std::string owner = line.substr(0, line.find(": "));
    // Skip paths that many packages share, such as /usr/include.
    if (owner.find(',') == std::string::npos && owner.find(' ') == std::string::npos)
      found.push_back(owner.substr(0, owner.find(':')));
  }
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

// CMake also finds libraries in other prefixes, such as conda's, and on systems without dpkg.
void add_unpackaged(const CMakeProject& project, CMakeSuites& found) {
  constexpr std::string_view suffix = "_DIR";
  for (const auto& [name, value] : project.cache) {
    const bool is_installed = value.starts_with('/') && !value.starts_with(fs::current_path().string() + "/");
    const bool has_config = value.find("/cmake") != std::string::npos || value.find("/share/") != std::string::npos;
    if (!name.ends_with(suffix) || name.starts_with("CMAKE_") || name.ends_with("_SOURCE_DIR") ||
        name.ends_with("_BINARY_DIR") || !is_installed || !has_config ||
        shell("dpkg-query -S " + harness::quoted(value)).exit == 0)
      continue;
    const std::string library = name.substr(0, name.size() - suffix.size());
    if (library == "benchmark") {
      append_new(found.packages, {"libbenchmark-dev"});
    } else {
      found.unpackaged.push_back(library);
    }
  }
}

// Builds every suite that compiles, and records the errors of the others.
void build_once(const CMakeRequest& request, std::vector<FoundSuite>& suites, const std::vector<std::string>& paths) {
  std::vector<std::string> targets;
  targets.reserve(suites.size());
  for (const FoundSuite& suite : suites) targets.push_back(suite.name);
  std::error_code ignored_error;
  for (const std::string& path : paths) fs::remove(path, ignored_error);  // an old file would hide a failure
  run_build_command(build_command(request, targets) + (uses_ninja(request) ? " -- -k 0" : " -- -k"));
  std::size_t explained = 0;
  for (std::size_t i = 0; i < suites.size(); ++i) {
    if (fs::exists(paths[i])) continue;
    suites[i].problem = "it does not build";
    if (++explained > max_explained_failures) continue;
    suites[i].problem += ": " + error_in(run_build_command(build_command(request, {suites[i].name})).output);
  }
}

// Lists the benchmarks of each suite. Only Google Benchmark programs can list them without running them.
void list_cmake_benchmarks(std::vector<FoundSuite>& suites, const std::vector<std::string>& paths, Search& search) {
  for (std::size_t i = 0; i < suites.size(); ++i) {
    if (!suites[i].problem.empty()) continue;
    suites[i].kind = framework_of(paths[i]).value_or(suites[i].kind);
    if (suites[i].kind != SuiteKind::benchmark) search.say("running " + suites[i].name + ", to see what it measures");
    if (suites[i].kind == SuiteKind::command) suites[i].problem = problem_of_program(suites[i]);
    std::vector<FoundSuite> one = {suites[i]};
    list_benchmarks_of(one);
    suites[i] = one[0];
  }
}

// Removes programs whose sources are also compiled into another program. Two programs with the same benchmarks are both
// kept if one has an extra source, such as an allocator, because they're meant to be compared.
void remove_contained_programs(std::vector<FoundSuite>& suites, const std::vector<CMakeExecutable>& executables) {
  const auto program_of = [&](const FoundSuite& suite) -> const CMakeExecutable& {
    return *std::ranges::find(executables, suite.name, &CMakeExecutable::target);
  };
  remove_redundant_suites(suites, [&](const FoundSuite& whole, const FoundSuite& part) {
    const CMakeExecutable &whole_program = program_of(whole), &part_program = program_of(part);
    const bool has_more_benchmarks = whole.benchmarks != part.benchmarks;
    return whole_program.link_options == part_program.link_options &&
           (has_more_benchmarks ? std::ranges::includes(whole_program.inputs, part_program.inputs)
                                : whole_program.inputs == part_program.inputs);
  });
}

}  // namespace

std::vector<std::string> release_build_arguments(const std::vector<std::string>& more) {
  std::vector<std::string> arguments = {release_build_argument};
  // Prefer Ninja, because its link commands are used to randomise the code layout.
  if (shell("ninja --version").exit == 0) arguments.insert(arguments.begin(), {"-G", "Ninja"});
  arguments.insert(arguments.end(), more.begin(), more.end());
  return arguments;
}

CMakeRequest without_needless_build_type(const CMakeRequest& release, const std::vector<std::string>& targets) {
  CMakeRequest plain = release;
  const auto build_type = std::ranges::find(plain.arguments, release_build_argument);
  const bool may_optimise = mentions(release.source, std::regex("-O[1-3sz]|-Ofast|CMAKE_BUILD_TYPE"));
  if (build_type == plain.arguments.end() || !may_optimise) return release;
  plain.arguments.erase(build_type);
  const TemporaryFolder build;
  std::vector<CMakeExecutable> programs =
      query_cmake({plain.source, build.path, plain.arguments, plain.uses_emscripten}).executables;
  if (!targets.empty())
    std::erase_if(programs, [&](const CMakeExecutable& one) { return std::ranges::count(targets, one.target) == 0; });
  const bool has_all = !programs.empty() && programs.size() >= targets.size();
  return has_all && std::ranges::all_of(programs, &CMakeExecutable::is_optimised) ? plain : release;
}

CMakeSuites find_cmake_suites(const CMakeRequest& first, Search& search) {
  CMakeSuites found;
  const auto [release, project, candidates] = configure_with_benchmarks(first, search.say);
  found.error = project.error;
  std::vector<std::string> targets, paths;
  for (const Candidate& candidate : candidates) {
    if (first.uses_emscripten && candidate.kind == SuiteKind::command) continue;
    targets.push_back(candidate.target);
    paths.push_back(release.build + "/" + candidate.path);
    const std::string command = (first.uses_emscripten ? "node " : "") + harness::quoted(paths.back());
    found.suites.push_back({candidate.target, command, "", candidate.kind});
  }
  std::ranges::copy_if(project.executables, std::back_inserter(found.other_programs),
                       [&](const CMakeExecutable& program) { return !std::ranges::contains(targets, program.target); });
  found.request = release;
  if (targets.empty()) return found;
  const CMakeRequest& request = found.request = without_needless_build_type(release, targets);
  if (request.arguments != release.arguments) query_cmake(request);
  found.packages = packages_of(project);
  add_unpackaged(project, found);
  search.say(fmt::format("building {}, once, to ask {} what can be measured", fmt::join(targets, ", "),
                         targets.size() == 1 ? "it" : "them"));
  if (!search.build_shared({configure_command(request), build_command(request, targets)}, paths))
    build_once(request, found.suites, paths);
  list_cmake_benchmarks(found.suites, paths, search);
  remove_contained_programs(found.suites, project.executables);
  reserve_names(found.suites, search.taken);
  // A target that does not build now would prevent all the others from being built.
  std::erase_if(targets, [&](const std::string& target) {
    return std::none_of(found.suites.begin(), found.suites.end(),
                        [&](const FoundSuite& suite) { return suite.name == target && suite.problem.empty(); });
  });
  found.commands = {configure_command(request)};
  if (!targets.empty()) found.commands.push_back(build_command(request, targets));
  return found;
}

std::vector<std::string> packages_for_configure_command(const std::string& command) {
  const std::vector<std::string> words = split_arguments(command);
  if (!command.starts_with("cmake ") || !std::ranges::contains(words, "-B")) return {};
  const TemporaryFolder build;
  CMakeRequest request = {".", build.path, {}};
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (words[i] == "-S" && i + 1 < words.size()) {
      request.source = words[++i];
    } else if (words[i] == "-B") {
      ++i;
    } else {
      request.arguments.push_back(words[i]);
    }
  }
  const CMakeProject project = query_cmake(request);
  CMakeSuites found;
  found.packages = packages_of(project);
  add_unpackaged(project, found);
  return found.packages;
}

std::vector<std::string> cmake_projects_below(const std::string& root) {
  static const std::regex project(R"((^|\n)\s*project\s*\()", std::regex::icase);
  std::vector<fs::path> folders;
  for_each_cmake_file(root, [&](const fs::path& path) {
    const fs::path folder = path.parent_path();
    if (path.filename() != "CMakeLists.txt" || fs::equivalent(folder, root)) return;
    if (std::regex_search(whole_file(path.string()).value_or(""), project) && mentions_benchmarks(folder))
      folders.push_back(folder.lexically_relative(root));
  });
  std::sort(folders.begin(), folders.end());
  std::vector<std::string> outermost;
  for (const fs::path& folder : folders) {
    const bool is_inside = std::any_of(outermost.begin(), outermost.end(), [&](const std::string& other) {
      return folder.string().starts_with(other + "/");
    });
    if (!is_inside && outermost.size() < max_cmake_projects) outermost.push_back(folder.string());
  }
  return outermost;
}

}  // namespace setup
