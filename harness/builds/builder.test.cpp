// Tests that a commit's build depends neither on earlier builds in the same folder nor on committed programs.
#include "harness/builds/builder.h"

#include <gmock/gmock.h>

#include "harness/binary/code_record.h"
#include "harness/builds/build_cache.h"
#include "harness/builds/manifest.h"
#include "harness/git/cache_lease.h"
#include "harness/git/testing.h"
#include "harness/process/machine/file_lock.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

using testing::HasSubstr;

class Builds : public testing::Test {
 protected:
  // Commits these files, along with any program that the last build left in the tree.
  void commit(const std::map<std::string, std::string>& files) const {
    for (const auto& [name, text] : files) project_.write("tree/" + name, text);
    project_.git("add --all --force");
    project_.git("-c user.name=t -c user.email=t@example.org commit --quiet -m next");
  }

  // Builds a commit, and returns what its program prints.
  std::string output_of_build(const std::string& ref, const std::vector<std::string>& commands,
                              const std::vector<std::string>& artefacts = {"tool"}) {
    Config config;
    config.build = {commands, artefacts};
    config.suites.emplace_back();
    config.suites[0].name = "tool";
    config.suites[0].command = {"./tool"};
    const Built built = build_ref(repository_, repository_.resolve(ref), config, Layout::as_built, [](const auto&) {});
    return shell("./tool", built.folder).output;
  }

  std::string build_error_of(const std::string& ref, const std::vector<std::string>& commands) {
    try {
      return "it printed " + output_of_build(ref, commands);
    } catch (const Error& error) {
      EXPECT_EQ(error.exit, Exit::build);
      return error.what();
    }
  }

  static std::string program_printing(const std::string& text) {
    return "#include <stdio.h>\nint main(void) { puts(" + text + "); }\n";
  }

  const Project project_;
  Repository repository_{project_.root(), (project_.folder / "cache").string(), ""};
};

const std::string makefile = "tool: tool.c\n\tcc tool.c -o tool\n";

TEST_F(Builds, RebuildACommittedProgram) {
  project_.write("tree/tool.c", program_printing("\"old\""));
  ASSERT_EQ(shell("cc tool.c -o tool", project_.root()).exit, 0);
  commit({{"Makefile", makefile}});
  commit({{"tool.c", program_printing("\"new\"")}});
  EXPECT_EQ(output_of_build("HEAD~1", {"make"}), "old");
  EXPECT_EQ(output_of_build("HEAD", {"make"}), "new");
  EXPECT_THAT(build_error_of("HEAD", {"true"}),
              HasSubstr("the build commands made no tool; the one there is committed"));
}

TEST_F(Builds, RebuildAProgramBehindACommittedSymlink) {
  project_.write("tree/tool.c", program_printing("\"old\""));
  ASSERT_EQ(shell("mkdir bin; cc tool.c -o bin/tool-1; ln -s bin/tool-1 tool", project_.root()).exit, 0);
  commit({{"Makefile", "bin/tool-1: tool.c\n\tcc tool.c -o $@\n"}});
  commit({{"tool.c", program_printing("\"new\"")}});
  EXPECT_EQ(output_of_build("HEAD~1", {"make"}), "old");
  EXPECT_EQ(output_of_build("HEAD", {"make"}), "new");
}

TEST_F(Builds, RebuildACommittedObjectFile) {
  project_.write("tree/tool.c", program_printing("\"old\""));
  ASSERT_EQ(shell("cc -c tool.c", project_.root()).exit, 0);
  commit({{"Makefile", "tool: tool.o\n\tcc tool.o -o tool\n"}});
  commit({{"tool.c", program_printing("\"new\"")}});
  EXPECT_EQ(output_of_build("HEAD", {"make"}), "new");
}

TEST_F(Builds, RefuseACopyOfACommittedProgram) {
  project_.write("tree/tool.c", program_printing("\"old\""));
  ASSERT_EQ(shell("mkdir ready; cc tool.c -o ready/tool", project_.root()).exit, 0);
  commit({{"Makefile", makefile}});
  EXPECT_THAT(build_error_of("HEAD", {"cp ready/tool tool"}), HasSubstr("tool is only a copy of ready/tool"));
  EXPECT_EQ(output_of_build("HEAD", {"make"}), "old") << "the compiler made the same again";
}

