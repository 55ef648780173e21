// Tests reading and patching arm64 code, on any machine that has a compiler for it. QEMU runs the patched programs.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstring>
#include <fstream>
#include <set>

#include "harness/binary/call_targets.h"
#include "harness/binary/symbols.h"
#include "harness/binary/trapped_copy.h"
#include "harness/impact/reachability.h"
#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

// Functions that are compiled for arm64 with one edit at a time (EDIT). They need no headers, because a cross-compiler
// may not have any. Edit N changes what use_N() does, and nothing else.
constexpr const char* edited_arm64_source = R"source(
#define EDITED(number, before, after) (EDIT == (number) ? (after) : (before))
#define CALLED __attribute__((noinline, noclone))

extern "C" {
void print(const char*);
void print_wide(const wchar_t*);
void may_throw();
int first_outside(int);
int second_outside(int);

// A number in an instruction of a local function.
CALLED static int scaled(int n) { return n * EDITED(1, 301, 305); }
int use_1(int n) { return scaled(n) + 1; }

// A constant that's too large for an instruction: adrp and ldr.
double use_2(double x) { return x * 1.2345678912345 + EDITED(2, 9.8765432198765, 9.8765432198766); }

// The same with 16 bytes.
using Vector = int __attribute__((vector_size(16)));
Vector use_3(Vector v) {
  return (v + Vector{1, 20, 300, 4000}) ^ Vector { 5, 60, 700, EDITED(3, 8000, 8001) };
}

// The end of a string that isn't the first of its section: adrp and add.
void use_4() {
  print("the first text");
  print(EDITED(4, "the second text", "the second texT"));
}
void use_5() { print_wide(EDITED(5, L"wide text", L"wide texT")); }

// Constant data, and data that's reached from a section anchor.
static const short table[8] = {1, 2, 3, 5, 8, 13, 21, EDITED(6, 34, 35)};
int use_6(int n) { return table[n & 7]; }
static int counter = 1, step = EDITED(7, 2, 3);
int use_7() { return counter += step++; }

// Global data, which position-independent code reaches through the GOT, and a thread's own data.
int global[4] = {1, 2, 3, EDITED(8, 4, 5)};
int use_8(int n) { return global[n & 3]; }
thread_local int per_thread = EDITED(9, 1, 2);
int use_9() { return ++per_thread; }

// Edits that only change a relocation: its symbol, and its addend.
int use_10(int n) { return EDITED(10, first_outside, second_outside)(n); }
static long cells[4];
long* use_11() { return &cells[EDITED(11, 1, 2)]; }

// A function behind a table of pointers.
static int twice(int n) { return 2 * n; }
static int shifted(int n) { return n << EDITED(12, 3, 4); }
static int (*const operations[])(int) = {twice, shifted};
int use_12(int n) { return operations[n & 1](n); }

// A table of strings, which clang stores as distances.
const char* use_13(int n) {
  switch (n) {
    case 0:
      return "zero";
    case 1:
      return "one";
    case 2:
      return "two";
    case 3:
      return EDITED(13, "three", "threE");
    default:
      return "many";
  }
}

// The type that's caught, which only the exception table names.
#if EDIT == 14
using Caught = long;
#else
using Caught = int;
#endif
int use_14() {
  try {
    may_throw();
  } catch (Caught) {
    return 1;
  }
  return 0;
}
}
)source";

class Arm64Code : public testing::TestWithParam<const char*> {
 protected:
  void SetUp() override {
    if (shell(std::string(GetParam()) + " --version").exit != 0) GTEST_SKIP() << GetParam() << " is not installed";
  }
  std::string path(const std::string& name) const { return folder_.path + "/" + name; }
  // Runs the compiler, and returns the bytes of the file "out" that it writes.
  std::string compile(const std::string& arguments) const {
    const ShellResult result = shell(fmt::format("{} -w -O2 {} -o out", GetParam(), arguments), folder_.path);
    EXPECT_EQ(result.exit, 0) << result.errors;
    return bytes_of(path("out"));
  }
  std::string compile(const std::string& file, const std::string& source, const std::string& options = "-c") const {
    std::ofstream(path(file)) << source;
    return compile(options + " " + file);
  }
  bool can_link() const { return std::strstr(GetParam(), "clang") == nullptr || shell("ld.lld --version").exit == 0; }
  std::string link(const std::string& source, const std::string& options) const {
    const char* const linker = std::strstr(GetParam(), "clang") != nullptr ? " -fuse-ld=lld" : "";
    return compile("a.c", source, "-x c -nostdlib " + options + linker);
  }
  Reachability read(const std::string& object) const {
    CodeGraph graph(folder_.path);
    EXPECT_EQ(graph.add("a.o", object), "");
    graph.join();
    return Reachability(std::move(graph));
  }
  static CodeHash identity(const Reachability& code, const std::string& function) {
    const std::vector<CodePart>& parts = code.graph().parts();
    for (std::uint32_t i = 0; i < parts.size(); ++i) {
      if (parts[i].is_function && parts[i].name == function) return code.identity({i});
    }
    ADD_FAILURE() << "no function is named " << function;
    return {};
  }

