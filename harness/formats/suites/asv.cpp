// Benchmarks of asv (airspeed velocity): `python3 benchmarks`, the Python that has asv and the folder of the
// benchmarks. asv itself builds commits and starts a process for each benchmark; only its runner is used here, by
// python/swarmperf_asv.py.

#include <filesystem>
#include <sstream>

#include "harness/formats/convert.h"
#include "harness/formats/json_records.h"
#include "harness/formats/suites/hook_question.h"
#include "harness/formats/suites/python/sources.h"
#include "harness/suite/adapter.h"
#include "harness/whole_file.h"

namespace harness::asv_suite {
namespace {

constexpr const char* mark = "asv benchmark: ";  // before each name, as modules may print when they are imported

void ask(const Question& question, Command& command) {
  const std::filesystem::path folder = std::filesystem::absolute(question.answer).parent_path();
  write_python_hooks(folder);
  command.arguments.insert(command.arguments.end() - 1, folder / "swarmperf_asv.py");
  command.arguments.push_back(write_question(question));
}

std::vector<Sample> read(const Question& question, const Outcome&) {
  std::vector<Sample> samples;
  std::istringstream lines(whole_file(question.answer).value_or(""));
  for (std::string line; std::getline(lines, line);) {
    const json told = parse_json(line);
    const std::string name = told.at("name");
    if (!is_asked(question, name)) continue;
    if (told.contains("skipped")) throw SkippedBenchmark(told["skipped"].get<std::string>());
    const ForeignUnit unit = foreign_unit(told.at("unit").get<std::string>());
    samples.push_back(foreign_sample(foreign_series(name, told.at("metric"), unit, "python"),
                                     told.at("values").get<std::vector<double>>(), unit, name + ": ",
                                     told.at("operations").get<std::int64_t>()));
  }
  return samples;
}

std::vector<std::string> names(const std::string& output) {
  std::vector<std::string> found;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(mark)) found.push_back(line.substr(std::string_view(mark).size()));
  }
  return found;
}

std::string version(const Command& command) {
  std::vector<std::string> arguments = command.arguments;
  arguments.back() = "-c";
  arguments.emplace_back("import asv; print('asv', asv.__version__)");
  return told_by(arguments, command, R"(asv ([\d.]+))");
}

ADAPTER({.kind = SuiteKind::asv,
         .lane = "python",
         .takes_several = true,
         .ask = ask,
         .read = read,
         .names = names,
         .tested = {{"asv", "0.5", "0.6", version}}});

}  // namespace
}  // namespace harness::asv_suite
