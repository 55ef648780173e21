#include "harness/runs/history_branch.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <vector>

#include "harness/config/config.h"
#include "harness/git/git.h"
#include "harness/store/maintenance.h"
#include "harness/store/run_file_merge.h"
#include "harness/store/run_files.h"
#include "harness/store/store.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr double limit_s = 600;
constexpr std::size_t files_at_once = 200;

constexpr std::size_t max_file_bytes = std::size_t(64) << 20;

using HistoryNote = std::function<void(const std::string&)>;
using NamedBlob = std::pair<std::string, std::string>;

std::string whole_git_output(const std::string& arguments) {
  const ShellResult result = git(arguments, "", not_fetching, limit_s, Command::Keep::whole);
  return result.exit == 0 ? result.output : "";
}

// Returns the commits of the branch, in this clone and its remotes, separated by spaces.
std::string history_commits() {
  std::string commits = whole_git_output(
      fmt::format("for-each-ref --format='%(objectname)' refs/heads/{0} 'refs/remotes/*/{0}'", history_branch));
  std::ranges::replace(commits, '\n', ' ');
  return commits;
}

// A project below the repository's root has a folder of its own in the branch.
std::string folder_in_branch() {
  const std::string project = find_project(".");
  if (project.empty()) return "";
  const ShellResult prefix = git("rev-parse --show-prefix", project);
  return prefix.exit != 0 || prefix.output.empty() ? "" : "projects/" + prefix.output;
}

// Returns the blobs of this project's files, by their names within its folder. Earlier versions wrote all files to the
// top, so those count for every project, unless the repository's root is one.
std::map<std::string, std::string> files_in_branch() {
  std::map<std::string, std::string> files;
  std::istringstream commits(history_commits());
  if (commits.view().empty()) return files;
  const std::string own = folder_in_branch();
  const bool owns_top = own.empty() || !fs::exists(whole_git_output("rev-parse --show-toplevel") + "/bench.toml");
  for (std::string commit; commits >> commit;) {
    const ShellResult tree = git("ls-tree -r -z --full-tree " + commit, "", {}, limit_s, Command::Keep::whole);
    for (const std::string& entry : split_at_nul(tree.output)) {  // "100644 blob HASH\tNAME"
      const std::size_t tab = entry.find('\t'), hash = entry.rfind(' ', tab) + 1;
      std::string name = entry.substr(tab + 1);
      if (tab == std::string::npos || uuid_in(name).empty()) continue;
      const bool is_own = name.starts_with("projects/")
                              ? name.starts_with(own) && std::ranges::count(name.erase(0, own.size()), '/') == 1
                              : owns_top;
      if (is_own) files[name] = entry.substr(hash, tab - hash);
    }
  }
  return files;
}

// A clone that was made with --depth or --single-branch never fetches other branches.
void advise_fetch(const HistoryNote& say) {
  const std::string refspecs = whole_git_output("config --get-all remote.origin.fetch");
  if (refspecs.empty() || refspecs.find('*') != std::string::npos || refspecs.find(history_branch) != std::string::npos)
    return;
  say(
      fmt::format("note: this clone only fetches one branch; to get the team's newest results, if it keeps any: "
                  "git fetch origin {0}:refs/remotes/origin/{0}",
                  history_branch));
}

// A partial clone would fetch each file by itself. This drops the files that it can't get.
void fetch_together(std::vector<NamedBlob>& files, const HistoryNote& say) {
  std::istringstream remotes(whole_git_output("config --name-only --get-regexp '^remote[.].*[.]promisor$'"));
  if (remotes.view().empty()) return;
  std::set<std::string> absent;
  const auto list_absent = [&] {
    absent.clear();
    std::istringstream objects(whole_git_output("rev-list --objects --no-walk --missing=print " + history_commits()));
    for (std::string line; std::getline(objects, line);) {
      if (line.starts_with('?')) absent.insert(line.substr(1));
    }
    std::string wanted;
    for (const auto& [name, hash] : files) wanted += absent.contains(hash) ? hash + "\n" : "";
    return wanted;
  };
  const TemporaryFolder folder;
  for (std::string key, wanted; !(wanted = list_absent()).empty() && remotes >> key;) {
    std::ofstream(folder.path + "/wanted") << wanted;
    const std::size_t name = key.find('.') + 1;
    git(fmt::format("-c fetch.negotiationAlgorithm=noop fetch --no-tags --no-write-fetch-head --recurse-submodules=no "
                    "--filter=blob:none --stdin {} < {}",
                    harness::quoted(key.substr(name, key.rfind('.') - name)), harness::quoted(folder.path + "/wanted")),
        "", {}, limit_s);
  }
  if (const auto count = std::erase_if(files, [&](const NamedBlob& file) { return absent.contains(file.second); }))
    say(fmt::format("note: runs of the branch {} are left out, because git couldn't fetch them: {}", history_branch,
                    count));
}

