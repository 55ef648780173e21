// Tests which edits of a benchmark's source count. One that is overlooked can hide a slowdown.
#include "harness/versions/source_edits.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

enum class EditKind { harmless, benchmark, maybe_code_under_test };

struct SourceExample {
  const char* path;
  std::string text;

  EditKind after_replacing(const std::string& old_part, const std::string& new_part) const {
    std::string edited = text;
    const std::size_t at = edited.find(old_part);
    EXPECT_NE(at, std::string::npos) << old_part;
    return kind_of_edit(text, edited.replace(at, old_part.size(), new_part));
  }
  EditKind after_appending(const std::string& more) const { return kind_of_edit(text, text + more); }
  EditKind after_removing(const std::string& more) const { return kind_of_edit(text + more, text); }

  EditKind kind_of_edit(const std::string& before, const std::string& after) const {
    const BenchmarkEdit edit = classify_source_edit(path, before, after);
    if (!edit.alters_benchmarks) return EditKind::harmless;
    return edit.may_alter_code_under_test ? EditKind::maybe_code_under_test : EditKind::benchmark;
  }
};

const SourceExample go_example = {"shop_test.go", R"(package shop

import "testing"

//go:embed testdata/large.json
var data []byte

// It parses.
func BenchmarkParse(b *testing.B) {
	for range b.N {
		Parse(data, 40)
	}
}
)"};
const SourceExample python_example = {"benchmarks/test_shop.py", R"(from inputs import LARGE as DATA
from shop import parse

SIZE = 1000
TEXT = load(
    "data/large.json"
)


def test_parse(benchmark):
    benchmark(parse, DATA, SIZE)
)"};
const SourceExample javascript_example = {"shop.bench.js", R"(import data from "./large.json";

bench("parse", () => {
  const seen = new Set();
  parse(data, seen);
});
)"};
const SourceExample cpp_example = {"bench/parse.cpp", R"(#include "large.inc"
#  define N 100000
const int size = base
    * 1000;
static void BM_Parse(benchmark::State& state) {
  warm_up();
  for (auto _ : state) parse(N);
}
BENCHMARK(BM_Parse);
)"};

TEST(SourceEdits, CountAReplacedImportOrDirective) {
  EXPECT_EQ(go_example.after_replacing("large", "small"), EditKind::benchmark);
  const std::tuple<const SourceExample&, const char*, const char*> edits[] = {
      {javascript_example, "large", "small"},
      {javascript_example, "./large", "./few/large"},
      {python_example, "LARGE", "SMALL"},
      {python_example, "import parse", "import quick as parse"},
      {python_example, "from shop import parse", "from quick import parse\nfrom shop import other"},
      {python_example, "data/large", "data/small"},
      {python_example, "from shop import parse\n", ""},
      {cpp_example, "large.inc", "small.inc"},
      {cpp_example, "N 100000", "N 50000"},
      {cpp_example, "* 1000", "* 500"}};
  for (const auto& [example, old_part, new_part] : edits)
    EXPECT_EQ(example.after_replacing(old_part, new_part), EditKind::maybe_code_under_test) << new_part;
}

TEST(SourceEdits, IgnoreCommentsAndAddedImports) {
  EXPECT_EQ(go_example.after_replacing("It parses.", "Parses."), EditKind::harmless);
  EXPECT_EQ(go_example.after_replacing("\"testing\"", "(\n\t\"fmt\"\n\t\"testing\"\n)"), EditKind::harmless);
  EXPECT_EQ(python_example.after_replacing("import parse", "import load, parse\n# A note."), EditKind::harmless);
  EXPECT_EQ(cpp_example.after_replacing("static", "#include <map>\n/* A\n * note.\n */\nstatic"), EditKind::harmless);
}

TEST(SourceEdits, CountCodeThatIsCommentedOut) {
  EXPECT_EQ(cpp_example.after_replacing("  warm_up();\n", "  /*\n  warm_up();\n  */\n"), EditKind::benchmark);
  EXPECT_EQ(cpp_example.after_replacing("  warm_up();\n", "  warm_up();\n  /* More. */ work();\n"),
            EditKind::benchmark);
}