  const TemporaryFolder folder_;
};

TEST_P(Arm64Code, AnEditChangesExactlyTheFunctionThatUsesIt) {
  constexpr int edits = 14;
  for (const char* options : {"-fPIC", "-fno-pic -mbranch-protection=standard"}) {
    const auto edited = [&](int edit) {
      return read(compile("a.cpp", edited_arm64_source,
                          fmt::format("-c -ffunction-sections -fdata-sections {} -DEDIT={}", options, edit)));
    };
    const Reachability before = edited(0);
    for (int edit = 1; edit <= edits; ++edit) {
      const Reachability after = edited(edit);
      std::set<int> changed;
      for (int use = 1; use <= edits; ++use) {
        const std::string name = fmt::format("use_{}", use);
        if (identity(before, name) != identity(after, name)) changed.insert(use);
      }
      // A table of offsets may point at any string in its section, so editing another string can affect use_13(), too.
      if (edit == 4) changed.erase(13);
      EXPECT_EQ(changed, std::set{edit}) << options;
    }
  }
}

// Assemblers usually keep the label of a mergeable constant, but other tools refer to it by section and addend.
TEST_P(Arm64Code, AnAddendCountsFromTheStartOfTheSection) {
  const std::string source = R"(
    .section .rodata.cst4,"aM",@progbits,4
    .word 100, 101, 102
    .section .rodata.str1.1,"aMS",@progbits,1
    .string "one", "two", "six"
    .section .text.number,"ax"
    number: adrp x0, .rodata.cst4+4
    ldr s0, [x0, :lo12:.rodata.cst4+4]
    .section .text.text,"ax"
    text: adrp x0, .rodata.str1.1+4
    add x0, x0, :lo12:.rodata.str1.1+4
    .section .text.pool,"ax"
    pool: ldr x0, =0x123456789
    ret
    .section .text.distance,"ax"
    distance: ret
    .word .rodata.cst4 + 8 - distance
  )";
  const Reachability before = read(compile("a.s", source));
  const auto changed_by = [&](const std::string& from, const std::string& to) {
    const Reachability after = read(compile("a.s", std::string(source).replace(source.find(from), from.size(), to)));
    std::string names;
    for (const std::string name : {"number", "text", "pool", "distance"}) {
      if (identity(before, name) != identity(after, name)) names += name + " ";
    }
    return names;
  };
  EXPECT_EQ(changed_by("101", "201"), "number distance ");
  EXPECT_EQ(changed_by("102", "202"), "distance ");
  EXPECT_EQ(changed_by("two", "Two"), "text ");
  EXPECT_EQ(changed_by("six", "Six"), "");
  EXPECT_EQ(changed_by("0x123456789", "0x123456788"), "pool ");
}

TEST_P(Arm64Code, AnAssertionMayMoveButNotChange) {
  const auto identity_with = [&](const std::string& gap, const std::string& callee, const std::string& limit) {
    const std::string source = fmt::format(
        "extern \"C\" [[noreturn]] void {1}(const char*, const char*, unsigned, const char*);\n"
        "#define assert(x) ((x) ? void() : {1}(#x, __FILE__, __LINE__, __func__))\n"
        "{0}extern \"C\" void check(int n) {{ assert(n < {2}); }}\n",
        gap, callee, limit);
    return identity(read(compile("a.cpp", source, "-c -ffunction-sections")), "check");
  };
  EXPECT_EQ(identity_with("", "__assert_fail", "5"), identity_with("\n\n", "__assert_fail", "5"));
  EXPECT_NE(identity_with("", "__assert_fail", "5"), identity_with("", "__assert_fail", "6"));
  EXPECT_NE(identity_with("", "other", "5"), identity_with("\n\n", "other", "5")) << "it may be a size";
}

