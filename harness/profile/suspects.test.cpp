#include "harness/profile/suspects.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <random>
#include <sstream>

#include "harness/git/git.h"
#include "harness/profile/cause_search.h"
#include "harness/profile/renames.h"
#include "harness/profile/wasm_sources.h"
#include "harness/source/functions.h"
#include "harness/source/words.h"

namespace harness {
namespace {

using testing::ElementsAre;

std::vector<std::string> split_into_lines(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream all(text);
  for (std::string line; std::getline(all, line);) lines.push_back(line);
  return lines;
}

// Has the old and the new version of a project, and git's diff of them.
class EditedProject {
 public:
  // In `text`, a line that begins with "-" is only in the old version, and one with "+" only in the new one.
  EditedProject(std::initializer_list<std::pair<std::string, std::string>> files) {
    for (const char* version : {"/a", "/b"}) std::filesystem::create_directory(folder_.path + version);
    for (const auto& [name, text] : files) {
      std::ofstream before(folder_.path + "/a/" + name), after(folder_.path + "/b/" + name);
      for (const std::string& line : split_into_lines(text)) {
        const std::string code = line.substr(line.starts_with('+') || line.starts_with('-') ? 1 : 0);
        if (!line.starts_with('+')) before << code << "\n";
        if (!line.starts_with('-')) after << code << "\n";
      }
      names.push_back(name);
    }
    sources = {ProjectSources(folder_.path + "/a", "", names), ProjectSources(folder_.path + "/b", "", names)};
    profiles.lines_of = [this](bool is_head, const std::string& file) -> const std::vector<std::string>& {
      return sources[is_head].lines_of(file);
    };
    changes = without_renames(ChangedLines(git("diff --no-index --no-prefix -U0 a b", folder_.path).output),
                              profiles.lines_of);
  }

  void sample_in_both(const SourceFrame& frame) { profiles.base.samples = profiles.head.samples = {{{frame}}}; }

  std::vector<std::string> suspects(SuspectClues clues = {}) const {
    clues.project_files = names;
    std::vector<std::string> places;
    for (const Suspect& suspect : find_suspects(changes, profiles, clues)) places.push_back(location_text(suspect));
    return places;
  }

  std::vector<std::string> names;
  std::array<ProjectSources, 2> sources;
  ChangedLines changes;
  ComparedProfiles profiles{.ratio = 2};

