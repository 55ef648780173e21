// Generates the CI jobs that init writes, from the templates in ci/, which the build embeds. pull_request.yml and
// gitlab.yml install a release. The files of the same names in ci/sources replace the installation with a build from
// source.
#pragma once

#include <string>

#include "harness/discovery/recipe.h"
#include "harness/init/releases.h"

namespace setup {

extern const char* const pull_request_workflow;
extern const char* const comment_workflow;
extern const char* const gitlab_job;
extern const char* const history_workflow;
extern const char* const gitlab_history_jobs;
extern const char* const pull_request_sources;
extern const char* const gitlab_sources;

enum class Ci { github, gitlab };

// The settings of a job that differ between projects.
struct Job {
  std::string name = "performance";
  std::string folder = {};  // the project's folder, relative to the repository's root; "" is the root
  Release release = {};     // if it has no archive, `sources` is used
  Preparation preparation = {};
  std::string stage = {};  // the GitLab stage; "" is the default
  Sources sources = {};
  bool uses_lfs = false;
};

// Detects the CI service of the current repository from its files and its origin's URL. The default is GitHub.
Ci ci_here();

// Returns whether the repository keeps any files in Git LFS.
bool uses_lfs(const std::string& root);

// file_of_job() returns the file, relative to the repository's `root`, and the name for the job of `folder`. If a job
// already exists for another folder, it keeps its file, and the new job gets a different name.
struct JobFile {
  std::string path, name;
};
JobFile file_of_job(Ci ci, const std::string& root, const std::string& folder);

// On GitLab, the text includes the jobs that keep the history.
std::string job_text(Ci ci, const Job& job);

// A repository has one branch for results, so only its first project gets a history.
inline bool keeps_history(const Job& job) { return job.name == Job().name; }
inline constexpr const char* history_workflow_path = ".github/workflows/performance_history.yml";
std::string history_workflow_text(const Job& job);

inline constexpr const char* comment_workflow_path = ".github/workflows/performance_comment.yml";

// Returns the workflow that comments on GitHub's pull requests after the gate's workflow `name`. `earlier` is the
// file's present text, or "". All gates that it follows stay, and so do the user's edits unless it `replaces` them.
std::string comment_workflow_text(const std::string& earlier, const std::string& name, bool replaces);

// Returns the text of .gitlab-ci.yml with an include for the job's file. The text is unchanged if it already names that
// file, or if it has its own include list, which the user has to extend.
std::string with_include(std::string text, const std::string& path);

}  // namespace setup
