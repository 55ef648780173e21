#include "harness/profile/crash_site.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "harness/process/adapter.h"
#include "harness/process/crash_trace.h"
#include "harness/process/language.h"
#include "harness/process/runtime_traits.h"
#include "harness/profile/call_stacks.h"
#include "harness/profile/cause_search.h"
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
  CallStacks(names).name_by_calls(watched);  // This unwinds the stacks.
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

class CrashSearch {
 public:
  CrashSearch(const Arm& arm, const Benchmark& benchmark, const Version& version, const Launcher& launcher,
              Deadline end)
      : arm_(arm), benchmark_(benchmark), sources_(project_sources_of(version)), launcher_(launcher), end_(end) {}

  // A benchmark may fail only now and then, or only in a long run.
  std::string find_line() {
    constexpr int short_attempts = 3;
    for (int attempt = 0; attempt <= short_attempts && left_s() > 0; ++attempt) {
      const double seconds = attempt < short_attempts ? 0.02 : 2 * arm_.suite.long_run_s;
      const std::optional<std::vector<TraceLine>> printed = run_once(seconds, false);
      if (!printed) continue;
      if (std::string line = project_line(*printed); !line.empty()) return line;
      if (!language_of(arm_.suite.kind).is_linked || left_s() <= 0 || !PtraceSampler::obstacle().empty()) return "";
      return project_line(run_once(seconds, true).value_or(std::vector<TraceLine>()));
    }
    return "";
  }

 private:
  double left_s() const { return seconds_until(launcher_, end_); }

  // Returns nothing if the benchmark worked.
  std::optional<std::vector<TraceLine>> run_once(double seconds, bool is_traced) {
    LaunchRequest request;
    request.benchmarks = {benchmark_};
    request.lane_arguments = arm_.lane_arguments;
    request.min_time_s = seconds;
    request.is_plain = true;
    const PreparedLaunch prepared(arm_.suite, arm_.listing, request);
    const TemporaryFolder folder;
    Command command = prepared.command();
    ask_for_traces(command, folder.path + "/trace");
    Sampler tracer(SampledMoment::crash);
    if (is_traced) {
      keep_program(arm_.suite.kind, command, folder.path);
      command = tracer.instead_of(command);
    }
    Limits limits = prepared.limits();
    limits.seconds = std::min(limits.seconds, left_s());
    const Outcome outcome = run(command, limits, [&] { return is_traced ? tracer.started() : void(); });
    if (outcome.took_too_long) end_ = launcher_.now();  // Another attempt would hang, too.
    if (is_traced) return lines_of_last_stacks(tracer.take());
    if (prepared.finish(outcome).failure.empty()) return std::nullopt;
    std::vector<TraceLine> lines;
    for (const std::string& text : {whole_file(folder.path + "/trace").value_or(""), outcome.errors, outcome.output}) {
      for (TraceLine& line : trace_lines_in(text)) lines.push_back(std::move(line));
    }
    return lines;
  }

  std::string project_line(const std::vector<TraceLine>& lines) {
    for (const auto& [file, line] : lines) {
      const std::string& path = sources_.path_of(file);
      if (line > 0 && line <= std::ssize(sources_.lines_of(path))) return fmt::format("{}:{}", path, line);
    }
    return "";
  }

  const Arm& arm_;
  const Benchmark& benchmark_;
  ProjectSources sources_;
  const Launcher& launcher_;
  Deadline end_;
};

std::pair<const Arm*, const Benchmark*> failed_benchmark_of(const Series& series,
                                                            const std::vector<std::unique_ptr<Arm>>& arms) {
  for (const auto& arm : arms) {
    if (arm->listing.lane != series.lane || arm->suite.kind == SuiteKind::server) continue;
    for (const Benchmark& b : arm->listing.benchmarks) {
      const bool is_its_part = has_failed_in_listing(b) && is_in_part(series.benchmark, b.name);
      if (b.impl == series.impl && (b.name == series.benchmark || is_its_part)) return {arm.get(), &b};
    }
  }
  return {};
}

}  // namespace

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
    if (arm == nullptr || (!lines.contains(benchmark) && lines.size() == max_searches)) continue;
    const auto [line, is_new] = lines.try_emplace(benchmark);
    try {
      if (is_new)
        line->second = CrashSearch(*arm, *benchmark, is_head ? sides.head : sides.base, launcher, end).find_line();
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
    }
    if (line->second.empty()) continue;
    v.note = line->second + " in " + v.note;
    if (is_head) v.source = line->second;
  }
}

}  // namespace harness
