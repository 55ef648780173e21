// What init learns of a project: how a clean checkout is built, and what of it measures.
#pragma once

#include <string>
#include <vector>

#include "harness/setup/found_suite.h"

namespace setup {

// How the project runs its own tests.
struct OwnTests {
  std::vector<std::string> commands = {};  // of the shell, in somebody's own folder; none: no tests were found
  std::string problem = {};                // why they may not work as they are, or ""

  bool can_run() const { return !commands.empty() && problem.empty(); }
};

// What a CI job needs before it can build the project.
struct Preparation {
  std::vector<std::string> packages = {};  // Debian's
  std::vector<std::string> commands = {};  // of the shell, after those are installed; in the project's folder
  std::string programs = {};               // a folder that the commands fill with programs, or ""
  std::string image = {};                  // for GitLab, whose machines have no compilers; "" for Debian
};

struct Recipe {
  std::string what = {};  // for people; "" where the folder has no such project
  std::vector<std::string> commands = {};
  std::vector<std::string> artefacts = {};  // only those that the user names
  std::vector<FoundSuite> suites = {};
  Preparation preparation = {};
  std::string build_folder = {};           // that holds nothing else, or ""
  std::string obstacle = {};               // why nothing could be built, with what to do; or ""
  std::vector<std::string> left_out = {};  // the obstacles of its other parts
  std::vector<std::string> remarks = {};   // on what was found
  bool has_build = true;                   // false: nothing says how it's built
  bool sure = true;                        // false: nothing here can be measured yet
  OwnTests tests = {};

  bool has_suite() const;  // that can be measured as it is
  // Explains why nothing can be measured; "" if something can, or if the project simply has no benchmark.
  std::string problem() const;
};

// Adds the elements that `to` doesn't have yet.
void append_new(std::vector<std::string>& to, const std::vector<std::string>& more);

// Of the project in this folder, by all ecosystems that it belongs to (ecosystem.h).
struct Search;
Recipe recipe_here(Search search);

// The text of a bench.toml, with comments on what can be added.
std::string config_text(const Recipe& recipe);

}  // namespace setup
