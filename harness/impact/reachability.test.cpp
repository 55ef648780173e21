// Tests that an edit affects exactly the benchmarks that can run the changed code.
#include "harness/impact/reachability.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <set>
#include <utility>

#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

#if defined(__x86_64__) || defined(__aarch64__)  // Code for other processors isn't analysed.

Reachability edited(int edit, const std::string& source = "edited") {
  const std::string file = std::string(SWARMPERF_BINARIES) + "/harness/" + source + "-" + std::to_string(edit) + ".o";
  CodeGraph graph;
  EXPECT_EQ(graph.add(file, whole_file(file).value_or("")), "") << file;
  graph.join();
  return Reachability(CodeGraph::read(graph.text()));
}

const char* const benchmarks[] = {"BM_called/8",   "BM_table",  "BM_made",    "BM_virtual/1/threads:1",
                                  "BM_twice<int>", "BM_caught", "BM_inlined", "BM_text"};

std::set<std::string> reached_by(const Reachability& before, const Reachability& after) {
  std::set<std::string> found;
  for (const std::string name : benchmarks) {
    const auto old = before.beginnings_of(name), now = after.beginnings_of(name);
    EXPECT_FALSE(now.empty()) << name;
    if (before.identity(old) != after.identity(now)) found.insert(name.substr(0, name.find_first_of("/<")));
  }
  return found;
}

TEST(Reachability, AnEditAffectsTheBenchmarksThatCanRunIt) {
  const Reachability before = edited(0);
  EXPECT_THAT(reached_by(before, edited(0)), IsEmpty());
  const std::set<std::string> expected[] = {{},           {"BM_called"}, {"BM_table"},   {"BM_made"}, {"BM_virtual"},
                                            {"BM_twice"}, {"BM_caught"}, {"BM_inlined"}, {"BM_text"}, {}};
  for (int edit = 1; edit < int(std::size(expected)); ++edit) {
    const std::set<std::string> found = reached_by(before, edited(edit));
    for (const std::string& name : expected[edit]) EXPECT_TRUE(found.contains(name)) << "missed by edit " << edit;
    // All data that one constructor writes is treated as a unit, so more benchmarks may be measured, but never fewer.
    for (const std::string& name : found)
      EXPECT_TRUE(expected[edit].contains(name) || name == "BM_made" || name == "BM_virtual")
          << name << ", edit " << edit;
  }
}

TEST(Reachability, ANewBenchmarkDoesNotAffectOthers) {
  const std::set<std::string> found = reached_by(edited(0), edited(10));
  for (const char* name : {"BM_called", "BM_table", "BM_twice", "BM_caught", "BM_inlined", "BM_text"})
    EXPECT_FALSE(found.contains(name)) << name;
}

TEST(Reachability, NamesTheChangedFunctionBeforeItsCaller) {
  const Reachability before = edited(0), after = edited(1);
  EXPECT_THAT(after.changed_since(before, after.beginnings_of("BM_called")), ElementsAre("called"));
  const Reachability templated = edited(5);
  EXPECT_THAT(templated.changed_since(before, templated.beginnings_of("BM_twice<int>")), ElementsAre("twice<int>"));
}

TEST(Reachability, FindsTheCodeHoweverABenchmarkIsRegistered) {
  const char* const names[] = {"BM_function/n:1",     "BM_template<long>/8", "Fixture/find", "Fixture/read/8/threads:2",
                               "a name of its own/1", "BM_capture/five",     "lambda"};
  // If a benchmark's name doesn't identify its function, all of the executable's code counts.
  const std::set<std::string> always_affected = {"a name of its own/1", "BM_capture/five", "lambda"};
  const std::set<std::string> reached[] = {{},
                                           {"BM_function/n:1"},
                                           {"Fixture/find"},
                                           {"BM_template<long>/8"},
                                           {},
                                           {"Fixture/find", "Fixture/read/8/threads:2"},
                                           {"Fixture/find", "Fixture/read/8/threads:2"}};
  const Reachability before = edited(0, "registered");
  for (int edit = 0; edit < int(std::size(reached)); ++edit) {
    const Reachability after = edited(edit, "registered");
    std::set<std::string> found, expected = reached[edit];
    if (edit > 0) expected.insert(always_affected.begin(), always_affected.end());
    for (const std::string name : names) {
      if (before.identity(before.beginnings_of(name)) != after.identity(after.beginnings_of(name))) found.insert(name);
    }
    EXPECT_EQ(found, expected) << "edit " << edit;
  }
}

#endif
#ifdef __x86_64__  // arm64_code.test.cpp has the tests for arm64 assembly.

// Returns the identity of all code that main reaches.
CodeHash identity_of(const std::string& assembly, const std::string& folder) {
  std::ofstream(folder + "/a.s") << assembly;
  EXPECT_EQ(std::system(("c++ -c -o " + folder + "/a.o " + folder + "/a.s").c_str()), 0);
  CodeGraph graph(folder);
  EXPECT_EQ(graph.add("a.o", whole_file(folder + "/a.o").value_or("")), "");
  graph.join();
  const Reachability reach(std::move(graph));
  return reach.identity(reach.everything());
}

