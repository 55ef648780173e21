#include "harness/git/benchmark_declaration.h"

#include <gtest/gtest.h>

#include "harness/git/testing.h"

namespace harness {
namespace {

TEST(Declaration, IsFoundForEachToolsNamingScheme) {
  const Project project;
  project.write("tree/bench/all.cpp",
                "static void BM_Parse(benchmark::State& state) {}\n"
                "BENCHMARK(BM_Parse)->Range(8, 1024);\n"
                "BENCHMARK_TEMPLATE(BM_Sort, int);\n"
                "BENCHMARK_F(Words, Split)(benchmark::State& state) {}\n"
                "TEST_CASE(\"x\") { BENCHMARK(\"split (all) words\") { return 1; }; }\n"
                "bench.run(\"hash 1 kB\", [] {});\n"
                "bench.run(\"a > b's\", [] {});\n");
  project.write("tree/parse_test.go", "package parse\nfunc BenchmarkParse(b *testing.B) {}\n");
  project.write("tree/test_parse.py", "def test_words(benchmark):\n    pass\n");
  project.write("tree/benches/b.rs",
                "fn x(c: &mut Criterion) {\n  c.bench_function(\"utf8 check\", |b| b.iter(f));\n}\n");
  project.write("tree/a.bench.ts", "\n\n\nbench('reads lines', () => {})\n");
  project.write("tree/twice.cpp", "BENCHMARK(BM_Twice);\nBENCHMARK(BM_Twice)->Arg(1);\n");
  project.git("add --all");
  project.git("-c user.name=t -c user.email=t@example.org commit --quiet -m second");
  const std::pair<const char*, const char*> cases[] = {
      {"BM_Parse/1024/real_time", "bench/all.cpp:2"},
      {"BM_Sort<int>/8", "bench/all.cpp:3"},
      {"Words/Split/iterations:3", "bench/all.cpp:4"},
      {"split (all) words", "bench/all.cpp:5"},
      {"hash 1 kB", "bench/all.cpp:6"},
      {"a > b's", "bench/all.cpp:7"},
      {"example.org/parse.BenchmarkParse/small-8", "parse_test.go:2"},
      {"BenchmarkParse-8", "parse_test.go:2"},
      {"test_parse.py::test_words[3]", "test_parse.py:1"},
      {"utf8 check", "benches/b.rs:2"},
      {"utf8 check/1024", "benches/b.rs:2"},
      {"a.bench.ts > files > reads lines", "a.bench.ts:4"},
      {"BM_Twice", ""},
      {"BM_Pars", ""},
      {"$(touch x)';|\"", ""},
  };
  for (const auto& [name, line] : cases) {
    EXPECT_EQ(declaration_of(name, project.root(), ""), line) << name;
    EXPECT_EQ(declaration_of(name, project.root() + "/bench", "HEAD"), line) << name;
  }
}

}  // namespace
}  // namespace harness
