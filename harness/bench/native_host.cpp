// The Google Benchmark door. Its loop measures; this file registers the cases, fixes the number of iterations where the
// harness asks for it, and keeps the names as they were declared (Iterations() and UseRealTime() would change them).
#include "harness/bench/native_host.h"

#include <benchmark/benchmark.h>

#include <iostream>
#include <memory>
#include <regex>

#include "harness/bench/suite_process.h"

namespace bench {
namespace {

// Google Benchmark's own writers, with the declared names: time type, iterations and repetitions are in the context.
template <class Reporter>
class DeclaredNames : public Reporter {
 public:
  void ReportRuns(const std::vector<benchmark::BenchmarkReporter::Run>& runs) override {
    auto renamed = runs;
    for (auto& run : renamed) {
      run.run_name.iterations.clear();
      run.run_name.repetitions.clear();
      run.run_name.time_type.clear();
      run.run_name.min_time.clear();
    }
    Reporter::ReportRuns(renamed);
  }
};

// Absent for CSV, whose writer Google Benchmark keeps to itself.
std::unique_ptr<benchmark::BenchmarkReporter> writer_of(const std::string& format) {
  if (format == "json") return std::make_unique<DeclaredNames<benchmark::JSONReporter>>();
  if (format.empty() || format == "console") return std::make_unique<DeclaredNames<benchmark::ConsoleReporter>>();
  return nullptr;
}

}  // namespace

int native_main(int argc, char** argv, const NativeLanes& lanes) {
  std::vector<char*> arguments(argv, argv + argc);
  SuiteArguments options;
  if (const std::string problem = take_own_flags(arguments, options, lanes); !problem.empty()) {
    std::cerr << problem << "\n";
    return 2;
  }
  std::vector<Case> cases;
  std::vector<ScheduledCase> scheduled;
  try {
    cases = filtered(options.filter, options.impl);
    scheduled = schedule(cases, options);
  } catch (const std::regex_error& error) {
    std::cerr << "--benchmark_filter=" << options.filter << ": not a regular expression: " << error.what() << "\n";
    return 2;
  } catch (const std::exception& error) {
    std::cerr << "--sweep: " << error.what() << "\n";
    return 2;
  }
  if (cases.empty() && !options.impl.empty()) {
    std::cerr << "--impl=" << options.impl << ": this suite has nothing of that name that matches\n";
    return 2;
  }
  const nlohmann::json declared = declaration(cases, lanes);
  if (options.list) return list(cases, declared, options);

  int left = int(arguments.size());
  benchmark::Initialize(&left, arguments.data());
  if (benchmark::ReportUnrecognizedArguments(left, arguments.data())) return 2;
  benchmark::AddCustomContext("swarmperf", declared.dump());

  std::vector<std::unique_ptr<Runner>> runners;
  for (const auto& [c, own] : scheduled) {
    runners.push_back(std::make_unique<Runner>(c, own));
    auto* entry = benchmark::RegisterBenchmark(
        c.name.c_str(), [runner = runners.back().get()](benchmark::State& state) { runner->batch(state); });
    if (c.spec->clock == Clock::wall) entry->UseRealTime();
    if (c.spec->clock == Clock::process_cpu) entry->MeasureProcessCPUTime();
    if (own.iterations > 0) entry->Iterations(own.iterations)->Repetitions(int(own.batches));
  }
  const auto shown = writer_of(options.shown_format), file = writer_of(options.out_format);
  benchmark::RunSpecifiedBenchmarks(shown.get(), options.out.empty() ? nullptr : file.get());
  for (const auto& runner : runners) {
    if (!runner->problem().empty()) return 1;
  }
  return 0;
}

}  // namespace bench
