#include "harness/setup/gitlab_file.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/suite/temporary.h"

namespace setup {
namespace {

const std::string tests = "tests:\n  script: make test\n";

TEST(GitlabFile, AJobGetsAStageThatTheProjectHas) {
  EXPECT_EQ(stage_of_one_more(tests), "");
  EXPECT_EQ(stage_of_one_more("stages: [build, test, deploy]\n" + tests), "");
  EXPECT_EQ(stage_of_one_more("stages: [build, 'check it']\n" + tests), "check it");
  EXPECT_EQ(stage_of_one_more("stages:\n- build # first\n\n- \"check it\"\n- .post\nimage: debian\n"), "check it");
  EXPECT_EQ(stage_of_one_more("stages:\n  - build\n  - deploy\n"), "deploy");
}

TEST(GitlabFile, AMergeRequestJobSplitsThePipelineWithoutWorkflowRules) {
  EXPECT_TRUE(parts_pipelines(tests));
  EXPECT_FALSE(parts_pipelines(tests + one_pipeline));
  EXPECT_FALSE(parts_pipelines("stages: [test]\n.hidden:\n  script: x\nperformance:\n  script: y\n")) << "no other job";
}

TEST(GitlabFile, TheJobIsReplacedAndAllElseStays) {
  const std::string job = "performance:\n  script:\n    - |\n      a\n\n      b\n", comment = "# Ours.\n";
  const std::string builds = "swarmperf:\n  # Once.\n  script: c\n";
  const std::string text = "image: x\n" + job + builds + comment + tests;
  EXPECT_EQ(performance_job_in(text), job);
  EXPECT_EQ(without_performance_job(text), "image: x\n" + comment + tests);
  EXPECT_TRUE(has_more(text));
  EXPECT_FALSE(has_more(comment + job + builds));
}

TEST(GitlabFile, IncludedFilesAreRead) {
  const harness::TemporaryFolder folder;
  std::filesystem::create_directory(folder.path + "/ci");
  std::ofstream(folder.path + "/ci/stages.yml") << "stages: [build]\n";
  std::ofstream(folder.path + "/ci/jobs.yaml") << "workflow:\n  rules: []\n";
  for (const char* list :
       {"include:\n  - local: /ci/stages.yml\n  - 'ci/jobs.yaml'\n", "include: [ci/stages.yml, ci/jobs.yaml]\n"}) {
    std::ofstream(folder.path + "/.gitlab-ci.yml") << list << tests;
    const std::string all = with_included(folder.path);
    EXPECT_EQ(stage_of_one_more(all), "build") << list;
    EXPECT_FALSE(parts_pipelines(all)) << list;
  }
}

}  // namespace
}  // namespace setup
