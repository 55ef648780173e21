#include "harness/git/repository.h"

#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "harness/git/cache_lease.h"
#include "harness/git/changed_lines.h"
#include "harness/git/checked_git.h"
#include "harness/git/git.h"
#include "harness/git/native_sources.h"
#include "harness/git/sources.h"
#include "harness/model/model.h"
#include "harness/process/starting/shell.h"
#include "harness/support/error.h"
#include "harness/support/hash_text.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Gives a checkout in the cache a .git folder of its own, so that builds and benchmarks can run git there. The folder
// borrows the objects and settings of the user's clone, and whatever git writes stays in it.

// A linked work tree shares the settings and the history of the main one.
fs::path common_folder(const Clone& clone) {
  const std::string way = whole_file(clone.folder + "/commondir").value_or(".");
  return fs::path(clone.folder) / way.substr(0, way.find('\n'));
}

// The result has the format of git's file packed-refs.
std::string tags_of(const Clone& clone) {
  const std::string tags = checked_git("for-each-ref --format='%(objectname) %(refname)' refs/tags", clone.folder,
                                       "listing the tags", {{"GIT_DIR", clone.folder}});
  return tags.empty() ? "" : tags + "\n";
}

std::string config_value(const std::string& text) {
  std::string escaped;
  for (const char c : text) escaped += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return '"' + escaped + '"';
}

// The user's settings are included rather than copied, because they may hold credentials, and CI services upload the
// cache.
std::string config_text(const fs::path& users_config, const std::string& commit) {
  constexpr std::size_t sha256_digits = 64;
  return fmt::format(
      "[include]\n\tpath = {}\n"
      "[core]\n\trepositoryformatversion = {}\n\tbare = false\n\tsparseCheckout = false\n\tfsmonitor = false\n"
      "[gc]\n\tauto = 0\n[maintenance]\n\tauto = false\n",
      config_value(users_config),
      commit.size() == sha256_digits ? "1\n[extensions]\n\tobjectformat = sha256\n[core]" : "0");
}

