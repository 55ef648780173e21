#include "harness/process/errors/build_errors.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(BuildErrors, FindsTheFirstErrorOfEachTool) {
  struct Case {
    const char *output, *first;
  };
  const Case cases[] = {
      {"[1/2] Building CXX object errors.dir/error.cpp.o\nFAILED: x\na.cpp:3:1: error: no\n    3 | x\n      | ^\n"
       "b.cpp:1:1: error: other\n",
       "a.cpp:3:1: error: no\n    3 | x\n      | ^\n"},
      {"a.cpp:1:10: fatal error: z.h: No such file\ncompilation terminated.\n",
       "a.cpp:1:10: fatal error: z.h: No such file\n"},
      {"-- ok\nCMake Error at CMakeLists.txt:3 (find_package):\n  By not providing Findz\n\n  more\n\n-- done\n",
       "CMake Error at CMakeLists.txt:3 (find_package):\n  By not providing Findz\n  more\n"},
      {"cc x.o\n/usr/bin/ld: cannot find -lz: No such file\ncollect2: error: ld returned 1 exit status\n",
       "/usr/bin/ld: cannot find -lz: No such file\n"},
      {"error[E0425]: cannot find value\n", "error[E0425]: cannot find value\n"},
      {"make: *** No rule to make target 'x'.  Stop.\n", "make: *** No rule to make target 'x'.  Stop.\n"},
      {"Dependency x found: NO\n\nmeson.build:5:12: ERROR: Problem encountered: no x\nA full log can be found at /l\n",
       "meson.build:5:12: ERROR: Problem encountered: no x\n"},
      {"Traceback\n  File x\nModuleNotFoundError: No module\n", "ModuleNotFoundError: No module\n"},
      {"sh: 1: ninja: not found\n", "sh: 1: ninja: not found\n"},
      {"npm warn old\nnpm error code E404\nnpm error 404 Not Found - GET https://example.org/x.tgz\nnpm error 404\n"
       "npm error A complete log of this run can be found in: /x\n",
       "404 Not Found - GET https://example.org/x.tgz\n"},
      {"node:internal/x:1\n  throw y;\n\nError [ERR_UNKNOWN]: No such module: z\n  at f\n\nNode.js v20.20.2\n",
       "Error [ERR_UNKNOWN]: No such module: z\n  at f\n"},
      {"warn: This version of pnpm requires at least Node.js v22.13\nwarn: The current version is v20\nError: z\n",
       "warn: This version of pnpm requires at least Node.js v22.13\n"},
      {"\x1b[0m[ERROR] Failed to execute goal enforce: \n[ERROR] Detected Maven Version: 3.8.7\n[ERROR] -> [Help 1]\n"
       "[ERROR] \n[ERROR] To see the full stack trace\n\x1b[0m\x1b[0m",
       "[ERROR] Failed to execute goal enforce:\n[ERROR] Detected Maven Version: 3.8.7\n"},
      {"[ERROR] COMPILATION ERROR : \n[ERROR] A.java:[3,1] cannot find symbol\n  symbol: x\n[INFO] 1 error\n",
       "[ERROR] COMPILATION ERROR :\n[ERROR] A.java:[3,1] cannot find symbol\n  symbol: x\n"},
      {"# example.org/x\n./x.go:3:9: undefined: y\nFAIL\texample.org/x [build failed]\n", "./x.go:3:9: undefined: y\n"},
      {"Progress: 1\n\u2009ERR_PNPM_FETCH_404\u2009 GET x.tgz: Not Found\n\nNo authorization header was set.\n",
       "\u2009ERR_PNPM_FETCH_404\u2009 GET x.tgz: Not Found\n"},
      {"\u2009ERROR\u2009 Refusing to run pnpm@11\nThis can indicate more.\n",
       "\u2009ERROR\u2009 Refusing to run pnpm@11\n"},
      {"all is well with -Werror and 0 errors\n", ""},
      {"", ""},
  };
  for (const auto& [output, first] : cases) EXPECT_EQ(first_error(output), first) << output;
}

