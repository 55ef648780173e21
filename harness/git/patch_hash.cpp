#include "harness/git/patch_hash.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/git/git.h"
#include "harness/support/accepted_folder.h"
#include "harness/support/hash_text.h"

namespace harness {
namespace {

std::string diff_output(const std::string& folder, const std::string& command, const std::string& arguments) {
  constexpr double limit_s = 60;
  // Each clone has to get the same text, whatever its settings are.
  constexpr const char* plain_options =
      "--no-renames --no-relative --no-ext-diff --no-textconv --no-color --no-prefix --diff-algorithm=myers "
      "--indent-heuristic --inter-hunk-context=0 --submodule=short -O/dev/null";
  const ShellResult result = git(fmt::format("-c core.quotePath=true -c diff.suppressBlankEmpty=false {} {} {}",
                                             command, plain_options, arguments),
                                 folder, not_fetching, limit_s, Command::Keep::whole);
  return result.exit == 0 ? result.output : "";
}

// Reads patches. A line that only has a commit's hash begins the next one.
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

std::string whole_diff(const std::string& folder, const std::string& before, const std::string& after,
                       const std::string& pathspecs = "") {
  if (!is_hash(before) || !is_hash(after)) return "";
  return diff_output(folder, "diff", fmt::format("-U1 --full-index {} {} -- {}", before, after, pathspecs));
}

std::string pathspecs_of(const Patch& patch) {
  std::string pathspecs;
  for (const std::string& file : patch.files) pathspecs += " " + harness::quoted(":(top,literal)" + file);
  return pathspecs;
}

// One line of context is enough to notice a line that moved. Git only merges changes that leave this line alone.
std::string id_of_diff(const std::string& diff) {
  std::istringstream lines(diff);
  std::string kept, blobs;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("index ")) {
      blobs = line;
    } else if (!line.starts_with("@@")) {
      kept += (line.starts_with("Binary files ") ? blobs : line) + '\n';
    }
  }
  return kept.empty() ? "" : hash_text(kept);
}

}  // namespace

std::string patch_id(const std::string& folder, const std::string& before, const std::string& after) {
  return id_of_diff(whole_diff(folder, before, after));
}

std::string patch_id_without_acceptances(const std::string& folder, const std::string& before,
                                         const std::string& after) {
  return id_of_diff(whole_diff(folder, before, after, fmt::format(":/ ':(top,exclude,glob)**/{}/*'", accepted_folder)));
}

Patch patch_between(const std::string& folder, const std::string& before, const std::string& after) {
  constexpr std::size_t max_files = 200;
  if (!is_hash(before) || !is_hash(after)) return {};
  Patch patch{split_at_nul(diff_output(folder, "diff", fmt::format("--name-only -z {} {} --", before, after)))};
  if (patch.files.empty()) return {};
  patch.files.resize(std::min(patch.files.size(), max_files));
  for (const CommitPatch& whole : hash_patches(
           diff_output(folder, "diff", fmt::format("-U0 --full-index {} {} --{}", before, after, pathspecs_of(patch)))))
    patch.hash = whole.hash;
  patch.id = patch_id(folder, before, after);
  return patch;
}

std::set<std::uint64_t> file_hashes(const std::string& folder, const std::string& before, const std::string& after,
                                    bool is_inverse) {
  const std::string diff = whole_diff(folder, before, after);
  std::set<std::uint64_t> hashes;
  for (std::size_t start = 0, end = 0; start < diff.size(); start = end + 1) {
    end = std::min(diff.find("\ndiff ", start), diff.size());
    for (const CommitPatch& file : hash_patches(diff.substr(start, end - start)))
      hashes.insert(is_inverse ? -file.hash : file.hash);
  }
  hashes.erase(0);
  return hashes;
}

nlohmann::json json_of(const Patch& patch) {
  // Programs that read JSON may round a number of 64 bits.
  return {{"files", patch.files}, {"hash", std::to_string(patch.hash)}, {"id", patch.id}};
}

Patch patch_from(const nlohmann::json& stored) try {
  if (!stored.is_object()) return {};
  return {stored.at("files").get<std::vector<std::string>>(), std::stoull(stored.at("hash").get<std::string>()),
          stored.at("id").get<std::string>()};
} catch (const std::exception&) {
  return {};  // An imported file may hold anything here.
}

std::vector<CommitPatch> commits_changing(const std::string& folder, const Patch& patch, const std::string& before,
                                          const std::string& after) {
  if (patch.files.empty()) return {};
  return hash_patches(diff_output(folder, "log",
                                  fmt::format("--first-parent -m --reverse --no-follow --no-show-signature --format=%H "
                                              "-p -U0 --full-index {}..{} --{}",
                                              before, after, pathspecs_of(patch))));
}

}  // namespace harness
