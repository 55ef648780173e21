#include "harness/languages/go/go_clock.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>

#include "harness/process/clocks/fair_clock/summary.h"
#include "harness/process/machine/machine.h"
#include "harness/process/process.h"
#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

std::string go_flags(const std::string& folder) {
  std::map<std::string, std::string> variables;
  add_go_variables(folder, variables);
  return variables["GOFLAGS"];
}

// These are excerpts from Go 1.19 and 1.23.
TEST(GoClock, ReplacesTheClockOfBenchmarks) {
  EXPECT_EQ(with_own_time("b.start = time.Now()\n b.duration += time.Since(b.start)"),
            "b.start = ownNow()\n b.duration += ownSince(b.start)");
  EXPECT_EQ(with_own_time("{now: time.Now()}\n return time.Now().Sub(b.now)"),
            "{now: ownNow()}\n return ownNow().Sub(b.now)");
  EXPECT_EQ(with_own_time("b.start = highPrecisionTimeNow()"), "") << "it is another file that times";
  EXPECT_EQ(with_own_time(""), "");
}

// Returns "" if Go isn't installed.
std::string installed_benchmark_source() {
  const ShellResult root = shell("go env GOROOT");
  return root.exit == 0 ? whole_file(root.output + "/src/testing/benchmark.go").value_or("") : "";
}

TEST(GoClock, PatchesAllOrNothing) {
  const std::string source = installed_benchmark_source();
  if (source.empty()) GTEST_SKIP() << "not installed: go";
  const std::string patched = with_own_schedule(source);
  EXPECT_NE(patched, source);
  EXPECT_EQ(std::ranges::count(patched, '\n'), std::ranges::count(source, '\n'));
  for (const char* name : {"benchFunc", "StartTimer", "timerOn", "benchTime", "stopOrScaleBLoop", "netAllocs"}) {
    const std::string renamed = std::regex_replace(source, std::regex(name), "renamed");
    if (renamed == source) continue;  // This Go has no b.Loop.
    EXPECT_EQ(with_own_schedule(renamed), renamed) << name;
  }
}

// Each operation computes for 30 ms of processor time, and then sleeps for 10 ms.
constexpr const char* sleeping_benchmarks = R"go(package work

import (
	"syscall"
	"testing"
	"time"
)

func used() time.Duration {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func BenchmarkEmpty(b *testing.B) {}

// It fails if a timed part takes no time, or if reading the clock allocates.
func BenchmarkStopped(b *testing.B) {
	for i := 0; i < b.N; i++ {
		b.StopTimer()
		before := b.Elapsed()
		if i%100 == 0 {
			time.Sleep(10 * time.Microsecond)
		}
		b.StartTimer()
		running := b.Elapsed()
		b.StopTimer()
		if running <= before || b.Elapsed() <= running {
			b.Fatal("the clock went from", before, "to", running, "and", b.Elapsed())
		}
		b.StartTimer()
	}
}

var isReady bool

func BenchmarkLazy(b *testing.B) {
	for i := 0; i < b.N; i++ {
		for began := used(); !isReady; {
			isReady = used()-began > 5*time.Millisecond
		}
	}
}

func BenchmarkSleep(b *testing.B) {
	for i := 0; i < b.N; i++ {
		for began := used(); used()-began < 30*time.Millisecond; {
		}
		time.Sleep(10 * time.Millisecond)
	}
}
)go";

