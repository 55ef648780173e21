// Tests the detection of Maven projects, with shell scripts in place of Maven and Java.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "harness/discovery/ecosystem.h"
#include "harness/support/temporary.h"

namespace setup {
namespace {

namespace fs = std::filesystem;

void write_program(const std::string& name, const std::string& lines) {
  std::ofstream(name) << "#!/bin/sh\n" << lines << "\n";
  fs::permissions(name, fs::perms::owner_all);
}

// Returns what init finds in a library with this pom.xml, whose benchmarks are in the folder "speed".
Recipe recipe_for(const std::string& pom, const std::string& annotation = "@Benchmark") {
  const harness::TemporaryFolder folder;
  const fs::path before = fs::current_path();
  fs::current_path(folder.path);
  fs::create_directories("speed/src");
  fs::create_directories("src/main");
  std::ofstream("pom.xml") << pom;
  std::ofstream("speed/pom.xml")
      << "<project><artifactId>jmh-core</artifactId><artifactId>parser</artifactId></project>";
  std::ofstream("speed/src/Parse.java") << annotation;
  write_program("mvn", "mkdir -p speed/target/classes");
  write_program("jar", "");
  write_program("java",
                "for file; do :; done\n"  // the last argument
                "echo '[{\"benchmark\": \"x.Parse.all\", \"mode\": \"avgt\",\n"
                "  \"primaryMetric\": {\"score\": 5, \"scoreUnit\": \"ns/op\", \"rawData\": [[5]]}}]' > \"$file\"");
  const std::string path = std::getenv("PATH");
  setenv("PATH", (folder.path + ":" + path).c_str(), 1);
  Recipe recipe = recipe_here({});
  setenv("PATH", path.c_str(), 1);
  fs::current_path(before);
  return recipe;
}

// A module that's built alone uses installed copies of its siblings, so every version would measure the same old code.
TEST(MavenProjects, AModuleGetsItsSiblingsFromTheSameBuild) {
  const Recipe recipe = recipe_for("<project><modules><module>core</module><module>speed</module></modules></project>");
  ASSERT_EQ(recipe.suites.size(), 1U);
  EXPECT_EQ(recipe.suites[0].problem, "");
  ASSERT_EQ(recipe.commands.size(), 2U);
  EXPECT_EQ(recipe.commands[0], "rm -f speed/target/*.jar speed/target/libraries/*.jar");
  EXPECT_EQ(recipe.commands[1],
            "mvn --batch-mode --quiet --also-make --projects speed -Dmaven.javadoc.skip -DskipTests package "
            "dependency:copy-dependencies -DoutputDirectory=target/libraries");
}

TEST(MavenProjects, TestsAreSkippedEvenIfThePomEnablesThem) {
  const Recipe recipe = recipe_for("<project><module>speed</module><skipTests>false</skipTests></project>");
  ASSERT_EQ(recipe.commands.size(), 2U);
  EXPECT_NE(recipe.commands[1].find(" -Dmaven.test.skip.exec -Dmaven.javadoc.skip -DskipTests "), std::string::npos);
}

TEST(MavenProjects, TheAnnotationMayHaveItsFullName) {
  const Recipe recipe =
      recipe_for("<project><module>speed</module></project>", "@org.openjdk.jmh.annotations.Benchmark");
  ASSERT_EQ(recipe.suites.size(), 1U);
  EXPECT_EQ(recipe.suites[0].problem, "");
}

TEST(MavenProjects, ASeparateProjectMeasuresTheLibraryOfItsCommit) {
  const Recipe recipe =
      recipe_for("<project><parent><artifactId>all</artifactId></parent><artifactId>parser</artifactId></project>");
  ASSERT_EQ(recipe.suites.size(), 1U);
  EXPECT_EQ(recipe.commands.at(1), "mvn --batch-mode --quiet --file . compile");
  EXPECT_EQ(recipe.suites[0].command,
            "java -cp 'target/classes:speed/target/classes:speed/target/libraries/*' org.openjdk.jmh.Main");
}

TEST(MavenProjects, AnUnreferencedLibraryIsNotBuilt) {
  EXPECT_EQ(recipe_for("<project><artifactId>pars</artifactId></project>").commands.size(), 2U);
}

}  // namespace
}  // namespace setup
