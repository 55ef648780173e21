// The commands of swarmperf, such as `gate`. Each is one file in this folder, which registers itself with VERB. Options
// that several commands share are here.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/app.h"
#include "harness/support/error.h"
#include "harness/versions/request.h"

namespace cli {

using harness::Error;
using harness::Exit;

struct Verb {
  std::string name;
  std::vector<std::string> other_names;  // aliases
  std::string help;
  // Adds options to the subcommand and returns what to do once they are parsed.
  std::function<std::function<Exit()>(App)> make;
};

// All commands, sorted by name.
std::vector<Verb>& verbs();

struct VerbRegistration {
  // `names` are separated by spaces. Help shows the first, and the others are aliases.
  VerbRegistration(const std::string& names, std::string help, std::function<std::function<Exit()>(App)> make);
};

// Options that several commands share. Each add_*() adds some of them, and their values are stored here.
struct Common {
  std::string db, repository;
  bool json = false;
  bool quiet = false;
  std::vector<std::string> filter, lanes;
  std::string budget, limit;
  std::string kind = harness::text_of(harness::SuiteKind::benchmark);  // for a suite that the user types as a command
  std::vector<std::string> better;            // which way is better, for the numbers that it prints
  std::string prepare;                        // a shell command that runs before each of its processes
  std::string load, ready, pattern, warm_up;  // for a server
  std::optional<std::uint64_t> seed;          // default: random, and printed

  void add_store(App app);
  void add_repository(App app);
  void add_output(App app);
  void add_selection(App app);
  void add_measuring(App app);
  void add_kind(App app);
  // Parses the options of a measurement. Throws Error(usage) if one is wrong, before anything is built.
  harness::MeasurementOptions measuring() const;
};

// Returns the path of the database: --db, $SWARMPERF_DB, or swarmperf.db next to bench.toml (without one, in this
// folder).
std::string store_path(const Common& common);
// Returns the database for the ideas of `try`, which all work trees of a clone share, or "" if the user names another
// database or there's no project.
std::string shared_journal(const Common& common);
// Returns store_path(). In a linked work tree in which only `try` was used, there's no such file, so it returns
// shared_journal().
std::string path_to_show(const Common& common);

}  // namespace cli

#define VERB static const ::cli::VerbRegistration verb_registration