// A filter may keep its key in the git folder, as git-crypt does. The key mustn't be copied into the cache, so these
// settings run each filter in the user's git folder. They look its command up there, because it may be secret, too.
std::string filters_text(const Clone& clone) {
  std::istringstream keys(git(R"(config --name-only --get-regexp '^filter\..+\.(clean|smudge)$')", clone.folder,
                              {{"GIT_DIR", clone.folder}})
                              .output);
  std::string text;
  for (std::string key; std::getline(keys, key);) {
    const std::size_t first_dot = key.find('.'), last_dot = key.rfind('.');
    std::string lookup;  // Git replaces %f with the file's name, and %% with %.
    for (const char c : fmt::format(R"(export GIT_DIR={}; eval "$(git config {})", harness::quoted(clone.folder),
                                    harness::quoted(key)))
      lookup += c == '%' ? "%%" : std::string{c};
    text +=
        fmt::format("[filter {}]\n\t{} = {}\n", config_value(key.substr(first_dot + 1, last_dot - first_dot - 1)),
                    key.substr(last_dot + 1), config_value("file=%f; " + lookup + R"sh( | sed 's/%%f/"$file"/g')")sh"));
  }
  return text;
}

void write_file(const fs::path& file, const std::string& text) {
  if (!(std::ofstream(file) << text << std::flush))
    throw fs::filesystem_error("can't write", file, std::error_code(errno, std::generic_category()));
}

// Returns the parts of a clone that `git describe` depends on, besides the commit: its tags, and where a shallow
// history ends.
std::string history_of(const Clone& clone) {
  return tags_of(clone) + whole_file(common_folder(clone) / "shallow").value_or("");
}

// Writes everything but the index. HEAD is detached at `commit`, and the only refs are the tags of `clone`, because
// branches move with every commit. `own_objects` has the uncommitted changes, and what a partial clone has fetched.
void write_git_folder(const fs::path& folder, const std::string& commit, const Clone& clone,
                      const std::string& own_objects) {
  const fs::path users = common_folder(clone);
  for (const char* part : {"hooks", "info", "objects/info", "refs/heads", "refs/tags"})
    fs::create_directories(folder / part);
  write_file(folder / "HEAD", commit + "\n");
  write_file(folder / "config", config_text(users / "config", commit) + filters_text(clone));
  write_file(folder / "objects/info/alternates", clone.objects + "\n" + own_objects + "\n");
  write_file(folder / "packed-refs", tags_of(clone));
  for (const char* name : {"info/attributes", "info/exclude", "shallow"}) {
    fs::remove(folder / name);
    if (const auto text = whole_file(users / name)) write_file(folder / name, *text);
  }
}

constexpr double limit_s = 60;

constexpr const char* cache_variable = "SWARMPERF_CACHE";
constexpr const char* reading_changes = "reading your uncommitted changes";

std::string name_of(const Submodule& module) {
  return fmt::format("{:016x}", XXH64(module.path.data(), module.path.size(), 0));
}

fs::path git_folder_of(const Submodule& module, const fs::path& root) {
  return root / ".git/modules" / name_of(module);
}

// Git compares the time of an index with that of each file, to see whether it has to read the file.
void copy_index(const fs::path& index, const fs::path& git_folder) {
  fs::copy_file(index, git_folder / "index");
  fs::last_write_time(git_folder / "index", fs::last_write_time(index));
}

// Gives all files that git wrote since then the same time, and returns whether there are any. Git writes one after the
// other, so a generated file in the commit could seem older than its source, and make would run the generator.
bool give_one_time(const fs::path& folder, const std::string& files, fs::file_time_type since) {
  std::vector<fs::path> written;
  fs::file_time_type newest = since;
  std::error_code none;
  for (const std::string& name : split_at_nul(files)) {
    const fs::path path = folder / name;
    if (!fs::is_regular_file(fs::symlink_status(path, none))) continue;
    const fs::file_time_type time = fs::last_write_time(path, none);
    if (time < since) continue;
    written.push_back(path);
    newest = std::max(newest, time);
  }
  for (const fs::path& path : written) fs::last_write_time(path, newest, none);
  return !written.empty();
}

std::string must(const ShellResult& result, const std::string& doing, const std::string& cache) {
  if (result.exit == 0) return result.output;
  const std::string failed = fmt::format("{}: git: {}", doing, git_reason(result));
  refuse_full_disk(failed, cache, cache_variable);
  refuse_full_disk(failed);
  throw Error(Exit::usage, failed);
}

}  // namespace

Repository::Repository(const std::string& folder, const std::string& cache_folder, std::string store)
    : store_(std::move(store)) {
  const ShellResult top = git("rev-parse --show-toplevel", folder);
  if (top.exit == 127) throw Error(Exit::usage, "git is not installed: apt-get install git");
  if (top.exit != 0) {
    throw Error(Exit::usage,
                fmt::format("no git repository in {}: {}; to compare commits, run this in one",
                            fs::absolute(folder).string(), git_reason(top)),
                Setting::repository);
  }
  root_ = top.output;
  inside_ = fs::relative(fs::canonical(folder), fs::canonical(root_)).string();
  if (inside_ == ".") inside_.clear();
  if (git("rev-parse --verify --quiet HEAD", root_).exit != 0) {
    throw Error(Exit::usage, fmt::format("repository {} has no commit yet; commit first", root_));
  }
  clone_.folder = user_git("rev-parse --absolute-git-dir", "looking for the clone");
  clone_.objects = (fs::path(root_) / user_git("rev-parse --git-path objects", "looking for objects")).string();
  conversions_ =
      git("config --get-regexp '^(filter[.]|lfs[.]fetch(in|ex)clude$|core[.](autocrlf|eol)$)'", root_).output +
      whole_file(common_folder(clone_) / "info/attributes").value_or("");
  if (const char* const skips = std::getenv("GIT_LFS_SKIP_SMUDGE")) conversions_ += fmt::format("\nskips {}", skips);
  own_ = cache_folder + fmt::format("/{:016x}", XXH64(root_.data(), root_.size(), 0));
  lease_cache_folder(own_);
  std::error_code failed;
  fs::create_directories(build_folder(""), failed);
  if (failed) {
    const std::string why = fmt::format("cannot use {} for builds: {}", own_, failed.message());
    refuse_full_disk(why, cache_folder, cache_variable);
    throw Error(Exit::usage, why + "; set SWARMPERF_CACHE to a writable folder");
  }
  own_ = fs::canonical(own_).string();  // as compilers and linkers will call it
  objects_ = own_ + "/repository/objects";
  fs::create_directories(objects_, failed);
  // The cache may lie in a repository, as GitLab's has to. Git stops searching for one at a .git file, and that
  // repository mustn't take our checkouts for its submodules.
  if (!fs::exists(own_ + "/.git")) {
    std::ofstream(own_ + "/.gitignore") << "*\n";
    std::ofstream(own_ + "/.git") << "This file keeps git from finding a repository around swarmperf's cache.\n";
  }
}

