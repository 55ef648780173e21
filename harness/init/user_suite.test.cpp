// Tests suites that the user gives as a command. Their output determines their kind.
#include "harness/init/user_suite.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "harness/init/command_name.h"
#include "harness/languages/javascript/init/npm_scripts.h"
#include "harness/process/starting/shell.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace setup {
namespace {

namespace fs = std::filesystem;
using harness::SuiteKind;

class UserSuites : public testing::Test {
 protected:
  UserSuites() { fs::current_path(folder_.path); }
  ~UserSuites() override { fs::current_path(original_folder_); }

  static void write_script(const std::string& lines) {
    std::ofstream("tool") << "#!/bin/sh\n" << lines << "\n";
    fs::permissions("tool", fs::perms::owner_all);
  }
  // Returns the recipe, with the script `tool` installed in place of cargo or another program.
  static Recipe recipe_with_fake_tool(const std::string& command, const std::string& program = "cargo") {
    fs::copy("tool", program, fs::copy_options::overwrite_existing);
    const std::string path = std::getenv("PATH");
    setenv("PATH", (fs::current_path().string() + ":" + path).c_str(), 1);
    const Recipe recipe = recipe_for_command(command, {}, {});
    setenv("PATH", path.c_str(), 1);
    return recipe;
  }

 private:
  const fs::path original_folder_ = fs::current_path();
  const harness::TemporaryFolder folder_;
};

TEST_F(UserSuites, ToolsAreRecognisedByName) {
  const auto tool = [](const std::string& command) { return tool_in(harness::split_arguments(command)); };
  EXPECT_EQ(tool("python3 -m pytest benchmarks"), SuiteKind::pytest);
  EXPECT_EQ(tool("env A=1 cargo bench --bench speed"), SuiteKind::criterion);
  EXPECT_EQ(tool("go test ./parse"), SuiteKind::go);
  EXPECT_EQ(tool("node_modules/.bin/vitest bench"), SuiteKind::vitest);
  EXPECT_EQ(tool("java -cp 'target/*' org.openjdk.jmh.Main"), SuiteKind::jmh);
  EXPECT_EQ(tool("./tool pytester"), std::nullopt);
  std::ofstream("bench.mjs") << "import {Bench} from 'tinybench';\n";
  EXPECT_EQ(tool("node bench.mjs"), SuiteKind::tinybench);
}

TEST_F(UserSuites, AnNpmScriptIsStartedDirectly) {
  fs::create_directories("node_modules/.bin");
  std::ofstream("node_modules/.bin/vitest").flush();
  std::ofstream("package.json")
      << R"({"scripts": {"bench": "npm run build && A=1 vitest bench", "speed": "cat speed.txt",
      "parse": "cat words.txt", "preparse": "yarn build", "later": "not-yet-installed x.ts", "all": "node a.js; node b",
      "made": "node made.js", "premade": "node make.js", "shell": "sh speed.sh", "build": "tsc"}})";
  const auto command = [](const std::string& line) { return command_run_by(harness::split_arguments(line)); };
  EXPECT_EQ(command("npm run bench -- src"), "env A=1 node_modules/.bin/vitest bench src");
  EXPECT_EQ(command("yarn speed 3"), "cat speed.txt 3");
  EXPECT_EQ(command("npm run parse -- --fast"), "cat words.txt --fast");
  EXPECT_EQ(command("npm run later"), "node_modules/.bin/not-yet-installed x.ts");
  for (const char* other : {"npm run all", "npm run made", "npm run shell", "npm run speed --workspace=a",
                            "npm run absent 3", "npm", "npm run", "node speed.js"})
    EXPECT_EQ(command(other), "") << other;
  std::ofstream("speed.txt") << "METRIC words_per_second=9\n";
  const Recipe recipe = recipe_for_command("pnpm run speed", {"make"}, {});
  EXPECT_EQ(recipe.suites.at(0).command, "cat speed.txt");
}