TEST(SourceEdits, IgnoreAddedBenchmarksAndTests) {
  EXPECT_EQ(javascript_example.after_appending("bench(\"print\", () => {\n  print(data);\n});\n"), EditKind::harmless);
  EXPECT_EQ(go_example.after_appending("func helper() {}\n\nfunc TestIt(t *testing.T) {\n\thelper()\n}\n"),
            EditKind::harmless);
  EXPECT_EQ(go_example.after_replacing("\t}\n", "\t}\n\tb.Run(\"x\", func(b *testing.B) {})\n"), EditKind::harmless);
}

TEST(SourceEdits, CountAdditionsThatOnlyResembleNewBenchmarks) {
  for (const std::string line : {"  seen.add(\"b\");\n", "  seen.add(\"b\", 2);\n", "  test(\"b\");\n"})
    EXPECT_EQ(javascript_example.after_replacing("  parse(", line + "  parse("), EditKind::benchmark) << line;
  EXPECT_EQ(javascript_example.after_appending("data.add(\"b\");\n"), EditKind::maybe_code_under_test);
  EXPECT_EQ(python_example.after_appending("SIZE = 10\ndef test_new(benchmark):\n    pass\n"),
            EditKind::maybe_code_under_test);
  EXPECT_EQ(go_example.after_appending("func TestMain(m *testing.M) {\n\tm.Run()\n}\n"),
            EditKind::maybe_code_under_test);
}

TEST(SourceEdits, IgnoreARemovedUnitTestWithItsImportsAndHelpers) {
  const std::string test = "\nfunc check() {\n\tfmt.Println()\n}\n\nfunc TestOther(t *testing.T) {\n\tcheck()\n}\n";
  std::string with_test = go_example.text + test;
  with_test.insert(with_test.find("import"), "import \"fmt\"\n");
  EXPECT_EQ(go_example.kind_of_edit(with_test, go_example.text), EditKind::harmless);
  EXPECT_EQ(python_example.after_removing("@mark\ndef test_other():\n    assert parse\n"), EditKind::harmless);
  EXPECT_EQ(cpp_example.after_removing("TEST(Parse, Works) {\n  parse(1);\n}\n"), EditKind::harmless);
  EXPECT_NE(go_example.after_removing("func TestMain(m *testing.M) {\n\tm.Run()\n}\n"), EditKind::harmless);
}

TEST(SourceEdits, RecogniseAMereRemovalOfBenchmarks) {
  const std::pair<const SourceExample&, const char*> removals[] = {
      {go_example, "func BenchmarkPrint(b *testing.B) {\n\tPrint(1)\n}\n"},
      {python_example, "def test_print(benchmark):\n    benchmark(print)\n"},
      {javascript_example, "bench(\"print\", () => {\n  print(data);\n});\n"},
      {cpp_example, "static void BM_Print(benchmark::State& state) {\n  print();\n}\nBENCHMARK(BM_Print);\n"}};
  for (const auto& [example, removed] : removals) {
    const std::string before = example.text + removed;
    EXPECT_TRUE(classify_source_edit(example.path, before, example.text).only_removes_benchmarks) << example.path;
    std::string edited = example.text;
    edited.insert(edited.rfind("arse("), "x");
    EXPECT_FALSE(classify_source_edit(example.path, before, edited).only_removes_benchmarks) << example.path;
  }
}

TEST(SourceEdits, CountAnEditedTestOnlyIfItMayBeTimed) {
  const SourceExample go = {go_example.path, go_example.text + "func TestOther(t *testing.T) {\n\tOther(1)\n}\n"};
  EXPECT_EQ(go.after_replacing("Other(1)", "Other(2)"), EditKind::harmless);
  EXPECT_EQ(go.after_replacing("40", "20"), EditKind::benchmark);
  const SourceExample python = {python_example.path, python_example.text + "def test_other(timed):\n    timed(70)\n"};
  EXPECT_NE(python.after_replacing("70", "35"), EditKind::harmless);
}

TEST(SourceEdits, NameTheEditedBenchmark) {
  const std::string other = "func BenchmarkPrint(b *testing.B) {\n\tPrint(1)\n}\n";
  const BenchmarkEdit edit =
      classify_source_edit(go_example.path, go_example.text + other,
                           go_example.text + "func BenchmarkPrint(b *testing.B) {\n\tPrint(2)\n}\n");
  EXPECT_EQ(benchmarks_altered_by(edit, {"BenchmarkParse", "BenchmarkPrint"}),
            std::vector<std::string>{"BenchmarkPrint"});
  EXPECT_EQ(python_example.after_replacing("SIZE = 1000", "SIZE = 500"), EditKind::benchmark);
}

}  // namespace
}  // namespace harness