std::string Repository::user_git(const std::string& arguments, const std::string& doing) {
  return must(git(arguments, root_, objects_.empty() ? Environment{} : borrowing(clone_, objects_)), doing, own_);
}

Checkout Repository::resolve(const std::string& ref) {
  Checkout found;
  if (ref.empty()) {
    if (!is_changed(root_, store_)) {
      found = resolve("HEAD");
      found.label = "work tree";
      return found;
    }
    return snapshot_work_tree();
  }
  found.label = ref;
  const ShellResult commit = git("rev-parse --verify --quiet " + quoted(ref + "^{commit}"), root_);
  if (commit.exit != 0) {
    const bool shallow = user_git("rev-parse --is-shallow-repository", "looking at the history") == "true";
    throw Error(Exit::usage, fmt::format("'{}' is not a commit, branch or tag of {}; {}", ref, root_,
                                         shallow ? "this clone is shallow: git fetch --unshallow"
                                                 : "list them: git branch -a, git tag"));
  }
  found.commit = commit.output;
  std::istringstream(user_git("show -s --format='%T %ct' " + found.commit, "reading " + ref)) >> found.tree >>
      found.commit_time_s.emplace();
  found.submodules = submodules_of(root_, found.tree, clone_, objects_);
  return found;
}

DefaultBase Repository::default_base(bool ignores_uncommitted) {
  return harness::default_base(root_, !ignores_uncommitted && is_changed(root_, store_));
}

std::string Repository::newest_tag(const std::string& pattern, const std::string& commit) {
  const ShellResult tag = git("describe --tags --abbrev=0 --match " + quoted(pattern) + " " + commit, root_);
  return tag.exit == 0 ? tag.output : "";
}

Checkout Repository::snapshot_work_tree() {
  Checkout found = resolve("HEAD");
  found.label = "work tree";
  found.dirty = true;
  found.tree = tree_of_files(root_, borrowing(clone_, objects_));
  found.submodules = submodules_of(root_, found.tree, clone_, objects_);
  return found;
}

std::string Repository::tree_of_files(const std::string& root, Environment environment) {
  const TemporaryFolder own;  // containers that share the cache may have processes of one id
  environment["GIT_INDEX_FILE"] = own.path + "/index";
  must(add_sources(root, store_, "HEAD", environment), reading_changes, own_);
  for (const std::string& path : edited_submodules(root, environment)) {
    const std::string entry = "160000," + commit_of_files(root + "/" + path) + "," + path;
    must(git("update-index --cacheinfo " + quoted(entry), root, environment), reading_changes, own_);
  }
  return must(git("write-tree", root, environment), reading_changes, own_);
}

