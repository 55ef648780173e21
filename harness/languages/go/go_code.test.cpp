// Tests how the Go compiler's listing is matched against the functions of a program.
#include "harness/languages/go/go_code.h"

#include <gtest/gtest.h>

#include <algorithm>

// These functions have the symbols that Go's linker would give them.
extern "C" {
[[gnu::used, gnu::noinline]] void go_parse() asm("\"example.org/x.Parse\"");
[[gnu::used, gnu::noinline]] void go_parse() { asm volatile("# parse"); }
[[gnu::used, gnu::noinline]] void go_map() asm("\"example.org/x.Map[go.shape.int]\"");
[[gnu::used, gnu::noinline]] void go_map() { asm volatile("# map"); }
[[gnu::used, gnu::noinline]] void go_sort() asm("\"slices.Sort[go.shape.string]\"");
[[gnu::used, gnu::noinline]] void go_sort() { asm volatile("# sort"); }
[[gnu::used, gnu::noinline]] void go_init() asm("\"example.org/other.init\"");
[[gnu::used, gnu::noinline]] void go_init() { asm volatile("# init"); }
}

namespace harness {
namespace {

std::string listed(const std::string& function) {
  return "example.org/x." + function + " STEXT size=1 args=0x0 locals=0x0\n\t0x0000 c3 .\n";
}

std::string obstacle_of(const std::string& functions) {
  return go_code_of("/proc/self/exe", {"# example.org/x\n" + functions, ""}).obstacle;
}

TEST(GoCode, GenericFunctionsMayAllBeInlined) {
  EXPECT_EQ(obstacle_of(listed("Parse")), "");
  EXPECT_EQ(obstacle_of(listed("Parse") + listed("Map[go.shape.int]")), "");
  EXPECT_EQ(obstacle_of(listed("Parse") + listed("smaller[go.shape.int]")), "") << "it's nowhere in the program";
}

TEST(GoCode, ThirdPartyGenericsMayHaveOtherInstantiations) {
  EXPECT_EQ(obstacle_of(listed("Parse") + "slices.Sort[go.shape.int] STEXT dupok size=1\n\t0x0000 c3 .\n"), "");
}

TEST(GoCode, IsUnknownIfTheLinkerUsesOtherNames) {
  EXPECT_NE(obstacle_of(listed("Absent")), "");
  EXPECT_NE(obstacle_of(listed("Parse") + listed("Map[int]")), "") << "the program's Map has another name";
}

TEST(GoCode, IncludesInitialisersOfUnlistedPackages) {
  const CodeRecord record = go_code_of("/proc/self/exe", {"# example.org/x\n" + listed("Parse"), ""});
  EXPECT_TRUE(std::ranges::any_of(record.graph.parts(),
                                  [](const CodePart& part) { return part.name == "example.org/other.init"; }));
}

}  // namespace
}  // namespace harness