// Such tables occur in hand-written assembly, and in clang's code for a switch that returns strings.
TEST(CodeGraph, DetectsChangesInStringTablesAndAbsoluteSymbols) {
  const std::string source =
      ".section .rodata.str1.1,\"aMS\",@progbits,1\n.Lone: .string \"one\"\n.Ltwo: .string \"two\"\n"
      ".section .rodata.table,\"a\"\n.Lbegin: .long .Lone - .Lbegin\n.long .Ltwo - .Lbegin\n"
      ".text\n.globl main\nmain: lea .Lbegin(%rip), %rax\nmovl $limit, %eax\nret\n.globl limit\nlimit = 5\n";
  const TemporaryFolder folder;
  const auto identity_with = [&](const std::string& from, const std::string& to) {
    std::string text = source;
    text.replace(text.find(from), from.size(), to);
    return identity_of(text, folder.path);
  };
  const CodeHash before = identity_with("one", "one");
  EXPECT_EQ(before, identity_with("one", "one"));
  for (const auto& [from, to] : {std::pair("\"two\"", "\"2.0\""), {"\"one\"", "\"1.0\""}, {"limit = 5", "limit = 6"}})
    EXPECT_NE(before, identity_with(from, to)) << to;
}

// Rust stores a path, a line and a column for each index that may be out of bounds. Older compilers store the path as
// the second case does.
TEST(CodeGraph, IgnoresMovedRustPanicLocations) {
  const TemporaryFolder folder;
  for (const std::string path : {".section .rodata.str1.1,\"aMS\",@progbits,1\n.Lpath: .string \"a.rs\"\n",
                                 ".section .rodata..Lpath,\"a\"\n.Lpath: .ascii \"a.rs\"\n"}) {
    const auto identity_with = [&](const std::string& source, const std::string& place) {
      std::ofstream(folder.path + "/a.rs") << source;
      return identity_of(path + ".section .data.rel.ro..Lplace,\"aw\"\n.Lplace: .quad .Lpath, 4\n.long " + place +
                             "\n.text\n.globl main\nmain: lea .Lplace(%rip), %rdi\nret\n",
                         folder.path);
    };
    const CodeHash before = identity_with("fn f() {\n  a[i]\n}\n", "2, 3");
    EXPECT_EQ(before, identity_with("// One more.\nfn f() {\n    a[i]\n}\n", "3, 5"));
    EXPECT_NE(before, identity_with("fn f() {\n  a[i]\n}\n", "2, 2")) << "a number: nothing stands there";
    EXPECT_NE(before, identity_with("fn f() {\n  a[i]\n}\n", "9, 3")) << "a number: the file is shorter";
  }
}

#endif

// `tune` runs before main and writes data that `parse` reads. The C library calls `malloc`, and another library calls a
// template.
TEST(Reachability, FindsConstructorsAndCallbacks) {
  const Reachability reach(
      CodeGraph::read("1 0 00100 - 1\n2 0 10000 tune 2\n3 0 01000 step\n4 0 10000 parse 2\n5 0 10000 print\n"
                      "6 0 00011 - 6\n7 0 10000 malloc\n8 0 00011 - 8\n9 0 10000 _ZNSt6vectorIiSaIiEED1Ev\n"));
  EXPECT_THAT(reach.run_beside({3}), ElementsAre("malloc", "tune"));
  EXPECT_THAT(reach.run_beside({4}), ElementsAre("malloc"));
}

// A trap can't detect that an initialiser was removed. A removed test or method doesn't matter.
TEST(Reachability, FindsGoInitialisers) {
  const Reachability reach(
      CodeGraph::read("1 0 10010 example.org/x.Parse\n2 0 10010 example.org/x.init.0\n"
                      "3 0 10010 example.org/x.TestParse\n4 0 10010 example.org/x.TestMain\n"));
  EXPECT_THAT(reach.run_beside({0}), ElementsAre("example.org/x.TestMain", "example.org/x.init.0"));
}

TEST(CodeGraph, KeepsBlanksInNames) {
  const std::string text = "1 0 10010 type:.eq.struct\t{\tA\tstring\t}\n";
  const CodeGraph graph = CodeGraph::read(text);
  EXPECT_EQ(graph.parts()[0].name, "type:.eq.struct { A string }");
  EXPECT_EQ(graph.text(), text);
}

TEST(CodeGraph, ReportsUnreadableInput) {
  CodeGraph graph;
  EXPECT_EQ(graph.add("a.o", "BC\xC0\xDE"), "a.o holds no machine code (link-time optimisation?)");
  EXPECT_EQ(graph.add("a.o", ""), "a.o holds no machine code (link-time optimisation?)");
  EXPECT_EQ(graph.add("a.a", "!<thin>\nx"), "a.a is a thin archive");
  EXPECT_EQ(graph.add("a.a", "!<arch>\n" + std::string(60, 'x')), "a.a is a damaged archive");
  EXPECT_THROW(CodeGraph::read("no record\n"), std::runtime_error);
  EXPECT_THROW(CodeGraph::read("1 2 000 - ff\n"), std::runtime_error) << "it refers to what is not there";
}

TEST(CodeGraph, SurvivesCorruptObjectFiles) {
  const std::string whole = *whole_file(std::string(SWARMPERF_BINARIES) + "/harness/edited-0.o");
  for (std::size_t size = 0; size < whole.size(); size += 997) {
    CodeGraph cut;
    cut.add("cut.o", std::string_view(whole).substr(0, size));
    cut.join();
  }
  for (std::size_t at = 16; at < whole.size(); at += 211) {
    std::string broken = whole;
    broken[at] = char(0xff);
    CodeGraph graph;
    graph.add("broken.o", broken);
    graph.join();
  }
}

}  // namespace
}  // namespace harness
