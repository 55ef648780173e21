#include "harness/runs/history_branch.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <vector>

#include "harness/git/git.h"
#include "harness/store/maintenance.h"
#include "harness/store/run_files.h"
#include "harness/store/store.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr double limit_s = 600;
constexpr std::size_t files_at_once = 200;

// Returns the blobs of the branch's files, by name.
std::map<std::string, std::string> files_in_branch() {
  const ShellResult refs = git(fmt::format("for-each-ref refs/heads/{0} 'refs/remotes/*/{0}'", history_branch), "");
  std::map<std::string, std::string> files;
  std::istringstream commits(refs.exit == 0 ? refs.output : "");
  for (std::string commit, type, name; commits >> commit >> type >> name;) {
    const ShellResult tree = git("ls-tree -r -z --full-tree " + commit, "", {}, limit_s, Command::Keep::whole);
    for (const std::string& entry : split_at_nul(tree.output)) {  // "100644 blob HASH\tNAME"
      const std::size_t tab = entry.find('\t'), hash = entry.rfind(' ', tab) + 1;
      if (tab != std::string::npos && !uuid_in(entry.substr(tab + 1)).empty())
        files[entry.substr(tab + 1)] = entry.substr(hash, tab - hash);
    }
  }
  return files;
}

using NamedBlob = std::pair<std::string, std::string>;

void merge_blobs(std::span<const NamedBlob> files, const std::string& into, const std::string& folder,
                 const std::function<void(const std::string&)>& say) {
  std::string hashes;
  for (const auto& [name, hash] : files) hashes += hash + "\n";
  const std::string all = folder + "/blobs", one = folder + "/run.db";
  const ShellResult read =
      git(fmt::format("cat-file --batch > {} <<'END'\n{}END", quoted(all), hashes), "", {}, limit_s);
  if (read.exit != 0)
    throw Error(Exit::store, fmt::format("cannot read the branch {}: {}", history_branch, git_reason(read)));
  std::ifstream blobs(all, std::ios::binary);
  for (const auto& [name, hash] : files) {
    std::string header, type;
    std::size_t size = 0;
    std::getline(blobs, header);
    const bool is_there = bool(std::istringstream(header) >> type >> type >> size);
    std::string bytes(size, '\0');
    if (is_there) blobs.read(bytes.data(), std::streamsize(size)).ignore();
    std::ofstream(one, std::ios::binary) << bytes;
    try {
      merge(into, one, Durability::none);
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
      say(fmt::format("note: {} of the branch {} is left out: {}", name, history_branch, error.what()));
    }
  }
}

}  // namespace

void merge_history_branch(const std::string& db, const std::function<void(const std::string&)>& say,
                          std::size_t newest) {
  std::map<std::string, std::string> files = files_in_branch();
  while (files.size() > newest) files.erase(files.begin());
  if (files.empty()) return;
  std::set<std::string> known;
  for (const Session& session : open_sqlite(db, Access::write)->sessions()) known.insert(session.uuid);
  std::vector<NamedBlob> missing;
  for (const auto& file : files) {
    if (!known.contains(uuid_in(file.first))) missing.emplace_back(file);
  }
  // The files are joined first, so that the user's database only waits for the disk once in each batch.
  for (std::size_t done = 0; done < missing.size(); done += files_at_once) {
    const std::size_t count = std::min(files_at_once, missing.size() - done);
    if (missing.size() > files_at_once)
      say(fmt::format("history  reading the branch {}: {} of {} runs", history_branch, done + count, missing.size()));
    const TemporaryFolder folder;
    const std::string joined = folder.path + "/joined.db";
    open_sqlite(joined, Access::write);
    merge_blobs(std::span(missing).subspan(done, count), joined, folder.path, say);
    merge(db, joined);
  }
}

std::size_t write_new_run_files(const std::string& db, const std::string& folder) {
  const std::map<std::string, std::string> in_branch = files_in_branch();
  std::size_t written = 0;
  for (const RunFile& file : run_files_of(open_sqlite(db, Access::read)->sessions())) {
    std::error_code ignored;
    if (in_branch.contains(file.name) || fs::exists(fs::path(folder) / file.name, ignored)) continue;
    write_run_file(db, file, folder);
    ++written;
  }
  return written;
}

}  // namespace harness