TEST_F(Builds, KeepACommittedLibraryWithoutSource) {
  project_.write("tree/part.c", "const char* text(void) { return \"part\"; }\n");
  ASSERT_EQ(shell("cc -c part.c && rm part.c", project_.root()).exit, 0);
  commit({{"tool.c", "const char* text(void);\n" + program_printing("text()")}});
  EXPECT_EQ(output_of_build("HEAD", {"cc tool.c part.o -o tool"}, {"tool", "part.o"}), "part");
}

TEST_F(Builds, KeepTheOutputOfAllCommandsIfOneFails) {
  const std::string message = build_error_of("HEAD", {"echo 'CMake Warning at x:1'; echo found >&2", "echo no; false"});
  EXPECT_THAT(message, HasSubstr("warnings of the configuration:\nCMake Warning at x:1\n"));
  const std::string log_path_label = "whole output: ";
  const std::size_t at = message.find(log_path_label);
  ASSERT_NE(at, std::string::npos) << message;
  const std::size_t begin = at + log_path_label.size();
  EXPECT_THAT(whole_file(message.substr(begin, message.find('\n', begin) - begin)).value_or(""),
              HasSubstr("\nCMake Warning at x:1\nfound\n$ echo no; false\nno\n"));
}

TEST_F(Builds, RecompileIfAMakefileOmitsDependencies) {
  const std::string rules = "tool: tool.o\n\tcc tool.o -o tool\ntool.o: tool.c\n\tcc $(MORE) -c tool.c\n";
  commit(
      {{"Makefile", rules},
       {".gitignore", "*.o\ntool\n"},
       {"text.h", "#define TEXT \"old\"\n"},
       {"tool.c", "#include \"text.h\"\n#ifdef OTHER\n#define TEXT \"other\"\n#endif\n" + program_printing("TEXT")}});
  commit({{"text.h", "#ifndef OTHER\n#define TEXT \"new\"\n#endif\n"}});
  commit({{"Makefile", "MORE = -DOTHER\n" + rules}});
  EXPECT_EQ(output_of_build("HEAD~2", {"make"}), "old");
  EXPECT_EQ(output_of_build("HEAD~1", {"make"}), "new") << "no rule names the header";
  EXPECT_EQ(output_of_build("HEAD", {"make"}), "other") << "no rule names its own flags";
  EXPECT_EQ(output_of_build("HEAD~1", {"make MORE=-DOTHER"}), "other");
}

TEST_F(Builds, KeepTheCodeOfSuitesThatTheNextComparisonMayMeasure) {
  commit({{"Makefile", makefile}, {"tool.c", program_printing("\"text\"")}});
  Config config;
  config.build = {{"make"}, {"tool"}};
  config.only_built.emplace_back().command = {"./tool"};
  const Built built = build_ref(repository_, repository_.resolve("HEAD"), config, Layout::as_built, [](const auto&) {});
  EXPECT_TRUE(read_code(built.folder + "/tool"));
}

TEST_F(Builds, ForgetCachedOptionsAndKeepObjectsWithTheSameCommand) {
  const auto cmake_lists = [](const std::string& text) {
    return "cmake_minimum_required(VERSION 3.20)\nproject(tool C)\nset(TEXT " + text +
           " CACHE STRING \"\")\nconfigure_file(same.h.in same.h)\nadd_executable(tool tool.c same.c)\n"
           "target_include_directories(tool PRIVATE ${CMAKE_BINARY_DIR})\n"
           "set_source_files_properties(tool.c PROPERTIES COMPILE_DEFINITIONS TEXT=\"${TEXT}\")\n";
  };
  commit({{".gitignore", "build\nlog\ntool\n"},
          {"CMakeLists.txt", cmake_lists("old")},
          {"tool.c", program_printing("TEXT")},
          {"same.h.in", "int same;\n"},
          {"same.c", "#include \"same.h\"\n"}});
  commit({{"CMakeLists.txt", cmake_lists("new")}});
  const std::vector<std::string> commands = {"cmake -G Ninja -B build", "ninja -C build > log", "cp build/tool ."};
  EXPECT_EQ(output_of_build("HEAD~1", commands), "old");
  Config config;
  config.build.commands = commands;
  const Built built = build_ref(repository_, repository_.resolve("HEAD"), config, Layout::as_built, [](const auto&) {});
  EXPECT_EQ(shell("./tool", built.folder).output, "new");
  EXPECT_THAT(whole_file(built.folder + "/log").value_or(""),
              testing::AllOf(HasSubstr("tool.c.o"), testing::Not(HasSubstr("same.c.o"))));
}

