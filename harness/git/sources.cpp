#include "harness/git/sources.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <span>
#include <sstream>

#include "harness/git/checked_git.h"
#include "harness/git/git.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Beside a store: what SQLite keeps there, and copies of earlier schemas.
constexpr const char* store_endings[] = {"", "-journal", "-wal", "-shm", ".schema-*"};
constexpr const char* report_mark = "<meta name=\"generator\" content=\"swarmperf\">";

// What says how a project is looked after: nothing of it is built.
constexpr const char* beside_the_sources[] = {"**/.gitignore", ".github/**", ".gitlab/**", ".gitlab-ci.yml"};

std::string without_wildcards(const std::string& path) {
  std::string out;
  for (const char c : path)
    out += (std::string_view("\\*?[").find(c) == std::string_view::npos ? "" : "\\") + std::string(1, c);
  return out;
}

// Paths from the root of what git lists; ignored files are never among them.
std::vector<std::string> listed(const std::string& root, const Environment& environment, const std::string& arguments) {
  return split_at_nul(git("ls-files -z --exclude-standard " + arguments, root, environment).output);
}

// Pathspecs of the store and its siblings; "" where it lies elsewhere.
std::string store_pathspecs(const std::string& root, const std::string& store) {
  std::error_code none;
  const fs::path path = fs::absolute(store, none);  // none without a store
  const fs::path inside = (fs::weakly_canonical(path.parent_path(), none) / path.filename()).lexically_relative(root);
  if (inside.empty() || *inside.begin() == "..") return "";
  std::string out;
  for (const char* ending : store_endings)
    out += " " + quoted(":(top,glob)" + without_wildcards(inside.string()) + ending);
  return out;
}

// What builds left in untracked folders: those whole, or only the cache where sources lie beside it. CMake refuses a
// cache that was made elsewhere.
std::vector<std::string> built(const std::string& root, const Environment& environment) {
  std::vector<std::string> found;
  const std::string marks =
      "':(top,glob)**/CMakeCache.txt' ':(top,glob)**/meson-private/coredata.dat' "
      "':(top,glob)**/.rustc_info.json'";
  for (const std::string& mark : listed(root, environment, "--others -- " + marks)) {
    fs::path folder = fs::path(mark).parent_path();
    if (folder.filename() == "meson-private") folder = folder.parent_path();
    const bool has_sources =
        folder.empty() || !listed(root, environment, "-- " + quoted(":(top,literal)" + folder.string())).empty();
    found.push_back(has_sources ? mark : folder.string());
  }
  return found;
}

// Other work trees of the clone that lie in this one, as agents may have them: git would add each as a sub-module.
std::vector<std::string> work_trees_in(const std::string& root, const Environment& environment) {
  const std::string mark = "worktree " + root + "/";
  std::vector<std::string> found;
  std::istringstream lines(git("worktree list --porcelain", root, environment).output);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(mark)) continue;
    const std::string inside = quoted(":(top,literal)" + line.substr(mark.size()));
    for (const std::string& path : listed(root, environment, "--others -- " + inside)) found.push_back(path);
  }
  return found;
}

bool is_our_report(const fs::path& path) {
  std::string head(1024, '\0');
  std::ifstream(path).read(head.data(), std::streamsize(head.size()));
  return head.find(report_mark) != std::string::npos;
}

}  // namespace

std::string only_sources(const std::string& root, const std::string& store, const Environment& environment) {
  std::vector<std::string> others = built(root, environment);
  for (const std::string& path : work_trees_in(root, environment)) others.push_back(path);
  // A store that was committed is none of the sources either.
  if (const std::string pathspecs = store_pathspecs(root, store); !pathspecs.empty())
    for (std::string& path : listed(root, environment, "--cached --others --" + pathspecs)) others.push_back(path);
  for (const std::string& path : listed(root, environment, "--others -- ':(top,glob)**/report.html'")) {
    if (is_our_report(fs::path(root) / path)) others.push_back(path);
  }
  // Only what is there is named: git refuses to add beside a pathspec of what it ignores.
  std::string out = ":/";
  for (const std::string& path : others) out += " " + quoted(":(top,exclude,literal)" + path);
  return out;
}

namespace {

// `which` is the option of git add that selects the files.
ShellResult fill_index(const std::string& root, const std::string& store, const std::string& commit,
                       const Environment& environment, const std::string& which) {
  const auto ask = [&](const std::string& arguments) { return git(arguments, root, environment); };
  const std::string index = environment.at("GIT_INDEX_FILE");
  Environment users = environment;
  users.erase("GIT_INDEX_FILE");
  const fs::path own = fs::path(root) / git("rev-parse --git-path index", root, users).output;
  // A copy knows which files didn't change, which ones a sparse checkout leaves out, and which were added although git
  // ignores them. It needs the time of the original: git looks again at files that were written in the same second as
  // the index, whose size may be as before.
  std::error_code none;
  const fs::file_time_type written = fs::last_write_time(own, none);
  if (!none) fs::copy_file(own, index, fs::copy_options::overwrite_existing, none);
  if (!none) fs::last_write_time(index, written, none);
  // Once it's written again, files count that are there although a sparse checkout leaves them out.
  const bool is_copied = !none && ask("update-index --force-write-index").exit == 0;
  ShellResult done = is_copied ? ShellResult{} : ask("read-tree HEAD");
  const std::string kept = store_pathspecs(root, store);
  if (done.exit == 0 && !kept.empty()) done = ask("reset --quiet " + commit + " --" + kept);
  if (done.exit != 0) return done;
  // A sparse checkout would refuse new files outside of it.
  return ask("-c core.sparseCheckout=false add " + which + " -- " + only_sources(root, store, environment));
}

}  // namespace

