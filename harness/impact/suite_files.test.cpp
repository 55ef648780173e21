// Tests that a build's file only affects the suites that may read it.
#include "harness/impact/suite_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;

class Files : public testing::Test {
 protected:
  Files() {
    for (const char* name : {"bench", "other"}) write(name, machine_code(""));
    write("data.txt", "1");
    write("web/suite.mjs", "import './code.wasm'");
    write("web/code.wasm", "code");
  }

  static std::string machine_code(const std::string& texts) {
    std::string head(64, '\0');
    head.replace(0, 7,
                 "\x7f"
                 "ELF\x02\x01\x01");
    return head + texts;
  }
  void write(const std::string& name, const std::string& text) {
    fs::create_directories((folder_ / name).parent_path());
    std::ofstream(folder_ / name) << text;
  }
  Version version_with_commands(const std::vector<std::vector<std::string>>& commands) const {
    Version version;
    version.build.key = folder_.filename();
    for (const std::vector<std::string>& command : commands) {
      SuiteSpec suite;
      suite.command = command;
      suite.folder = folder_;
      version.suites.push_back(suite);
    }
    return version;
  }
  std::vector<std::string> read_by(const std::vector<std::string>& command) const {
    const Version version = version_with_commands({command, {"./bench"}, {"./other"}, {"node", "web/suite.mjs"}});
    return SuiteFiles(version).read_by(version.suites[0]);
  }
  const TemporaryFolder temporary_;
  const fs::path folder_ = temporary_.path;
};

TEST_F(Files, NativeProgramsDoNotReadScriptsOrModules) {
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt"));
  EXPECT_THAT(read_by({"node", "web/suite.mjs"}), ElementsAre("data.txt", "web/code.wasm", "web/suite.mjs"));
}

// `swarmperf init` writes such a command for the benchmarks of a Go package.
TEST_F(Files, FindTheProgramBehindEnv) {
  write("part/bench", machine_code(""));
  EXPECT_THAT(read_by({"env", "-C", "part", "SIZE=1", "./bench"}), ElementsAre("data.txt"));
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt", "part/bench")) << "which no suite starts";
}

TEST_F(Files, AreDependenciesIfASuiteMayReadThem) {
  EXPECT_THAT(read_by({"./bench", "web/code.wasm"}), ElementsAre("data.txt", "web/code.wasm"));
  EXPECT_THAT(read_by({"env", "CODE=web/code.wasm", "./bench"}), ElementsAre("data.txt", "web/code.wasm"));
  EXPECT_THAT(read_by({"./bench", "--data=web"}), ElementsAre("data.txt", "web/code.wasm", "web/suite.mjs"));
  write("bench", machine_code("wasm_runtime_load"));
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt", "web/code.wasm"));
  write("bench", machine_code("_ZNSt10filesystem28recursive_directory_iteratorppEv"));
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt", "web/code.wasm", "web/suite.mjs"));
  write("bench", machine_code(""));
  write("libown.so.1", machine_code("a.wasm"));
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt", "libown.so.1", "web/code.wasm"));
}

TEST_F(Files, ScriptsAreDataIfNoSuiteCouldRunThem) {
  const Version version = version_with_commands({{"./bench"}, {"./other"}});
  EXPECT_THAT(SuiteFiles(version).read_by(version.suites[0]),
              ElementsAre("data.txt", "web/code.wasm", "web/suite.mjs"));
}

TEST_F(Files, AreFoundInStringsWithoutATerminator) {
  write("bench", machine_code("pages/app.jsno such file"));
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt", "web/suite.mjs"));
  write("bench", machine_code("settings.json"));
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt"));
}

TEST_F(Files, AnotherSuitesProgramCountsIfItIsNamed) {
  write("web/suite.mjs", "spawn('./other'); // as the workbench does");
  EXPECT_THAT(read_by({"node", "web/suite.mjs"}), ElementsAre("data.txt", "other", "web/code.wasm", "web/suite.mjs"));
}