std::string Repository::commit_of_files(const std::string& submodule) {
  Environment environment = {{"GIT_DIR", submodule + "/.git"}, {"GIT_WORK_TREE", submodule}};
  const auto ask = [&](const std::string& arguments) {
    return must(git(arguments, submodule, environment), reading_changes, own_);
  };
  const Clone clone = {"", (fs::path(submodule) / ask("rev-parse --git-path objects")).string()};
  environment.merge(borrowing(clone, objects_));
  std::istringstream last(ask("show -s --format='%H %T %ct' HEAD"));
  std::string commit, tree, time;
  last >> commit >> tree >> time;
  const std::string now = tree_of_files(submodule, environment);
  if (now == tree) return commit;
  // By nobody's name, and not at this moment: the same files are the same commit, and are built once.
  for (const std::string who : {"GIT_AUTHOR_", "GIT_COMMITTER_"})
    environment.insert(
        {{who + "NAME", "swarmperf"}, {who + "EMAIL", "swarmperf@localhost"}, {who + "DATE", "@" + time + " +0000"}});
  return ask("commit-tree " + now + " -p " + commit + " -m 'uncommitted changes'");
}

Checkout Repository::with_files_of(const Checkout& what, const Checkout& other, const std::vector<std::string>& paths) {
  Checkout mixed = what;
  mixed.dirty = true;
  const std::string doing = "taking files of the new version";
  const TemporaryFolder own;
  Environment environment = borrowing(clone_, objects_);
  environment["GIT_INDEX_FILE"] = own.path + "/index";
  must(git("read-tree " + what.tree, root_, environment), doing, own_);
  for (const std::string& path : paths) {
    const std::string inside = inside_.empty() ? path : inside_ + "/" + path;
    const ShellResult taken =
        git("restore --staged --source=" + other.tree + " -- " + quoted(inside), root_, environment);
    if (taken.exit != 0)
      throw Error(Exit::usage, fmt::format("neither version has '{}': {}", path, taken.errors), Setting::head_files);
  }
  mixed.tree = must(git("write-tree", root_, environment), doing, own_);
  return mixed;
}

std::optional<std::string> Repository::file_of(const Checkout& what, const std::string& path) {
  const std::string inside = (std::filesystem::path(inside_) / path).lexically_normal();
  const ShellResult text = git("cat-file blob " + quoted(what.tree + ":" + inside), root_, borrowing(clone_, objects_),
                               limit_s, Command::Keep::whole);
  return text.exit == 0 ? std::optional(text.output) : std::nullopt;
}

std::vector<std::pair<std::string, std::string>> Repository::moved_files(const Checkout& base, const Checkout& head) {
  const std::vector<std::string> fields =
      split_at_nul(git("diff-tree -r -z --name-status -M --diff-filter=R " + base.tree + " " + head.tree, root_,
                       borrowing(clone_, objects_), limit_s, Command::Keep::whole)
                       .output);
  std::vector<std::pair<std::string, std::string>> moved;
  for (std::size_t i = 0; i + 2 < fields.size(); i += 3) moved.emplace_back(fields[i + 1], fields[i + 2]);
  return moved;
}

bool Repository::differ_in(const Checkout& base, const Checkout& head, const std::vector<std::string>& words) {
  const auto commits = [](const Checkout& checkout) {
    std::vector<std::string> found;
    for (const Submodule& module : checkout.submodules) found.push_back(module.path + " " + module.commit);
    return found;
  };
  if (commits(base) != commits(head)) return true;
  for (const std::string& word : words) {
    const ShellResult found =
        git("diff --name-only --no-ext-diff --no-textconv -G" + quoted(word) + " " + base.tree + " " + head.tree, root_,
            borrowing(clone_, objects_));
    if (found.exit != 0 || !found.output.empty()) return true;
  }
  return false;
}

bool Repository::mentions(const Checkout& what, const std::vector<std::string>& texts) {
  std::string command = "grep -I --quiet --fixed-strings";
  for (const std::string& text : texts) command += " -e " + quoted(text);
  return git(command + " " + what.tree, root_, borrowing(clone_, objects_), limit_s).exit != 1;  // 1: there is none
}

