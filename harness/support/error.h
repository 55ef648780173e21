// The harness throws this exception if something outside the program fails, and cli/main.cpp reports it. The text says
// what was tried, what happened, and what to do. Scripts rely on the exit codes.
#pragma once

#include <stdexcept>
#include <string>

#include "harness/support/secrets.h"

namespace harness {

enum class Exit {
  ok = 0,
  regression = 1,    // confirmed slowdown; `budget --check`: a tier-1 target is missed
  usage = 2,         // arguments or configuration
  no_verdict = 3,    // too noisy, too little measured
  incomparable = 4,  // benchmark set, machine or version differ
  benchmark = 5,     // crashed, hung, or returned a wrong result
  build = 6,         // a ref did not build
  store = 7,         // locked, damaged, newer schema
  internal = 70,
  interrupted = 130,
  unread = 141,  // the reader of our output, such as head, has ended
  terminated = 143,
};

// The part of a request that an error is about. The command line adds the name of its option.
enum class Setting {
  none,
  base,
  builds,
  commands,
  filter,
  head_files,
  lanes,
  launch_limit,
  metrics,
  no_suites,     // bench.toml has none
  old_version,   // it didn't build, and the new one did
  one_lane,      // the benchmark is in several
  only_in_head,  // the benchmark, and versions are commits
  pairing,
  release,
  repository,  // commits can't be compared without one
  resume,
  several_filters,  // the user may have meant one pattern as several
  store,
  suite,
};

// The text often quotes a command, an address or a program, so its secrets are masked.
struct Error : std::runtime_error {
  Error(Exit code, const std::string& text, Setting about = Setting::none)
      : std::runtime_error(masked(text)), exit(code), setting(about) {}
  Exit exit;
  Setting setting;
  bool is_interrupt() const { return exit == Exit::interrupted || exit == Exit::terminated; }
};

}  // namespace harness