TEST_F(UserSuites, OtherKindsAreDetectedFromTheOutput) {
  const auto kind = [](const std::string& lines) {
    write_script(lines);
    const Recipe recipe = recipe_for_command("./tool 3000", {}, {});
    return SuiteKind(recipe.suites.at(0).kind);
  };
  EXPECT_EQ(kind("echo $(($1 * 2))"), SuiteKind::command);
  EXPECT_EQ(kind("date +%N"), SuiteKind::command) << "it prints something else each time";
  EXPECT_EQ(kind("case \"$*\" in *filter*) ;; *list_tests*) echo BM_parse;; *) echo done;; esac"),
            SuiteKind::benchmark);
  EXPECT_EQ(kind("echo '| ns/op | op/s | err% | total | benchmark'; echo '|--:|--:|--:|--:|:--'\n"
                 "echo '| 12.50 | 80,000,000.00 | 0.1% | 0.01 | `parse`'"),
            SuiteKind::nanobench);
}

// A full run of a JMH jar takes many minutes, but listing its benchmarks is quick.
TEST_F(UserSuites, AJmhJarIsOnlyListed) {
  std::ofstream("speed.jar") << "META-INF/BenchmarkList";
  write_script(
      "while [ \"${1:--rff}\" != -rff ]; do shift; done\n"
      "echo '[{\"benchmark\": \"org.x.Parse\", \"mode\": \"avgt\", \"primaryMetric\": "
      "{\"score\": 5, \"scoreUnit\": \"ns/op\", \"rawData\": [[5]]}}]' > \"$2\"");
  const Recipe recipe = recipe_with_fake_tool("java -jar speed.jar", "java");
  EXPECT_EQ(SuiteKind(recipe.suites.at(0).kind), SuiteKind::jmh);
  EXPECT_EQ(recipe.remarks.at(0).find("nothing here says how speed.jar is built; "), 0U);
}

TEST_F(UserSuites, AreNamedAfterTheirScript) {
  const auto name = [](const std::string& command) { return recipe_for_command(command, {}, {}).suites.at(0).name; };
  std::ofstream("speed.sh") << "echo METRIC parse_ms=2\n";
  for (const char* command : {"sh speed.sh", "bash -e ./speed.sh 3", "env A=1 sh speed.sh"})
    EXPECT_EQ(name(command), "speed") << command;
  EXPECT_EQ(name("sort speed.sh"), "sort") << "the file is its data";
  write_script("echo $1");
  EXPECT_EQ(name("./tool speed.sh"), "tool");
}

TEST_F(UserSuites, AreNotNamedAfterWrappers) {
  const std::vector<std::pair<std::string, std::string>> names = {
      {"env A=1 /usr/bin/python3 speed.py", "speed"},
      {"env -u A -C bench python3.11 speed.py 3", "speed"},
      {"env -i --chdir=bench --unset A ./tool", "tool"},
      {"nice env -S 'A=1 ./tool 3'", "tool"},
      {"nice -n 5 ./tool", "tool"},
      {"nice sort speed.py", "sort"},
      {"taskset -c 0 node bench.mjs", "bench"},
      {"/usr/bin/timeout -k 5 60 nice ./tool-1.2 words.txt", "tool-1.2"},
      {"./time 3", "time"},
      {"sh -c './x 3'", "x"},
      {"bash -c 'set -euo pipefail; ./x'", "x"},
      {"bash -c 'set +e; ./x'", "x"},
      {"stdbuf -oL ./x", "x"},
      {"bash -ec 'export A=\"b c\"; cd bench && python3 speed.py | tail -n 1'", "speed"},
      {"sh -c 'for i in 1 2; do ./x; done'", "sh"},
      {"sh -c \"./x # it's fast\"", "sh"},
      {"uv run python -m pkg.bench", "pkg.bench"},
      {"uv run --with numpy speed.py", "speed"},
      {"npx vitest bench", "vitest"},
      {"python3 -c 'print(1)'", "python3"},
      {"java -cp build pkg.Speed", "java"},
  };
  for (const auto& [command, name] : names) EXPECT_EQ(suite_name_from_command(harness::split_arguments(command)), name);
}

