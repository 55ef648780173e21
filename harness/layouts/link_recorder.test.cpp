#include "harness/layouts/link_recorder.h"

#include <gtest/gtest.h>

#include "harness/config/config.h"
#include "harness/git/testing.h"
#include "harness/layouts/added_flags.h"
#include "harness/layouts/compiler_wrappers.h"
#include "harness/layouts/layouts.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

bool has_go() { return shell("go tool link -help 2>&1 | grep -q -e -randlayout").exit == 0; }
bool has_cargo() { return shell("command -v cargo && command -v ld.lld").exit == 0; }

// Builds the program with `command`, relinks it in two other orders, and returns the output of each.
std::vector<std::string> outputs_of_layouts(const Project& project, const std::string& command,
                                            const std::string& program) {
  const LinkRecorder recorder(project.root(), {command});
  std::map<std::string, std::string> variables = {{"GOFLAGS", "-mod=mod"}, {"GOTOOLCHAIN", "local"}};
  CompilerWrappers(project.root(), section_flags).add_to(variables, command);
  recorder.add_to(variables);
  const ShellResult built = shell(command, project.root(), variables);
  EXPECT_EQ(built.exit, 0) << built.errors;
  const std::string saved_program = project.folder / "kept";
  EXPECT_TRUE(recorder.keep(project.root() + "/" + program, saved_program));
  recorder.forget_unused();
  link_layouts(saved_program, 2);
  std::vector<std::string> outputs;
  for (const std::string& name : {layout_names(saved_program).at(0), layout_names(saved_program).at(1)})
    outputs.push_back(shell(harness::quoted(name)).output);
  return outputs;
}

TEST(LinkRecorder, RelinksGoPrograms) {
  if (!has_go()) GTEST_SKIP() << "a Go that can shuffle functions, as 1.23, is not installed";
  const Project project;
  project.write("tree/go.mod", "module example.org/program\n\ngo 1.21\n");
  project.write("tree/main.go", "package main\n\nimport \"fmt\"\n\nfunc main() { fmt.Println(\"hello\") }\n");
  EXPECT_EQ(outputs_of_layouts(project, "go build -ldflags '-X main.a=b' -o program main.go", "program"),
            (std::vector<std::string>{"hello", "hello"}));
  const std::string saved_program = project.folder / "kept";
  EXPECT_NE(whole_file(layout_names(saved_program)[0]), whole_file(layout_names(saved_program)[1]));
}

TEST(LinkRecorder, GoFunctionsHaveTheOffsetOfTheirLayout) {
  if (shell("go tool link -help 2>&1 | grep -q -e -funcalign").exit != 0) GTEST_SKIP() << "Go 1.25 is not installed";
  const Project project;
  project.write("tree/go.mod", "module example.org/program\n\ngo 1.21\n");
  project.write("tree/main.go", R"(package main

import ("fmt"; "reflect"; "strings")

func main() {
  counts := map[uintptr]int{}
  for _, f := range []any{main, fmt.Sprint, fmt.Sprintf, fmt.Errorf, strings.Fields, strings.Repeat, strings.Join} {
    counts[reflect.ValueOf(f).Pointer() % 64]++
  }
  fmt.Println(counts[0] == 7, counts[32] >= 6) // One may come before the first anchor.
}
)");
  const std::vector<std::string> outputs = outputs_of_layouts(project, "go build -o program main.go", "program");
#if defined(__x86_64__)
  EXPECT_EQ(outputs, (std::vector<std::string>{"true false", "false true"}));
#endif
  EXPECT_NE(outputs, std::vector<std::string>(2, "true false"));
  EXPECT_EQ(shell("./program", project.root()).output, "true false") << "a program without layouts is aligned";
}

TEST(LinkRecorder, RelinksCargoPrograms) {
  if (!has_cargo()) GTEST_SKIP() << "cargo or lld is not installed";
  const Project project;
  project.write("tree/Cargo.toml", "[package]\nname = \"program\"\nversion = \"1.0.0\"\nedition = \"2021\"\n");
  project.write("tree/src/main.rs", "fn main() { println!(\"hello\"); }\n");
  const std::string command = "cargo build --release --offline && cp target/release/program copy";
  EXPECT_EQ(outputs_of_layouts(project, command, "copy"), (std::vector<std::string>{"hello", "hello"}));
  const std::string saved_program = project.folder / "kept";
  EXPECT_NE(whole_file(layout_names(saved_program)[0]), whole_file(layout_names(saved_program)[1]));
}

TEST(LinkRecorder, MovesRustFunctionsAndKeepsTheUsersFlagsAndWrapper) {
  if (!has_cargo()) GTEST_SKIP() << "cargo or lld is not installed";
  const Project project;
  project.write("tree/Cargo.toml", "[package]\nname = \"program\"\nversion = \"1.0.0\"\nedition = \"2021\"\n");
  project.write("tree/.cargo/config.toml", "[build]\nrustflags = [\"--cfg\", \"theirs\"]\n");
  project.write("tree/src/main.rs",
                "fn one() -> u8 { 1 }\nfn two() -> u8 { 2 }\nfn main() {\n"
                "  let places = (one as fn() -> u8) as usize | (two as fn() -> u8) as usize;\n"
                "  println!(\"{} {} {}\", places % 64, cfg!(theirs), env!(\"WRAPPED\"));\n}\n");
  project.write("their wrapper", "#!/bin/sh\nWRAPPED=wrapped exec \"$@\"\n");
  fs::permissions(project.folder / "their wrapper", fs::perms::owner_all);
  setenv("RUSTC_WRAPPER", (project.folder / "their wrapper").c_str(), 1);
  const std::vector<std::string> outputs =
      outputs_of_layouts(project, "cargo build --release --offline", "target/release/program");
  unsetenv("RUSTC_WRAPPER");
  EXPECT_EQ(outputs, (std::vector<std::string>{"0 true wrapped", "16 true wrapped"}));
}

