#include "harness/init/workflow.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/git/git.h"
#include "harness/init/gitlab_file.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

using namespace harness;

// Replaces the first occurrence of `what`. The template must contain `what`; if it doesn't, that's a bug.
void replace_in_template(std::string& text, const std::string& what, const std::string& replacement) {
  const std::size_t at = text.find(what);
  if (at == std::string::npos) throw Error(Exit::internal, "the workflow has no '" + what + "'");
  text.replace(at, what.size(), replacement);
}

// Replaces the lines from the one that begins with `first` up to the one that begins with `next`.
void replace_template_lines(std::string& text, const std::string& first, const std::string& next,
                            const std::string& replacement) {
  const std::size_t begin = text.find("\n" + first), end = text.find("\n" + next, begin + 1);
  if (begin == std::string::npos || end == std::string::npos)
    throw Error(Exit::internal, "the workflow has no lines from '" + first + "' to '" + next + "'");
  text.replace(begin + 1, end - begin, replacement);
}

std::string yaml_string(const std::string& text) { return nlohmann::json(text).dump(); }

std::string project_folder_line(Ci ci, const std::string& folder) {
  return (ci == Ci::github ? "working-directory: " : "PROJECT: ") + (folder.empty() ? "." : yaml_string(folder)) + "\n";
}

// The templates install the packages that a CMake project needs.
constexpr const char* cmake_packages = "g++ cmake ninja-build lld";

void insert_preparation(std::string& text, Ci ci, const Preparation& preparation) {
  const bool is_github = ci == Ci::github;
  std::string packages, lines;
  for (const std::string& package : preparation.packages) {
    if (text.find(" " + package + " ") == std::string::npos ||
        std::string(cmake_packages).find(package) != std::string::npos)
      packages += (packages.empty() ? "" : " ") + package;
  }
  for (const std::string& command : preparation.commands)
    lines += is_github ? "          " + command + "\n"
                       : "    - " + yaml_string("(cd \"$PROJECT\" && " + command + ")") + "\n";
  if (!preparation.programs.empty()) {
    lines += is_github ? "          echo " + preparation.programs + " >> \"$GITHUB_PATH\"\n"
                       : "    - export PATH=" + preparation.programs + ":$PATH\n";
  }
  if (!is_github) {
    replace_in_template(text, fmt::format(" {}\n", cmake_packages),
                        (packages.empty() ? "" : " ") + packages + "\n" + lines);
    if (!preparation.image.empty()) replace_in_template(text, "image: debian:12", "image: " + preparation.image);
    return;
  }
  const std::string install = "sudo apt-get update && sudo apt-get install --yes --no-install-recommends ";
  const std::string install_line = packages.empty() ? "" : install + packages + "\n";
  const std::string step_header = "      - name: install what the build needs\n", run_key = "        run: ";
  std::string actions, install_step;
  for (const SetupAction& action : preparation.actions)
    actions += "      - uses: " + action.uses + "\n        with: {" + action.inputs + "}\n";
  if (lines.empty() && !install_line.empty()) install_step = step_header + run_key + install_line;
  if (!lines.empty())
    install_step = step_header + run_key + "|\n" + (install_line.empty() ? "" : "          " + install_line) + lines;
  replace_in_template(text, step_header + run_key + install + cmake_packages + "\n", actions + install_step);
}

void insert_stage(std::string& text, const std::string& stage) {
  if (!stage.empty()) replace_in_template(text, "\n  image: ", "\n  stage: " + yaml_string(stage) + "\n  image: ");
}

// Changes the finished text of a job so that it builds swarmperf instead of downloading it.
void insert_source_build(std::string& text, Ci ci, const Job& job) {
  std::string build_job = ci == Ci::github ? pull_request_sources : gitlab_sources;
  replace_in_template(build_job, "SOURCES: \"\"", "SOURCES: " + yaml_string(job.sources.address));
  replace_in_template(build_job, "COMMIT: \"\"", "COMMIT: " + yaml_string(job.sources.commit));
  const std::string key = "key: swarmperf-" + job.sources.commit.substr(0, 12);
  replace_in_template(build_job, "key: swarmperf-COMMIT", key);
  if (ci == Ci::gitlab) {
    replace_template_lines(text, "    ARCHIVE:", "  before_script:", "");
    replace_template_lines(text, "      curl ", "      mkdir ", "      mv swarmperf.tar.xz /tmp\n");
    replace_in_template(text, "\n  image: ", "\n  needs: [swarmperf]\n  image: ");
    insert_stage(build_job, job.stage);
    text += "\n" + build_job;
    return;
  }
  replace_in_template(build_job, "key: swarmperf-COMMIT", key);  // it appears twice: to restore and to save
  replace_template_lines(text, "      - name: install swarmperf", "      - ", build_job);
}

void insert_origin(std::string& text, Ci ci, const Job& job) {
  if (job.release.archive.empty()) return insert_source_build(text, ci, job);
  replace_in_template(text, "ARCHIVE: \"\"", "ARCHIVE: " + yaml_string(job.release.archive));
  replace_in_template(text, "SHA256: \"\"", "SHA256: " + yaml_string(job.release.sha256));
  if (ci == Ci::github && job.release.archive.ends_with("-aarch64.tar.xz"))
    replace_in_template(text, "runs-on: ubuntu-latest", "runs-on: ubuntu-24.04-arm");
}