TEST_P(Arm64Code, ALineNumberCountsIfAnotherArgumentCopiesIt) {
  std::ofstream(path("a.c")) << "assert(a);\nassert(a);\n";
  const auto identity_with = [&](int line, const char* instruction) {
    return identity(
        read(compile("a.s", fmt::format(".section .rodata.str1.1,\"aMS\",@progbits,1\n.Lpath: .string \"a.c\"\n"
                                        ".text\nf: adrp x1, .Lpath\nmov w2, #{}\n{}\nbl __assert_fail\n",
                                        line, instruction))),
        "f");
  };
  EXPECT_EQ(identity_with(1, "mov x3, x4"), identity_with(2, "mov x3, x4"));
  for (const char* instruction : {"mov x3, x2", "add x3, x2, #1", "stp x1, x2, [sp]", "str w2, [x0]", "cbz x0, f"})
    EXPECT_NE(identity_with(1, instruction), identity_with(2, instruction)) << instruction;
}

TEST_P(Arm64Code, UnknownRelocationsAndProcessorsAreReported) {
  std::string object = compile("a.s", "bl other\n");
  const ElfFile elf(object);
  for (const ElfSection& section : elf.sections()) {
    const std::uint32_t type = 580;  // a signed pointer
    if (section.sh_type == SHT_RELA)
      std::memcpy(&object[section.sh_offset + offsetof(Elf64_Rela, r_info)], &type, sizeof type);
  }
  EXPECT_EQ(CodeGraph().add("a.o", object), "a.o has a relocation of type 580, which swarmperf doesn't know");
  object[offsetof(Elf64_Ehdr, e_machine)] = char(EM_RISCV);
  EXPECT_EQ(CodeGraph().add("a.o", object), "a.o holds code for a processor other than x86-64 and arm64");
}

TEST_P(Arm64Code, CallsIntoSharedLibrariesHaveNames) {
  if (!can_link()) GTEST_SKIP() << "lld is not installed";
  for (const char* options : {"", "-mbranch-protection=standard"}) {
    link("void one(void), two(void);\nint caller(void) { one(); two(); return 1; }\n",
         std::string("-shared -fPIC ") + options);
    const Symbols symbols(path("out"));
    const CallTargets targets(path("out"));
    EXPECT_THAT(symbols.names(), testing::Not(testing::Contains(testing::StartsWith("$"))));
    std::vector<std::string> called;
    for (const FilePart& code : symbols.places_of({"caller"}).value_or(std::vector<FilePart>())) {
      for (std::uint64_t end = code.offset + 4; end <= code.offset + code.size; end += 4) {
        if (!targets.before(end).empty()) called.push_back(targets.before(end));
      }
    }
    EXPECT_THAT(called, testing::ElementsAre("one", "two")) << options;
  }
}

TEST_P(Arm64Code, ATrappedCopyEndsInATrappedFunction) {
  const std::string emulator = shell("uname -m").output == "aarch64" ? "env" : "qemu-aarch64";
  if (!can_link() || shell("command -v " + emulator).exit != 0) GTEST_SKIP() << "lld or qemu-user is not installed";
  link(R"(
    volatile int n;
    void large(void) { n = n * 3 + 1; }
    void small(void) {}
    void unused(void) { n = n * 5 + 1; }
    void (*volatile functions[])(void) = {large, small};
    void _start(void) {
      functions[0]();
      functions[1]();
      __asm__ volatile("mov x8, #94; mov x0, #0; svc #0");
    })",
       "-static -mbranch-protection=standard");
  const auto exit_of = [&](const std::string& function) {
    EXPECT_TRUE(write_trapped(path("out"), {function}, path("copy")));
    return shell("ulimit -c 0; " + emulator + " ./copy; echo $?", folder_.path).output;
  };
  EXPECT_EQ(exit_of("unused"), "0");
  EXPECT_EQ(exit_of("large"), "99");
  EXPECT_EQ(exit_of("small"), "133") << "SIGTRAP";
}

INSTANTIATE_TEST_SUITE_P(Compilers, Arm64Code,
                         testing::Values("aarch64-linux-gnu-g++", "clang-14 --target=aarch64-linux-gnu"),
                         [](const auto& compiler) { return compiler.index == 0 ? "gcc" : "clang"; });

}  // namespace
}  // namespace harness
