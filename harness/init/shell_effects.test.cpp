#include "harness/discovery/shell_effects.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/discovery/ecosystem.h"
#include "harness/init/project_tests.h"
#include "harness/languages/cpp/init/make_dry_run.h"
#include "harness/languages/cpp/init/make_targets.h"
#include "harness/support/temporary.h"

namespace setup {
namespace {

namespace fs = std::filesystem;

// The project is a subfolder of a temporary folder, so that ../changed is outside the project.
class ProjectChores : public testing::Test {
 protected:
  ProjectChores() {
    fs::create_directories(folder_.path + "/project/sub");
    fs::current_path(folder_.path + "/project");
    std::ofstream("words.c") << "int main() {}\n";
  }
  ~ProjectChores() override {
    EXPECT_FALSE(fs::exists("../changed"));
    fs::current_path(original_folder_);
  }

 private:
  const fs::path original_folder_ = fs::current_path();
  const harness::TemporaryFolder folder_;
};

TEST_F(ProjectChores, AreRecognisedByTheirCommands) {
  for (const char* line : {"pip install -r dev.txt", "cc a.c && CC=cc python3 -m pip install .", "sudo ldconfig",
                           "npm i -g tsx", "npx playwright install", "go install ./...", "cp words /usr/local/bin",
                           "touch ../x", "echo x >> ~/.bashrc", "cd .. && mkdir x", "cc -o ../x a.c", "make install",
                           "if true; then \\\n  install -m 755 words \"$HOME/bin\" 2>/dev/null; fi"})
    EXPECT_NE(effects_of(line).outside_change, "") << line;
  for (const char* line :
       {"echo 'now type: sudo make install; or not'", "cc -I../include -o a ../a.c 2>&1 >/dev/null",
        "cp /usr/share/dict/words .", "cd sub && cp x ..", "npm ci", ".venv/bin/pip install .",
        "# first; pip install x", "make[1]: Entering directory '/'\nmake[1]: Leaving directory '/'\nrm x"})
    EXPECT_EQ(effects_of(line).outside_change, "") << line;
  EXPECT_TRUE(effects_of("aarch64-linux-gnu-gcc-12 -c a.c").builds);
  EXPECT_FALSE(effects_of("clang-format -i a.c; pytest").builds);
}

TEST_F(ProjectChores, AreNotRunByADryRun) {
  std::ofstream("Makefile") << "all:\n\ttouch ../changed && $(MAKE) words\n-include tools.mk\n"
                               "tools.mk:\n\t@touch ../changed $@\n";
  EXPECT_TRUE(benchmark_targets(".").empty());
  EXPECT_FALSE(dry_run_make("").is_build());
}

TEST_F(ProjectChores, AreDetectedInNestedMakefiles) {
  std::ofstream("Makefile") << "all:\n\tfor d in sub; do $(MAKE) -C $$d; done\n";
  std::ofstream("sub/Makefile") << "all:\n\tcc -o ../words ../words.c\n";
  EXPECT_TRUE(dry_run_make("").is_build());
  std::ofstream("sub/Makefile", std::ios::app) << "\tcp ../words ../../changed\n";
  EXPECT_EQ(dry_run_make("").outside_change, "cp ../words ../../changed");
}

TEST_F(ProjectChores, AreNotRunAsTheDefaultTarget) {
  std::ofstream("Makefile") << "all:\n\tsh chores.sh\n";
  std::ofstream("chores.sh") << "touch ../changed\n";
  EXPECT_EQ(recipe_here({}).remarks, std::vector<std::string>{"init didn't run `make`, because it calls no compiler"});
  std::ofstream("Makefile") << "all: words\n\ttouch ../changed\n";
  EXPECT_NE(recipe_here({}).problem().find("because `touch ../changed` in it"), std::string::npos);
  std::ofstream("Makefile") << "all: words\n\tsh chores.sh\n";
  std::ofstream("setup.py").flush();
  EXPECT_TRUE(recipe_here({}).commands.empty()) << "in a Python project, not even if it compiles";
}

TEST_F(ProjectChores, AreNotRunAsPrerequisitesOfABenchmark) {
  std::ofstream("Makefile") << "all:\nbench_words: words.c tools\n\tcc -o $@ $<\ntools:\n\ttouch ../changed\n";
  EXPECT_NE(recipe_here({}).problem().find("init didn't run `make bench_words`"), std::string::npos);
}

TEST_F(ProjectChores, AreNotRunAsTests) {
  std::ofstream("Makefile") << "test:\n\ttouch ../changed\n\tpytest\n";
  EXPECT_FALSE(find_project_tests({}, [](const std::string&) {}).can_run());
}

}  // namespace
}  // namespace setup
