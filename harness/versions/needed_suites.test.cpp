#include "harness/versions/needed_suites.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

#include "harness/store/store.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::ElementsAre;

constexpr const char* config_text = R"(schema = 1
[build]
commands = ["./configure"]
artefacts = ["data"]
[[suite]]
name = "native"
command = "bench"
build = ["make bench"]
artefacts = ["bench"]
[[suite]]
name = "web"
command = "node web.mjs"
build = ["make web"]
artefacts = ["web.mjs", "web.wasm"]
[[suite]]
name = "startup"
kind = "command"
command = "data/start"
[[suite]]
name = "browser"
command = "browse"
tags = ["targets"]
)";

// "sort" is only native, whereas "sum" exists on both platforms.
class ListingLauncher final : public Launcher {
 public:
  bool is_built = true;
  Listing list(const SuiteSpec& suite, const std::vector<std::string>&) override {
    if (!is_built) throw Error(Exit::benchmark, "not there");
    Listing listing;
    const bool is_native = suite.name == "native";
    listing.lane = is_native ? "native/avx2" : "node/simd";
    listing.lanes = {{listing.lane, {}}, {is_native ? "native/scalar" : "node/scalar", {"--scalar"}}};
    listing.benchmarks.emplace_back().name = "sum";
    if (is_native) listing.benchmarks.emplace_back().name = "sort";
    return listing;
  }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
};

class NeededSuites : public testing::Test {
 protected:
  std::vector<std::string> commands(const MeasurementOptions& measuring) {
    Tools tools{*store_, launcher_, listener_};
    const Config config = parse_config(config_text, "bench.toml", "");
    return without(config, needless_suites(config, measuring, tools)).build.commands;
  }
  const TemporaryFolder folder_;
  const std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/results.db", Access::write);
  ListingLauncher launcher_;
  Listener listener_;
};

TEST_F(NeededSuites, IncludeAllIfNoneIsFilteredOut) {
  EXPECT_THAT(commands({}), ElementsAre("./configure", "make bench", "make web"));
  EXPECT_THAT(commands({.filter = Filter({"sum"})}), ElementsAre("./configure", "make bench", "make web"));
}

TEST_F(NeededSuites, AreThoseThatHaveTheBenchmarkOnThePlatform) {
  EXPECT_THAT(commands({.filter = Filter({"sort"})}), ElementsAre("./configure", "make bench"));
  EXPECT_THAT(commands({.filter = Filter({"sum"}), .lanes = {"node/*"}}), ElementsAre("./configure", "make web"));
  EXPECT_THAT(commands({.lanes = {"native/scalar"}}), ElementsAre("./configure", "make bench"));
}

TEST_F(NeededSuites, StillBuildSuitesThatShareTheirCommands) {
  const Config config = without(parse_config(config_text, "bench.toml", ""), {"web", "startup", "browser"});
  ASSERT_EQ(config.suites.size(), 1U);
  ASSERT_EQ(config.only_built.size(), 1U);
  EXPECT_EQ(config.only_built[0].name, "startup");
}

TEST_F(NeededSuites, IncludeAllIfTheBenchmarkIsNewOrNothingIsBuilt) {
  EXPECT_THAT(commands({.filter = Filter({"new"})}), ElementsAre("./configure", "make bench", "make web"));
  launcher_.is_built = false;
  EXPECT_THAT(commands({.filter = Filter({"sort"})}), ElementsAre("./configure", "make bench", "make web"));
}

TEST(WithoutUnbuilt, RemovesASuiteWithItsOwnCommand) {
  const Config config = parse_config(config_text, "bench.toml", "");
  const std::optional<Config> remaining = without_unbuilt(config, {.command = "make web"});
  ASSERT_TRUE(remaining);
  EXPECT_THAT(remaining->build.commands, ElementsAre("./configure", "make bench"));
  EXPECT_THAT(remaining->build.artefacts, ElementsAre("data", "bench"));
  EXPECT_FALSE(without_unbuilt(config, {.command = "./configure"})) << "the others need it, too";
  EXPECT_FALSE(without_unbuilt(without(config, {"native", "startup", "browser"}), {.command = "make web"}))
      << "there's no other suite";
}

// This is what `init` writes for CMake: one command builds the programs of all suites.
class WithoutTargets : public testing::Test {
 protected:
  static Config config_for(const std::string& command) {
    Config config;
    config.build = {{"cmake -B build", command}, {"build/quick", "build/later", "words"}};
    for (const std::string name : {"quick", "later"}) {
      SuiteSpec& suite = config.suites.emplace_back();
      suite.name = name;
      suite.command = {"build/" + name};
    }
    return config;
  }
};

TEST_F(WithoutTargets, RemovesASuiteWithItsTarget) {
  for (const char* targets : {"quick later", "later quick"}) {
    const std::string command = std::string("cmake --build build --target ") + targets;
    const std::optional<Config> remaining =
        without_unbuilt(config_for(command), {.command = command, .target = "later"});
    ASSERT_TRUE(remaining);
    EXPECT_THAT(remaining->build.commands, ElementsAre("cmake -B build", "cmake --build build --target quick"));
    EXPECT_THAT(remaining->build.artefacts, ElementsAre("build/quick", "words"));
    ASSERT_EQ(remaining->suites.size(), 1U);
    EXPECT_EQ(remaining->suites[0].name, "quick");
  }
}

TEST_F(WithoutTargets, RemovesACommandWithItsOnlyTarget) {
  for (const char* options : {"--target later", "-t later", "--target later --parallel", "-t later -- -k 0"}) {
    const std::string command = std::string("cmake --build later ") + options;
    const std::optional<Config> remaining =
        without_unbuilt(config_for(command), {.command = command, .target = "later"});
    ASSERT_TRUE(remaining) << options;
    EXPECT_THAT(remaining->build.commands, ElementsAre("cmake -B build")) << options;
  }
}

TEST_F(WithoutTargets, RemovesASuiteWhoseProgramWasNotBuilt) {
  const Config config = config_for("cmake --build build");
  const std::optional<Config> remaining = without_unbuilt(config, {.artefact = "build/later"});
  ASSERT_TRUE(remaining);
  EXPECT_THAT(remaining->build.artefacts, ElementsAre("build/quick", "words"));
  EXPECT_EQ(remaining->suites.size(), 1U);
  EXPECT_FALSE(without_unbuilt(config, {.artefact = "words"})) << "any suite may read it";
  EXPECT_FALSE(without_unbuilt(*remaining, {.artefact = "build/quick"})) << "no suite would be left";
}

}  // namespace
}  // namespace harness
