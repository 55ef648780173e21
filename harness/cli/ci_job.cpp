#include "harness/cli/ci_job.h"

#include <fmt/format.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/config/config.h"
#include "harness/git/git.h"
#include "harness/git/pull_request.h"
#include "harness/report/facts.h"
#include "harness/report/html.h"
#include "harness/store/readable_file.h"
#include "harness/store/store.h"
#include "harness/support/whole_file.h"
#include "harness/text/file_writer.h"
#include "harness/text/printable_text.h"

namespace cli {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// In a container, another user owns the checkout, and git doesn't even name its top folder until that's marked as safe.
void trust_checkout() {
  if (git("rev-parse --show-toplevel", "").errors.find("safe.directory") == std::string::npos) return;
  fs::path top = fs::current_path();
  while (!fs::exists(top / ".git") && top != top.root_path()) top = top.parent_path();
  git("config --global --add safe.directory " + harness::quoted(top.string()), "");
}

std::string commit_of(const std::string& ref) {
  const ShellResult found =
      git("rev-parse --quiet --verify --end-of-options " + harness::quoted(ref + "^{commit}"), "");
  return found.exit == 0 ? found.output : "";
}

// A CI often clones one commit of one branch. That commit is asked for by its hash, because its branch may be a fork's.
void fetch_history(const std::string& target) {
  constexpr std::string_view remote = "origin/";
  const bool is_shallow = git("rev-parse --is-shallow-repository", "").output == "true";
  const bool is_branch = target.starts_with(remote);
  if (!is_shallow && (!is_branch || !commit_of(target).empty())) return;
  const std::string branch =
      is_branch ? harness::quoted(fmt::format("+refs/heads/{}:refs/remotes/{}", target.substr(remote.size()), target))
                : "";
  git(fmt::format("fetch --quiet {} origin {} {}", is_shallow ? "--unshallow" : "", branch, commit_of("HEAD")), "");
}

// The checkout only has the submodules of the new version. In a work tree of the base, git finds the others itself. If
// that fails, the gate says which one is missing.
void fetch_submodules_of(const std::string& base) {
  const ShellResult changes = git("diff --raw --no-relative " + base + " HEAD", "", {}, 60, Command::Keep::whole);
  if (("\n" + changes.output).find("\n:160000") == std::string::npos) return;
  const fs::path tree =
      fs::absolute(git("rev-parse --git-common-dir", "").output) / ("swarmperf-" + base.substr(0, 10));
  if (!fs::exists(tree))
    git(fmt::format("worktree add --quiet --detach {} {}", harness::quoted(tree.string()), base), "");
  // GitHub's runners have no key for SSH.
  const std::string server = ci_variable("GITHUB_SERVER_URL");
  const std::string rewrite =
      server.empty() ? "" : "-c " + harness::quoted("url." + server + "/.insteadOf=git@github.com:") + " ";
  if (fs::exists(tree)) git(rewrite + "submodule update --init --recursive", tree);
}

std::string repository_address() {
  const std::string name = ci_variable("GITHUB_REPOSITORY");
  const std::string address =
      name.empty() ? ci_variable("CI_PROJECT_URL") : ci_variable("GITHUB_SERVER_URL") + "/" + name;
  return address.starts_with("https://") ? address : "";
}

}  // namespace

void choose_ci_files(const std::string& folder, PairedOptions& options) {
  std::error_code ignored;  // Writing the first file reports the problem.
  fs::create_directories(folder, ignored);
  fs::remove(folder + "/report.html", ignored);
  screens::ScreenFiles& files = options.files;
  const auto choose = [&](std::string& path, const char* name) { path = path.empty() ? folder + "/" + name : path; };
  choose(files.markdown, "comment.md");
  choose(files.annotations, "annotations.txt");
  choose(files.junit, "junit.xml");
  choose(files.sarif, "result.sarif");
  choose(files.json, "result.json");
  if (files.summary.empty()) files.summary = ci_variable("GITHUB_STEP_SUMMARY");
}

void choose_ci_versions(PairedOptions& options, bool needs_base) {
  if (options.base.kind != Source::Kind::ref || options.head.kind != Source::Kind::ref || !options.head.text.empty())
    throw Error(Exit::usage, "--ci judges the commit that's checked out, so only --base can name a version");
  trust_checkout();
  options.head.text = "HEAD";
  if (!needs_base) return;
  constexpr std::string_view prefix = "refs/remotes/";
  const std::vector<std::string> targets =
      options.base.text.empty() ? ci_target_refs() : std::vector{options.base.text};
  if (targets.empty())
    throw Error(Exit::usage, "this CI doesn't say which branch the change is for; name it: --base origin/main");
  const std::string target = targets[0].substr(targets[0].starts_with(prefix) ? prefix.size() : 0);
  fetch_history(target);
  std::string commit = commit_of(target);
  if (commit.empty() && !target.starts_with("origin/")) {  // A CI's checkout has no branches of its own.
    constexpr std::string_view local = "refs/heads/";
    const std::string remote = "origin/" + target.substr(target.starts_with(local) ? local.size() : 0);
    fetch_history(remote);
    commit = commit_of(remote);
  }
  if (commit.empty())
    throw Error(Exit::usage,
                fmt::format("'{}' isn't a commit here, and origin has no such branch; fetch it first", target));
  // The target's later commits aren't part of this change. A job that's repeated keeps its old merge commit.
  const ShellResult fork = git("merge-base " + commit + " HEAD", "");
  options.base.text = fork.exit == 0 ? fork.output : commit;
  fetch_submodules_of(options.base.text);
}

void print_ci_annotations(const PairedOptions& options) {
  if (ci_variable("GITHUB_STEP_SUMMARY").empty() || is_stream(options.files.annotations)) return;
  std::fputs(whole_file(options.files.annotations).value_or("").c_str(), stderr);
}

void write_ci_report(const std::string& folder, const Common& common) {
  try {
    page::force_utf8_locale();
    const auto store = open_sqlite(readable_file(fs::absolute(store_path(common)).string()), Access::read);
    const page::ReportOptions wanted{.repository = repository_address(), .project = find_project(".")};
    write_file(folder + "/report.html", page::as_html(page::facts(*store, wanted)));
  } catch (const Error& error) {
    fmt::print(stderr, "swarmperf: no report was written: {}\n", visible(error.what()));
  }
}

}  // namespace cli
