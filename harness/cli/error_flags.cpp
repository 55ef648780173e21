#include "harness/cli/error_flags.h"

namespace cli {

std::string with_flag(const harness::Error& error) {
  using harness::Setting;
  std::string text = error.what();
  switch (error.setting) {
    case Setting::none:
      return text;
    case Setting::old_version:
      if (error.exit != harness::Exit::incomparable) return text;
      return text +
             "\nTo let a gate pass without a base, add --fail-on slower,failed, or merge this line under [gate] in "
             "bench.toml: fail_on = [\"slower\", \"failed\"]";
    case Setting::base:
      return text + "; give --base REF";
    case Setting::builds:
      return "--base-build, --head-build: " + text;
    case Setting::commands:
      return text + " (--suite, --base-suite, --head-suite)";
    case Setting::filter:
      return "--filter: " + text;
    case Setting::several_filters:
      return "--filter: " + text + "; to give several patterns, repeat --filter";
    case Setting::lanes:
      return "--platforms: " + text;
    case Setting::launch_limit:
      return text + "; raise the limit with --timeout";
    case Setting::metrics:
      return "--metrics: " + text;
    case Setting::no_suites:
      return text + ", or have init write the file again: swarmperf init --force --suite 'COMMAND'";
    case Setting::one_lane:
      return text + " with --platforms";
    case Setting::only_in_head:
      return text + "; to run it on the old version, too, give its file with --head-files";
    case Setting::head_files:
      return "--head-files: " + text;
    case Setting::pairing:
      return "--pairing " + text;
    case Setting::release:
      return "--release: " + text;
    case Setting::repository:
      return text +
             ". Two executables need no repository: swarmperf ab OLD NEW. To time two programs on your PATH, add "
             "--kind command";
    case Setting::resume:
      return "--resume: " + text;
    case Setting::store:
      return text + " (--db)";
    case Setting::suite:
      return text + " (--suite)";
  }
  return text;
}

std::string internal_error_text(const std::exception& error) {
  return std::string("internal error: ") + error.what() +
         "; this is a bug in swarmperf; please report it with the command that you typed";
}

}  // namespace cli