ShellResult add_sources(const std::string& root, const std::string& store, const std::string& commit,
                        const Environment& environment) {
  return fill_index(root, store, commit, environment, "--all");
}

ShellResult add_tracked_sources(const std::string& root, const std::string& store, const std::string& commit,
                                const Environment& environment) {
  return fill_index(root, store, commit, environment, "--update");
}

std::string builds_in(const std::string& root, const Environment& environment, const std::string& option) {
  std::string out;
  for (const std::string& path : built(root, environment)) {
    std::error_code none;
    if (fs::is_directory(fs::path(root) / path, none))
      out += " " + option + " " + quoted("/" + without_wildcards(path) + "/");
  }
  return out;
}

namespace {

// Whether the entries of git's status only name files that are exactly as git would check them out. Git reports such a
// file as modified if it was committed before .gitattributes asked for a conversion.
bool are_as_checked_out(const std::string& root, std::span<const std::string> entries) {
  std::vector<std::string> files;
  for (const std::string& entry : entries) {
    if (!entry.starts_with(" M ")) return false;
    files.push_back(entry.substr(3));
  }
  const TemporaryFolder fresh;
  if (git_with_paths("checkout-index -z --stdin --prefix=" + quoted(fresh.path + "/"), files, root).exit != 0)
    return false;
  return std::ranges::all_of(files, [&](const std::string& file) {
    std::error_code missing;
    const fs::path ours = fs::path(root) / file, theirs = fs::path(fresh.path) / file;
    const fs::file_status status = fs::symlink_status(ours, missing);
    const fs::perms other_bits = status.permissions() ^ fs::symlink_status(theirs, missing).permissions();
    return fs::is_regular_file(status) && (other_bits & fs::perms::owner_exec) == fs::perms::none &&
           whole_file(ours) == whole_file(theirs);
  });
}

// git's status, with an entry for each source that differs from the commit.
ShellResult changes(const std::string& folder, const std::string& store) {
  const std::string root = git("rev-parse --show-toplevel", folder).output;
  std::string paths = only_sources(root, store);
  for (const char* path : beside_the_sources) paths += " " + quoted(std::string(":(top,exclude,glob)") + path);
  for (const std::string& path : listed(root, {}, "--others -- ':(top,glob)**/bench.toml'"))
    paths += " " + quoted(":(top,exclude,literal)" + path);
  // Each untracked file: a folder that holds only what is left out would be told as a whole.
  ShellResult status =
      git("status --porcelain -z --no-renames --untracked-files=all -- " + paths, root, {}, 3600, Command::Keep::whole);
  const std::vector<std::string> entries = split_at_nul(status.output);
  // The first file usually settles it, and the others may be large.
  if (!entries.empty() && are_as_checked_out(root, std::span(entries).first(1)) && are_as_checked_out(root, entries))
    status.output.clear();
  return status;
}

}  // namespace

bool is_changed(const std::string& folder, const std::string& store) {
  const ShellResult status = changes(folder, store);
  return status.exit != 0 || !status.output.empty();
}

std::vector<std::string> changed_sources(const std::string& folder, const std::string& store) {
  std::vector<std::string> files = split_at_nul(changes(folder, store).output);
  for (std::string& entry : files) entry.erase(0, 3);
  return files;
}

std::vector<std::string> added_sources(const std::string& folder, const std::string& store) {
  std::vector<std::string> files;
  for (const std::string& entry : split_at_nul(changes(folder, store).output)) {
    if (entry[0] == '?' || entry[0] == 'A' || entry[1] == 'A') files.push_back(entry.substr(3));
  }
  return files;
}

std::vector<std::string> only_new_files(const std::string& folder, const std::string& store) {
  std::vector<std::string> files;
  for (const std::string& entry : split_at_nul(changes(folder, store).output)) {
    if (!entry.starts_with("?? ")) return {};
    files.push_back(entry.substr(3));
  }
  return files;
}

bool only_begins_to_measure(const std::string& root, const std::string& commit) {
  const auto changed = [&](const std::string& more, const std::string& paths) {
    return git("diff --name-only --no-renames " + more + " " + commit + "~1 " + commit + " -- " + paths, root).output;
  };
  std::string others = ":/";
  for (const char* path : beside_the_sources) others += " " + quoted(std::string(":(top,exclude,glob)") + path);
  const std::string added = changed("--diff-filter=A", "':(top,glob)**/bench.toml'");
  return !added.empty() && changed("", others) == added;
}

}  // namespace harness