TEST(BuildErrors, TheLastLinesHaveNoColours) {
  EXPECT_EQ(last_lines("first\n\x1b[1mlast\x1b[m\r\n\x1b[0m\x1b[0m", 1), "last");
}

TEST(BuildErrors, ReportsConfigurationWarningsWithTheirReasons) {
  const std::string output =
      "$ cmake .\n-- ok\nCMake Warning at CMakeLists.txt:4 (message):\n  third_party/lib is missing\n\n\n"
      "CMake Warning (dev) at x.cmake:1:\n  A policy\na.cpp:1:1: warning: unused\nconfigure: WARNING: no x\n";
  EXPECT_EQ(configuration_warnings(output),
            "CMake Warning at CMakeLists.txt:4 (message):\n  third_party/lib is missing\nconfigure: WARNING: no x");
  EXPECT_EQ(configuration_warnings("-- ok\na.cpp:1:1: warning: unused\n"), "");
}

TEST(BuildErrors, NamesAMissingProgramAndItsPackage) {
  struct Case {
    const char *output, *missing;
  };
  const Case cases[] = {
      {"CMake Error at CMakeLists.txt:2 (project):\n  No CMAKE_CXX_COMPILER could be found.\n\n  Tell CMake where\n",
       "a C++ compiler is not installed: apt-get install g++"},
      {"CMake Error: CMake was unable to find a build program corresponding to \"Ninja\".  CMAKE_MAKE_PROGRAM is not "
       "set.\nCMake Error: CMAKE_CXX_COMPILER not set, after EnableLanguage\n",
       "ninja is not installed: apt-get install ninja-build"},
      {"/bin/sh: 1: cmake: not found\n", "cmake is not installed: apt-get install cmake"},
      {"/bin/sh: 1: bison: not found\nMakefile:14: *** Bison version  not supported.  Stop.\n",
       "bison is not installed: apt-get install bison"},
      {"bash: line 1: make: command not found\n", "make is not installed: apt-get install make"},
      {"make: *** No rule to make target 'x'.  Stop.\n", ""},
      {"a.cpp:1:1: error: ninja: no such name\n", ""},
      {"", ""},
  };
  for (const auto& [output, missing] : cases) EXPECT_EQ(missing_program(output), missing) << output;
}

TEST(BuildErrors, ATargetIsUnknownUnlessAnotherOneNeedsIt) {
  struct Case {
    const char *output, *target;
  };
  const Case cases[] = {
      {"-- Build files have been written to: /b\nninja: error: unknown target 'speed'\n", "speed"},
      {"ninja: error: unknown target 'bin/speed', did you mean 'bin/feed'?\n", "bin/speed"},
      {"make: *** No rule to make target 'speed'.  Stop.\nmake: *** Waiting for unfinished jobs....\n", "speed"},
      {"make: *** No rule to make target 'speed.cpp', needed by 'speed'.  Stop.\n", ""},
      {"a.cpp:1:1: error: no\n", ""},
      {"", ""},
  };
  for (const auto& [output, target] : cases) EXPECT_EQ(unknown_target(output), target) << output;
}

TEST(BuildErrors, TheLastLinesSkipBlankOnes) {
  EXPECT_EQ(last_lines("a\n\nb\n  \nc\n\n", 2), "b\nc");
  EXPECT_EQ(last_lines("a", 8), "a");
  EXPECT_EQ(last_lines("\n", 8), "");
}

TEST(BuildErrors, ALibraryThatCMakeLacksIsNamedWithItsPackage) {
  const std::string output =
      "CMake Error at CMakeLists.txt:3 (find_package):\n  Could not find a package configuration file provided\n  by "
      "\"benchmark\" with any of the following names:\n";
  EXPECT_TRUE(missing_program(output).ends_with("apt-get install libbenchmark-dev"));
}

}  // namespace
}  // namespace harness