 private:
  const TemporaryFolder folder_;
};

TEST(Suspects, LeaveOutCommentsDocumentsAndFunctionsThatNeverRun) {
  EditedProject project(
      {{"a.js",
        "function make() {\n+  // Drop it.\n+  delete row.tmp;\n}\nconst unused = () => {\n+  for (;;) "
        "work();\n};\nexport function digest() {\n  return rows.length;\n}\n"},
       {"README.md", "+Faster now\n"}});
  project.sample_in_both({"digest", "a.js", 9});
  EXPECT_THAT(project.suspects({.functions = {{"a.js", "make"}, {"a.js", "digest"}}, .has_all_functions = true}),
              ElementsAre("a.js:3"));
}

TEST(Suspects, BeginWithAConstantThatTheSlowerFunctionUses) {
  EditedProject project(
      {{"a.py", "-NAME = 'a'\n+NAME = 'b'\n\n-ROUNDS = 1\n+ROUNDS = 9\n\ndef digest():\n    return spin(ROUNDS)\n"}});
  project.sample_in_both({"digest", "a.py", 6});
  EXPECT_THAT(project.suspects(), ElementsAre("a.py:3", "a.py:1"));
}

TEST(Suspects, AreAtMostThreeAndFollowAllocationsAndWaiting) {
  EditedProject project(
      {{"a.go",
        "func (s *Shop) Digest() {\n+\tn++\n\ta()\n+\tm++\n\tb()\n+\tk++\n\tc()\n+\tbuf := new([9]byte)\n"
        "\td()\n+\tmu.RLock()\n}\n"}});
  project.sample_in_both({"example.org/shop.(*Shop).Digest.func1", "a.go", 3});
  EXPECT_THAT(project.suspects({.allocates_more = true}), ElementsAre("a.go:8", "a.go:10", "a.go:2"));
  EXPECT_THAT(project.suspects({.waits_longer = true}), ElementsAre("a.go:10", "a.go:8", "a.go:2"));
}

TEST(Suspects, IncludeARemovedLineOnlyIfNothingReplacesIt) {
  const EditedProject project({{"a.py", "def f(x):\n-    if x in cache: return\n    y = 1\n-    g(1)\n+    g(2)\n"}});
  EXPECT_THAT(project.suspects(), ElementsAre("a.py:2 (removed)", "a.py:3"));
}

TEST(Suspects, AreOtherFilesFirstOnlyIfTheBenchmarkReadsThem) {
  const EditedProject both({{"sizes.json", "+[9000]\n"}, {"a.c", "void f() {\n+  g();\n}\n"}});
  EXPECT_THAT(both.suspects(), ElementsAre("a.c:2", "sizes.json:1"));
  EXPECT_THAT(both.suspects({.files = {"sizes.json"}}), ElementsAre("sizes.json:1", "a.c:2"));
  EXPECT_THAT(EditedProject({{"Makefile", "-FLAGS = -O2\n+FLAGS = -O0\n"}}).suspects(), ElementsAre("Makefile:1"));
}

TEST(Suspects, IncludeFlagsAndIndexesBesideEditedCode) {
  for (const auto& [file, text, place] :
       {std::tuple("Makefile", "-FLAGS = -O2\n+FLAGS = -O0\n", "Makefile:1"),
        std::tuple("Cargo.toml", "[profile.bench]\n-lto = true\ndebug = 1\n", "Cargo.toml:2 (removed)"),
        std::tuple("schema.sql", "-CREATE INDEX a ON t (a);\n+-- CREATE INDEX a ON t (a);\n",
                   "schema.sql:1 (removed)")}) {
    EditedProject project({{"a.c", "int f() {\n+  n++;\n  return g();\n}\n"}, {file, text}});
    project.sample_in_both({"f", "a.c", 3});
    EXPECT_THAT(project.suspects(), ElementsAre(place, "a.c:2"));
  }
}

TEST(Suspects, BeginWithTheLineThatLostAnyOption) {
  for (const char* option : {"-msimd128", "-ffast-math", "-DFAST_PATH=1", "-sINLINING_LIMIT=0"}) {
    const EditedProject project(
        {{"CMakeLists.txt", fmt::format("-project(a VERSION 1.4)\n+project(a VERSION 1.5)\n\n"
                                        "-add_compile_options(-Wall -O2)\n+add_compile_options(-Wextra -O2)\n\n"
                                        "+target_link_options(a PRIVATE -sMODULARIZE)\n\n"
                                        "-target_compile_options(a PRIVATE -Wall {})\n"
                                        "+target_compile_options(a PRIVATE -Wall)\n",
                                        option)}});
    EXPECT_THAT(project.suspects(), ElementsAre("CMakeLists.txt:7", "CMakeLists.txt:5", "CMakeLists.txt:1")) << option;
  }
}

TEST(Suspects, AreNotTheOptionsOfOtherPrograms) {
  EditedProject project({{"a.c", "int f() {\n+  n++;\n  return g();\n}\n"}, {"Makefile", "clean:\n+\trm -rf out\n"}});
  project.sample_in_both({"f", "a.c", 3});
  EXPECT_THAT(project.suspects(), ElementsAre("a.c:2", "Makefile:2"));
}

TEST(Suspects, IncludeTheLayoutOfATypeWhoseMembersAreHot) {
  for (const auto& [type, place] :
       {std::pair("-struct alignas(64) Stats {\n+struct Stats {\n  long tasks = 0;\n};\n", "a.h:1"),
        std::pair("class Stats {\n public:\n  long tasks;\n+  char name[200];\n};\n", "a.h:4")}) {
    EditedProject project({{"a.h", type + std::string("struct Cold {\n  int age;\n+  int size;\n};\n")},
                           {"a.cpp", "#include \"a.h\"\nvoid count() {\n  all[0].tasks++;\n}\n"}});
    project.sample_in_both({"count", "a.cpp", 3});
    EXPECT_THAT(project.suspects(), ElementsAre(place));
  }
}

TEST(Suspects, AreNeverAcceptedFiles) {
  const ChangedLines changes(
      "diff --git a/baselines/accepted/a.toml b/baselines/accepted/a.toml\n--- a/baselines/accepted/a.toml\n"
      "+++ b/baselines/accepted/a.toml\n@@ -0,0 +1 @@\n+limit = 1\n");
  ASSERT_EQ(changes.edits().size(), 1);
  const EditedProject project({{"a.c", ""}});
  EXPECT_THAT(find_suspects(changes, project.profiles, {}), testing::IsEmpty());
}

TEST(Suspects, AreNoImportsIfOtherCodeChanged) {
  const EditedProject project({{"a.py", "+import time\n\ndef search():\n+    time.sleep(1)\n    return 1\n"}});
  EXPECT_THAT(project.suspects({.files = {"a.py"}}), ElementsAre("a.py:4"));
}

TEST(Suspects, AreNotInFilesThatTheProgramLacks) {
  EditedProject project({{"shop.cpp", "#include \"sizes.h\"\nint digest() {\n  return check();\n}\n"},
                         {"sizes.h", "-constexpr int rows = 1;\n+constexpr int rows = 9;\n"},
                         {"tool.cpp", "int check() {\n+  for (;;) sort();\n}\n"}});
  project.sample_in_both({"digest", "shop.cpp", 3});
  EXPECT_THAT(project.suspects({.compiled_names = {"shop.cpp"}}), ElementsAre("sizes.h:1"));
}

// The module names no source files, and the harness's headers declare words that the kernel uses, too.
TEST(Suspects, OfWebAssemblyAreNotInHeadersThatItsKernelDoesNotInclude) {
  EditedProject project({{"tall_tile.h", "#include \"shape.h\"\nvoid tall_tile() {\n  size_t count = rows;\n}\n"},
                         {"shape.h", "-constexpr int rows = 4;\n+constexpr int rows = 6;\n"},
                         {"paired_state.h", "struct State {\n+  size_t count = 0;\n};\n"},
                         {"allocation_comparison.h", "+void compare(size_t rows, Copy copy);\n"}});
  project.sample_in_both({"kernels::tall_tile", "tall_tile.h", 0});
  EXPECT_THAT(project.suspects({.allocates_more = true}), ElementsAre("shape.h:1"));
}

TEST(Renames, AreNoEditsInAnyLanguage) {
  for (const auto& [file, text] : std::initializer_list<std::pair<const char*, const char*>>{
           {"a.go",
            "func f(w W) {\n-\tvar line []byte\n-\tk, _ := w.Write(line)\n+\tvar text []byte\n+\tn, _ := "
            "w.Write(text)\n+\tslow()\n}\n"},
           {"a.py",
            "-def f(rows):\n-    for i, row in enumerate(rows):\n-        g(i, row)\n+def f(items):\n+    for k, item "
            "in enumerate(items):\n+        g(k, item)\n+    slow()\n"},
           {"a.cpp",
            "-int f(const Rows& rows) {\n-  int sum = rows.size();\n-  g(sum);\n+int f(const Rows& all) {\n+  int size "
            "= all.size();\n+  g(size);\n+  slow();\n}\n"},
           {"a.rs",
            "fn f() {\n-    let mut sum = 0;\n-    v.map(|x| x + sum);\n+    let mut total = 0;\n+    v.map(|y| y + "
            "total);\n+    slow();\n}\n"},
           {"a.js",
            "function f() {\n-  const sum = 0;\n-  for (const row of v) g(row, sum);\n+  const total = 0;\n+  for "
            "(const item of v) g(item, total);\n+  slow();\n}\n"},
           {"A.java",
            "class A { int f() {\n-  List<String> rows = g();\n-  for (String row : rows) h(row);\n+  List<String> all "
            "= g();\n+  for (String one : all) h(one);\n+  slow();\n} }\n"}}) {
    const EditedProject project({{file, text}});
    const std::vector<ChangedLines::Edit> edits = project.changes.edits();
    ASSERT_EQ(edits.size(), 1) << file;
    EXPECT_EQ(edits[0].number, 4) << file;
    EXPECT_EQ(project.changes.new_number(file, 3), 3) << file;
  }
}

TEST(Renames, AreNotOtherFunctionsTypesOrArguments) {
  for (const auto& [file, text] : std::initializer_list<std::pair<const char*, const char*>>{
           {"a.py", "def f(x):\n-    y = set(x)\n+    y = list(x)\n"},
           {"a.py", "def f(x):\n-    g(x, lazy=True)\n+    g(x, deep=True)\n"},
           {"a.go", "func f(file W) {\n-\tbuffered := wrap(file)\n\tg()\n-\texport(buffered)\n+\texport(file)\n}\n"},
           {"a.rs", "fn f() {\n-    let x: HashSet = g();\n+    let x: Vec = g();\n}\n"},
           {"A.java", "class A { void f() {\n-  x = new HashSet();\n+  x = new ArrayList();\n} }\n"}}) {
    const EditedProject project({{file, text}});
    EXPECT_EQ(std::ranges::count(project.changes.edits(), false, &ChangedLines::Edit::is_removed), 1) << text;
  }
}

TEST(Suspects, AreSoughtEvenIfTimeRanOutBeforeAConfirmation) {
  Verdict far_slower;
  far_slower.series.kind = MetricKind::time;
  far_slower.series.primary = true;
  far_slower.series.impl = own_impl;
  far_slower.verdict = VerdictKind::slower;
  far_slower.change = 7.0;
  far_slower.confirmed = false;
  EXPECT_TRUE(needs_cause(far_slower));
  far_slower.verdict = VerdictKind::unsure;
  EXPECT_FALSE(needs_cause(far_slower));
}

TEST(WasmSources, PreferTheEditedDefinitionAndThenTheNamespace) {
  EditedProject project({{"dot.cpp", "float dot() {\n+  check();\n}\n"},
                         {"naive.cpp", "namespace naive {\nfloat dot() {}\nint sum() {}\nint twin() {}\n}\n"},
                         {"fast.cpp", "namespace fast {\nint sum() { return dot(); }\nint twin() {}\n}\n"}});
  const auto file_of = [&](const char* name) {
    return file_defining(name, project.names, project.sources[1], project.changes);
  };
  EXPECT_EQ(file_of("simd128::dot"), "dot.cpp");
  EXPECT_EQ(file_of("fast::sum"), "fast.cpp");
  EXPECT_EQ(file_of("twin"), "");
  EXPECT_EQ(file_of("memcpy"), "");
}

TEST(NamedFunctions, FindsTheInnermostFunction) {
  const auto name_at = [](const char* path, const std::string& text, int line) -> std::string {
    const NamedFunctions outline(path, split_into_lines(text));
    return outline.function_at(line) == nullptr ? "" : outline.function_at(line)->name;
  };
  EXPECT_EQ(name_at("a.py", "class A:\n  def f(\n    a,\n  ):\n    def g():\n      pass\n    g()\n", 7), "f");
  EXPECT_EQ(name_at("a.ts", "class A {\n  async #f(a: T): R {\n    if (a) {\n      b();\n", 4), "f");
  EXPECT_EQ(name_at("a.js", "const rows = make(9).map((x) => {\n  return x;\n});\n", 2), "");
  EXPECT_EQ(name_in_source("Parser.parse.<locals>.<genexpr>"), "parse");
  EXPECT_EQ(name_in_source("example.org/x.Map[...].func2.1"), "Map");
}

TEST(ChangedLines, KnowWhereEachKeptLineHasMoved) {
  std::mt19937 random(1);
  for (int round = 0; round < 10; ++round) {
    std::string text;
    for (int i = 0; i < 12; ++i) text += fmt::format("{}line {}\n", std::array{"", "", "+", "-"}[random() % 4], i);
    EditedProject project({{"a", text}});
    const std::vector<std::string>&before = project.sources[0].lines_of("a"), &after = project.sources[1].lines_of("a");
    for (std::size_t i = 0; i < before.size(); ++i) {
      const auto kept = std::ranges::find(after, before[i]);
      EXPECT_EQ(project.changes.new_number("a", int(i) + 1).value_or(0),
                kept == after.end() ? 0 : kept - after.begin() + 1)
          << text;
    }
  }
}

}  // namespace
}  // namespace harness
