// The options that ab, gate and profile share: two sides, and how they are compared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/verb.h"
#include "harness/screens/screen_files.h"

namespace cli {

struct PairedOptions {
  Common common;
  harness::SessionKind kind = harness::SessionKind::ab;
  harness::Source base, head;  // without a text if they aren't named
  std::string tolerance, precision;
  std::string layout;  // "": the default
  std::string pairing = "auto";
  std::vector<std::string> tags;           // instead of those of the policy
  std::vector<std::string> metrics;        // the same
  std::string release;                     // a ref that head is judged against too; gate only
  std::vector<std::string> head_files;     // that both versions take from the new one
  std::optional<std::uint64_t> cores;      // to measure on at the same time
  std::optional<harness::FailOn> fail_on;  // gate only
  bool all = false;
  bool explain = false;
  bool fail_fast = false;
  bool no_cause = false;
  bool strict = false;
  bool resume = false;
  bool own_only = false;  // leave competitors out
  std::string pair;       // two benchmarks of one side; ab only
  screens::ScreenFiles files;

  // What stands for a --base that is not given is for its help.
  void add_sides(App app, const std::string& default_base = "where this branch started");
  void add(App app);
  void add_files(App app);

  // The options as values. Throws Error(usage) for what cannot be read or does not go together.
  harness::Request request() const;
  bool names_a_side() const { return !base.text.empty() || !head.text.empty(); }

 private:
  void take_one_side();
  bool one_side_twice_ = false;  // as a commit and as a build, for example
};

// The same of several versions that are each compared with the base. `names` are as they were typed.
Exit compare_versions(const std::vector<PairedOptions>& versions, const std::vector<std::string>& names);

// Measures, judges and prints; returns the exit codes of the command that hold, worst first.
std::vector<Exit> compare_sides(const PairedOptions& options);

}  // namespace cli