// Fills in what the gate's job and the history's have in common. Only equal tools let one use the other's builds.
std::string with_installation(std::string text, Ci ci, const Job& job) {
  Preparation preparation = job.preparation;
  // GitLab leaves the job's token in the clone, so Git LFS can fetch the files of each commit that's checked out.
  if (ci == Ci::gitlab && job.uses_lfs) preparation.packages.emplace_back("git-lfs");
  if (ci == Ci::github && !job.uses_lfs) replace_template_lines(text, "      - name: fetch the files", "      - ", "");
  const bool needs_ccache = keeps_history(job) && std::ranges::contains(preparation.packages, "g++");
  if (ci == Ci::github && !needs_ccache)
    replace_template_lines(text, "      - name: compile with ccache", "      - ", "");
  insert_preparation(text, ci, preparation);
  if (!job.folder.empty()) replace_in_template(text, project_folder_line(ci, ""), project_folder_line(ci, job.folder));
  return text;
}

}  // namespace

Ci ci_here() {
  const std::string root = git("rev-parse --show-toplevel", "").output;
  std::error_code ignored_error;
  if (std::filesystem::exists(std::filesystem::path(root) / ".gitlab-ci.yml", ignored_error)) return Ci::gitlab;
  return git("remote get-url origin", "").output.find("gitlab") != std::string::npos ? Ci::gitlab : Ci::github;
}

bool uses_lfs(const std::string& root) {
  return git("grep --quiet --untracked --fixed-strings filter=lfs -- '*.gitattributes'", root).exit == 0;
}

JobFile file_of_job(Ci ci, const std::string& root, const std::string& folder) {
  const std::string main_file = ".gitlab-ci.yml", github_folder = ".github/workflows/", gitlab_folder = ".gitlab/";
  const auto text_of = [&](const std::string& path) { return whole_file(root + "/" + path).value_or(""); };
  const auto may_overwrite = [&](const std::string& text) {
    return text.empty() || text.find(project_folder_line(ci, folder)) != std::string::npos;
  };
  // In GitLab, a job in the main file overrides a job of the same name in an included file.
  const std::string main_text = ci == Ci::gitlab ? text_of(main_file) : "", job = performance_job_in(main_text);
  if (ci == Ci::gitlab && (main_text.empty() || (!job.empty() && !has_other_content(main_text))) && may_overwrite(job))
    return {main_file, Job().name};
  const std::string default_path = (ci == Ci::github ? github_folder : gitlab_folder) + "performance.yml";
  if (may_overwrite(job) && may_overwrite(text_of(default_path))) return {default_path, Job().name};
  std::string slug = folder.empty() ? "root" : folder;
  std::replace_if(
      slug.begin(), slug.end(), [](unsigned char c) { return !std::isalnum(c) && c != '_'; }, '-');
  return {(ci == Ci::github ? github_folder : gitlab_folder) + "performance-" + slug + ".yml",
          "performance of " + (folder.empty() ? "the root" : folder)};
}

std::string comment_workflow_text(const std::string& earlier, const std::string& name, bool replaces) {
  constexpr std::string_view key = "workflows: [";
  const auto list_in = [&](const std::string& text) -> std::string {
    const std::size_t begin = text.find(key), end = text.rfind(']', text.find('\n', begin));
    return begin == std::string::npos || end == std::string::npos || end < begin ? "" : text.substr(begin, end - begin);
  };
  std::string text = earlier.empty() || replaces ? comment_workflow : earlier, list = list_in(earlier);
  if (list_in(text).empty()) return text;  // The user has written the list in another way.
  const std::string entry = name == Job().name ? name : yaml_string(name);
  if (list.empty()) list = key;
  const std::string entries = ", " + list.substr(key.size()) + ",";
  if (entries.find(" " + entry + ",") == std::string::npos) list += (list == key ? "" : ", ") + entry;
  replace_in_template(text, list_in(text) + "]", list + "]");
  return text;
}

std::string with_include(std::string text, const std::string& path) {
  if (text.find(path) != std::string::npos || text.starts_with("include:") ||
      text.find("\ninclude:") != std::string::npos) {
    return text;
  }
  if (!text.empty() && !text.ends_with('\n')) text += "\n";
  return text + "\ninclude:\n  - local: " + path + "\n";
}

std::string job_text(Ci ci, const Job& job) {
  std::string text = with_installation(ci == Ci::github ? pull_request_workflow : gitlab_job, ci, job);
  if (job.name != Job().name) {
    if (ci == Ci::github) replace_in_template(text, "\nname: performance\n", "\nname: " + yaml_string(job.name) + "\n");
    if (ci == Ci::gitlab) replace_in_template(text, "\nperformance:\n", "\n" + yaml_string(job.name) + ":\n");
  }
  if (ci == Ci::gitlab) insert_stage(text, job.stage);
  if (!job.folder.empty()) {
    if (ci == Ci::github) {
      replace_in_template(text, "path: performance/", "path: " + yaml_string(job.folder + "/performance/"));
    } else {
      replace_in_template(text, "paths: [performance/]", "paths: [" + yaml_string(job.folder + "/performance/") + "]");
      replace_in_template(text, "junit: performance/junit.xml",
                          "junit: " + yaml_string(job.folder + "/performance/junit.xml"));
    }
  }
  if (ci == Ci::github && !keeps_history(job))
    replace_template_lines(text, "      - name: restore the builds", "      - ", "");
  insert_origin(text, ci, job);
  return ci == Ci::gitlab && keeps_history(job) ? text + "\n" + gitlab_history_jobs : text;
}

std::string history_workflow_text(const Job& job) {
  std::string text = with_installation(history_workflow, Ci::github, job);
  insert_origin(text, Ci::github, job);
  return text;
}

}  // namespace setup
