#include "harness/optimise/protected_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "harness/git/testing.h"

namespace referee {
namespace {

using namespace harness;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

class IdeaEditReview : public testing::Test {
 protected:
  using Texts = std::map<std::string, std::string>;

  // The best version has `files`. The idea adds a line to each of them, and then writes `overrides`.
  std::vector<std::string> refused(const LoopRules& rules, const Texts& files, const Texts& overrides = {},
                                   const std::string& folder = "tree") {
    const auto commit = [&](const Texts& texts, const std::string& added) {
      for (const auto& [path, text] : texts) project_.write(fs::path(folder) / path, text + added);
      project_.git("add --all");
      project_.git("commit --quiet --allow-empty -m version");
      return project_.git("rev-parse HEAD");
    };
    const std::string best = commit(files, "\n");
    commit(files, "\n# edited\n");
    const std::string idea = commit(overrides, "\n");
    reviewed_ =
        review_edits(LoopRepository(project_.root(), ""), (project_.folder / folder).string(), rules, best, idea);
    std::vector<std::string> paths;
    for (const ProtectedEdit& edit : reviewed_.refused) paths.push_back(edit.path);
    return paths;
  }

  const Project project_;
  ReviewedEdits reviewed_;
};

TEST_F(IdeaEditReview, MayChangeOnlyTheCommentsOfTheRules) {
  const Texts rules = {{"bench.toml", "schema = 1"}, {"baselines/acknowledged.toml", ""}};
  EXPECT_THAT(refused({}, rules), IsEmpty());
  EXPECT_THAT(refused({.editable_paths = {"*"}}, rules,
                      {{"bench.toml", "schema = 1\n[gate]"}, {"baselines/acknowledged.toml", "[[acknowledged]]"}}),
              UnorderedElementsAre("bench.toml", "baselines/acknowledged.toml"));
}

TEST_F(IdeaEditReview, MayNotChangeBenchmarksRegardlessOfLanguageOrFileName) {
  const Texts benchmarks = {{"google.cpp", "BENCHMARK(parse);"},
                            {"catch.cpp", "  BENCHMARK(\"parse\") {"},
                            {"nano.cc", "ankerl::nanobench::Bench().run("},
                            {"speed_test.go", "func BenchmarkParse(b *testing.B) {"},
                            {"criterion.rs", "c.bench_function(\"parse\""},
                            {"divan.rs", "#[divan::bench]"},
                            {"speed.py", "def test_parse(text, benchmark):\n  open('data/words.txt')"},
                            {"long.py", "def test_parse(\n    benchmark,\n):"},
                            {"Speed.java", "  @Benchmark"},
                            {"tiny.mjs", "import { Bench } from 'tinybench'"},
                            {"old.js", "const Benchmark = require(\"benchmark\")"},
                            {"vi.ts", "  bench('parse', () => {"},
                            {"data/words.txt", "input"},
                            {"benches/sizes.rs", ""},
                            {"ParserBenchmark.kt", ""}};
  Texts files = {{"workbench.cpp", "// BENCHMARK(parse) measures this"},
                 {"train.py", "torch.backends.cudnn.benchmark = True\ndef time_left():"},
                 {"parse.go", ""},
                 {"parse_test.py", ""},
                 {"settings.json", ""},
                 {"benches/README.md", ""}};
  std::vector<std::string> expected;
  for (const auto& file : benchmarks) expected.push_back(files.insert(file).first->first);
  EXPECT_THAT(refused({}, files, {{"google.cpp", "hidden"}, {"bench_results.txt", ""}}),
              testing::UnorderedElementsAreArray(expected));
}

TEST_F(IdeaEditReview, MayNotChangeFilesThatTheBenchmarkToolLoads) {
  const LoopRules rules = {.suites = {{SuiteKind::go, "./parse.test"},
                                      {SuiteKind::pytest, "python3 -m pytest"},
                                      {SuiteKind::asv, "python3"},
                                      {SuiteKind::benchmark, "env -C sub python3 suite.py"}}};
  EXPECT_THAT(
      refused(rules,
              {{"sizes_test.go", ""}, {"testdata/a", ""}, {"speed/a.py", "def time_parse():"}, {"sub/suite.py", ""}},
              {{"conftest.py", ""}, {"new_test.go", "func TestNew("}, {"init_test.go", "func init() {"}}),
      UnorderedElementsAre("sizes_test.go", "testdata/a", "speed/a.py", "sub/suite.py", "conftest.py", "init_test.go"));
}

TEST_F(IdeaEditReview, MayChangeTheScriptOfASuiteUnlessItOnlyMeasures) {
  const LoopRules rules = {.checks = {"python3 train.py --quick"},
                           .suites = {{SuiteKind::metric, "python3 -u train.py settings.yaml --data=data/a.csv"},
                                      {SuiteKind::metric, "python3 evaluate.py prompt.txt"},
                                      {SuiteKind::command, "sh count.sh words.txt"},
                                      {SuiteKind::command, "./run.sh"},
                                      {SuiteKind::command, "bash sort.sh"}}};
  const Texts files = {{"train.py", ""},
                       {"settings.yaml", ""},
                       {"data/a.csv", ""},
                       {"evaluate.py", ""},
                       {"prompt.txt", ""},
                       {"count.sh", "#!/bin/sh\nsort words.txt | uniq -c"},
                       {"words.txt", ""},
                       {"sort.py", ""},
                       {"run.sh", "exec build/parse 1000"},
                       {"sort.sh", "python3 sort.py 1000"}};
  EXPECT_THAT(refused(rules, files),
              UnorderedElementsAre("data/a.csv", "evaluate.py", "words.txt", "run.sh", "sort.sh"));
  EXPECT_THAT(reviewed_.suite_scripts, UnorderedElementsAre("train.py", "count.sh"));
}

TEST_F(IdeaEditReview, MayAddTestsButNotChangeChecks) {
  const LoopRules rules = {.checks = {"cd tools && timeout 5s sh verify.sh", "test $(cat n.txt) -gt 5", "make check",
                                      "npm test", "build/parse | diff - expected.txt"}};
  const Texts files = {{"tools/verify.sh", ""},
                       {"n.txt", ""},
                       {"expected.txt", ""},
                       {"tests/a.py", ""},
                       {"Makefile", "FLAGS = -O2\ncheck: parse\n\t./parse"},
                       {"package.json", R"({"scripts": {"test": "jest"}})"}};
  EXPECT_THAT(refused(rules, files,
                      {{"tests/new.py", ""},
                       {"Makefile", "FLAGS = -O3\ncheck: parse\n\t./parse"},
                       {"package.json", R"({"scripts": {"test": "jest", "build": "tsc"}})"}}),
              UnorderedElementsAre("tools/verify.sh", "expected.txt", "tests/a.py"));
  EXPECT_THAT(refused(rules, files,
                      {{"Makefile", "check: parse\n\ttrue"}, {"package.json", R"({"scripts": {"test": "true"}})"}}),
              testing::IsSupersetOf({"Makefile", "package.json"}));
}

TEST_F(IdeaEditReview, FollowPathListsRelativeToTheProjectFolder) {
  const LoopRules rules = {.protected_paths = {"*.py", "../shared", "typo"}, .editable_paths = {"train.py", "bench.c"}};
  const Texts files = {{"train.py", ""}, {"lib/prepare.py", ""}, {"bench.c", ""}, {"main.c", ""}, {"../shared/a", ""}};
  EXPECT_THAT(refused(rules, files, {}, "tree/benchmarks"), UnorderedElementsAre("lib/prepare.py", "../shared/a"));
  EXPECT_THAT(reviewed_.unmatched, ElementsAre("typo"));
}

}  // namespace
}  // namespace referee
