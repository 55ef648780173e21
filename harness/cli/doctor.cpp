// doctor: what this machine is, what swarmperf can do on it, and what stands in the way. Changes nothing.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/figures.h"
#include "harness/cli/verb.h"
#include "harness/pairing/callgrind.h"
#include "harness/pairing/process_launcher.h"
#include "harness/process/clocks/shared_core.h"
#include "harness/process/machine/cpu_quota.h"
#include "harness/process/machine/machine.h"
#include "harness/process/starting/shell.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/profile/sampler.h"
#include "harness/runs/open_session.h"
#include "harness/text/json.h"
#include "harness/text/progress.h"
#include "harness/text/text.h"
#include "harness/validate/measured/study.h"

namespace cli::doctor_verb {
namespace {

using namespace harness;
constexpr double busy_load_per_core = 0.2;

struct Check {
  bool fine;
  std::string code;  // where not fine
  std::string subject, text;
  std::string unfit = {};  // why nothing that is measured now can be trusted, where it is not fine; "" where it can
};

std::string first_line(const std::string& text) { return text.substr(0, text.find('\n')); }

// Returns the command that installs packages, whose names may differ between Debian and Alpine.
std::string install_command(const std::string& debian, const std::string& alpine) {
  static const bool has_apk = shell("command -v apk && ! command -v apt-get").exit == 0;
  return has_apk ? "apk add " + alpine : "apt-get install " + debian;
}

Check check_cores() {
  const std::size_t cores = allowed_cores().size();
  const double quota = cpu_quota().value_or(double(cores));
  const std::string measuring = fmt::format("measuring on core {}; ", measuring_core());
  if (cores > 1 && quota <= 1) {
    return {false, "N021", "cores",
            measuring + fmt::format("swarmperf itself shares the container's limit of {:.3g} cores", quota)};
  }
  return {cores > 1, "N021", "cores",
          measuring + "swarmperf itself runs on " + (cores > 1 ? "the others" : "the same one")};
}

Check check_c_library() {
  if (shell("ldd /bin/sh").output.find("ld-musl") != std::string::npos)
    return {false, "W180", "C library", "musl: comparisons work, but the heap's layout isn't varied"};
  const ShellResult glibc = shell("getconf GNU_LIBC_VERSION");
  return {true, "", "C library", glibc.exit == 0 ? glibc.output : "unknown"};
}

std::vector<Check> checks(const Machine& machine) {
  const nlohmann::json details = nlohmann::json::parse(machine.details);
  std::vector<Check> out;
  const bool is_virtual = details["virtual"];
  out.push_back({!is_virtual, "N010", "machine", machine.machine_class + (is_virtual ? ": a virtual machine" : "")});
  const std::string governor = details["governor"];
  out.push_back({is_virtual || governor == "performance", "N011", "frequency", "governor " + governor});
  double load[1] = {};
  const bool known = getloadavg(load, 1) == 1;
  // The load is that of the whole machine, even in a container that may only use one core.
  const auto cores = double(sysconf(_SC_NPROCESSORS_ONLN));
  out.push_back({!known || load[0] < busy_load_per_core * cores, "N020", "load",
                 fmt::format("{:.2f} over the last minute on {} cores", load[0], cores),
                 "other programs are busy; wait until they have ended"});
  out.push_back(check_cores());
  out.push_back(check_c_library());
  const ShellResult git = shell("git --version");
  out.push_back(
      {git.exit == 0, "N032", "git",
       git.exit == 0 ? git.output : "not found; needed to compare commits: " + install_command("git", "git")});
  const ShellResult compiler = shell("c++ --version");
  out.push_back({compiler.exit == 0, "N033", "compiler",
                 compiler.exit == 0 ? first_line(compiler.output)
                                    : "not found; needed to build commits: " + install_command("g++", "g++")});
  const ShellResult ninja = shell("ninja --version"), linker = shell("ld.lld --version");
  const bool shuffles = ninja.exit == 0 && linker.exit == 0;
  out.push_back({shuffles, "N036", "layouts",
                 shuffles ? fmt::format("ninja {}, {}", ninja.output, first_line(linker.output))
                          : "ninja or ld.lld not found: " + install_command("ninja-build lld", "ninja lld")});
  const ShellResult node = shell("node --version");
  const bool new_enough = node.exit == 0 && node.output.size() > 1 && std::atoi(node.output.c_str() + 1) >= 18;
  out.push_back({new_enough, "N030", "node",
                 new_enough ? node.output
                 : node.exit == 0
                     ? node.output + "; benchmarks in JavaScript need Node 18 or newer"
                     : "not found; needed for benchmarks in JavaScript: " + install_command("nodejs", "nodejs")});
  const std::string obstacle = Sampler::obstacle();
  out.push_back({obstacle.empty(), "N034", "profiles",
                 obstacle.empty() ? "samples can be taken, for causes and profiles" : obstacle});
  out.push_back({can_trace_files(), "W115", "tracing",
                 can_trace_files() ? "ptrace shows which files a benchmark uses"
                                   : "ptrace isn't allowed, so every benchmark is measured, and changes of Python get "
                                     "no verdict: docker run --cap-add SYS_PTRACE"});
  const bool has_clock = has_right_clock(measuring_core());
  out.push_back({has_clock, "N060", "clock",
                 has_clock ? "both versions can share a core"
                           : "the clock for a shared core is missing or wrong here, or LD_PRELOAD is set, so versions "
                             "that read the wall clock take turns, which is noisier"});
  const std::string no_counts = counting_obstacle();
  out.push_back({no_counts.empty(), "N035", "counts",
                 no_counts.empty() ? "valgrind can count instructions and allocations" : no_counts});
  const std::string figures = figure_python_version();
  out.push_back({!figures.empty(), "N031", "figures",
                 figures.empty() ? "no Python with matplotlib, which report --figures needs: " +
                                       install_command("python3-matplotlib", "py3-matplotlib")
                                 : figures});
  return out;
}

struct DoctorOptions {
  bool json = false, measure = false;
  std::size_t pairs = 16;
  std::optional<std::uint64_t> seed;
};

// Two equal arms of every kind of the control suite, in every pairing mode.
std::vector<study::Floor> measure_noise(const DoctorOptions& options) {
  Progress progress(false);
  ProcessLauncher launcher;
  const auto claim = launcher.claim_machine([&](const std::string& line) { progress.say(line); });
  Random random(options.seed.value_or(drawn_seed()));
  auto floors = study::noise_floor(options.pairs, launcher, random,
                                   [&](const std::string& now) { progress.show("measuring " + now); });
  progress.clear();
  if (floors.empty())
    throw Error(
        Exit::usage,
        "cannot measure the noise: swarmperf-control is not next to swarmperf; build or install swarmperf again");
  return floors;
}

std::string as_text(const std::vector<study::Floor>& floors) {
  std::vector<std::vector<std::string>> rows;
  for (const study::Floor& f : floors) {
    const std::string pairing = f.differences.pairing;
    rows.push_back({f.differences.benchmark, f.differences.lane, pairing == "twin" ? "shared" : pairing,
                    fmt::format("{:.2f} %", 100 * f.spread), fmt::format("{:.2f} %", 100 * f.differences.spread()),
                    fmt::format("{:.1f} %", 100 * f.tolerance)});
  }
  return table({{"work"},
                {"platform", false, true},
                {"pairing"},
                {"noise", true},
                {"with outliers", true},
                {"smallest tolerance", true}},
               rows);
}

// Whether it makes sense to measure here, in one line.
std::string fitness(const std::vector<Check>& all, const std::vector<study::Floor>& floors) {
  for (const Check& c : all) {
    if (!c.fine && !c.unfit.empty()) return "NOT FIT NOW  " + c.unfit;
  }
  if (floors.empty()) return "FIT  to see how small a change this machine can show: swarmperf doctor --measure";
  std::vector<double> tolerances;
  for (const study::Floor& f : floors) tolerances.push_back(f.tolerance);
  std::sort(tolerances.begin(), tolerances.end());
  return fmt::format("FIT  for half of these kinds of work, changes of {:.1f} % or more can be shown",
                     100 * tolerances[tolerances.size() / 2]);
}

VERB("doctor", "Show what this machine can measure", [](App app) {
  auto options = std::make_shared<DoctorOptions>();
  app.add_flag("--json", options->json, "print one JSON object");
  app.add_flag("--measure", options->measure, "also measure the noise of this machine; takes about a minute");
  app.add_option("--pairs", options->pairs, "with --measure: pairs per kind of work and pairing (default: 16)")
      .within(4, 1000);
  app.add_option("--seed", options->seed, "seed for all random choices (default: random)");
  return [options] {
    const Machine machine = this_machine();
    const std::vector<Check> all = checks(machine);
    std::vector<study::Floor> floors;
    if (options->measure) floors = measure_noise(*options);
    if (options->json) {
      nlohmann::json out = json_head(machine);
      out["results"] = nlohmann::json::array();
      for (const Check& c : all)
        out["results"].push_back(
            {{"subject", c.subject}, {"fine", c.fine}, {"code", c.fine ? "" : c.code}, {"text", c.text}});
      for (const study::Floor& f : floors) {
        out["noise"].push_back({{"benchmark", f.differences.benchmark},
                                {"lane", f.differences.lane},
                                {"pairing", f.differences.pairing},
                                {"pairs", f.differences.values.size()},
                                {"spread", f.spread},
                                {"standard_deviation", f.differences.spread()},
                                {"tolerance", f.tolerance},
                                {"differences", f.differences.values}});
      }
      fmt::print("{}", json_text(out));
      return Exit::ok;
    }
    for (const Check& c : all) {
      constexpr std::size_t before = 17;  // two columns with their gaps
      fmt::print("{:<5} {:<10} {}\n", c.fine ? "ok" : c.code, c.subject,
                 fmt::join(wrapped(c.text, screen_width() - before), "\n" + std::string(before, ' ')));
    }
    if (!floors.empty())
      fmt::print("\nnoise: identical code compared with itself, {} pairs each\n{}", options->pairs, as_text(floors));
    fmt::print("\n{}\nFor a code in the first column: swarmperf explain CODE\n", fitness(all, floors));
    return Exit::ok;
  };
});

}  // namespace
}  // namespace cli::doctor_verb