TEST(LinkRecorder, RelinksMakePrograms) {
  if (shell("command -v make && command -v ld.lld").exit != 0) GTEST_SKIP() << "make or lld is not installed";
  const Project project;
  project.write("tree/main.cpp", "#include <cstdio>\nint main() { std::puts(NAME); }\n");
  project.write("tree/Makefile", "program: main.cpp\n\t$(CXX) '-DNAME=\"hello\"' -ffunction-sections -o $@ $<\n");
  EXPECT_EQ(outputs_of_layouts(project, "make", "program"), (std::vector<std::string>{"hello", "hello"}));
}

TEST(LinkRecorder, RelinksSharedLibrariesBuiltByMake) {
  if (shell("command -v make && command -v ld.lld").exit != 0) GTEST_SKIP() << "make or lld is not installed";
  const Project project;
  project.write("tree/place.c", "static int one(void) { return 1; }\nlong place(void) { return (long)one % 64; }\n");
  project.write("tree/main.c", "#include <stdio.h>\nlong place(void);\nint main(void) { printf(\"%ld\", place()); }\n");
  project.write("tree/Makefile",
                "program:\n\tcc -O2 -fPIC -c place.c main.c\n\tcc -shared -o libplace.so place.o\n"
                "\tcc -o $@ main.o -L. -lplace -Wl,-rpath,$(CURDIR) && cp $@ ../kept\n");
  EXPECT_EQ(outputs_of_layouts(project, "make", "program"), (std::vector<std::string>{"0", "16"}));
}

TEST(LinkRecorder, AlignsCodeThatGetsNoLayouts) {
  if (shell("command -v ld.lld").exit != 0) GTEST_SKIP() << "lld is not installed";
  const auto is_aligned = [](const std::string& build, const std::string& program, SuiteKind kind) {
    Config config;
    config.build.commands = {build};
    config.suites.emplace_back().command = {program};
    config.suites[0].kind = kind;
    return added_flags(config).ends_with(fixed_alignment_flag);
  };
  EXPECT_FALSE(is_aligned("cmake -B build -GNinja", "build/bench", SuiteKind::benchmark));
  EXPECT_FALSE(is_aligned("make bench", "./bench", SuiteKind::catch2));
  EXPECT_TRUE(is_aligned("cmake -B build", "build/bench", SuiteKind::benchmark));
  EXPECT_TRUE(is_aligned("make bench", "./run.sh", SuiteKind::benchmark));
  EXPECT_TRUE(is_aligned("make extension", ".venv/bin/pytest", SuiteKind::pytest));
}

// cargo doesn't relink a program that is up to date.
TEST(LinkRecorder, ReusesTheLinkInputsOfAnEarlierBuild) {
  if (!has_cargo()) GTEST_SKIP() << "cargo or lld is not installed";
  const Project project;
  project.write("tree/Cargo.toml", "[package]\nname = \"program\"\nversion = \"1.0.0\"\nedition = \"2021\"\n");
  project.write("tree/src/main.rs", "fn main() { println!(\"hello\"); }\n");
  for (int build = 0; build < 3; ++build) {
    EXPECT_EQ(outputs_of_layouts(project, "cargo build --release --offline", "target/release/program").at(1), "hello");
    fs::remove_all(link_inputs_of(project.folder / "kept", Linker::lld));
    for (const std::string& name : layout_names(project.folder / "kept")) fs::remove(name);
  }
}

// A configure script takes the first compiler that it finds.
TEST(LinkRecorder, WritesNoWrapperForAMissingCompiler) {
  const Project project;
  project.write("programs/g++-12", "");
  const std::string path = std::getenv("PATH");
  setenv("PATH", (project.folder / "programs").c_str(), 1);
  const CompilerWrappers wrappers(project.root(), section_flags);
  setenv("PATH", path.c_str(), 1);
  EXPECT_TRUE(fs::exists(project.folder / "tree.links/bin/g++-12"));
  EXPECT_FALSE(fs::exists(project.folder / "tree.links/bin/gcc"));
}

TEST(LinkRecorder, LeavesCMakeCommandsAloneInAMixedBuild) {
  const Project project;
  const LinkRecorder recorder(project.root(), {"cmake -B build", "(cd lib; make)"});
  const std::map<std::string, std::string> before = {{"CFLAGS", "-O1"}};
  std::map<std::string, std::string> variables = before;
  recorder.add_to(variables, "cmake -B build");
  EXPECT_EQ(variables, before);
  recorder.add_to(variables, "(cd lib; make)");
  EXPECT_TRUE(variables.contains(link_inputs_variable));
  EXPECT_EQ(variables["CFLAGS"], "-O1");
}

TEST(LinkRecorder, LeavesOtherBuildsAlone) {
  const Project project;
  EXPECT_FALSE(LinkRecorder::serves({"cmake --build build", "meson compile", "./go build"}));
  EXPECT_TRUE(LinkRecorder::serves({"cd x && go test -c"}) &&
              LinkRecorder::serves({"cp \"$(cargo bench --no-run)\" x"}));
  const LinkRecorder recorder(project.root(), {"ninja"});
  std::map<std::string, std::string> variables;
  recorder.add_to(variables);
  EXPECT_TRUE(variables.empty());
  EXPECT_FALSE(recorder.keep("/bin/true", project.folder / "kept"));
}

}  // namespace
}  // namespace harness
