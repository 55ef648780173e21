// Tests which functions ChangedFunctions selects for a trial to trap.
#include "harness/impact/changed_functions.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <utility>

#include "harness/languages/go/go_code.h"

// These functions have the symbols that Go's linker would give them.
extern "C" {
[[gnu::used, gnu::noinline]] void go_make() asm("\"example.org/text.Make\"");
[[gnu::used, gnu::noinline]] void go_make() { asm volatile("# make"); }
[[gnu::used, gnu::noinline]] void go_print() asm("\"example.org/text.Print\"");
[[gnu::used, gnu::noinline]] void go_print() { asm volatile("# print"); }
[[gnu::used, gnu::noinline]] void go_length() asm("\"example.org/text.(*Text).Length\"");
[[gnu::used, gnu::noinline]] void go_length() { asm volatile("# length"); }
[[gnu::used, gnu::noinline]] void go_lines() asm("\"example.org/text.(*Text).Lines\"");
[[gnu::used, gnu::noinline]] void go_lines() { asm volatile("# lines"); }
[[gnu::used, gnu::noinline]] void go_start() asm("\"syscall.forkExec\"");
[[gnu::used, gnu::noinline]] void go_start() { asm volatile("# start"); }
}

namespace harness {
namespace {

// Returns a type as it appears in the Go compiler's listing: its size, the type it refers to, its package path, and its
// methods.
std::string listed_type(const std::string& name, char size, const std::string& other,
                        const std::vector<std::string>& methods) {
  constexpr std::size_t package = 56, methods_begin = 72;
  std::string bytes(methods_begin + 16 * methods.size(), '\0');
  bytes[0] = size;
  bytes[package + 4] = bytes[package + 6] = char(methods.size());
  std::string text = fmt::format("type:{} SRODATA size={}\n", name, bytes.size());
  for (std::size_t i = 0; i < bytes.size(); i += 16) {
    std::string line;
    for (const char byte : bytes.substr(i, 16)) line += fmt::format(" {:02x}", int(byte));
    text += fmt::format("\t0x{:04x}{:48}  ................\n", i, line);
  }
  text += fmt::format("\trel 48+8 t=R_ADDR type:{}+0\n", other);
  text += fmt::format("\trel {}+4 t=R_ADDROFF type:.importpath.example.org/text.+0\n", package);
  for (std::size_t i = 0; i < methods.size(); ++i) {
    const std::size_t at = methods_begin + 16 * i;
    text += fmt::format("\trel {}+4 t=R_ADDROFF type:.namedata.{}.+0\n", at, methods[i]);
    text += fmt::format("\trel {}+4 t=R_METHODOFF type:func() int+0\n", at + 4);
    for (const std::size_t function : {at + 8, at + 12})
      text += fmt::format("\trel {}+4 t=R_METHODOFF example.org/text.(*Text).{}+0\n", function, methods[i]);
  }
  return text;
}

Reachability program_listed(const std::string& listing) {
  CodeRecord record = go_code_of("/proc/self/exe", {listing, ""});
  EXPECT_EQ(record.obstacle, "");
  return Reachability(std::move(record.graph));
}

// Omits the function that starts processes, because every trial traps it.
std::set<std::string> altered_between(const Reachability& before, const Reachability& after) {
  std::set<std::string> names = ChangedFunctions(before, after).reached_from(after.everything()).value();
  names.erase("syscall.forkExec");
  return names;
}

// Make() makes a Text, and Print() converts a *Text to an interface.
Reachability program_of_texts(char size, const std::vector<std::string>& methods) {
  const std::string functions =
      "# example.org/text\n"
      "example.org/text.Make STEXT size=1\n\t0x0000 c3 .\n\trel 3+4 t=R_PCREL type:example.org/text.Text+0\n"
      "example.org/text.Print STEXT size=1\n\t0x0000 c3 .\n\trel 0+0 t=R_USEIFACE type:*example.org/text.Text+0\n"
      "\trel 3+4 t=R_PCREL type:*example.org/text.Text+0\n";
  const std::string types = listed_type("example.org/text.Text", size, "*example.org/text.Text", {}) +
                            listed_type("*example.org/text.Text", 8, "example.org/text.Text", methods);
  return program_listed(functions + types);
}

TEST(ChangedFunctions, AGoMethodMattersIfAnInterfaceMayUseIt) {
  const std::string make = "example.org/text.Make", print = "example.org/text.Print";
  const Reachability before = program_of_texts(16, {"Length"});
  const auto altered_by = [&](char size, const std::vector<std::string>& methods) {
    return altered_between(before, program_of_texts(size, methods));
  };
  using Names = std::set<std::string>;
  EXPECT_EQ(altered_by(16, {"Length"}), Names());
  EXPECT_EQ(altered_by(16, {"Cut", "Length"}), Names()) << "the linker left Cut out";
  EXPECT_EQ(altered_by(16, {"Length", "Lines"}), Names({print}));
  EXPECT_EQ(altered_by(16, {}), Names({print}));
  EXPECT_EQ(altered_by(24, {"Length"}), Names({make, print}));
}

// Go compiles a package once for its importers and again for its tests, and numbers its unnamed data each time.
TEST(ChangedFunctions, FindsGoDataIfAPackageIsCompiledTwice) {
  const auto program = [](const std::string& byte) {
    return program_listed(
        "# example.org/text\nexample.org/text..stmp_0 SRODATA size=2\n\t0x0000 01 02  ..\n"
        "# example.org/text [example.org/text.test]\nexample.org/text.Make STEXT size=1\n\t0x0000 c3 .\n"
        "\trel 3+4 t=R_PCREL example.org/text..stmp_0+0\n"
        "example.org/text..stmp_0 SRODATA size=2\n\t0x0000 05 " +
        byte + "  ..\n");
  };
  EXPECT_EQ(altered_between(program("06"), program("07")), std::set<std::string>{"example.org/text.Make"});
}

// A child process may enter changed code and exit there, while the benchmark carries on.
TEST(ChangedFunctions, IncludesTheProcessSpawnerOfGo) {
  const Reachability program = program_of_texts(16, {});
  EXPECT_EQ(ChangedFunctions(program, program).reached_from(program.everything()),
            std::set<std::string>{"syscall.forkExec"});
}

// `run` is shared by codegen units of its crate, so its name ends with a number that changes with any edit to the
// crate.
TEST(ChangedFunctions, IgnoresTheLlvmSuffixOfRustFunctions) {
  const auto program = [](const std::string& run, const std::string& number) {
    return Reachability(CodeGraph::read("1 0 10000 main 1\n" + run +
                                        " 0 10000 _ZN5bench3run17h0123456789abcdefE.llvm." + number + "\n"));
  };
  const Reachability before = program("2", "11"), renumbered = program("2", "22"), edited = program("3", "22");
  EXPECT_EQ(ChangedFunctions(before, renumbered).reached_from(renumbered.everything()), std::set<std::string>());
  EXPECT_TRUE(renumbered.changed_since(before, renumbered.everything()).empty());
  EXPECT_EQ(ChangedFunctions(before, edited).reached_from(edited.everything()),
            std::set<std::string>{"_ZN5bench3run17h0123456789abcdefE.llvm.22"});
}

TEST(ChangedFunctions, IgnoresACalleeBecomingGlobal) {
  const Reachability local(CodeGraph::read("1 0 10000 main 1\n2 0 10000 start 2\n3 0 10000 run\n"));
  const auto global = [](const std::string& name) {
    return Reachability(
        CodeGraph::read("1 0 10000 main 1\n2 0 10000 start 3\n3 0 10000 " + name + "\n4 0 00001 - 2\n"));
  };
  EXPECT_EQ(altered_between(local, global("run")), std::set<std::string>());
  EXPECT_EQ(altered_between(local, global("other")), (std::set<std::string>{"other", "start"}));
}

// A benchmark that could start a process, perhaps only to handle an error, also needs a trial.
TEST(ChangedFunctions, IncludesFunctionsThatStartProcesses) {
  const Reachability program(CodeGraph::read("1 0 10000 main 1\n2 0 10000 report 2\n3 0 00001 system\n"));
  EXPECT_EQ(ChangedFunctions(program, program).reached_from(program.everything()), std::set<std::string>{"report"});
}

}  // namespace
}  // namespace harness
