#include "harness/languages/cpp/init/cmake_options.h"

#include <gtest/gtest.h>

namespace setup {
namespace {

const std::vector<CMakeEntry> cache = {{"X_WITH_SSL", "ON"},        {"X_BUILD_TESTS", "ON"},   {"X_BUILD_BENCH", "ON"},
                                       {"X_USE_SYSTEM_FMT", "OFF"}, {"X_LARGE_FILES", "ON"},   {"X_FETCH_FMT", "ON"},
                                       {"CMAKE_SKIP_RPATH", "ON"},  {"X_PREFIX", "/usr/local"}};
using Options = std::vector<std::string>;

TEST(CMakeOptions, OptionsThatDisableBenchmarksAreFlipped) {
  const std::vector<CMakeEntry> entries = {
      {"X_BUILD_BENCH", "OFF"}, {"X_NO_BENCHMARKS", "ON"},       {"X_SHARED", "OFF"},
      {"X_DEV_MODE", "OFF"},    {"BENCHMARK_ENABLE_LTO", "OFF"}, {"X_BENCH_DATA", "a"}};
  const std::string on = "-DX_BUILD_BENCH=ON", off = "-DX_NO_BENCHMARKS=OFF", developer = "-DX_DEV_MODE=ON";
  EXPECT_EQ(benchmark_options(entries), (std::vector<Options>{{on, off}, {on}, {off}, {on, off, developer}}));
}

TEST(CMakeOptions, AFeatureWithAMissingPackageIsDisabled) {
  EXPECT_EQ(workaround_options("CMake Error at x.cmake:1: Could NOT find OpenSSL, try to set", cache),
            Options{"-DX_WITH_SSL=OFF"});
  EXPECT_EQ(workaround_options("By not providing \"FindGTest.cmake\" in CMAKE_MODULE_PATH", cache),
            Options{"-DX_BUILD_TESTS=OFF"});
  EXPECT_EQ(workaround_options("Could not find a package configuration file provided by \"GTest\"", cache),
            Options{"-DX_BUILD_TESTS=OFF"});
  EXPECT_TRUE(workaround_options("Could NOT find Boost", cache).empty());
}

TEST(CMakeOptions, AnInstalledPackageReplacesAFailedDownload) {
  const Options found = workaround_options("Error: Failed to clone repository: 'https://example.org/fmt.git'", cache);
  EXPECT_EQ(found, (Options{"-DX_BUILD_TESTS=OFF", "-DX_USE_SYSTEM_FMT=ON", "-DX_FETCH_FMT=OFF"}));
}

TEST(CMakeOptions, TheUsersOptionsAreNotOverridden) {
  const Options given = {
      "-DX_BUILD_TESTS=OFF", "-DBUILD_TESTING=OFF", "-D", "X_USE_SYSTEM_FMT:BOOL=OFF", "-G", "Ninja"};
  const std::string error = "Error: Failed to clone repository: 'https://example.org/fmt.git'";
  EXPECT_EQ(workaround_options(error, entries_not_set_by_user(cache, given)), Options{"-DX_FETCH_FMT=OFF"});
  EXPECT_TRUE(benchmark_options(entries_not_set_by_user({{"X_BUILD_TESTS", "OFF"}}, given)).empty());
}

TEST(CMakeOptions, BuildTestingIsTriedEvenIfUndeclared) {
  const std::vector<Options> tried = {{"-DBUILD_TESTING=ON"}};
  EXPECT_EQ(benchmark_options(entries_not_set_by_user({}, {})), tried);
  EXPECT_EQ(benchmark_options(entries_not_set_by_user({{"BUILD_TESTING", "OFF"}}, {})), tried);
  EXPECT_TRUE(benchmark_options(entries_not_set_by_user({{"BUILD_TESTING", "ON"}}, {})).empty());
}

TEST(CMakeOptions, OtherErrorsHaveNoWorkaround) {
  EXPECT_TRUE(workaround_options("CMake Error: The source directory does not exist", cache).empty());
}

}  // namespace
}  // namespace setup