void merge_blobs(std::span<const NamedBlob> all, const std::string& into, const std::string& folder,
                 const HistoryNote& say) {
  const auto leave_out = [&](const std::string& name, const std::string& why) {
    say(fmt::format("note: {} of the branch {} is left out: {}", name, history_branch, why));
  };
  const auto cat_files = [&](const char* option, std::span<const NamedBlob> files) {
    std::string hashes;
    for (const auto& [name, hash] : files) hashes += hash + "\n";
    const ShellResult read =
        git(fmt::format("cat-file {} > {} <<'END'\n{}END", option, harness::quoted(folder + "/blobs"), hashes), "", {},
            limit_s);
    if (read.exit != 0)
      throw Error(Exit::store, fmt::format("cannot read the branch {}: {}", history_branch, git_reason(read)));
    return std::ifstream(folder + "/blobs", std::ios::binary);
  };
  const auto next_size = [](std::istream& in) {
    std::string header, word;
    std::size_t size = 0;
    std::getline(in, header);
    std::istringstream(header) >> word >> word >> size;
    return size;
  };
  std::vector<NamedBlob> files;
  std::ifstream output = cat_files("--batch-check", all);
  for (const NamedBlob& file : all) {
    if (const std::size_t size = next_size(output); size > 0 && size <= max_file_bytes) {
      files.push_back(file);
    } else {
      leave_out(file.first, size == 0 ? "it's empty" : fmt::format("it's larger than {} MiB", max_file_bytes >> 20));
    }
  }
  output = cat_files("--batch", files);
  const std::string one = folder + "/run.db";
  RunFileMerge joined(into);
  for (const auto& [name, hash] : files) {
    std::string bytes(next_size(output), '\0');
    output.read(bytes.data(), std::ssize(bytes)).ignore();
    fs::remove(one);  // ext4 writes a file to the disk at once if it replaces the contents of another.
    std::ofstream(one, std::ios::binary) << bytes;
    try {
      joined.add(one);
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
      leave_out(name, error.what());
    }
  }
}

}  // namespace

bool merge_history_branch(const std::string& db, const HistoryNote& say) {
  const std::map<std::string, std::string> files = files_in_branch();
  if (!files.empty() || !fs::exists(db)) advise_fetch(say);
  if (files.empty()) return false;
  std::set<std::string> known;
  for (const Session& session : open_sqlite(db, Access::write)->sessions()) known.insert(session.uuid);
  std::vector<NamedBlob> missing;
  for (const auto& file : files) {
    if (!known.contains(uuid_in(file.first))) missing.emplace_back(file);
  }
  if (!missing.empty()) fetch_together(missing, say);
  // The files are joined first, so that the user's database only waits for the disk once in each batch.
  for (std::size_t done = 0; done < missing.size(); done += files_at_once) {
    const std::size_t count = std::min(files_at_once, missing.size() - done);
    if (missing.size() > files_at_once)
      say(fmt::format("history  reading the branch {}: {} of {} runs", history_branch, done + count, missing.size()));
    const TemporaryFolder folder;
    const std::string joined = folder.path + "/joined.db";
    merge_blobs(std::span(missing).subspan(done, count), joined, folder.path, say);
    merge(db, joined);
  }
  return true;
}

std::size_t write_new_run_files(const std::string& db, const std::string& results) {
  const std::string folder = fs::path(results) / folder_in_branch();
  const std::map<std::string, std::string> in_branch = files_in_branch();
  std::vector<RunFile> files = run_files_of(open_sqlite(db, Access::read)->sessions());
  std::erase_if(files, [&](const RunFile& file) {
    std::error_code ignored;
    return in_branch.contains(file.name) || fs::exists(fs::path(folder) / file.name, ignored);
  });
  write_run_files(db, files, folder);
  return files.size();
}

}  // namespace harness
