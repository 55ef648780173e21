#include "harness/git/native_sources.h"

#include <algorithm>

#include "harness/process/starting/shell.h"

namespace harness {
namespace {

constexpr double limit_s = 60;
constexpr std::size_t max_sources = 300;  // files to scan for functions
constexpr const char* native_source_pathspecs =
    " -- ':/*.c' ':/*.cc' ':/*.cpp' ':/*.cxx' ':/*.h' ':/*.hh' ':/*.hpp' ':/*.hxx' ':/*.inc' ':/*.inl' ':/*.ipp' "
    "':/*.rs' ':/*.tcc'";

}  // namespace

std::string source_changes(const std::string& folder, const std::string& before, const std::string& after,
                           const Environment& environment) {
  const std::string diff = "diff --no-ext-diff --no-textconv --no-color --src-prefix=a/ --dst-prefix=b/ ",
                    trees = before + " " + after + native_source_pathspecs;
  const std::string names =
      git(diff + "--name-only " + trees, folder, environment, limit_s, Command::Keep::whole).output;
  if (names.empty() || std::size_t(std::count(names.begin(), names.end(), '\n')) >= max_sources) return "";
  const ShellResult changes = git(diff + "-M -U10000000 " + trees, folder, environment, limit_s, Command::Keep::whole);
  return changes.exit == 0 ? changes.output : "";
}

std::string sources_with(const std::string& folder, const std::string& tree, const std::vector<std::string>& words,
                         const Environment& environment) {
  std::string command = "grep -I -l -z --full-name --word-regexp --fixed-strings";
  for (const std::string& word : words) command += " -e " + quoted(word);
  const ShellResult listed =
      git(command + " " + tree + native_source_pathspecs, folder, environment, limit_s, Command::Keep::whole);
  const std::vector<std::string> found = split_at_nul(listed.output);  // TREE:PATH
  if (found.empty() || found.size() > max_sources) return "";          // The name is too common.
  std::string blobs;
  for (const std::string& blob : found) blobs += " " + quoted(blob);
  return git("show --no-textconv" + blobs, folder, environment, limit_s, Command::Keep::whole).output;
}

}  // namespace harness