TEST_F(UserSuites, FindTheBuiltProgramBehindWrappers) {
  const auto lacks_build_of = [](const std::string& command, const std::string& program) {
    return recipe_for_command(command, {}, {})
        .remarks.at(0)
        .starts_with("nothing here says how " + program + " is built");
  };
  fs::create_directory("part");
  for (const char* program : {"tool", "part/tool"}) fs::copy("/bin/true", program);
  for (const char* command : {"nice ./tool", "nice -n 5 ./tool 3", "env -i A=1 ./tool", "env -S 'A=1 ./tool 3'"})
    EXPECT_TRUE(lacks_build_of(command, "tool")) << command;
  EXPECT_TRUE(lacks_build_of("nice env -C part ./tool words.txt", "part/tool"));
  EXPECT_TRUE(lacks_build_of("nice ./unbuilt", "unbuilt"));
}

TEST(BetterByName, IsInferredOnlyFromUnambiguousNames) {
  for (const char* name : {"tables_per_second", "tokens/s", "bytes_per_ms"})
    EXPECT_EQ(better_by_name(name), harness::Better::more) << name;
  for (const char* name : {"parse_ms", "total_seconds", "peak_bytes"})
    EXPECT_EQ(better_by_name(name), harness::Better::less) << name;
  for (const char* name : {"loss", "errors_per_second", "cost_per_hour", "saved_bytes", "uptime_seconds", "mb_s", "ms"})
    EXPECT_EQ(better_by_name(name), std::nullopt) << name;
}

TEST_F(UserSuites, ReportTheDirectionsInferredFromMetricNames) {
  std::ofstream("both.sh") << "echo METRIC parse_ms=2; echo METRIC words_per_s=9\n";
  EXPECT_EQ(
      recipe_for_command("sh both.sh", {}, {}).remarks,
      std::vector<std::string>{"going by the names, less parse_ms and more words_per_s are better; if that's wrong, "
                               "change `better` in bench.toml"});
}

TEST_F(UserSuites, ACMakeProgramIsBuiltInItsExistingFolder) {
  fs::create_directories("build/bin");
  std::ofstream("CMakeLists.txt") << "project(tool)\n";
  std::ofstream("build/CMakeCache.txt").flush();
  fs::copy("/bin/true", "build/bin/tool");
  const std::vector<std::string> commands = recipe_for_command("build/bin/tool", {}, {}).commands;
  ASSERT_EQ(commands.size(), 2U);
  EXPECT_NE(commands[0].find(" -B build "), std::string::npos) << commands[0];
  EXPECT_EQ(commands[1], "cmake --build build --parallel --target tool");
  Search with_make;
  with_make.cmake_arguments = {"-GUnix Makefiles"};
  EXPECT_EQ(recipe_for_command("build/bin/tool", {}, with_make).commands.at(1),
            "cmake --build build --parallel \"$(nproc)\" --target tool")
      << "make would start all compilers at once";
  std::ofstream("CMakeLists.txt") << "target_link_libraries(speed benchmark::benchmark)\n";
  EXPECT_EQ(recipe_for_command("build/bin/tool", {}, {}).commands.at(1), "cmake --build build --parallel");
  EXPECT_EQ(recipe_for_command("build/speed", {}, {}).commands.at(1), "cmake --build build --parallel --target speed");
}

TEST_F(UserSuites, AGoOrRustProgramIsBuiltByItsTool) {
  using Commands = std::vector<std::string>;
  fs::create_directories("target/release/examples");
  for (const char* program : {"speed", "target/release/speed", "target/release/examples/speed"})
    fs::copy("/bin/true", program);
  std::ofstream("go.mod").flush();
  std::ofstream("Cargo.toml").flush();
  write_script("printf 'speed: go1.26\\n\\tpath\\texample.org/x/cmd/speed\\n\\tmod\\texample.org/x\\n'");
  EXPECT_EQ(recipe_with_fake_tool("./speed 3", "go").commands, Commands{"go build -o speed example.org/x/cmd/speed"});
  write_script("printf 'speed: go1.26\\n\\tpath\\texample.org/x/words.test\\n'");
  EXPECT_EQ(recipe_with_fake_tool("./speed 3", "go").commands, Commands{"go test -c -o speed example.org/x/words"});
  fs::remove("go.mod");
  EXPECT_EQ(recipe_for_command("target/release/speed", {}, {}).commands, Commands{"cargo build --release --bin speed"});
  EXPECT_EQ(recipe_for_command("target/release/examples/speed", {}, {}).commands,
            Commands{"cargo build --release --example speed"});
}

