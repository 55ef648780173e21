#include "harness/validate/measured/real.h"

#include <algorithm>
#include <filesystem>
#include <limits>

#include "harness/pairing/process_launcher.h"
#include "harness/runs/open_session.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/validate/measured/eaters.h"
#include "harness/versions/in_place_build.h"

namespace study {
namespace {

using namespace harness;
namespace fs = std::filesystem;

SuiteSpec suite_of(const RealStudy& options) {
  SuiteSpec suite;
  suite.name = "suite";
  suite.command = split_arguments(options.suite);
  if (!suite.command.empty()) return suite;
  const fs::path default_suite = fs::read_symlink("/proc/self/exe").parent_path() / "stranger";
  if (!fs::exists(default_suite)) {
    throw Error(Exit::usage, "name a benchmark executable to compare with itself", Setting::suite);
  }
  suite.command = {default_suite.string()};
  return suite;
}

Overhead overhead_of(const RealStudy& options, Launcher& launcher, Random& random, const Say& say) {
  const TemporaryFolder scratch;  // launches are stored, as in a user's session
  const std::string path = scratch.path + "/store.db";
  const auto store = open_sqlite(path, Access::write);
  OpenSession session(*store, {SessionKind::run, std::nullopt, std::nullopt, build_in_place("overhead", "", {}, path),
                               options.seed, "{}"});
  return overhead(
      options.launches, launcher, random,
      [&](const Launch& launch) { store->add(session.id(), std::span(&launch, 1)); }, say);
}

}  // namespace

Results run_real(const RealStudy& options, Listener& listener) {
  const auto wants = [&](const char* part) {
    return std::find(options.parts.begin(), options.parts.end(), part) != options.parts.end();
  };
  const SuiteSpec suite = suite_of(options);
  ProcessLauncher launcher;
  const auto claim = launcher.claim_machine([&](const std::string& line) { listener.say(line); });
  Random random(options.seed);
  const auto say = [&](const std::string& part) {
    return [&listener, part](const std::string& activity) {
      listener.show(0, std::numeric_limits<double>::infinity(), part + ": " + activity);  // the duration is unknown
    };
  };
  Results results;
  if (wants("spread")) {
    listener.say("spread of identical code, quiet");
    results.quiet = spreads(suite, options.pairs, launcher, random, say("spread"));
    listener.say("spread of identical code, beside a CPU-eating process on each core");
    const CpuEaters background_load(allowed_cores());
    results.loaded = spreads(suite, options.pairs, launcher, random, say("spread, loaded"));
  }
  if (wants("floor")) results.floors = noise_floor(options.pairs, launcher, random, say("floor"));
  if (wants("ratio")) results.ratios = ratios(options.pairs, 2 * options.pairs, launcher, random, say("ratio"));
  if (wants("planted")) results.planted = planted(options.sessions, launcher, random, say("planted"));
  if (wants("overhead")) results.overhead = overhead_of(options, launcher, random, say("overhead"));
  return results;
}

}  // namespace study
