// profile: in which functions a benchmark spends its time, and which of them a change made slower. Launches are watched
// for this alone and are in no other series: being watched costs time.
#include <fmt/format.h>

#include <memory>

#include "harness/cli/paired.h"
#include "harness/cli/shared_store.h"
#include "harness/engine.h"
#include "harness/screens/profile_screen.h"
#include "harness/text/file_writer.h"
#include "harness/text/progress.h"

namespace cli::profile_verb {
namespace {

using namespace harness;

struct ProfileOptions {
  PairedOptions sides;  // none named: this build alone
  ProfileRequest request;
  std::string folded_path;
};

Exit profile(ProfileOptions options) {
  ProfileRequest& request = options.request;
  if (request.benchmark.empty())
    throw Error(Exit::usage, "no benchmark was given: swarmperf profile BENCHMARK; list them: swarmperf list");
  const bool compares = options.sides.names_a_side();
  if (!request.suite.empty() && compares)
    throw Error(Exit::usage, "--suite profiles one build; to compare two, use --base-suite and --head-suite");
  const Common& common = options.sides.common;
  request.measuring = common.measuring();
  if (compares) request.sides = options.sides.request();
  Progress progress(common.quiet);
  const auto store = open_store_for_writing(common);
  const ProfileResult profiled = Engine(*store, progress).profile(request);
  progress.clear();
  fmt::print("{}", common.json ? screens::as_json(profiled) : screens::as_text(profiled));
  if (!options.folded_path.empty()) write_file(options.folded_path, screens::as_folded_stacks(profiled));
  return Exit::ok;
}

VERB("profile", "Find the functions that became slower", [](App app) {
  auto options = std::make_shared<ProfileOptions>();
  app.add_option("benchmark", options->request.benchmark, "name of the benchmark, or a part that only one has");
  app.add_option("--suite", options->request.suite,
                 "a suite of bench.toml, or any benchmark command (default: all suites)");
  app.add_option("--processes", options->request.launches, "number of processes per build (default: 8)")
      .within(1, 1000);
  app.add_option("--folded", options->folded_path,
                 "write folded stacks to this file, for speedscope and other viewers");
  options->sides.add_sides(app, "none, so only your files are profiled; if --head is given: where this branch started");
  app.add_option("--platforms", options->sides.common.lanes,
                 "platform to run on, such as native/avx2 (default: the fastest that this machine supports)")
      .list();
  options->sides.common.add_measuring(app);
  options->sides.common.add_store(app);
  options->sides.common.add_output(app);
  return [options] { return profile(*options); };
});

}  // namespace
}  // namespace cli::profile_verb
