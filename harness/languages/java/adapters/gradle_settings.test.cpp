#include "harness/languages/java/adapters/gradle_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"

namespace harness::jmh_suite {
namespace {

// Returns the command with the settings, in which JAVA stands for the link that the build makes.
std::string with_gradle_settings(const std::string& settings, const std::string& options) {
  const std::string java = "build/swarmperf/jmhJar/java";
  const TemporaryFolder folder;
  std::filesystem::create_directories(folder.path + "/build/swarmperf/jmhJar");
  std::ofstream(folder.path + "/build/swarmperf/jmhJar/settings.json") << settings;
  Command command;
  command.folder = folder.path;
  command.arguments = split_arguments(java + " org.openjdk.jmh.Main " + options);
  add_gradle_settings(command);
  std::string text = fmt::format("{}", fmt::join(command.arguments, "|"));
  return text.replace(text.find(java), java.size(), "JAVA");
}

TEST(GradleSettings, SayWhatIsMeasuredButNotForHowLong) {
  EXPECT_EQ(with_gradle_settings(R"({"jmh": ["-i", "9", "Parse", "-bm", "thrpt", "-f", "3", "-jvmArgs", "-Xint -Da=1",
                                             "-rff", "a.txt", "-t", "2", "-wi", "9"],
                                     "jvm": ["-ea"], "environment": ["MODE=a b"]})",
                                 ""),
            "env|MODE=a b|JAVA|-ea|org.openjdk.jmh.Main|Parse|-jvmArgs|-Xint -Da=1|-t|2");
  EXPECT_EQ(with_gradle_settings(R"({"jmh": ["-bm", "ss", "-bs", "5", "-wi", "0", "-i", "9"]})", ""),
            "JAVA|org.openjdk.jmh.Main|-bm|ss|-bs|5|-wi|0");
}

TEST(GradleSettings, YieldToTheCommandExceptForTheJvm) {
  EXPECT_EQ(with_gradle_settings(R"({"jmh": ["Parse", "-jvmArgs", "-Xint", "-p", "n=1", "-p", "n=2", "-p", "kind=a",
                                             "-t", "2", "-e", "Slow"]})",
                                 "-t4 -jvmArgs -Xmx2g -p n=3 -e Old Print"),
            "JAVA|org.openjdk.jmh.Main|Print|-p|kind=a|-e|Slow|-t|4|-jvmArgs|-Xint -Xmx2g|-p|n=3|-e|Old");
}

}  // namespace
}  // namespace harness::jmh_suite