std::string Repository::source_changes(const Checkout& base, const Checkout& head) {
  return harness::source_changes(root_, base.tree, head.tree, borrowing(clone_, objects_));
}

std::string Repository::additions(const Checkout& base, const Checkout& head, const std::string& patterns) {
  const ShellResult changes =
      git("diff --no-ext-diff --no-textconv --no-color --diff-filter=AM --src-prefix=a/ --dst-prefix=b/ -U0 " +
              base.tree + " " + head.tree + " -- " + patterns,
          root_, borrowing(clone_, objects_), limit_s, Command::Keep::whole);
  return changes.exit == 0 ? changes.output : "";
}

std::string Repository::line_changes(const Checkout& base, const Checkout& head, double most_s) {
  const ShellResult changes = git(fmt::format("{} {} {}", line_diff_arguments, base.tree, head.tree), root_,
                                  borrowing(clone_, objects_), most_s, Command::Keep::whole);
  return changes.exit == 0 ? changes.output : "";
}

std::string Repository::sources_with(const Checkout& what, const std::vector<std::string>& words) {
  return harness::sources_with(root_, what.tree, words, borrowing(clone_, objects_));
}

std::set<std::string> Repository::files_of(const Checkout& what) {
  const ShellResult listed = git("ls-tree -r -z --name-only --full-tree " + what.tree, root_,
                                 borrowing(clone_, objects_), limit_s, Command::Keep::whole);
  const std::vector<std::string> files = split_at_nul(listed.output);
  return {files.begin(), files.end()};
}

std::optional<bool> Repository::has_content(const Checkout& what, const std::string& path, const std::string& file) {
  const Environment environment = borrowing(clone_, objects_);
  const ShellResult blob = git("rev-parse --verify --quiet " + quoted(what.tree + ":" + path), root_, environment);
  if (blob.exit != 0) return std::nullopt;
  // By its path: the clone's filters are part of what a file is.
  return git("hash-object --path=" + quoted(path) + " -- " + quoted(file), root_, environment).output == blob.output;
}

std::string Repository::first_commit_with(const std::string& path) {
  const std::string inside = inside_.empty() ? path : inside_ + "/" + path;
  const std::string all = git("log --diff-filter=A --format=%h -- " + quoted(inside), root_).output;
  return all.substr(all.rfind('\n') + 1);
}

void Repository::check_out(const Checkout& what, const std::string& variant, bool afresh) {
  const std::string source = source_folder(variant), indices = own_ + "/indices/" + variant;
  if (afresh) {
    fs::remove_all(source);
    fs::remove_all(indices);
  }
  fs::create_directories(indices);
  const std::string doing = "checking out " + what.label;
  // A build may change the index in .git, so the next checkout relies on a private one.
  fill(source, indices + "/index", what.tree, clone_, doing);
  fs::remove_all(source + "/.git");
  write_git_folders(what, source);
  copy_index(indices + "/index", source + "/.git");
  for (const Submodule& module : what.submodules) {
    const fs::path folder = fs::path(source) / module.path, git_folder = git_folder_of(module, source);
    if (module.clone.objects.empty()) {
      fs::remove_all(folder);  // git leaves what another commit had there
      fs::create_directories(folder);
      continue;
    }
    const std::string index = indices + "/" + name_of(module);
    fill(folder, index, module.commit, module.clone, doing);
    copy_index(index, git_folder);
    fs::remove_all(folder / ".git");
    std::ofstream(folder / ".git") << "gitdir: " << git_folder.lexically_relative(folder).string() << "\n";
  }
}

void Repository::check_out_files(const std::string& folder, const std::vector<std::string>& paths) {
  Environment environment = borrowing(clone_, objects_);
  environment.insert(
      {{"GIT_DIR", clone_.folder}, {"GIT_WORK_TREE", folder}, {"GIT_INDEX_FILE", folder + "/.git/index"}});
  git_with_paths("-c core.sparseCheckout=false checkout-index --force --quiet -z --stdin", paths, folder, environment);
}

