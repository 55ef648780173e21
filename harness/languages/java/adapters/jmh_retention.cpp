#include "harness/languages/java/adapters/jmh_retention.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <sstream>

#include "harness/model/memory_metrics.h"
#include "harness/process/clocks/shared_core.h"

namespace harness {
namespace {

// The warm-up does the work, because no collection follows the last iteration. Its first iteration doesn't count.
constexpr std::size_t retention_iterations = 3;

double retention_iteration_s(const CountingJob& job) { return job.retention_s / retention_iterations; }

// Returns the live bytes after each collection that JMH asked for.
std::vector<double> live_bytes_in(const std::filesystem::path& log) {
  static const std::regex total(R"(GC\((\d+)\) Total +\d+ +(\d+))"), asked(R"(GC\((\d+)\) Pause Full \(System.gc)");
  std::map<int, std::pair<bool, double>> collections;
  std::ifstream lines(log);
  for (std::string line; std::getline(lines, line);) {
    std::smatch found;
    if (line.find(") Total") != line.npos && std::regex_search(line, found, total))
      collections[std::stoi(found.str(1))].second = std::stod(found.str(2));
    if (line.find(") Pause") != line.npos && std::regex_search(line, found, asked))
      collections[std::stoi(found.str(1))].first = true;
  }
  std::vector<double> bytes;
  for (const auto& [number, collection] : collections) {
    if (collection.first && collection.second > 0) bytes.push_back(collection.second);
  }
  return bytes;
}

}  // namespace

std::string prepare_jmh_retention(const CountingJob& job, Command& command) {
  unload_shared_core_clock(command);  // The number of operations follows from real times.
  const std::map<std::string, std::string> options = {
      {"-f", "1"},
      {"-gc", "true"},
      {"-bm", "avgt"},
      {"-tu", "ns"},
      {"-i", "1"},
      {"-r", "1ms"},
      {"-wi", std::to_string(retention_iterations)},
      {"-w", fmt::format("{:.0f}us", std::max(1000.0, 1e6 * retention_iteration_s(job)))}};
  for (const auto& [name, value] : options) replace_option(command, name, value, ' ');
  // A full collection usually leaves some garbage in place, as objects that would count.
  return fmt::format(
      "-XX:+IgnoreUnrecognizedVMOptions -XX:MarkSweepDeadRatio=0 "
      "-Xlog:gc,gc+classhisto*=trace:file={}/%p.heap::filecount=0",
      job.folder);
}

AllocationCount read_jmh_retention(const CountingJob& job) {
  constexpr double error_bytes = 16 << 10;
  constexpr double resident_error_bytes = 16 << 20;  // The compiler's memory grows in steps.
  static const std::regex iteration(R"(# Warmup Iteration +[2-9]: (\d+)[.,](\d+))");
  double operations = 0;
  for (std::sregex_iterator at(job.output.begin(), job.output.end(), iteration), end; at != end; ++at)
    operations += std::max(1.0, 1e9 * retention_iteration_s(job) / std::stod(at->str(1) + "." + at->str(2)));
  for (const auto& entry : std::filesystem::directory_iterator(job.folder)) {
    const std::vector<double> live =
        entry.path().extension() == ".heap" ? live_bytes_in(entry.path()) : std::vector<double>();
    const std::size_t in_each = live.size() / (retention_iterations + 1);
    if (in_each == 0 || operations == 0) continue;
    AllocationCount count;
    count.heap.figures[retained_metric] = {live.back() - live[2 * in_each - 1], operations, error_bytes};
    std::ifstream handles(job.folder + "/handles");  // HandleCounter.java writes it, if there's a javac.
    for (const char* metric : {files_metric, sockets_metric, threads_metric}) {
      if (double growth = 0; handles >> growth) count.heap.figures[metric] = {growth, operations};
    }
    if (double growth = 0; handles >> growth)
      count.heap.figures[resident_growth] = {growth, operations, resident_error_bytes};
    return count;
  }
  return AllocationCount::none_because(
      AllocationCount::Problem::unsupported,
      "the JVM logged no full collection; it needs Java 9 or later, and G1, Parallel or Serial");
}

}  // namespace harness