TEST_F(UserSuites, ConfigureIsSkippedUnlessACommittedMakefileNeedsIt) {
  write_script("echo done");
  fs::copy("tool", "configure");
  std::ofstream("tool.c").flush();
  std::ofstream("Makefile") << "tool: tool.c\n";
  const auto commands = [] { return recipe_for_command("./tool", {}, {}).commands; };
  EXPECT_EQ(commands(), (std::vector<std::string>{"./configure", "make"}));
  ASSERT_EQ(harness::shell("git init --quiet && git add Makefile").exit, 0);
  EXPECT_EQ(commands(), std::vector<std::string>{"make"});
  std::ofstream("Makefile") << "all: words\n\tcp words ../words\nwords: tool.c\n\tcc -o $@ $<\n";
  EXPECT_TRUE(commands().empty());
  fs::copy("/bin/true", "words");
  EXPECT_EQ(recipe_for_command("./words", {}, {}).commands, std::vector<std::string>{"make words"});
  std::ofstream("Makefile") << "all:\n\t@echo Please use ./configure first.\n";
  EXPECT_EQ(commands(), (std::vector<std::string>{"./configure", "make"}));
}

TEST_F(UserSuites, CargoRunsDivanBenches) {
  std::ofstream("Cargo.toml").flush();
  fs::create_directory("part");
  std::ofstream("part/speed.rs") << "fn main() { divan::main(); }\n";
  write_script(
      "case $1 in\n"
      "metadata) printf '{\"packages\": [{\"name\": \"a\", \"manifest_path\": \"%s/part/Cargo.toml\", \"targets\": [\n"
      "  {\"name\": \"speed\", \"kind\": [\"bench\"], \"required-features\": [\"measure\"],\n"
      "   \"src_path\": \"%s/part/speed.rs\"}]}]}' \"$PWD\" \"$PWD\";;\n"
      "bench) printf '{\"target\":{\"kind\":[\"%s\"]},\"executable\":\"%s\"}\\n' bench \"$PWD/../tool\" bin "
      "/bin/false;;\n"
      "*) echo 'speed      fastest  │ slowest  │ median  │ mean  │ samples │ iters'\n"
      "   echo '╰─ parse   1 ns     │ 2 ns     │ 1 ns    │ 1 ns  │ 1       │ 1';;\n"
      "esac");
  const Recipe recipe = recipe_with_fake_tool("cargo bench --features=fast --bench speed");
  ASSERT_EQ(recipe.suites.size(), 1U);
  EXPECT_EQ(recipe.suites[0].kind, SuiteKind::divan) << recipe.suites[0].problem;
  EXPECT_EQ(recipe.suites[0].command, "env -C part ../target/swarmperf/speed");
  ASSERT_EQ(recipe.commands.size(), 1U);
  EXPECT_EQ(recipe.suites[0].built_by, "cargo bench --bench speed --features measure");
  ASSERT_EQ(recipe.remarks.size(), 1U);
  EXPECT_EQ(recipe.remarks[0].find("the benchmarks are built without --features; "), 0U);
}

