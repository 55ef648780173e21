#include "harness/git/line_history.h"

#include <fmt/format.h>

#include <sstream>

#include "harness/git/git.h"

namespace harness {
namespace {

// Every line of a patch begins with a symbol or a word, so a line that consists of a hash always names a commit.
std::vector<std::string> hashes_printed_by(const std::string& arguments, const std::string& folder, double limit_s) {
  const ShellResult result = git(arguments, folder, not_fetching, limit_s, Command::Keep::whole);
  std::vector<std::string> hashes;
  std::istringstream lines(result.exit == 0 ? result.output : "");
  for (std::string line; std::getline(lines, line);) {
    if (is_hash(line)) hashes.push_back(line);
  }
  return hashes;
}

}  // namespace

std::vector<std::string> branch_commits(const std::string& folder, const std::string& base, const std::string& head) {
  constexpr double timeout_s = 60;
  return hashes_printed_by("rev-list --no-merges --topo-order --reverse " + quoted(base + ".." + head), folder,
                           timeout_s);
}

std::vector<std::string> commits_editing_code(const std::string& folder, const std::string& base,
                                              const std::string& head) {
  constexpr double timeout_s = 60;
  // A document in any other folder may be a benchmark's input.
  std::string arguments = "rev-list " + quoted(base + ".." + head) + " -- .";
  for (const char* document : {"README*", "CHANGELOG*", "*.md", "*.rst", "docs/**/*.md", "docs/**/*.rst"})
    arguments += " " + quoted(std::string(":(exclude,glob)") + document);
  return hashes_printed_by(arguments, folder, timeout_s);
}

std::vector<std::string> commits_editing_line(const std::string& folder, const std::string& base,
                                              const std::string& head, const std::string& file, int line,
                                              double limit_s) {
  const std::string range = fmt::format("-L{0},{0}:{1}", line, file);
  return hashes_printed_by(fmt::format("log --format=%H {} {}", quoted(range), quoted(base + ".." + head)), folder,
                           limit_s);
}

}  // namespace harness
