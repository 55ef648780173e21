// ab: the same measurement as gate, for a person who wants to know; a regression is an answer, not a failure.
#include <fmt/format.h>

#include <filesystem>
#include <memory>

#include "harness/cli/paired.h"
#include "harness/process/shell.h"

namespace cli::ab_verb {
namespace {

namespace fs = std::filesystem;
using harness::Source;

// A file is a suite, a folder is a build, and everything else is a ref, which never begins as a path does.
// With a kind it is a command line, as `sort words.txt` is.
Source source_of(const std::string& side, bool is_command) {
  const bool is_path = side.starts_with("./") || side.starts_with("../") || side.starts_with("/");
  if (is_path && !is_command && !fs::exists(side))
    throw Error(Exit::usage, side + ": not found; give an executable, a build folder, or a commit");
  if (fs::is_regular_file(side)) return {Source::Kind::command, harness::quoted(side)};  // no part of it is an argument
  if (is_command) return {Source::Kind::command, side};
  return {fs::is_directory(side) ? Source::Kind::build : Source::Kind::ref, side};
}

void place(const std::string& base, const std::string& head, PairedOptions& o) {
  if (base.empty()) return;
  if (o.names_a_side())
    throw Error(
        Exit::usage,
        fmt::format("{} was given together with an option for the same side (--base, --head, ...); use one of them",
                    base));
  const bool are_commands = o.common.kind != harness::text_of(harness::SuiteKind::benchmark);
  o.base = source_of(base, are_commands);
  if (!head.empty()) {
    o.head = source_of(head, are_commands);
  } else if (o.pair.empty() && o.base.kind != Source::Kind::ref) {  // --pair: both benchmarks are of this side
    throw Error(Exit::usage, fmt::format("only {} was given, and ab compares two: swarmperf ab OLD NEW", base));
  }
}

}  // namespace

VERB("ab", "Compare two programs, builds or commits", [](App app) {
  auto options = std::make_shared<PairedOptions>();
  auto base = std::make_shared<std::string>(), head = std::make_shared<std::string>();
  auto others = std::make_shared<std::vector<std::string>>();
  options->kind = harness::SessionKind::ab;
  app.add_option("BASE", *base, "the old version: an executable, a build folder, a commit, or (with --kind) a command");
  app.add_option("HEAD", *head, "the new version, of the same kind (default for commits: your files as they are)");
  app.add_option("MORE", *others, "further versions; each is compared with the first, in one table");
  app.add_option("--pair", options->pair,
                 "within one version, compare two benchmarks, or two suites of kind \"command\": old,new");
  options->add(app);
  return [options, base, head, others] {
    if (!others->empty()) {
      std::vector<std::string> names = {*head};
      names.insert(names.end(), others->begin(), others->end());
      std::vector<PairedOptions> versions(names.size(), *options);
      for (std::size_t i = 0; i < names.size(); ++i) place(*base, names[i], versions[i]);
      return compare_versions(versions, names);
    }
    place(*base, *head, *options);
    return compare_sides(*options).front();
  };
});

}  // namespace cli::ab_verb
