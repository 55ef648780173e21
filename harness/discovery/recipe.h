// The result of init's search: how to build a clean checkout of the project, and which suites it has.
#pragma once

#include <string>
#include <vector>

#include "harness/discovery/found_suite.h"

namespace setup {

// The commands that run the project's own tests.
struct OwnTests {
  std::vector<std::string> commands = {};  // shell commands for the user's folder; empty if no tests were found
  std::string problem = {};                // why they may not work as they are, or ""

  bool can_run() const { return !commands.empty() && problem.empty(); }
};

// A step of a GitHub workflow that installs one version of a tool, such as actions/setup-java.
struct SetupAction {
  std::string uses;
  std::string inputs;  // the entries of `with`, on one line

  bool operator==(const SetupAction&) const = default;
};

// The setup that a CI job needs before it can build the project.
struct Preparation {
  std::vector<std::string> packages = {};  // Debian packages
  std::vector<std::string> commands = {};  // shell commands to run afterwards in the project's folder
  std::string programs = {};               // folders that `commands` install into, for PATH; or ""
  std::string image = {};                  // for GitLab, whose machines have no compilers; "" for Debian
  std::vector<SetupAction> actions = {};   // GitHub's counterpart of the image

  bool operator==(const Preparation&) const = default;
};

struct Recipe {
  std::string what = {};  // a description for the user; "" if the folder has no such project
  std::vector<std::string> commands = {};
  std::vector<std::string> artefacts = {};  // only artefacts that the user specified
  std::vector<FoundSuite> suites = {};
  Preparation preparation = {};
  std::string build_folder = {};           // a folder that holds only the build, or ""
  std::string obstacle = {};               // why nothing could be built, with advice; or ""
  std::vector<std::string> left_out = {};  // the obstacles of the project's other parts
  std::vector<std::string> remarks = {};   // notes for the user
  bool has_build = true;                   // false if the build system is unknown
  bool sure = true;                        // false if nothing can be measured yet
  OwnTests tests = {};
  std::string runner = {};                // the prefix that the user has to type before swarmperf, such as "uv run "
  std::vector<std::string> modules = {};  // the WebAssembly modules that the build makes

  bool has_suite() const;  // whether any suite can be measured as it is, or the size of a module
  // Explains why nothing can be measured; "" if something can, or if the project simply has no benchmark.
  std::string problem() const;
};

// Adds the elements that `to` doesn't have yet.
void append_new(std::vector<std::string>& to, const std::vector<std::string>& more);

// recipe_here() returns the recipe of the project in this folder, combined from all its ecosystems (ecosystem.h).
struct Search;
Recipe recipe_here(Search search);
// Returns what a CI job needs for the commands of an existing bench.toml. It builds nothing.
Recipe recipe_for_job(const std::vector<std::string>& commands);

// Returns the text of a bench.toml.
std::string config_text(const Recipe& recipe);

}  // namespace setup
