// Implements suite_process.h.
#include <algorithm>
#include <charconv>
#include <ctime>
#include <fstream>
#include <iostream>
#include <optional>
#include <regex>

#include "harness/bench/suite_process.h"
#include "harness/bench/thread_cores.h"

extern "C" [[gnu::noinline]] std::int64_t swarmperf_batch(bench::Work& work, std::int64_t operations) {
  return work.run(operations);
}

namespace bench {
namespace {

const char* protocol_name(Clock clock) {
  return clock == Clock::cpu ? "cpu" : clock == Clock::process_cpu ? "process_cpu" : "wall";
}
const char* protocol_name(Kind kind) {
  constexpr const char* words[] = {"time", "bytes", "count", "share"};
  return words[int(kind)];
}

bool starts_with(std::string_view text, std::string_view prefix) { return text.substr(0, prefix.size()) == prefix; }

std::optional<std::int64_t> parse_positive(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value < 1) return std::nullopt;
  return value;
}

}  // namespace

double monotonic_s() {
  timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return double(now.tv_sec) + 1e-9 * double(now.tv_nsec);
}

bool Runner::prepare(std::int64_t batch_iterations) {
  if (is_skipped()) problem_ = case_.spec->skip_reason;
  if (!problem_.empty()) return false;
  work_ = case_.spec->make(case_.params);
  // An operation that takes seconds needs no warm-up, and the check after its last batch still covers it.
  const std::vector<std::string>& tags = case_.spec->tags;
  if (std::find(tags.begin(), tags.end(), "no-warm-up") == tags.end()) {
    work_->run(1);
    if (!checked()) return false;
  }
  if (options_.iterations > 1) work_->run(batch_iterations);  // an untimed warm-up batch
  if (options_.token.shared()) pin_threads();
  return true;
}

bool Runner::checked() {
  problem_ = work_->check();
  if (problem_.empty()) return true;
  problem_ = "wrong result: " + problem_;
  work_.reset();
  return false;
}

nlohmann::json declaration(const std::vector<Case>& cases, const NativeLanes& lanes) {
  using nlohmann::json;
  json all = json::array();
  for (const Case& c : cases) {
    json metrics = json::array();
    for (const Metric& m : c.spec->metrics) {
      metrics.push_back({{"name", m.name},
                         {"unit", m.unit},
                         {"better", m.better == Better::less ? "less" : "more"},
                         {"kind", protocol_name(m.kind)},
                         {"exact", m.exact},
                         {"primary", m.primary},
                         {"tail", m.tail},
                         {"least_change", m.least_change}});
    }
    all.push_back({{"name", c.name},
                   {"version", c.spec->version},
                   {"tags", c.spec->tags},
                   {"clock", protocol_name(c.spec->clock)},
                   {"source", std::string(c.spec->file) + ":" + std::to_string(c.spec->line)},
                   {"metrics", metrics}});
  }
  json lane_flags = json::array();
  for (const std::string& isa : lanes.supported) {
    lane_flags.push_back({{"lane", "native/" + isa}, {"arguments", {"--isa=" + isa}}});
  }
  return {{"protocol", 1},
          {"lane", "native/" + lanes.current()},
          {"lanes", lane_flags},
          {"flags", {"iterations", "batches", "lockstep", "pins-threads", "marked-batches", "sweep"}},
          {"threads", "single"},
          {"about", lanes.about},
          {"benchmarks", all}};
}

std::string take_own_flags(std::vector<char*>& arguments, SuiteArguments& options, const NativeLanes& lanes) {
  std::vector<char*> rest;
  for (char* raw : arguments) {
    const std::string_view argument = raw;
    const std::string_view value = argument.substr(std::min(argument.size(), argument.find('=') + 1));
    if (starts_with(argument, "--isa=")) {
      if (!lanes.force(std::string(value))) return "this machine cannot run --isa=" + std::string(value);
    } else if (starts_with(argument, "--iterations=") || starts_with(argument, "--batches=")) {
      const auto number = parse_positive(value);
      if (!number) return std::string(argument) + ": want a number from 1";
      (starts_with(argument, "--iterations=") ? options.iterations : options.batches) = *number;
    } else if (starts_with(argument, "--sweep=")) {
      options.sweep = value;
    } else if (starts_with(argument, "--lockstep=") || starts_with(argument, "--meet=")) {
      const auto in = parse_positive(value.substr(0, value.find(',')));
      const auto out = parse_positive(value.substr(std::min(value.size(), value.find(',') + 1)));
      if (!in || !out) return std::string(argument) + ": want two file descriptors, such as --lockstep=5,6";
      (starts_with(argument, "--meet=") ? options.meeting : options.token) = Token(int(*in), int(*out));
    } else if (starts_with(argument, "--impl=")) {
      options.impl = value;
    } else {
      if (argument == "--benchmark_list_tests" || argument == "--benchmark_list_tests=true") options.list = true;
      if (starts_with(argument, "--benchmark_out=")) options.out = value;
      if (starts_with(argument, "--benchmark_format=")) options.shown_format = value;
      if (starts_with(argument, "--benchmark_out_format=")) options.out_format = value;
      if (starts_with(argument, "--benchmark_filter=")) {
        options.filter = value;
        continue;  // matched here: Google Benchmark would match the name with its suffixes
      }
      rest.push_back(raw);
    }
  }
  arguments = rest;
  return "";
}

std::vector<Case> filtered(const std::string& filter, const std::string& impl) {
  std::vector<Case> cases = all_cases();
  if (!impl.empty()) {
    std::erase_if(cases, [&](const Case& c) { return c.spec->impl != impl; });
    for (Case& c : cases) c.name = c.spec->name + c.params.suffix();
  }
  if (filter.empty() || filter == "all" || filter == ".") return cases;
  const bool exclude = filter[0] == '-';
  const std::regex pattern(filter.substr(exclude), std::regex::extended);
  std::erase_if(cases, [&](const Case& c) { return std::regex_search(c.name, pattern) == exclude; });
  return cases;
}

std::vector<ScheduledCase> schedule(const std::vector<Case>& cases, const SuiteArguments& options) {
  std::vector<ScheduledCase> all;
  if (options.sweep.empty()) {
    for (const Case& c : cases) all.push_back({c, options});
    return all;
  }
  for (const nlohmann::json& entry : nlohmann::json::parse(options.sweep)) {
    const auto found = std::find_if(cases.begin(), cases.end(), [&](const Case& c) { return entry.at(0) == c.name; });
    SuiteArguments own = options;
    own.iterations = entry.at(1);
    own.batches = entry.at(2);
    if (found == cases.end() || own.iterations < 1 || own.batches < 1)
      throw std::invalid_argument(entry.dump() + " needs a selected benchmark, and two numbers from 1");
    all.push_back({*found, own});
  }
  return all;
}

int list(const std::vector<Case>& cases, const nlohmann::json& declared, const SuiteArguments& options) {
  for (const Case& c : cases) std::cout << c.name << "\n";
  if (options.out.empty()) return 0;
  std::ofstream file(options.out);
  file << nlohmann::json{{"context", {{"swarmperf", declared.dump()}}}, {"benchmarks", nlohmann::json::array()}};
  return file.flush() ? 0 : 2;
}

}  // namespace bench
