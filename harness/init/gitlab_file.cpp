#include "harness/init/gitlab_file.h"

#include <algorithm>
#include <array>
#include <regex>
#include <sstream>
#include <vector>

#include "harness/support/trimmed.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

constexpr const char* performance_job_key = "performance";
constexpr const char* swarmperf_build_job = "swarmperf";  // the job that builds swarmperf (ci/sources/gitlab.yml)
constexpr const char* gitlab_ci_file = ".gitlab-ci.yml";

struct YamlSection {
  std::string key, text;  // a comment has no key

  bool is_ours() const {
    return key == performance_job_key || key == swarmperf_build_job || key.contains("performance history");
  }
};

constexpr std::string_view yaml_padding = " \t\r\n\"'";

// Splits the text into sections, each from one top-level key to the next.
std::vector<YamlSection> yaml_sections(const std::string& text) {
  std::vector<YamlSection> sections;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const bool begins_section = !harness::trimmed(line, yaml_padding).empty() &&
                                std::string_view(" \t-").find(line[0]) == std::string_view::npos;
    if (begins_section || sections.empty())
      sections.push_back({line[0] == '#' ? "" : harness::trimmed(line.substr(0, line.find(':')), yaml_padding), ""});
    sections.back().text += line + "\n";
  }
  return sections;
}

std::string yaml_section(const std::string& text, const std::string& key) {
  for (const YamlSection& section : yaml_sections(text)) {
    if (section.key == key) return section.text;
  }
  return "";
}

// Returns whether the section is one of the project's own jobs. The jobs that init wrote already run on merge requests.
bool is_job(const YamlSection& section) {
  constexpr std::array<std::string_view, 12> global_keywords = {"",      "---",      "default",       "include",
                                                                "image", "services", "before_script", "after_script",
                                                                "cache", "stages",   "variables",     "workflow"};
  return !section.key.starts_with('.') && !section.key.starts_with(performance_job_key) && !section.is_ours() &&
         std::find(global_keywords.begin(), global_keywords.end(), section.key) == global_keywords.end();
}

// The list is either inline, as in [build, test], or has one stage per line.
std::vector<std::string> stages_in(const std::string& text) {
  std::string list = yaml_section(text, "stages");
  list.erase(0, std::min(list.find(':'), list.size() - 1) + 1);
  std::replace_if(
      list.begin(), list.end(), [](char c) { return c == ',' || c == '[' || c == ']'; }, '\n');
  std::vector<std::string> stages;
  std::istringstream lines(list);
  for (std::string line; std::getline(lines, line);) {
    line = harness::trimmed(line.substr(0, line.find('#')), yaml_padding);
    if (line.starts_with("- ")) line = harness::trimmed(line.substr(2), yaml_padding);
    if (!line.empty()) stages.push_back(line);
  }
  return stages;
}

}  // namespace

std::string performance_job_in(const std::string& text) { return yaml_section(text, performance_job_key); }

std::string without_performance_job(const std::string& text) {
  std::string rest;
  for (const YamlSection& section : yaml_sections(text)) rest += section.is_ours() ? "" : section.text;
  return rest;
}

bool has_other_content(const std::string& text) {
  const std::vector<YamlSection> sections = yaml_sections(text);
  return std::any_of(sections.begin(), sections.end(),
                     [](const YamlSection& section) { return !section.key.empty() && !section.is_ours(); });
}

std::string gitlab_config_with_includes(const std::string& root) {
  static const std::regex local_file_pattern(R"re((?:^|[\s"'\[,])/?([\w./-]+\.ya?ml)["']?\s*(?:$|[\n,\]}]))re");
  std::string text = harness::whole_file(root + "/" + gitlab_ci_file).value_or("");
  const std::string include = yaml_section(text, "include");
  for (std::sregex_iterator file(include.begin(), include.end(), local_file_pattern); file != std::sregex_iterator();
       ++file)
    text += "\n" + harness::whole_file(root + "/" + (*file)[1].str()).value_or("");
  return text;
}

std::string stage_for_new_job(const std::string& text) {
  std::vector<std::string> stages = stages_in(text);
  if (stages.empty() || std::count(stages.begin(), stages.end(), "test") > 0) return "";
  // Use the last stage, so that no other job waits for ours. Skip .pre and .post, because a pipeline doesn't start if
  // all its jobs are in those stages.
  std::erase_if(stages, [](const std::string& stage) { return stage == ".pre" || stage == ".post"; });
  return stages.empty() ? "" : stages.back();
}

bool would_split_pipeline(const std::string& text) {
  const std::vector<YamlSection> sections = yaml_sections(text);
  const bool has_jobs = std::any_of(sections.begin(), sections.end(), is_job);
  return has_jobs && yaml_section(text, "workflow").empty();
}

const char* const single_pipeline_rules =
    "workflow:\n"
    "  rules:\n"
    "    - if: $CI_PIPELINE_SOURCE == \"merge_request_event\"\n"
    "    - if: $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS\n"
    "      when: never\n"
    "    - if: $CI_COMMIT_BRANCH || $CI_COMMIT_TAG\n";

}  // namespace setup
