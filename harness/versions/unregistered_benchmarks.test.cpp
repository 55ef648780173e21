#include "harness/versions/unregistered_benchmarks.h"

#include <gmock/gmock.h>

namespace harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

std::string diff_adding_line(const std::string& file, const std::string& line) {
  return "diff --git a/" + file + " b/" + file + "\n--- /dev/null\n+++ b/" + file + "\n@@ -0,0 +1,3 @@\n+\n+" + line +
         "\n";
}

TEST(AddedBenchmarks, AreFoundInEachLanguage) {
  const struct {
    const char *file, *line, *name;
  } cases[] = {
      {"sub/a_test.go", "func BenchmarkSum(b *testing.B) {", "BenchmarkSum"},
      {"tests/test_a.py", "def test_sum(benchmark, size):", "test_sum"},
      {"benches/a.rs", "    c.bench_function(\"sum\", |b| b.iter(sum));", "sum"},
      {"tests/test_b.py", "def test_long(\n+    benchmark,\n+):", "test_long"},
      {"src/A.java", "  @Benchmark\n+  public int sum() {", "sum"},
      {"a.bench.ts", "  bench('sum', () => sum(list));", "sum"},
      {"bench/a.cpp", "BENCHMARK(BM_Sum)->Arg(8);", "BM_Sum"},
  };
  for (const auto& c : cases)
    EXPECT_THAT(added_benchmarks(diff_adding_line(c.file, c.line)), ElementsAre(Pair(c.file, ElementsAre(c.name))));
  EXPECT_THAT(added_benchmarks(diff_adding_line("a.py", "def test_a(" + std::string(1 << 20, 'x'))), IsEmpty());
  EXPECT_THAT(added_benchmarks(diff_adding_line("a_test.go", "func TestSum(t *testing.T) {")), IsEmpty());
  EXPECT_THAT(added_benchmarks(diff_adding_line("src/list.js", "list.add('sum');")), IsEmpty());
  EXPECT_THAT(added_benchmarks("--- a/a_test.go\n+++ b/a_test.go\n@@ -1 +0,0 @@\n-func BenchmarkSum(b *testing.B) {\n"),
              IsEmpty());
}

TEST(UnregisteredBenchmarks, AreReportedByFile) {
  std::vector<std::unique_ptr<Arm>> head;
  head.push_back(std::make_unique<Arm>());
  head[0]->suite.command = {"./bench.test"};
  head[0]->listing.benchmarks.resize(2);
  head[0]->listing.benchmarks[0].name = "BenchmarkSum";
  head[0]->listing.benchmarks[1].name = "test_sum[8]";
  EXPECT_THAT(find_unregistered_benchmarks(
                  {{"a_test.go", {"BenchmarkSum", "BenchmarkNew"}}, {"test_a.py", {"test_sum"}}}, head),
              IsEmpty());
  const auto found =
      find_unregistered_benchmarks({{"sub/a_test.go", {"BenchmarkSum"}}, {"test_a.py", {"test_su"}}}, head);
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].subject, "sub/a_test.go") << "another package has one of that name";
  EXPECT_THAT(found[0].text, HasSubstr("adds BenchmarkSum, but no suite of bench.toml runs the file"));
  head[0]->suite.command = {"env", "-C", "sub", "./bench.test"};
  EXPECT_THAT(find_unregistered_benchmarks({{"sub/a_test.go", {"BenchmarkSum"}}}, head), IsEmpty());
}

}  // namespace
}  // namespace harness