TEST_F(UserSuites, CratesOutsideOfTheWorkspaceAreBuiltToo) {
  for (const fs::path folder : {".", "bench"}) {
    fs::create_directories(folder / "benches");
    std::ofstream(folder / "Cargo.toml").flush();
    std::ofstream(folder / "benches/speed.rs") << "fn main() { divan::main(); }\n";
  }
  write_script(
      "here=$(pwd -P)\n"
      "case $1 in\n"
      "metadata) printf '{\"packages\": [{\"name\": \"%s\", \"manifest_path\": \"%s/Cargo.toml\", \"targets\": [\n"
      "  {\"name\": \"speed\", \"kind\": [\"bench\"], \"src_path\": \"%s/benches/speed.rs\"}]}]}' \\\n"
      "  \"${here##*/}\" \"$here\" \"$here\";;\n"
      "bench) printf '{\"target\":{\"kind\":[\"bench\"]},\"executable\":\"%s\"}\\n' '" +
      fs::current_path().string() +
      "/tool';;\n"
      "*) case $0 in */bench+speed) name=inner;; *) name=outer;; esac\n"
      "   echo 'speed      fastest  │ slowest  │ median  │ mean  │ samples │ iters'\n"
      "   echo \"╰─ $name   1 ns     │ 2 ns     │ 1 ns    │ 1 ns  │ 1       │ 1\";;\n"
      "esac");
  const Recipe recipe = recipe_with_fake_tool("cargo bench");
  ASSERT_EQ(recipe.suites.size(), 2U);
  EXPECT_EQ(recipe.suites[1].command, "env -C bench ../target/swarmperf/bench+speed") << recipe.suites[1].problem;
  ASSERT_EQ(recipe.commands.size(), 2U);
  EXPECT_NE(recipe.commands[1].find("cp \"$(cd bench && cargo bench --bench speed --no-run "), std::string::npos)
      << recipe.commands[1];
}

// When the script is called as cargo, it prints output that can't be parsed.
TEST_F(UserSuites, AreKeptIfAnotherToolOfTheProjectFails) {
  for (const char* file : {"go.mod", "Cargo.toml"}) std::ofstream(file).flush();
  std::ofstream("x_test.go") << "func BenchmarkSum(b *testing.B) {}\n";
  write_script(
      "case ${0##*/} in\n"
      "cargo) echo 'no JSON';;\n"
      "go) [ \"$1\" = test ] && cp \"$0\" \"$4\";;\n"
      "*) printf 'pkg: example.org/x\\nBenchmarkSum \\t1000\\t5 ns/op\\nPASS\\n';;\n"
      "esac");
  fs::copy("tool", "cargo");
  const Recipe recipe = recipe_with_fake_tool("go test", "go");
  ASSERT_EQ(recipe.suites.size(), 1U);
  EXPECT_EQ(recipe.suites[0].command, "./bench.test");
  ASSERT_EQ(recipe.left_out.size(), 1U);
  EXPECT_EQ(recipe.left_out[0].find("a part of the project: "), 0U) << recipe.left_out[0];
}

TEST_F(UserSuites, AFailingCommandIsRejected) {
  write_script("echo 'usage: tool COUNT' >&2; exit 2");
  const auto expect_refusal = [](const std::string& command, const std::string& text) {
    try {
      recipe_for_command(command, {}, {});
      ADD_FAILURE() << command << " was accepted";
    } catch (const harness::Error& error) {
      EXPECT_NE(std::string(error.what()).find(text), std::string::npos) << error.what();
    }
  };
  expect_refusal("./tool", "usage: tool COUNT; if it needs arguments, give them, too: --suite './tool 1000'");
  expect_refusal("sh ./tool", "--suite 'sh ./tool 1000'");
  expect_refusal("tool 1000", "there's no program called tool; install it, type ./tool if it's in this folder");
}

TEST_F(UserSuites, ExplainWhyTheirProgramIsMissing) {
  const auto remark = [](const std::vector<std::string>& build) {
    return recipe_for_command("./tool", build, {}).remarks.at(0);
  };
  EXPECT_EQ(remark({"echo 'tool.c:1:1: error: no'; false"}).find("tool doesn't build: tool.c:1:1: error: no; "), 0U);
  EXPECT_EQ(remark({"true"}).find("the build makes no tool; "), 0U);
}

}  // namespace
}  // namespace setup
