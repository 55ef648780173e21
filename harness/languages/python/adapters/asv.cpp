// The adapter for asv (airspeed velocity). Its command is `python3 benchmarks`: a Python with asv, and the folder of
// the benchmarks. asv normally builds commits and starts a process for each benchmark; swarmperf_asv.py uses only its
// runner.

#include <filesystem>
#include <sstream>

#include "harness/formats/adapters/hook_request.h"
#include "harness/formats/convert.h"
#include "harness/formats/json_records.h"
#include "harness/languages/python/adapters/python_allocations.h"
#include "harness/languages/python/hooks/sources.h"
#include "harness/process/adapter.h"
#include "harness/process/protocol/refusal.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/same_seed.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness::asv_suite {
namespace {

constexpr const char* name_prefix = "asv benchmark: ";  // marks each name, as modules may print during import

// Benchmarks run in an empty folder, from which a Python that they start wouldn't find a relative PYTHONPATH.
void make_python_path_absolute(Command& command) {
  const std::string name = "PYTHONPATH=";
  const std::filesystem::path start = std::filesystem::absolute(started_program(command).folder / ".");
  for (std::string& argument : command.arguments) {
    if (!argument.starts_with(name)) continue;
    std::istringstream entries(argument.substr(name.size()));
    argument = name;
    for (std::string entry; std::getline(entries, entry, ':');)
      argument += (argument == name ? "" : ":") + (start / entry).lexically_normal().string();
  }
}

void prepare_command(const AdapterRequest& request, Command& command) {
  make_python_path_absolute(command);
  if (request.benchmarks.empty()) set_hash_seeds(command, 1);  // A name may contain the text of a set.
  const std::filesystem::path folder = std::filesystem::absolute(request.answer).parent_path();
  write_python_hooks(folder);
  static const TemporaryFolder session_folder;
  command.added["SWARMPERF_ASV_FOLDER"] = session_folder.path;
  command.arguments.insert(command.arguments.end() - 1, folder / "swarmperf_asv.py");
  command.arguments.push_back(write_hook_request(request));
}

std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome&) {
  std::vector<Sample> samples;
  std::istringstream lines(whole_file(request.answer).value_or(""));
  for (std::string line; std::getline(lines, line);) {
    const json result = parse_json(line);
    const std::string name = result.at("name");
    if (!is_requested(request, name)) continue;
    if (result.contains("skipped")) throw SkippedBenchmark(result["skipped"].get<std::string>());
    const ForeignUnit unit = foreign_unit(result.at("unit").get<std::string>());
    samples.push_back(foreign_sample(foreign_series(name, result.at("metric"), unit, "python"),
                                     result.at("values").get<std::vector<double>>(), unit, name + ": ",
                                     result.at("operations").get<std::int64_t>()));
    if (result.value("steady", true)) continue;
    const ForeignUnit count = foreign_unit("1");
    samples.push_back(foreign_sample(foreign_series(name, unsteady_times, count, "python"), {1}, count, "", 1));
  }
  return samples;
}

std::vector<std::string> parse_names(const std::string& output) {
  std::vector<std::string> found;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(name_prefix)) found.push_back(line.substr(std::string_view(name_prefix).size()));
  }
  return found;
}

// Returns the combinations of asv's matrix that the build hasn't prepared.
std::vector<ListedSkip> parse_refusals(const AdapterRequest&, const Outcome& outcome) {
  constexpr std::string_view prefix = "asv refusal: ";
  std::vector<ListedSkip> refusals;
  std::istringstream lines(outcome.output);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(prefix)) continue;
    const json fields = parse_json(line.substr(prefix.size()));
    refusals.push_back(refusal(fields.at(0), fields.at(1)));
  }
  return refusals;
}

std::string version(const Command& command) {
  std::vector<std::string> arguments = command.arguments;
  arguments.back() = "-c";
  arguments.emplace_back("import asv; print('asv', asv.__version__)");
  return match_command_output(arguments, command, R"(asv ([\d.]+))");
}

ALLOCATION_COUNTER(python_allocation_counter(SuiteKind::asv));
ADAPTER({.kind = SuiteKind::asv,
         .lane = "python",
         .takes_several = true,
         .ask = prepare_command,
         .read = parse_results,
         .names = parse_names,
         .tested = {{"asv", "0.5", "0.6", version}},
         .skipped = parse_refusals,
         .failed = [](const AdapterRequest& request, const Outcome&) { return unfinished_benchmarks(request); },
         .reports_unawaited_work = true});
RUNTIME_HABITS({.kind = SuiteKind::asv, .stays_in_step = true, .default_run_s = 0.2});

}  // namespace
}  // namespace harness::asv_suite
