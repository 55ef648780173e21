// The Google Benchmark door. Its loop measures; this file registers the cases, fixes the number of iterations where the
// harness asks for it, and keeps the names as they were declared (Iterations() and UseRealTime() would change them).
#include "harness/bench/native_host.h"

#include <benchmark/benchmark.h>

#include <iostream>
#include <memory>
#include <regex>
#include <set>
#include <sstream>

#include "harness/bench/suite_process.h"

namespace bench {
namespace {

// Google Benchmark's own writers, with the declared names: time type, iterations and repetitions are in the context.
template <class Reporter>
class DeclaredNames : public Reporter {
 public:
  explicit DeclaredNames(std::set<std::string> skipped) : skipped_(std::move(skipped)) {}
  void ReportRuns(const std::vector<benchmark::BenchmarkReporter::Run>& runs) override {
    auto renamed = runs;
    for (auto& run : renamed) {
      run.run_name.iterations.clear();
      run.run_name.repetitions.clear();
      run.run_name.time_type.clear();
      run.run_name.min_time.clear();
    }
    if (runs.empty() || !skipped_.contains(runs[0].run_name.function_name)) return Reporter::ReportRuns(renamed);
    // Google Benchmark 1.7 can only report errors, so we rename their keys.
    std::ostream& out = this->GetOutputStream();
    std::ostringstream entries;
    this->SetOutputStream(&entries);
    Reporter::ReportRuns(renamed);
    this->SetOutputStream(&out);
    const std::string text = std::regex_replace(entries.str(), std::regex("\"error_occurred\":"), "\"skipped\":");
    out << std::regex_replace(text, std::regex("\"error_message\":"), "\"skip_message\":");
  }

 private:
  std::set<std::string> skipped_;
};

// Absent for CSV, whose writer Google Benchmark keeps to itself.
std::unique_ptr<benchmark::BenchmarkReporter> writer_of(const std::string& format,
                                                        const std::set<std::string>& skipped) {
  if (format == "json") return std::make_unique<DeclaredNames<benchmark::JSONReporter>>(skipped);
  if (format.empty() || format == "console")
    return std::make_unique<DeclaredNames<benchmark::ConsoleReporter>>(skipped);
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
  std::set<std::string> skipped;
  for (const auto& [c, own] : scheduled) {
    runners.push_back(std::make_unique<Runner>(c, own));
    if (runners.back()->is_skipped()) skipped.insert(c.name);
    auto* entry = benchmark::RegisterBenchmark(
        c.name.c_str(), [runner = runners.back().get()](benchmark::State& state) { runner->batch(state); });
    if (c.spec->clock == Clock::wall) entry->UseRealTime();
    if (c.spec->clock == Clock::process_cpu) entry->MeasureProcessCPUTime();
    if (own.iterations > 0) entry->Iterations(own.iterations)->Repetitions(int(own.batches));
  }
  const auto shown = writer_of(options.shown_format, skipped), file = writer_of(options.out_format, skipped);
  benchmark::RunSpecifiedBenchmarks(shown.get(), options.out.empty() ? nullptr : file.get());
  for (const auto& runner : runners) {
    if (runner->has_failed()) return 1;
  }
  return 0;
}

}  // namespace bench
