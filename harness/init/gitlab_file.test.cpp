#include "harness/init/gitlab_file.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/support/temporary.h"

namespace setup {
namespace {

const std::string project_test_job = "tests:\n  script: make test\n";

TEST(GitlabFile, AJobGetsAStageThatTheProjectHas) {
  EXPECT_EQ(stage_for_new_job(project_test_job), "");
  EXPECT_EQ(stage_for_new_job("stages: [build, test, deploy]\n" + project_test_job), "");
  EXPECT_EQ(stage_for_new_job("stages: [build, 'check it']\n" + project_test_job), "check it");
  EXPECT_EQ(stage_for_new_job("stages:\n- build # first\n\n- \"check it\"\n- .post\nimage: debian\n"), "check it");
  EXPECT_EQ(stage_for_new_job("stages:\n  - build\n  - deploy\n"), "deploy");
}

TEST(GitlabFile, AMergeRequestJobSplitsThePipelineWithoutWorkflowRules) {
  EXPECT_TRUE(would_split_pipeline(project_test_job));
  EXPECT_FALSE(would_split_pipeline(project_test_job + single_pipeline_rules));
  EXPECT_FALSE(would_split_pipeline("stages: [test]\n.hidden:\n  script: x\nperformance:\n  script: y\n"))
      << "no other job";
}

TEST(GitlabFile, TheJobIsReplacedAndTheRestIsKept) {
  const std::string job = "performance:\n  script:\n    - |\n      a\n\n      b\n", comment = "# Ours.\n";
  const std::string build_job = "swarmperf:\n  # Once.\n  script: c\n";
  const std::string text = "image: x\n" + job + build_job + comment + project_test_job;
  EXPECT_EQ(performance_job_in(text), job);
  EXPECT_EQ(without_performance_job(text), "image: x\n" + comment + project_test_job);
  EXPECT_TRUE(has_other_content(text));
  EXPECT_FALSE(has_other_content(comment + job + build_job));
}

TEST(GitlabFile, IncludedFilesAreRead) {
  const harness::TemporaryFolder folder;
  std::filesystem::create_directory(folder.path + "/ci");
  std::ofstream(folder.path + "/ci/stages.yml") << "stages: [build]\n";
  std::ofstream(folder.path + "/ci/jobs.yaml") << "workflow:\n  rules: []\n";
  for (const char* list :
       {"include:\n  - local: /ci/stages.yml\n  - 'ci/jobs.yaml'\n", "include: [ci/stages.yml, ci/jobs.yaml]\n"}) {
    std::ofstream(folder.path + "/.gitlab-ci.yml") << list << project_test_job;
    const std::string all = gitlab_config_with_includes(folder.path);
    EXPECT_EQ(stage_for_new_job(all), "build") << list;
    EXPECT_FALSE(would_split_pipeline(all)) << list;
  }
}

}  // namespace
}  // namespace setup
