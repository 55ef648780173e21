// ab: the same measurement as gate, for a person who wants to know; a regression is an answer, not a failure.
#include <fmt/format.h>

#include <filesystem>
#include <memory>

#include "harness/cli/cached_database.h"
#include "harness/cli/paired.h"
#include "harness/git/git.h"
#include "harness/process/starting/shell.h"
#include "harness/support/secrets.h"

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

bool is_range(const std::string& side) {
  return side.find("..") != std::string::npos && !side.starts_with('.') && side.find("../") == std::string::npos &&
         !fs::exists(side);
}

// Paths and commits may have spaces, too, as main@{2 days ago} does.
bool is_command_line(const std::string& side) {
  std::error_code too_long;
  return side.find(' ') != std::string::npos && !fs::exists(side, too_long) &&
         harness::git("rev-parse --quiet --verify " + harness::quoted(side), "").exit != 0;
}

// Without --kind, command lines are timed as a whole, as hyperfine does.
void choose_kind(const std::vector<std::string>& sides, PairedOptions& options) {
  if (options.common.kind != harness::text_of(harness::SuiteKind::benchmark)) return;
  for (const std::string& side : sides) {
    if (!is_command_line(side)) continue;
    if (side.find(" --benchmark_") != std::string::npos)
      throw Error(Exit::usage, "a benchmark executable with arguments needs --base-suite 'OLD' --head-suite 'NEW'");
    options.common.kind = harness::text_of(harness::SuiteKind::command);
  }
}

void place(const std::string& base, const std::string& head, PairedOptions& o) {
  if (base.empty()) return;
  if (o.names_a_side())
    throw Error(
        Exit::usage,
        fmt::format("{} was given together with an option for the same side (--base, --head, ...); use one of them",
                    base));
  const bool are_commands = o.common.kind != harness::text_of(harness::SuiteKind::benchmark);
  if (const std::size_t dots = base.find(".."); !are_commands && head.empty() && is_range(base)) {
    const bool is_since_fork = base.compare(dots, 3, "...") == 0;
    const std::string end = base.substr(dots + (is_since_fork ? 3 : 2));
    o.base = {Source::Kind::ref, base.substr(0, dots)};
    o.head = {Source::Kind::ref, end.empty() ? "HEAD" : end};
    if (!is_since_fork) return;
    const auto fork =
        harness::git("merge-base " + harness::quoted(o.base.text) + " " + harness::quoted(o.head.text), "");
    if (fork.exit != 0) throw Error(Exit::usage, base + ": git finds no common ancestor; name two commits");
    o.base.text = fork.output;
    return;
  }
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
  app.add_option("BASE", *base,
                 "the old version: an executable, a build folder, a commit, a range such as A..B, or a command");
  app.add_option("HEAD", *head, "the new version, of the same kind (default for commits: your files as they are)");
  app.add_option("MORE", *others, "further versions; each is compared with the first, in one table");
  app.add_option("--pair", options->pair,
                 "within one version, compare two benchmarks, or two suites of kind \"command\": old,new");
  options->add(app);
  app.add_option("--markdown", options->files.markdown, "write the result as Markdown to this file");
  return [options, base, head, others] {
    prefer_cached_database(options->common);
    if (!head->empty()) choose_kind({*base, *head}, *options);
    if (!others->empty()) {
      if (!options->files.markdown.empty())
        throw Error(Exit::usage, "--markdown shows two versions; leave out the others");
      std::vector<std::string> names = {*head};
      names.insert(names.end(), others->begin(), others->end());
      std::vector<PairedOptions> versions(names.size(), *options);
      for (std::size_t i = 0; i < names.size(); ++i) {
        place(*base, names[i], versions[i]);
        names[i] = harness::masked(names[i]);
      }
      return compare_versions(versions, names);
    }
    place(*base, *head, *options);
    return compare_sides(*options).front();
  };
});

}  // namespace cli::ab_verb
