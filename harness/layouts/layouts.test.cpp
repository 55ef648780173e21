#include "harness/layouts/layouts.h"

#include <gtest/gtest.h>

#include <set>

#include "harness/git/testing.h"
#include "harness/layouts/function_order.h"
#include "harness/layouts/libraries.h"

namespace harness {
namespace {

// Returns why there are no layouts, or "".
std::string shuffle_layouts(const std::string& executable, const std::string& kept, int count) {
  const std::string obstacle = keep_link(executable, kept);
  if (obstacle.empty()) link_layouts(kept, count);
  return obstacle;
}

// CMake passes long link commands in a response file, which Ninja deletes after linking.
TEST(Layouts, ALinkCommandMayReadAResponseFile) {
  if (shell("command -v ninja && command -v ld.lld").exit != 0) GTEST_SKIP() << "ninja or lld is not installed";
  const Project project;
  project.write("tree/build.ninja",
                "rule compile\n  command = c++ -ffunction-sections -c $in -o $out\n"
                "rule link\n  command = c++ @$out.rsp -o $out \n  rspfile = $out.rsp\n  rspfile_content = $in\n"
                "build main.o: compile main.cpp\nbuild bench: link main.o\n");
  ASSERT_EQ(shell("ninja", project.root()).exit, 0);
  const std::string saved_program = project.folder / "bench";
  EXPECT_EQ(keep_link(project.root() + "/bench", saved_program, "/old", "/new"), "");
  const std::vector<std::string> names = layout_names(saved_program);
  ASSERT_EQ(names.size(), 48U);
  EXPECT_FALSE(fs::exists(names[0])) << "nobody measures yet";
  link_layouts(saved_program);
  for (const std::string& name : names) EXPECT_EQ(shell(quoted(name)).exit, 0) << name;
  EXPECT_EQ(layout_names(saved_program), names);
  EXPECT_EQ(shell("./bench", project.root()).exit, 0) << "the build is left whole";
}

// conda's compiler passes this option, right before the one that lets a program find its handlers.
TEST(Layouts, CatchExceptionsIfTheSystemRootIsGiven) {
  if (shell("command -v ninja && command -v ld.lld").exit != 0) GTEST_SKIP() << "ninja or lld is not installed";
  const Project project;
  project.write("tree/main.cpp", "int main() { try { throw 1; } catch (int) { return 0; } }\n");
  project.write("tree/build.ninja",
                "rule run\n  command = c++ $flags $in -o $out \nbuild main.o: run main.cpp\n  flags = -c\n"
                "build bench: run main.o\n  flags = --sysroot=/\n");
  ASSERT_EQ(shell("ninja", project.root()).exit, 0);
  const std::string program = project.root() + "/bench";
  ASSERT_EQ(shuffle_layouts(program, program, 1), "");
  EXPECT_EQ(shell("./bench.layout-01", project.root()).exit, 0);
}

// Builds a program that prints the offsets of two functions in their cache lines, and returns its output in the first
// four layouts. `library` is "libplaces.so" or "places.o".
std::string offsets_in_layouts(const std::string& flags, const std::string& library) {
  const Project project;
  project.write("tree/places.c",
                "static int hidden(int x) { return x * 3; }\nlong place(void) { return (long)hidden; }\n");
  project.write("tree/main.c",
                "#include <stdio.h>\nlong place(void);\nstatic int own(int x) { return x + 1; }\n"
                "int main(void) { printf(\"%ld %ld,\", (long)own % 64, place() % 64); }\n");
  project.write("tree/build.ninja",
                "rule run\n  command = cc -O2 -ffunction-sections " + flags +
                    " $flags $in -o $out \n"
                    "build libplaces.so: run places.c\n  flags = -shared -fPIC -Wl,-soname,libplaces.so\n"
                    "build places.o: run places.c\n  flags = -c\nbuild main.o: run main.c\n  flags = -c\n"
                    "build bench: run main.o " +
                    library + "\n  flags = '-Wl,-rpath,$$ORIGIN'\n");
  EXPECT_EQ(shell("ninja bench", project.root()).exit, 0);
  const std::string program = project.root() + "/bench";
  EXPECT_EQ(shuffle_layouts(program, program, 4), "");
  return shell("for i in 1 2 3 4; do ./bench.layout-0$i; done", project.root()).output;
}

TEST(Layouts, PutFunctionsAtEachOffsetThatTheirFlagsAllow) {
  if (shell("command -v ninja && command -v ld.lld").exit != 0) GTEST_SKIP() << "ninja or lld is not installed";
  const std::string every_offset = "0 0,16 16,32 32,48 48,";
  EXPECT_EQ(offsets_in_layouts("", "places.o"), every_offset);
  EXPECT_EQ(offsets_in_layouts("-Os -s -Wl,--gc-sections", "places.o"), every_offset);
  EXPECT_EQ(offsets_in_layouts("-flto", "places.o"), every_offset);
  EXPECT_EQ(offsets_in_layouts("", "libplaces.so"), every_offset);
  EXPECT_EQ(offsets_in_layouts("-falign-functions=32", "places.o"), "0 0,32 32,32 32,0 0,");
  EXPECT_EQ(offsets_in_layouts("-falign-functions=64", "places.o"), "0 0,0 0,0 0,0 0,");
}

TEST(Layouts, UseEachOffsetEquallyOften) {
  for (const std::size_t alignment : {4U, 8U, 16U, 32U}) {
    std::multiset<std::size_t> offsets;
    for (std::size_t layout = 0; layout < 48; ++layout)
      offsets.insert((padding_bytes(layout) + alignment - 1) / alignment * alignment % 64);
    for (std::size_t offset = 0; offset < 64; offset += alignment)
      EXPECT_EQ(offsets.count(offset), 48 * alignment / 64) << alignment << " " << offset;
  }
}

constexpr const char* prints_before_main_source = "#include <cstdio>\nstatic int unused = std::puts(\"registered\");\n";

// lld alone would link such objects as if they were empty, or without their optimisation.
TEST(Layouts, SupportLinkTimeOptimisation) {
  if (shell("command -v ninja && command -v ld.lld && command -v g++").exit != 0) GTEST_SKIP() << "tools are missing";
  for (const std::string flags : {"-flto -g", "-flto -ffat-lto-objects"}) {
    const Project project;
    project.write("tree/early.cpp", prints_before_main_source);
    project.write("tree/build.ninja", "flags = " + flags +
                                          "\nrule compile\n  command = g++ -O1 $flags -c $in -o $out\n"
                                          "rule link\n  command = : && g++ -O1 $flags $in -o $out && echo >> linked\n"
                                          "build main.o: compile main.cpp\nbuild early.o: compile early.cpp\n"
                                          "build bench: link main.o early.o\n");
    ASSERT_EQ(shell("ninja", project.root()).exit, 0);
    const std::string saved_program = project.folder / "bench";
    ASSERT_EQ(shuffle_layouts(project.root() + "/bench", saved_program, 1), "") << flags;
    EXPECT_EQ(shell(quoted(saved_program + ".layout-01")).output, "registered") << flags;
    EXPECT_EQ(shell("wc -l < linked; ls | grep temp", project.root()).output, "1") << "the build is left as it was";
  }
}

// Simulates a version that is built in its final folder, which still contains a layout from an earlier build.
TEST(Layouts, LoadTheLibrariesOfTheirOriginal) {
  if (shell("command -v ninja && command -v ld.lld").exit != 0) GTEST_SKIP() << "ninja or lld is not installed";
  const Project project;
  const std::string root = project.root(), program = root + "/bench";
  project.write("tree/early.cpp", prints_before_main_source);
  project.write("tree/build.ninja",
                "rule run\n  command = c++ $flags -o $out $in\n"
                "build libearly.so: run early.cpp\n  flags = -shared -fPIC -Wl,-soname,libearly.so\n"
                "build bench: run main.cpp libearly.so\n  flags = -Wl,--no-as-needed,-rpath," +
                    root + "\n");
  ASSERT_EQ(shell("ninja", root).exit, 0);
  project.write("tree/bench.layout-01", "left by an earlier build");
  ASSERT_EQ(keep_link(program, program), "");
  link_layouts(program, 1);
  // Some compilers add the folder of their own libraries.
  EXPECT_TRUE((run_path_of(program + ".layout-01").folders + ":")
                  .starts_with("$ORIGIN/bench.layout-01.libraries:" + root + ":"));
  EXPECT_EQ(shell(quoted(program + ".layout-01")).output, "registered");
  fs::remove(root + "/libearly.so");
  fs::remove_all(program + ".layout-01.libraries");
  EXPECT_EQ(missing_library(program + ".layout-01"), "libearly.so");
}

TEST(Layouts, SuggestNinjaOnlyForCMake) {
  const Project project;
  project.write("tree/build/bench", "");
  const auto why = [&] { return keep_link(project.root() + "/build/bench", project.folder / "bench", "/old", "/new"); };
  EXPECT_EQ(why().find("-G Ninja"), std::string::npos) << "Go, Cargo and make have no such option: " << why();
  project.write("tree/build/bench",
                "\x7f"
                "ELF \xff Go buildinf:");
  EXPECT_EQ(why(), "Go's linker has only one order before Go 1.23");
  project.write("tree/build/CMakeCache.txt", "");
  EXPECT_NE(why().find("-G Ninja"), std::string::npos) << why();
}

// CMake builds an executable with a VERSION like this.
TEST(Layouts, FollowASymlinkToTheExecutable) {
  if (shell("command -v ninja && command -v ld.lld").exit != 0) GTEST_SKIP() << "ninja or lld is not installed";
  const Project project;
  project.write("tree/build.ninja",
                "rule make\n  command = c++ -ffunction-sections $in -o $out \n"
                "rule link\n  command = ln -s $in $out\n"
                "build bench-1.2: make main.cpp\nbuild bench: link bench-1.2\n");
  ASSERT_EQ(shell("ninja", project.root()).exit, 0);
  const std::string saved_program = project.folder / "bench";
  EXPECT_EQ(shuffle_layouts(project.root() + "/bench", saved_program, 2), "");
  EXPECT_TRUE(fs::exists(saved_program + ".layout-02"));
  EXPECT_FALSE(fs::exists(saved_program + ".layout-03"));
}

}  // namespace
}  // namespace harness