TEST_F(Builds, RerunConfigureChecksThatReadAChangedHeader) {
  commit({{".gitignore", "build\ntool\n"},
          {"CMakeLists.txt",
           "cmake_minimum_required(VERSION 3.20)\nproject(tool C)\ninclude(CheckIncludeFile)\n"
           "check_include_file(${CMAKE_SOURCE_DIR}/simd.h HAVE)\nadd_executable(tool tool.c)\n"
           "target_compile_definitions(tool PRIVATE TEXT=\"has${HAVE}\")\n"},
          {"tool.c", program_printing("TEXT")},
          {"simd.h", "\n"}});
  commit({{"simd.h", "#error\n"}});
  const std::vector<std::string> commands = {"cmake -G Ninja -B build", "ninja -C build", "cp build/tool ."};
  EXPECT_EQ(output_of_build("HEAD~1", commands), "has1");
  EXPECT_EQ(output_of_build("HEAD", commands), "has");
}

TEST_F(Builds, RecompileIfAHiddenDependencyChanges) {
  commit({{".gitignore", "tool\n*.o\n.ninja*\n"},
          {"build.ninja",
           "rule cc\n  command = cc @flags -MD -MF $out.d -c $in -o $out\n  depfile = $out.d\n  deps = gcc\n"
           "rule link\n  command = cc $in -o $out\nbuild tool.o: cc tool.c\nbuild tool: link tool.o\n"},
          {"flags", "-DSTART=0"},
          {"README.md", "old"},
          {"tool.c", R"(__asm__(".data\ntext: .incbin \"README.md\"\n.byte 0\n.text"); extern char text[];)"
                     "\n" +
                         program_printing("text + START")}});
  commit({{"README.md", "new"}});
  commit({{"flags", "-DSTART=1"}});
  EXPECT_EQ(output_of_build("HEAD~2", {"ninja"}), "old");
  EXPECT_EQ(output_of_build("HEAD~1", {"ninja"}), "new");
  EXPECT_EQ(output_of_build("HEAD", {"ninja"}), "ew");
}

TEST_F(Builds, ContainTheWholeCheckoutAndNoStaleFiles) {
  commit({{".gitignore", "out\n"}, {"a.in", "a"}, {"b.in", "b"}});
  project_.git("rm --quiet b.in");
  commit({});
  Config config;
  config.build.commands = {"mkdir -p out; cp *.in out; ln -sf \"$PWD/a.in\" out/link"};
  const auto folder_of = [&](const std::string& ref) {
    return build_ref(repository_, repository_.resolve(ref), config, Layout::as_built, [](const auto&) {}).folder;
  };
  const std::string before = folder_of("HEAD~1"), after = folder_of("HEAD");
  EXPECT_TRUE(fs::exists(before + "/out/b.in"));
  EXPECT_FALSE(fs::exists(after + "/out/b.in"));
  EXPECT_EQ(fs::canonical(before + "/out/link"), before + "/a.in");
}

TEST_F(Builds, ArePrunedOldestFirstUnlessClaimed) {
  const auto folder_of = [&](char name) { return repository_.build_folder(std::string(32, name)); };
  for (const char name : {'a', 'b', 'c', 'd'}) {
    fs::create_directories(folder_of(name));
    write_manifest({{"file", {.hash = "f0", .bytes = 100}}}, folder_of(name));
  }
  ASSERT_TRUE(claim_build(folder_of('a')));
  for (const char name : {'a', 'b', 'c', 'd'})
    fs::last_write_time(manifest_file(folder_of(name)),
                        fs::file_time_type::clock::now() - std::chrono::hours('e' - name));
  prune_builds(repository_, {.bytes = 250});
  for (const char name : {'a', 'b', 'c', 'd'}) EXPECT_EQ(fs::exists(folder_of(name)), name != 'b') << name;
}

