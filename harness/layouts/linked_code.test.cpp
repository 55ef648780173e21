#include "harness/layouts/linked_code.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/git/testing.h"
#include "harness/layouts/added_flags.h"
#include "harness/layouts/compiler_wrappers.h"
#include "harness/layouts/layouts.h"
#include "harness/layouts/link_recorder.h"

namespace harness {
namespace {

#if defined(__x86_64__) || defined(__aarch64__)  // The code of other processors isn't analysed.

// Neither make nor cargo keeps the link inputs: here, the compiler removes the object file.
TEST(LinkedCode, ComesFromTheLinkInputsOfAMakeBuild) {
  if (shell("command -v make && command -v ld.lld").exit != 0) GTEST_SKIP() << "make or lld is not installed";
  const Project project;
  project.write("tree/main.cpp",
                "int twice(int n) { return 2 * n; }\nint main(int n, char**) { return twice(n) - 2; }\n");
  project.write("tree/Makefile", "program: main.cpp\n\t$(CXX) -o $@ $<\n");
  const auto build_and_record = [&] {
    const LinkRecorder recorder(project.root(), {"make"});
    std::map<std::string, std::string> variables;
    CompilerWrappers(project.root(), section_flags).add_to(variables, "make");
    recorder.add_to(variables);
    EXPECT_EQ(shell("make --always-make", project.root(), variables).exit, 0);
    const std::string program = project.root() + "/program", saved_program = project.folder / "kept";
    fs::remove(link_inputs_of(saved_program, Linker::lld));
    EXPECT_TRUE(recorder.keep(program, saved_program));
    return code_in(link_inputs_of(saved_program, Linker::lld), program, project.root());
  };
  const CodeRecord first = build_and_record(), second = build_and_record();
  EXPECT_EQ(first.obstacle, "");
  EXPECT_TRUE(std::ranges::any_of(first.graph.parts(), [](const CodePart& part) { return part.name == "_Z5twicei"; }));
  EXPECT_EQ(first.graph.text(), second.graph.text());
  EXPECT_EQ(first.link_flags, second.link_flags) << "names of temporary files are left out";
}

// Reads the link command of a program in a Ninja folder. Nothing is compiled or linked.
class LinkedByNinja : public testing::Test {
 protected:
  void SetUp() override {
    if (shell("command -v ninja").exit != 0) GTEST_SKIP() << "ninja is not installed";
  }
  CodeRecord code(const std::string& words) const {
    project_.write("tree/build.ninja", "rule link\n  command = c++ " + words + " -o $out\nbuild program: link\n");
    project_.write("tree/program", "");
    return code_of(project_.root() + "/program", project_.root());
  }
  const Project project_;
};

TEST_F(LinkedByNinja, IncludesTheStaticLibraryThatTheLinkerChooses) {
  project_.write("tree/lib/libparse.a", "!<arch>\n");
  const auto is_static = [&](const std::string& words) {
    const CodeRecord record = code(words);
    EXPECT_EQ(record.obstacle, "") << words;
    return record.link_flags.find("parse") == std::string::npos;  // its code is compared, not its name
  };
  EXPECT_TRUE(is_static("-Llib -lparse")) << "there's no other";
  project_.write("tree/lib/libparse.so", "");
  EXPECT_FALSE(is_static("-Llib -lparse"));
  for (const char* words : {"-static -Llib -lparse", "-Llib -Wl,-Bstatic -lparse -Wl,-Bdynamic", "-Llib -l:libparse.a"})
    EXPECT_TRUE(is_static(words)) << words;
}

TEST_F(LinkedByNinja, IsRejectedIfALibraryMightBeMissed) {
  for (const char* words : {"-L lib -lparse", "-Llib -l parse", "-Llib -Wl,-lparse", "-Llib -Wl,-Bstatic,-lparse",
                            "-Llib -Wl,--library=parse", "-Wl,--library-path=lib -lparse", "-Wl,-Llib -lparse",
                            "-Wl,--whole-archive,lib/libparse.a,--no-whole-archive"})
    EXPECT_NE(code(words).obstacle.find("its link command names a library in another way"), std::string::npos) << words;
  EXPECT_EQ(code("-Wl,--as-needed,-rpath,lib -lm").obstacle, "");
}

#endif

}  // namespace
}  // namespace harness