void Repository::write_git_folders(const Checkout& what, const std::string& folder) {
  write_git_folder(folder + "/.git", what.commit, clone_, objects_);
  for (const Submodule& module : what.submodules) {
    if (!module.clone.objects.empty())
      write_git_folder(git_folder_of(module, folder), module.commit, module.clone, objects_);
  }
}

std::vector<std::string> Repository::git_folders(const Checkout& what, const std::string& folder) {
  std::vector<std::string> folders = {folder + "/.git"};
  for (const Submodule& module : what.submodules) {
    if (!module.clone.objects.empty()) folders.push_back(git_folder_of(module, folder));
  }
  return folders;
}

std::string Repository::git_state(const Checkout& what) const {
  std::string state = what.commit + what.tree + history_of(clone_);
  for (const Submodule& module : what.submodules) {
    if (!module.clone.objects.empty()) state += history_of(module.clone);
  }
  return hash_text(state);
}

void Repository::fill(const std::string& folder, const std::string& index, const std::string& tree, const Clone& clone,
                      const std::string& doing) {
  fs::create_directories(folder);
  fs::remove(index + ".lock");  // Only a killed job can have left it, because the caller holds the build lock.
  const bool is_new = fs::is_empty(folder);
  Environment environment = borrowing(clone, objects_);
  environment.insert({{"GIT_DIR", clone.folder}, {"GIT_WORK_TREE", folder}, {"GIT_INDEX_FILE", index}});
  const auto check_out_all = [&] {
    ShellResult filled = git("-c core.sparseCheckout=false read-tree --reset -u " + tree, folder, environment);
    must(filled, doing, own_);
    return filled;
  };
  constexpr std::chrono::milliseconds clock_step(20);  // times of files may lag behind by as much
  const fs::file_time_type begun = fs::file_time_type::clock::now() - clock_step;
  // git goes on with what a filter was given when it fails. One that lies in the tree itself may have come too late.
  const auto filter_failed = [](const ShellResult& filled) {
    return filled.errors.find("external filter") != std::string::npos;
  };
  // Git only writes the files whose blobs differ, although other attributes may convert any file differently.
  const bool has_other_attributes =
      !is_new &&
      git("diff-index --cached --quiet " + tree + " -- ':(top,glob)**/.gitattributes'", folder, environment).exit != 0;
  // A cache that was restored from an archive has other inodes, and git would write every file again.
  if (!is_new) git("update-index -q --refresh", folder, environment);
  if (filter_failed(check_out_all()) || has_other_attributes) {
    fs::remove(index);
    const ShellResult again = check_out_all();
    if (filter_failed(again)) {
      fs::remove(index);  // or the next checkout would take these files for right ones
      throw Error(Exit::build, fmt::format("{}: a git filter of this clone failed: {}", doing, git_reason(again)));
    }
  }
  // A filter's result may depend on other files of the commit, such as its own script. That of Git LFS doesn't.
  if (conversions_.find("filter.") != std::string::npos) {
    const std::vector<std::string> filtered =
        split_at_nul(git("ls-files -z -- . ':(exclude,attr:!filter)' ':(exclude,attr:filter=lfs)'", folder, environment,
                         limit_s, Command::Keep::whole)
                         .output);
    for (const std::string& file : filtered) fs::remove(fs::path(folder) / file);
    if (!filtered.empty()) check_out_all();
  }
  const std::string files = git("ls-files -z", folder, environment, limit_s, Command::Keep::whole).output;
  // Otherwise git would write them again for the next commit.
  if (give_one_time(folder, files, begun)) git("update-index -q --refresh", folder, environment);
  if (is_new) return;
  // A build of the ref before stays, though this one may not ignore its folder yet: it makes the next one short.
  must(git("clean -ffdq" + builds_in(folder, environment, "--exclude"), folder, environment), doing, own_);
}

}  // namespace harness
