#include "harness/profile/crash_site.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "harness/process/adapter.h"
#include "harness/process/errors/crash_trace.h"
#include "harness/process/language.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/server/server_suite.h"
#include "harness/process/starting/private_folders.h"
#include "harness/profile/call_stacks.h"
#include "harness/profile/compared_sources.h"
#include "harness/profile/program_stack_sampler.h"
#include "harness/profile/ptrace_sampler.h"
#include "harness/profile/source_frames.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"
#include "harness/versions/listing_failures.h"

namespace harness {
namespace {

// A JavaScript hook catches a benchmark's exception, so it writes the trace to the file in SWARMPERF_TRACE.
void ask_for_traces(Command& command, const std::string& trace_file) {
  command.added["SWARMPERF_TRACE"] = trace_file;
  command.added["RUST_BACKTRACE"] = command.added["PYTHONFAULTHANDLER"] = "1";
  prepend_to_variable(command, "NODE_OPTIONS", "--enable-source-maps --trace-exit", ' ');
  if (command.output == Command::Keep::nothing) command.output = Command::Keep::end;
}

std::vector<TraceLine> lines_of_last_stacks(Watched watched) {
  FunctionNames names;
  unwind_stacks(watched, names);
  std::map<std::string, SourceFrames> files;
  std::vector<TraceLine> lines;
  for (const StackCopy& copy : watched.stacks) {
    for (const std::uint64_t address : copy.calls) {
      const Mapping* const mapping =
          mapping_of({.address = address, .process = watched.hits[copy.hit].process}, watched);
      if (mapping == nullptr || !mapping->file.starts_with('/') || mapping->file.starts_with("//")) continue;
      SourceFrames& file = files.try_emplace(mapping->file, mapping->file).first->second;
      for (const SourceFrame& frame : file.at(address - mapping->start + mapping->offset))
        lines.push_back({frame.file, frame.line});
    }
  }
  return lines;
}

// Returns the command that lists a suite. A script that reports its own figures simply runs.
Command listing_command(const SuiteSpec& suite, const std::string& folder) {
  Command command;
  command.arguments = suite.command;
  command.folder = suite.folder;
  command.output = Command::Keep::whole;
  command.measured = true;  // Without the launcher in between, the tracer would take the exit status that run() awaits.
  use_own_folders(command, suite);
  if (suite.kind == SuiteKind::benchmark) {
    command.arguments.emplace_back("--benchmark_list_tests=true");
  } else if (!is_whole_program(suite.kind)) {
    adapter_of(suite.kind).ask({.answer = folder + "/answer"}, command);
  }
  return command;
}

class CrashSearch {
 public:
  CrashSearch(const SuiteSpec& suite, const Version& version, const Launcher& launcher, Deadline end)
      : suite_(suite), sources_(project_sources_of(version)), launcher_(launcher), end_(end) {}

  // A benchmark may fail only now and then, or only in a long run.
  std::string line_of_benchmark(const Arm& arm, const Benchmark& benchmark) {
    constexpr int short_attempts = 3;
    if (suite_.kind == SuiteKind::server) return line_of_server(load_of(suite_, benchmark));
    for (int attempt = 0; attempt <= short_attempts && left_s() > 0; ++attempt) {
      LaunchRequest request;
      request.benchmarks = {benchmark};
      request.lane_arguments = arm.lane_arguments;
      request.min_time_s = attempt < short_attempts ? 0.02 : 2 * suite_.long_run_s;
      request.is_plain = true;
      const PreparedLaunch prepared(suite_, arm.listing, request);
      const auto [outcome, lines] = run_once(prepared.command(), prepared.limits(), false);
      if (prepared.finish(outcome).failure.empty()) continue;
      std::string line = project_line(lines);
      if (!line.empty() || !can_trace()) return line;
      const PreparedLaunch again(suite_, arm.listing, request);
      return project_line(run_once(again.command(), again.limits(), true).second);
    }
    return "";
  }

  std::string line_of_listing() {
    if (suite_.kind == SuiteKind::server) return line_of_server({});
    const TemporaryFolder folder;
    const Command command = listing_command(suite_, folder.path);
    Limits limits;
    limits.seconds = suite_.limit_s;
    const std::string line = project_line(run_once(command, limits, false).second);
    return !line.empty() || !can_trace() ? line : project_line(run_once(command, limits, true).second);
  }

 private:
  double left_s() const { return seconds_until(launcher_, end_); }
  bool can_trace() const {
    return language_of(suite_.kind).is_linked && left_s() > 0 && PtraceSampler::obstacle().empty();
  }

  std::pair<Outcome, std::vector<TraceLine>> run_once(Command command, Limits limits, bool is_traced) {
    const TemporaryFolder folder;
    ask_for_traces(command, folder.path + "/trace");
    Sampler tracer(SampledMoment::crash);
    if (is_traced) {
      keep_program(suite_.kind, command, folder.path);
      command = tracer.instead_of(command);
    }
    limits.seconds = std::min(limits.seconds, std::max(left_s(), 0.01));
    const Outcome outcome = run(command, limits, [&] { return is_traced ? tracer.started() : void(); });
    if (outcome.took_too_long) end_ = launcher_.now();  // Another attempt would hang, too.
    if (is_traced) return {outcome, lines_of_last_stacks(tracer.take())};
    std::vector<TraceLine> lines;
    for (const std::string& text : {whole_file(folder.path + "/trace").value_or(""), outcome.errors, outcome.output}) {
      for (TraceLine& line : trace_lines_in(text)) lines.push_back(std::move(line));
    }
    return {outcome, lines};
  }

