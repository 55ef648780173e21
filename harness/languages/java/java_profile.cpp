#include "harness/languages/java/java_profile.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "harness/process/starting/started_program.h"
#include "harness/support/error.h"
#include "harness/support/trimmed.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

constexpr const char* flight_settings = R"(<?xml version="1.0" encoding="UTF-8"?>
<configuration version="2.0">
  <event name="jdk.ExecutionSample">
    <setting name="enabled">true</setting>
    <setting name="period">2 ms</setting>
  </event>
</configuration>
)";

// Flight Recorder's default is 64 frames. Much more would overflow the limit of a command's output.
constexpr const char* max_flight_frames = "256";

// Parses "org.example.Parser$Token.parse(String) line: 12".
SourceFrame parse_flight_frame(const std::string& line) {
  const std::string name = line.substr(0, line.find('('));
  const std::size_t method_dot = name.rfind('.'), class_start = name.rfind('.', method_dot - 1) + 1,
                    line_label = line.rfind("line: ");
  std::string file = name.substr(0, std::min(name.find('$', class_start), method_dot));
  std::ranges::replace(file, '.', '/');
  std::string function = name.substr(class_start);
  if (function.ends_with(".<init>")) function.resize(method_dot - class_start);
  return {function, file + ".java",
          line_label == std::string::npos ? 0 : int(std::strtol(line.c_str() + line_label + 6, nullptr, 10))};
}

// JMH's loop for the method "parse" is called "parse_avgt_jmhStub". The only other methods of the user's that it calls
// are those that run before or after each call, outside the timer.
bool is_in_fixture_of_call(const StackSample& sample, const std::string& loop_line) {
  if (sample.frames.empty() || !loop_line.contains("_jmhStub(")) return false;
  const SourceFrame& callee = sample.frames.back();
  const bool is_of_tool = callee.file.starts_with("org/openjdk/jmh/") || callee.file.starts_with("java/");
  return !is_of_tool && !loop_line.contains('.' + callee.function.substr(callee.function.rfind('.') + 1) + '_');
}

class FlightRecorder final : public StackSampler {
 public:
  // An option on JMH's command line would replace the options in the benchmark's @Fork, so our options are passed to
  // all JVMs through an environment variable.
  Command instead_of(const Command& command) override {
    const std::filesystem::path started = started_program(command).program;
    java_ = started.has_parent_path() ? std::filesystem::path(command.folder) / started
                                      : std::filesystem::path(found_in_path(started));
    std::ofstream(folder_.path + "/settings.jfc") << flight_settings;
    std::filesystem::create_directory(folder_.path + "/recordings");
    Command recorded = command;
    constexpr const char* variable = "JAVA_TOOL_OPTIONS";
    const char* const inherited = std::getenv(variable);
    recorded.added.try_emplace(variable, inherited == nullptr ? "" : inherited).first->second += fmt::format(
        " -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:+DebugNonSafepoints "
        "-XX:FlightRecorderOptions=stackdepth={1} "
        "\"-XX:StartFlightRecording=settings={0}/settings.jfc,filename={0}/recordings,dumponexit=true\"",
        folder_.path, max_flight_frames);
    return recorded;
  }
  void started() override {}

  StackProfile take(const Launch&, double) override {
    StackProfile profile{
        .samples = parse_flight_samples(print_recording(find_benchmark_recording(folder_.path + "/recordings")))};
    // The recorder misses threads that wait or run native code. Both versions run equally long, so fewer samples
    // indicate time spent in those states.
    profile.seen_share = double(std::max<std::size_t>(profile.samples.size(), 1));
    // Drop the first samples, which were taken while the code was still being interpreted.
    profile.samples.erase(profile.samples.begin(),
                          profile.samples.begin() + std::ptrdiff_t(profile.samples.size() / 4));
    return profile;
  }

 private:
  std::string print_recording(const std::string& recording) const {
    std::error_code ignored;
    const std::filesystem::path sibling = std::filesystem::canonical(java_, ignored).parent_path() / "jfr";
    Command command;
    command.arguments = {std::filesystem::exists(sibling, ignored) ? sibling.string() : "jfr",
                         "-J-XX:TieredStopAtLevel=1",
                         "print",
                         "--events",
                         "jdk.ExecutionSample",
                         "--stack-depth",
                         max_flight_frames,
                         recording};
    command.output = Command::Keep::with_errors;
    const Outcome outcome = run(command, Limits());
    if (outcome.exit != 0 || !outcome.failure.empty())
      throw Error(Exit::no_verdict, "the JDK's program jfr couldn't read the recording; use a JDK 11 or newer");
    return outcome.output;
  }

  const TemporaryFolder folder_;
  std::filesystem::path java_;
};

}  // namespace

std::string find_benchmark_recording(const std::string& folder) {
  std::string found;
  for (const std::filesystem::directory_entry& file : std::filesystem::directory_iterator(folder)) {
    found = file.path();
    if (whole_file(found).value_or("").find("_jmhStub") != std::string::npos) break;
  }
  if (found.empty()) throw Error(Exit::no_verdict, "Java wrote no flight recording; use a JDK 11 or newer");
  return found;
}

std::vector<StackSample> parse_flight_samples(const std::string& printed) {
  std::vector<StackSample> samples;
  StackSample sample;
  bool is_in_stack = false, is_worker = false;
  std::istringstream lines(printed);
  for (std::string line; std::getline(lines, line);) {
    line = trimmed(line, " \r");
    // A stack that was cut off doesn't reach JMH's loop, so only its thread shows that it's the benchmark's.
    const bool reaches_loop = line.find("_jmhStub(") != std::string::npos || (line == "..." && is_worker);
    if (line.starts_with("sampledThread = ")) {
      is_worker = line.find("-jmh-worker-") != std::string::npos;
    } else if (line == "stackTrace = [") {
      is_in_stack = true;
      sample = {};
    } else if (is_in_stack && reaches_loop) {
      if (!is_in_fixture_of_call(sample, line)) samples.push_back(sample);
      is_in_stack = false;
    } else if (is_in_stack && line.find('(') != std::string::npos) {
      sample.frames.push_back(parse_flight_frame(line));
    } else {
      is_in_stack = false;
    }
  }
  return samples;
}

std::unique_ptr<StackSampler> make_java_stack_sampler() { return std::make_unique<FlightRecorder>(); }

}  // namespace harness
