#include "harness/git/patch_hash.h"

#include <fmt/format.h>

#include <functional>
#include <sstream>

#include "harness/git/git.h"

namespace harness {
namespace {

std::string diff_output(const std::string& folder, const std::string& command, const std::string& arguments) {
  constexpr double limit_s = 60;
  const ShellResult result =
      git(fmt::format("{} --no-renames --no-relative --no-ext-diff --no-textconv --no-color {}", command, arguments),
          folder, not_fetching, limit_s, Command::Keep::whole);
  return result.exit == 0 ? result.output : "";
}

// Reads patches without context. A line that only has a commit's hash begins the next one.
std::vector<CommitPatch> hash_patches(const std::string& text) {
  const std::hash<std::string> hash;
  std::vector<CommitPatch> patches;
  std::istringstream lines(text);
  std::string file, blobs;
  bool is_in_hunk = false;
  for (std::string line; std::getline(lines, line);) {
    if (is_hash(line)) patches.push_back({line});
    if (patches.empty()) patches.emplace_back();
    std::uint64_t& sum = patches.back().hash;
    if (line.starts_with("diff ")) {
      file = line + '\n';
      is_in_hunk = false;
    } else if (line.starts_with("index ")) {
      std::istringstream(line) >> blobs >> blobs;
    } else if (line.starts_with("Binary files ")) {
      const std::size_t dots = blobs.find("..");
      sum += hash(file + blobs.substr(blobs.rfind('.') + 1)) - hash(file + blobs.substr(0, dots));
    } else if (line.starts_with("@@")) {
      is_in_hunk = true;
    } else if (is_in_hunk && (line.starts_with('+') || line.starts_with('-'))) {
      sum += line[0] == '+' ? hash(file + line.substr(1)) : -hash(file + line.substr(1));
    }
  }
  return patches;
}

}  // namespace

Patch patch_between(const std::string& folder, const std::string& before, const std::string& after) {
  constexpr std::size_t max_files = 200;
  if (!is_hash(before) || !is_hash(after)) return {};
  const std::vector<std::string> files =
      split_at_nul(diff_output(folder, "diff", "--name-only -z " + before + " " + after));
  if (files.empty()) return {};
  Patch patch;
  for (std::size_t i = 0; i < files.size() && i < max_files; ++i)
    patch.pathspecs += " " + harness::quoted(":(top,literal)" + files[i]);
  for (const CommitPatch& whole : hash_patches(
           diff_output(folder, "diff", fmt::format("-U0 --full-index {} {} --{}", before, after, patch.pathspecs))))
    patch.hash = whole.hash;
  return patch;
}

std::vector<CommitPatch> commits_changing(const std::string& folder, const Patch& patch, const std::string& before,
                                          const std::string& after) {
  if (patch.hash == 0) return {};
  return hash_patches(diff_output(folder, "log",
                                  fmt::format("--first-parent -m --reverse --no-follow --no-show-signature --format=%H "
                                              "-p -U0 --full-index {}..{} --{}",
                                              before, after, patch.pathspecs)));
}

}  // namespace harness
