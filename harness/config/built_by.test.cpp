// Tests a suite's `built_by` and `folder` keys.
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "harness/config/config.h"
#include "harness/support/error.h"

namespace harness {
namespace {

Config config_with_suite(const std::string& keys) {
  return parse_config("schema = 1\n[[suite]]\nname = 'a/b'\n" + keys, "bench.toml", ".");
}

TEST(BuiltBy, ExpandsToABuildAndACommand) {
  const Config config = config_with_suite(
      "kind = 'criterion'\nfolder = './my crate/'\nbuilt_by = \"cargo bench --bench b -F 'x y' -- --quick\"");
  EXPECT_EQ(config.suites.at(0).command, split_arguments("env -C 'my crate' ../target/swarmperf/a+b --quick"));
  ASSERT_EQ(config.build.commands.size(), 1U);
  EXPECT_NE(config.build.commands[0].find("cd 'my crate' && cargo bench --bench b -F 'x y' --no-run "),
            std::string::npos);
  EXPECT_EQ(config.of_suite.at("a/b").commands, config.build.commands) << "An older commit may lack this bench.";
}

TEST(BuiltBy, RefusesWhatItCannotBuild) {
  const std::pair<const char*, const char*> cases[] = {
      {"kind = 'divan'\nbuilt_by = 'cargo bench'", "select one bench"},
      {"kind = 'divan'\nbuilt_by = 'cargo bench --bench a --bench=b'", "select one bench"},
      {"kind = 'divan'\nbuilt_by = 'cargo bench --bench a'\ncommand = './a'", "remove one of them"},
      {"kind = 'divan'\nbuilt_by = 'cargo bench --bench a'\nfolder = 'a/../..'", "one below it"},
      {"kind = 'jmh'\nbuilt_by = './gradlew :speed:jmhJar'", "set folder"},
      {"kind = 'jmh'\nbuilt_by = 'gradle'", "end with one task"},
      {"kind = 'jmh'\nbuilt_by = ' '", "end with one task"},
      {"built_by = 'make'", "only with the kinds"},
      {"command = './a'\nfolder = 'a'", "only with built_by"}};
  for (const auto& [keys, advice] : cases) {
    try {
      config_with_suite(keys);
      ADD_FAILURE() << keys << " was accepted";
    } catch (const Error& error) {
      EXPECT_NE(std::string(error.what()).find(advice), std::string::npos) << error.what();
    }
  }
}

}  // namespace
}  // namespace harness