// A busy machine can only make these times longer.
TEST(GoClock, CountsSleepOnASharedCoreAndRunsInPatternOrder) {
  const TemporaryFolder folder;
  std::ofstream(folder.path + "/go.mod") << "module example.org/work\n\ngo 1.16\n";
  std::ofstream(folder.path + "/work_test.go") << sleeping_benchmarks;
  Command command;
  command.folder = folder.path;
  command.output = Command::Keep::whole;
  command.added["GOFLAGS"] = go_flags(folder.path);
  if (command.added["GOFLAGS"].empty()) GTEST_SKIP() << "not installed: go";
  command.arguments = {"go", "test", "-c", "-o", "bench", "."};
  Limits limits;
  limits.seconds = 600;
  const Outcome built = run(command, limits);
  ASSERT_EQ(built.exit, 0) << built.errors;
  command.arguments = {"./bench", "-test.bench=^BenchmarkSleep$|^BenchmarkEmpty$", "-test.benchtime=4x"};
  command.added = {{"GOMAXPROCS", "1"},
                   {"SWARMPERF_ANSWER", folder.path + "/answer"},
                   {fair_clock::summary_variable, folder.path + "/summary"}};
  command.cores = {allowed_cores().at(0)};
  for (const Outcome& outcome : run_all(std::vector(3, command), std::vector(3, limits))) {
    std::smatch found;
    ASSERT_TRUE(std::regex_search(outcome.output, found, std::regex(R"(Sleep\s+4\s+(\d+) ns/op)"))) << outcome.output;
    EXPECT_GT(std::stod(found[1]), 37e6);
    EXPECT_LT(outcome.output.find("BenchmarkSleep"), outcome.output.find("BenchmarkEmpty"));
  }
  EXPECT_EQ(std::ranges::count(whole_file(folder.path + "/summary.measured").value_or(""), '\n'), 3 * 2)
      << "a line for each process and benchmark";
  command.arguments = {"./bench", "-test.bench=Stopped", "-test.benchtime=2000x", "-test.benchmem"};
  for (const Outcome& outcome : run_all(std::vector(3, command), std::vector(3, limits)))
    EXPECT_TRUE(std::regex_search(outcome.output, std::regex(R"(2000\s+[\d.]+ ns/op.*\s0 allocs)"))) << outcome.output;
  command.arguments = {"./bench", "-test.bench=Lazy", "-test.benchtime=2ms"};
  const std::string lazy = run(command, limits).output;
  EXPECT_TRUE(std::regex_search(lazy, std::regex(R"(Lazy\s+\d\d)"))) << "the first call isn't the result: " << lazy;
}

// If go.mod needs a newer Go than is installed, the go tool downloads that version as a module, whose files can't be
// overlaid.
TEST(GoClock, IsSkippedForADownloadedToolchain) {
  const std::string source = installed_benchmark_source();
  if (source.empty()) GTEST_SKIP() << "not installed: go";
  const TemporaryFolder folder;
  const std::string modules = folder.path + "/modules", installed = folder.path + "/go";
  const std::string fetched = modules + "/golang.org/toolchain@v0.0.1-go1.26.3.linux-amd64";
  for (const std::string& root : {installed, fetched}) {
    std::filesystem::create_directories(root + "/src/testing");
    std::ofstream(root + "/src/testing/benchmark.go") << source << "// time.Now() and time.Since(start)\n";
  }
  std::ofstream(folder.path + "/go_tool")
      << "#!/bin/sh\nfor name; do [ $name = env ] || printenv THEIR_$name || echo; done\n";
  const std::string programs = folder.path + "/bin", path = std::getenv("PATH");
  std::filesystem::create_directory(programs);
  std::filesystem::rename(folder.path + "/go_tool", programs + "/go");
  std::filesystem::permissions(programs + "/go", std::filesystem::perms::all);
  setenv("PATH", (programs + ":" + path).c_str(), 1);
  setenv("THEIR_GOMODCACHE", modules.c_str(), 1);
  setenv("THEIR_GOROOT", fetched.c_str(), 1);
  EXPECT_EQ(go_flags(folder.path), "");
  setenv("THEIR_GOROOT", installed.c_str(), 1);
  EXPECT_EQ(go_flags(folder.path), "") << "before 1.16, Go says no version there, and knows no -overlay";
  setenv("THEIR_GOVERSION", "go1.16", 1);
  EXPECT_NE(go_flags(folder.path).find("-overlay="), std::string::npos);
  setenv("THEIR_GOROOT", fetched.c_str(), 1);
  std::map<std::string, std::string> variables;
  add_go_variables(folder.path, variables);
  EXPECT_TRUE(variables["GOFLAGS"].starts_with("-overlay=") && variables["PATH"].starts_with(fetched + "/bin:"));
  EXPECT_TRUE(std::filesystem::equivalent(variables["GOROOT"], fetched) && !variables["GOROOT"].starts_with(modules));
  std::filesystem::copy(installed, folder.path + "/future", std::filesystem::copy_options::recursive);
  std::ofstream(folder.path + "/future/src/testing/benchmark.go") << "b.start = time.Now(); time.Since(b.start)";
  setenv("THEIR_GOROOT", (folder.path + "/future").c_str(), 1);
  EXPECT_EQ(go_flags(folder.path), "") << "it has our clock's text, but not the rest";
  setenv("PATH", path.c_str(), 1);
}

}  // namespace
}  // namespace harness
