// The adapter for Vitest: `npx vitest bench`. Names are as Vitest shows them, "src/parse.bench.ts > group > name". From
// version 5 on, a benchmark is part of a test, whose name precedes the benchmark's, and the hooks write the results.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <regex>
#include <sstream>

#include "harness/formats/adapters/hook_request.h"
#include "harness/formats/json_records.h"
#include "harness/languages/javascript/adapters/node_hook.h"
#include "harness/model/ratio_version.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/protocol/refusal.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/whole_file.h"

namespace harness::vitest_suite {
namespace {

constexpr std::string_view name_separator = " > ";

bool is_vitest_5_or_later(const std::string& folder) {
  return std::atoi(installed_version("vitest", folder).c_str()) >= 5;
}

// Vitest matches -t against the groups and the name, separated by spaces and without the file. Versions before 3.0.8
// add a leading space.
std::string pattern_of(const std::string& name) {
  std::string pattern = escaped(
      name.substr(std::min(name.find(name_separator), name.size() - name_separator.size()) + name_separator.size()));
  for (std::size_t at = pattern.find(name_separator); at != std::string::npos;
       at = pattern.find(name_separator, at + 1))
    pattern.replace(at, name_separator.size(), "( >)? ");  // a name may contain the separator, too
  return pattern;
}

std::string file_of(const std::string& name) { return name.substr(0, name.find(name_separator)); }

// Removes an option in all its spellings, such as --outputFile=a, --output-file a, and --outputFile.json a.
void remove_option(std::vector<std::string>& arguments, const std::string& pattern, bool has_value) {
  const std::regex option("(" + pattern + R"()(\.[\w.-]+)?(=.*)?)", std::regex::icase);
  for (auto word = arguments.begin(); word != arguments.end();) {
    const bool has_separate_value = has_value && word->find('=') == std::string::npos && word + 1 != arguments.end();
    word = std::regex_match(*word, option) ? arguments.erase(word, word + (has_separate_value ? 2 : 1)) : word + 1;
  }
}

// The project's script may save results, which mustn't be replaced by ours, and Vitest refuses an option that's
// repeated. The listing has applied the script's own pattern.
void remove_own_options(const AdapterRequest& request, std::vector<std::string>& arguments) {
  remove_option(arguments, "--output-?json|--output-?file|--compare", true);
  remove_option(arguments, "--run|--watch", false);
  if (!request.benchmarks.empty()) remove_option(arguments, "-t|--test-?name-?pattern", true);
}

void prepare_command(const AdapterRequest& request, Command& command) {
  observe_node(request, command);
  auto& arguments = command.arguments;
  remove_own_options(request, arguments);
  const StartedProgram started = started_program(command);
  // npm only passes on the arguments after "--".
  if (started.program.filename() == "npm" && std::find(arguments.begin(), arguments.end(), "--") == arguments.end())
    arguments.push_back("--");
  const bool is_version_5 = is_vitest_5_or_later(started.folder);
  if (is_version_5) remove_option(arguments, "--(no-)?file-?parallelism", false);
  arguments.insert(arguments.end(),
                   {"--run", is_version_5 ? "--no-file-parallelism" : "--outputJson=" + request.answer});
  // Vitest orders files by how long they took the last time, so the versions of a pair wouldn't be in step.
  if (request.seed && request.benchmarks.size() > 1) {
    arguments.emplace_back("--sequence.shuffle.files");
    add_option(command, "--sequence.seed", std::to_string(*request.seed));
  }
  for (const std::string& part : request.left_out) {
    if (part == file_of(part)) arguments.push_back("--exclude=" + part);
  }
  if (!request.left_out.empty()) arguments.emplace_back("--passWithNoTests");
  std::string names;
  for (const Benchmark& b : request.benchmarks) {
    const std::string test_name =
        is_version_5 ? b.suite_name.substr(0, b.suite_name.rfind(name_separator)) : b.suite_name;
    static const std::regex number(R"( #\d+$)");
    names += (names.empty() ? "" : "|") + pattern_of(test_name);
    if (std::regex_search(test_name, number)) names += "|" + pattern_of(std::regex_replace(test_name, number, ""));
    const std::string file = file_of(b.suite_name);
    if (std::find(arguments.begin(), arguments.end(), file) == arguments.end()) arguments.push_back(file);
  }
  if (!names.empty()) arguments.insert(arguments.end(), {"--testNamePattern", "^ ?(" + names + ")$"});
}

// Before version 5, the hook's results are part of Vitest's own. A name that occurs again, in the same file or in
// another project, gets a number.
std::vector<NodeResult> vitest_results(const AdapterRequest& request) {
  const std::string text = whole_file(request.answer).value_or("");
  if (text.empty())
    throw std::runtime_error(
        "it wrote no results; swarmperf can't measure in a browser, or with a provider of your own");
  if (text.starts_with(R"({"name")")) return node_results(request);
  std::multimap<std::string, NodeResult> by_file;  // A file's id depends only on its path and its project.
  const json document = parse_json(text);
  for (const json& file : document.at("files")) {
    for (const json& group : file.at("groups")) {
      for (const json& benchmark : group.at("benchmarks")) {
        const json refusal = {{"skipped", std::string(refusal_marker) + "it runs outside Node, as in browser mode"}};
        if (!benchmark.contains("swarmperf") && !benchmark.contains("mean")) continue;  // It didn't run.
        const std::string id = benchmark.value("id", ""), name = group.at("fullName").get<std::string>() +
                                                                 std::string(name_separator) +
                                                                 benchmark.at("name").get<std::string>();
        by_file.emplace(id.substr(0, id.find('_')), NodeResult{name, benchmark.value("swarmperf", refusal)});
      }
    }
  }
  std::vector<NodeResult> results;
  std::map<std::string, int> counts;
  for (const auto& [id, one] : by_file) {
    const int count = ++counts[one.name];
    results.push_back({count == 1 ? one.name : one.name + " #" + std::to_string(count), one.result});
  }
  return results;
}

// Vitest's last line only counts the errors.
std::string first_error(const Outcome& outcome) {
  std::istringstream lines(outcome.errors);
  for (std::string line; std::getline(lines, line);) {
    if (line.find("Error") != std::string::npos) return last_words(line);  // without colours
  }
  return "";
}

// Returns the files that can't be imported or that lost their worker, and the benchmarks that threw. Vitest turns an
// exit into an exception.
std::vector<std::string> failed_benchmarks(const AdapterRequest& request, const Outcome& outcome) {
  std::vector<std::string> names = unfinished_benchmarks(request);
  std::istringstream lines(outcome.errors);
  for (std::string line; std::getline(lines, line);) {  // " FAIL  a.bench.js [ a.bench.js ]"
    line = without_escapes(line);
    const std::size_t open = line.rfind(" [ ");
    if (line.starts_with(" FAIL ") && line.ends_with(" ]") && open != std::string::npos)
      names.push_back(line.substr(open + 3, line.size() - open - 5));
  }
  if (!names.empty()) return names;
  for (const auto& [name, result] : vitest_results(request)) {
    if (result.contains("error")) names.push_back(name);
  }
  return names;
}

ADAPTER({.kind = SuiteKind::vitest,
         .lane = "node",
         .takes_several = true,
         .ask = prepare_command,
         .read = [](const AdapterRequest& request,
                    const Outcome&) { return samples_of(request, vitest_results(request)); },
         .part_of = file_of,
         .version = vitest_version,
         .reason = first_error,
         .tested = tested_with_node("Vitest", "vitest", "1.6", "5"),
         .skipped = [](const AdapterRequest& request, const Outcome&) { return skips_of(vitest_results(request)); },
         .failed = failed_benchmarks,
         .reports_unawaited_work = true});
RUNTIME_HABITS({.kind = SuiteKind::vitest, .stays_in_step = true, .default_run_s = 0.6});

}  // namespace
}  // namespace harness::vitest_suite
