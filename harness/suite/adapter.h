// Suites that do not speak the suite protocol but have a way of their own, as those of Catch2 or go test: how a tool is
// asked, and how its answer is read. Each kind is one file in harness/formats/suites/ that announces itself with
// ADAPTER.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/model.h"
#include "harness/suite/process.h"
#include "harness/suite/suite.h"

namespace harness {

// The metric of a benchmark whose times had not stopped changing, from a suite that waits for that.
inline constexpr const char* unsteady_times = "unsteady_times";

struct Question {
  std::vector<Benchmark> benchmarks = {};  // to measure; none: the tool is to say what it has, as quickly as it can
  double seconds = 0;                      // to measure each of them for, about
  std::int64_t repetitions = 3;            // into which that time is divided, by tools that can
  bool shares_core = false;                // with another version, so that a warm-up has half of it
  std::optional<std::uint32_t> seed = {};  // that the other version has, too: same_seed.h
  bool is_head = false;                    // of these two versions
  std::string answer = {};                 // a path that is free, for the file or folder that the tool writes
  std::span<const Benchmark> all = {};     // that the suite has listed
  // Asks for one unbroken run of `seconds` and a single value, its mean, without settings that could hide a cost.
  bool is_plain = false;
};

// The versions of a tool that are known to work (docs/formats.md), so that a failure can say that another one is there.
struct Tested {
  std::string tool;
  std::string oldest, newest;                          // "1.18" to "1.26" has 1.26.3, too
  std::function<std::string(const Command&)> version;  // that a suite has, asked for when it has failed; or ""
};
// Which version of a tool this is, if it's none that is known to work: "Vitest 9, and only ... are known"; else "".
std::string why_untested(const Tested& tested, const std::string& version);

// Thrown by Adapter::read for a benchmark that its suite leaves out here, with the suite's reason.
struct SkippedBenchmark : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Adapter {
  SuiteKind kind;
  std::string lane;
  bool takes_several;         // whether one question may name several benchmarks
  bool measures_all = false;  // whatever is asked for
  // Completes a command that begins as bench.toml has it.
  std::function<void(const Question&, Command&)> ask;
  // What was measured, time first; names are as the suite knows them. Throws std::runtime_error with a few words.
  std::function<std::vector<Sample>(const Question&, const Outcome&)> read;
  // What the tool has, by what it printed; without it, whatever it measured when it was asked for nothing.
  std::function<std::vector<std::string>(const std::string& output)> names = {};
  // Of a tool that runs a benchmark once when it is given no time: the part of the suite that has it, such as a file,
  // and reads no more than that part needs. "" where the suite has no parts.
  std::function<std::string(const std::string& name)> part_of = {};
  // Of its benchmarks. A higher one says that a tool is started in another way, so that its times aren't those of
  // before.
  std::int64_t version = 1;
  // Why it failed, for a tool whose last words are about something else; "" if it doesn't say.
  std::function<std::string(const Outcome&)> reason = {};
  std::vector<Tested> tested = {};
  // Checks `takes_several` for a tool whose older versions can't. It gets the command that listed the benchmarks.
  std::function<bool(Command, const Limits&)> can_select_several = {};
};

// Throws Error(usage) where the kind has none in this program.
const Adapter& adapter_of(SuiteKind kind);

struct AdapterRegistration {
  explicit AdapterRegistration(Adapter adapter);
};

// Adds an option, unless the command has it already: what somebody typed himself holds. As "--name=value", or as two
// arguments where `joint` is a blank.
void add_option(Command& command, const std::string& name, const std::string& value, char joint = '=');

// The first group of the expression in what a command prints, or "".
std::string told_by(const std::vector<std::string>& arguments, const Command& like, const char* expression);

// list_suite() and PreparedLaunch::finish() of such a suite.
Listing list_adapted(const SuiteSpec& suite);
std::vector<Sample> adapted_samples(const Adapter& adapter, const Question& question,
                                    std::span<const Benchmark> benchmarks, const Outcome& outcome);

}  // namespace harness

#define ADAPTER static const ::harness::AdapterRegistration adapter_registration