TEST_F(Builds, ArePrunedAcrossCheckoutsWhoseFoldersGoWithTheirLastBuild) {
  const fs::path cache = fs::path(repository_.lock_file()).parent_path().parent_path();
  const auto add_checkout = [&](char name, int age_h) {
    const fs::path project = cache / std::string(16, name), build = project / "copies" / std::string(32, name);
    fs::create_directories(build);
    fs::create_directories(project / "repository/objects");
    write_manifest({{"file", {.hash = "f0", .bytes = 100}}}, build);
    fs::last_write_time(manifest_file(build), fs::file_time_type::clock::now() - std::chrono::hours(age_h));
    return project;
  };
  const fs::path newest = add_checkout('a', 1), deleted = add_checkout('b', 2), in_use = add_checkout('c', 3);
  const fs::path foreign = cache / std::string(16, 'd');
  fs::create_directories(foreign);
  lease_cache_folder(in_use);
  prune_builds(repository_, {.builds = 0, .covers_all_checkouts = false});
  EXPECT_TRUE(fs::exists(deleted));
  prune_builds(repository_, {.bytes = 150});
  EXPECT_FALSE(fs::is_empty(newest / "copies"));
  EXPECT_FALSE(fs::exists(deleted));
  EXPECT_TRUE(fs::is_empty(in_use / "copies"));
  EXPECT_TRUE(fs::exists(foreign));
}

// A default such as -O2 only applies if CFLAGS isn't set.
TEST_F(Builds, AddFlagsWithoutReplacingTheProjectsFlags) {
  commit({{"Makefile",
           "CFLAGS ?= -O2\n-include settings.mk\ntool: tool.c\n\t$(CC) $(CFLAGS) -c tool.c\n\t$(CC) tool.o -o tool\n"},
          {"configure", "echo \"CFLAGS = ${CFLAGS--O2}\" > settings.mk\n"},
          {"tool.c",
           "#ifdef __OPTIMIZE__\n#define TEXT \"fast\"\n#else\n#define TEXT \"slow\"\n#endif\n"
           "const char* text(void) { return TEXT; }\n" +
               program_printing("text()")}});
  const std::vector<std::string> builds[] = {{"make"}, {"sh configure", "make"}, {"cmake -E true", "(make)"}};
  for (const std::vector<std::string>& commands : builds) {
    Config config;
    config.build = {commands, {"tool", "tool.o"}};
    const Built built =
        build_ref(repository_, repository_.resolve("HEAD"), config, Layout::shuffled, [](const auto&) {});
    EXPECT_EQ(shell("./tool", built.folder).output, "fast") << commands[0];
    EXPECT_THAT(whole_file(built.folder + "/tool.o").value_or(""), HasSubstr(".text.text")) << "-ffunction-sections";
  }
}

// The other build calls its compilers through scripts that this build would overwrite.
TEST_F(Builds, TouchNothingWhileAnotherOneRuns) {
  commit({{"Makefile", makefile}, {"tool.c", program_printing("\"text\"")}});
  Config config;
  config.build = {{"make"}, {"tool"}};
  std::optional<FileLock> other;
  other.emplace(repository_.lock_file(), "builds", [](const auto&) {});
  const Built built =
      build_ref(repository_, repository_.resolve("HEAD"), config, Layout::shuffled, [&](const std::string&) {
        if (!other) return;
        EXPECT_FALSE(fs::exists(fs::path(repository_.lock_file()).parent_path() / "source"));
        other.reset();  // This build is waiting for the lock.
      });
  EXPECT_EQ(shell("./tool", built.folder).output, "text");
}

TEST_F(Builds, AreRepeatedIfTheCompilerChanges) {
  // The compiler isn't a system package, as with rustup or nvm.
  project_.write("bin/rustc", "#!/bin/sh\necho 1\n");
  project_.write("bin/cargo", "#!/bin/sh\nprintf '#!/bin/sh\\n%s' \"echo $(rustc)\" > tool; chmod +x tool\n");
  ASSERT_EQ(shell("chmod +x ../bin/*", project_.root()).exit, 0);
  const std::string path = std::getenv("PATH");
  setenv("PATH", ((project_.folder / "bin").string() + ":" + path).c_str(), 1);
  EXPECT_EQ(output_of_build("HEAD", {"cargo build"}), "1");
  project_.write("bin/rustc", "#!/bin/sh\necho 2\n");
  EXPECT_EQ(output_of_build("HEAD", {"cargo build"}), "2");
  setenv("PATH", path.c_str(), 1);
}

}  // namespace
}  // namespace harness