TEST_F(Files, MayBeReadThroughALinkToTheirFolder) {
  const fs::path link = folder_ / "data/newest";
  std::set<std::string> hashes;
  for (const char* folder : {"2024", "2025"}) {
    write(std::string("data/") + folder + "/words", folder);
    fs::remove(link);
    fs::create_directory_symlink(folder, link);
    hashes.insert(SuiteFiles(version_with_commands({{"./bench"}})).hash_of("data/newest"));
  }
  EXPECT_EQ(hashes.size(), 2u);
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt", "data/2024/words", "data/2025/words", "data/newest"));
}

TEST_F(Files, ExcludeGeneratedSidecars) {
  for (const char* name : {"bench.code", "bench.layout-03", "fibonacci.code", "keys.layout-de"}) write(name, "1");
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt", "fibonacci.code", "keys.layout-de"));
}

TEST_F(Files, ExcludeCachesOfPythonTools) {
  for (const char* name : {"src/__pycache__/parse.cpython-311.pyc", ".pytest_cache/v/cache/nodeids",
                           ".benchmarks/1.json", "lib/parse-1.0.dist-info/RECORD", "src/parse.py"})
    write(name, "1");
  EXPECT_THAT(read_by({"./bench"}), ElementsAre("data.txt", "src/parse.py"));
}

TEST_F(Files, AreReadAsTextByTheProjectsOwnScripts) {
  write("read.ts", "await fs.promises.readFile(name)");
  write("vite.mjs", "import text from './code.js?raw'");
  write("node_modules/vitest/index.js", "readFileSync(name)");
  write("notes.txt", "readFileSync(name)");
  SuiteFiles files(version_with_commands({{"node", "web/suite.mjs"}}));
  EXPECT_TRUE(files.reads_text("read.ts") && files.reads_text("vite.mjs"));
  for (const char* file : {"web/suite.mjs", "node_modules/vitest/index.js", "notes.txt"})
    EXPECT_FALSE(files.reads_text(file)) << file;
}

TEST_F(Files, PackageJsonCountsOnlyFieldsThatNodeReads) {
  const auto hash = [&](const std::string& package) {
    write("package.json", package);
    return SuiteFiles(version_with_commands({{"node", "web/suite.mjs"}})).hash_for_node("package.json");
  };
  const std::string before = hash(R"({"type": "module", "scripts": {"test": "rome ci"}, "version": "1.0.0"})");
  EXPECT_EQ(hash(R"({"type": "module", "scripts": {"test": "biome ci"}})"), before);
  EXPECT_NE(hash(R"({"type": "commonjs"})"), before);
  write("read.js", "const {version} = require('./package.json')");
  EXPECT_TRUE(SuiteFiles(version_with_commands({{"node", "read.js"}})).names_package("read.js"));
  const auto may_run_scripts = [](std::vector<std::string> command) {
    return SuiteFiles::may_run_package_scripts(SuiteSpec{.command = std::move(command)});
  };
  EXPECT_TRUE(may_run_scripts({"npm", "run", "bench"}) && may_run_scripts({"./bench.sh"}));
  EXPECT_FALSE(may_run_scripts({"env", "-C", "web", "node", "bench.js"}) || may_run_scripts({"./bench.mjs"}) ||
               may_run_scripts({"node_modules/.bin/vitest", "bench"}));
}

TEST_F(Files, AreNotKnownWithoutTheFolderOfTheBuild) {
  EXPECT_FALSE(SuiteFiles(Version()).are_known());
  Version gone;
  gone.suites = {SuiteSpec{.command = {"./bench"}, .folder = folder_ / "gone"}};
  EXPECT_FALSE(SuiteFiles(gone).are_known());
}

TEST_F(Files, CompiledSourcesCountForAScriptThatRunsInPlace) {
  write("fast.c", "");
  ASSERT_EQ(shell("git init --quiet && git add fast.c", folder_).exit, 0);
  const auto read_by = [&](const std::string& program) {
    Version version;
    version.suites = {SuiteSpec{.command = {program}, .folder = folder_}};
    SuiteFiles files(version, {folder_});
    return std::vector<std::string>(files.read_by(version.suites[0]));
  };
  EXPECT_THAT(read_by("python3"), ElementsAre("fast.c"));
  EXPECT_THAT(read_by("./bench"), ElementsAre());
}

}  // namespace
}  // namespace harness
