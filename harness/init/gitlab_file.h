// Reads as much of a project's .gitlab-ci.yml as is needed to add a job. No full YAML parser is needed, because
// top-level keys start in the first column.
#pragma once

#include <string>

namespace setup {

// Returns the text of the job `performance`, or "" if there is none.
std::string performance_job_in(const std::string& text);
// Returns the text without the job `performance` and the other jobs that init writes.
std::string without_performance_job(const std::string& text);

// Returns whether the text has anything other than comments and the jobs that init writes.
bool has_other_content(const std::string& text);

// Returns the text of the repository's .gitlab-ci.yml, followed by the text of the local files that it includes.
std::string gitlab_config_with_includes(const std::string& root);

// Returns the stage for a new job, or "" if the default stage `test` will do. A job in an unlisted stage makes the
// whole file invalid, and then nothing runs.
std::string stage_for_new_job(const std::string& text);

// Returns whether a merge request job would get a separate pipeline. GitLab then checks only that pipeline before it
// merges, so the project's tests could fail unnoticed.
bool would_split_pipeline(const std::string& text);

// The workflow rules that put all jobs into one pipeline, from GitLab's manual.
extern const char* const single_pipeline_rules;

}  // namespace setup