  // Without a load, this only starts the server.
  std::string line_of_server(const ServerLoad& load) {
    const std::string line = project_line(lines_of_server_failure(load, false));
    return !line.empty() || !can_trace() ? line : project_line(lines_of_server_failure(load, true));
  }

  std::vector<TraceLine> lines_of_server_failure(const ServerLoad& load, bool is_traced) {
    constexpr int max_turns = 3;
    const TemporaryFolder folder;
    SuiteSpec limited = suite_;
    limited.limit_s = std::min(limited.limit_s, std::max(left_s(), 0.01));
    Sampler tracer(SampledMoment::crash);
    bool is_started = false;
    try {
      RunningServer server(limited);
      ask_for_traces(server.command(), folder.path + "/trace");
      if (is_traced) server.command() = tracer.instead_of(server.command());
      server.start();
      if (is_traced) tracer.started();
      is_started = true;
      server.wait_until_ready();
      for (int turn = 0; load.load != nullptr && turn < max_turns && left_s() > 0; ++turn)
        server.take_turn({&limited, load.load}, {});
    } catch (const ServerFailure& failure) {
      return is_traced && is_started ? lines_of_last_stacks(tracer.take()) : trace_lines_in(failure.output);
    }
    return {};
  }

  std::string project_line(const std::vector<TraceLine>& lines) {
    for (const auto& [file, line] : lines) {
      const std::string& path = sources_.path_of(file);
      if (line > 0 && line <= std::ssize(sources_.lines_of(path))) return fmt::format("{}:{}", path, line);
    }
    return "";
  }

  const SuiteSpec& suite_;
  ProjectSources sources_;
  const Launcher& launcher_;
  Deadline end_;
};

std::pair<const Arm*, const Benchmark*> failed_benchmark_of(const Series& series,
                                                            const std::vector<std::unique_ptr<Arm>>& arms) {
  for (const auto& arm : arms) {
    if (arm->listing.lane != series.lane) continue;
    for (const Benchmark& b : arm->listing.benchmarks) {
      const bool is_its_part = has_failed_in_listing(b) && is_in_part(series.benchmark, b.name);
      if (b.impl == series.impl && (b.name == series.benchmark || is_its_part)) return {arm.get(), &b};
    }
  }
  return {};
}

}  // namespace

std::string line_of_failed_listing(const std::string& suite, const Version& version, const Launcher& launcher,
                                   double limit_s) {
  const auto spec = std::ranges::find(version.suites, suite, &SuiteSpec::name);
  if (!launcher.measures() || !version.footprints || limit_s <= 0) return "";
  if (spec == version.suites.end()) return "";
  try {
    return CrashSearch(*spec, version, launcher, after(launcher, limit_s)).line_of_listing();
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    return "";
  }
}

void locate_crashes(std::span<Verdict> verdicts, const ListedVersions& listed, const VersionPair& sides,
                    const Launcher& launcher, double limit_s) {
  constexpr std::size_t max_searches = 3;
  if (!launcher.measures() || !sides.base.footprints || !sides.head.footprints) return;
  const Deadline end = after(launcher, limit_s);
  std::map<const Benchmark*, std::string> lines;
  std::vector<Verdict*> failed;
  for (Verdict& v : verdicts) {
    if (v.verdict == VerdictKind::failed) failed.push_back(&v);
  }
  // The headline names the first of them.
  std::ranges::sort(failed, {},
                    [](const Verdict* v) { return std::pair(!v->base_failure.empty(), v->series.benchmark); });
  for (Verdict* const each : failed) {
    Verdict& v = *each;
    const bool is_head = v.base_failure.empty();
    const auto [arm, benchmark] = failed_benchmark_of(v.series, is_head ? listed.head_arms : listed.base_arms);
    const Version& version = is_head ? sides.head : sides.base;
    std::string line;
    if (arm != nullptr && !lines.contains(benchmark) && lines.size() < max_searches) {
      try {
        lines[benchmark] = CrashSearch(arm->suite, version, launcher, end).line_of_benchmark(*arm, *benchmark);
      } catch (const Error& error) {
        if (error.is_interrupt()) throw;
      }
    }
    if (const auto found = lines.find(benchmark); found != lines.end()) line = found->second;
    for (const auto& [suite, error] : listed.unlisted_in_head) {
      if (v.series.benchmark == "suite " + suite && error.setting != Setting::launch_limit)
        line = line_of_failed_listing(suite, version, launcher, seconds_until(launcher, end));
    }
    if (line.empty()) continue;
    for (Remark& remark : v.note.remarks) {
      if (remark.reason == Reason::failed) remark.text = line + " in " + remark.text;
    }
    if (is_head) v.source = line;
  }
}

}  // namespace harness
