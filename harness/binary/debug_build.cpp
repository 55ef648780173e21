#include "harness/binary/debug_build.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <memory>
#include <sstream>
#include <utility>

#include "harness/binary/elf_file.h"

namespace harness {
namespace {

using namespace std::string_view_literals;

constexpr const char *unoptimised_build = "without optimisation", *coverage_build = "for coverage",
                     *race_build = "with the race detector";

bool has_text(std::string_view bytes, std::string_view text) {
  return memmem(bytes.data(), bytes.size(), text.data(), text.size()) != nullptr;
}

// Rust's `for` calls a function that only returns its argument, which any optimisation removes. Rust has two ways to
// mangle its name.
bool is_rust_identity_function(std::string_view name) {
  return name.starts_with("_ZN63_$LT$I$u20$as$u20$core..iter..traits..collect..IntoIterator$GT$9into_iter") ||
         (name.starts_with("_RNvXNtNtNtCs") && has_text(name.substr(0, 60), "4core4iter6traits7collect") &&
          has_text(name, "12IntoIterator9into_iter"));
}

std::string debug_build_by_symbols(const ElfFile& elf) {
  constexpr std::pair<std::string_view, const char*> runtimes[] = {
      {"__asan_init", "with AddressSanitizer"}, {"__hwasan_init", "with AddressSanitizer"},
      {"__tsan_init", "with ThreadSanitizer"},  {"__msan_init", "with MemorySanitizer"},
      {"__gcov_init", coverage_build},          {"__ubsan_handle_", "with UndefinedBehaviorSanitizer"}};
  std::size_t first = std::size(runtimes);  // The other sanitizers' libraries contain the last one.
  bool is_unoptimised_rust = false;
  for (const Elf64_Word table : {SHT_DYNSYM, SHT_SYMTAB}) {
    for (const ElfSymbol& symbol : elf.symbols(table)) {
      // Libraries refer to a sanitizer weakly, in case the program has one.
      if (symbol.st_shndx == SHN_UNDEF && ELF64_ST_BIND(symbol.st_info) == STB_WEAK) continue;
      const std::string_view name = symbol.name;
      for (std::size_t i = 0; i < first; ++i) {
        if (name.starts_with(runtimes[i].first)) first = i;
      }
      is_unoptimised_rust = is_unoptimised_rust || is_rust_identity_function(name);
    }
  }
  return first < std::size(runtimes) ? runtimes[first].second : is_unoptimised_rust ? unoptimised_build : "";
}

// Even a stripped program has the absolute paths of the files to which gcov writes its counts.
bool names_gcov_files(std::string_view constants) {
  constexpr std::string_view ending = ".gcda\0"sv;
  if (!has_text(constants, "GCOV_PREFIX")) return false;
  for (std::size_t at = constants.find(ending); at != constants.npos; at = constants.find(ending, at + 1)) {
    if (constants[constants.rfind('\0', at) + 1] == '/') return true;
  }
  return false;
}

// GCC and Go record their options in each compilation unit. Returns the last -O, "-O0" for none, or "" if it's unknown.
std::string optimisation_in(const std::string& producer) {
  const bool is_go = producer.starts_with("Go cmd/compile");
  if (!is_go && !(producer.starts_with("GNU ") && has_text(producer, " -"))) return "";
  std::string level = is_go ? "" : "-O0";
  std::istringstream words(producer);
  for (std::string word; words >> word;) {
    if (is_go ? word == "-N" : word.starts_with("-O")) level = word;
  }
  return level;
}

// Projects turn optimisation off for a single file on purpose, so it takes a good part of the code.
std::string debug_build_by_options(Elf* file) {
  constexpr double min_fraction = 0.25;
  const std::unique_ptr<Dwarf, int (*)(Dwarf*)> dwarf(dwarf_begin_elf(file, DWARF_C_READ, nullptr), dwarf_end);
  std::map<std::string, double> bytes_by_level;
  double all_bytes = 0;
  Dwarf_Off next = 0;
  std::size_t header_size = 0;
  for (Dwarf_Off at = 0; dwarf && dwarf_nextcu(dwarf.get(), at, &next, &header_size, nullptr, nullptr, nullptr) == 0;
       at = next) {
    Dwarf_Die unit;
    Dwarf_Attribute attribute;
    if (dwarf_offdie(dwarf.get(), at + header_size, &unit) == nullptr) continue;
    const char* const producer = dwarf_formstring(dwarf_attr(&unit, DW_AT_producer, &attribute));
    const std::string level = optimisation_in(producer == nullptr ? "" : producer);
    if (level == "-N") return "without optimisation (-N)";
    Dwarf_Addr base = 0, begin = 0, end = 0;
    for (std::ptrdiff_t range = 0; (range = dwarf_ranges(&unit, range, &base, &begin, &end)) > 0;) {
      bytes_by_level[level] += double(end - begin);
      all_bytes += double(end - begin);
    }
  }
  if (bytes_by_level["-O0"] + bytes_by_level["-Og"] <= min_fraction * all_bytes) return "";
  return bytes_by_level["-Og"] > bytes_by_level["-O0"] ? "for debugging (-Og)" : unoptimised_build;
}

// Clang doesn't record its options, and not every file has debug information. But an unoptimised x86-64 function begins
// by storing its first argument in its frame.
bool stores_most_arguments(std::string_view code, std::uint32_t functions) {
  constexpr double min_fraction = 0.2;
  constexpr std::string_view prologue = "\x55\x48\x89\xe5";  // push %rbp; mov %rsp, %rbp
  double count = 0;
  for (std::size_t at = code.find(prologue); at != code.npos; at = code.find(prologue, at + 1)) {
    std::string_view rest = code.substr(at + prologue.size());
    const auto skip = [&](std::string_view start, std::size_t size) {
      if (rest.starts_with(start)) rest.remove_prefix(std::min(size, rest.size()));
    };
    skip("\x48\x83\xec", 4);  // sub $size, %rsp
    skip("\x48\x81\xec", 7);
    skip("H", 1);                                                           // The argument has 64 bits.
    count += rest.starts_with("\x89\x7d") || rest.starts_with("\x89\xbd");  // mov %rdi, offset(%rbp)
  }
  return functions > 0 && count >= min_fraction * functions;
}

std::string debug_build_of_elf(Elf* file) {
  std::size_t size = 0;
  const char* const start = elf_rawfile(file, &size);
  const ElfFile elf(std::string_view(start, start == nullptr ? 0 : size));
  if (!elf.head()) return "";
  const auto bytes = [&](const char* name) { return elf.section(name) == nullptr ? ""sv : elf.section(name)->bytes; };

  if (has_text(bytes(".go.buildinfo"), "\t-race=true")) return race_build;
  if (has_text(bytes(".go.buildinfo"), "\t-cover=true") || elf.section("__llvm_prf_cnts") != nullptr ||
      names_gcov_files(bytes(".rodata")))
    return coverage_build;
  if (std::string how = debug_build_by_symbols(elf); !how.empty()) return how;
  if (std::string how = debug_build_by_options(file); !how.empty()) return how;
  constexpr std::size_t function_count_offset = 8;  // in the index of the unwinding tables
  const std::uint32_t functions = value_at<std::uint32_t>(bytes(".eh_frame_hdr"), function_count_offset).value_or(0);
  // Go's own functions aren't in that index.
  const bool is_counted = elf.head()->e_machine == EM_X86_64 && elf.section(".go.buildinfo") == nullptr;
  return is_counted && stores_most_arguments(bytes(".text"), functions) ? unoptimised_build : "";
}

}  // namespace

std::string debug_build_of(const std::string& file) {
  std::error_code ignored;
  const int descriptor =
      std::filesystem::is_regular_file(file, ignored) ? open(file.c_str(), O_RDONLY | O_CLOEXEC) : -1;
  if (descriptor < 0) return "";
  elf_version(EV_CURRENT);
  const std::unique_ptr<Elf, int (*)(Elf*)> elf(elf_begin(descriptor, ELF_C_READ_MMAP, nullptr), elf_end);
  std::string how = elf && elf_kind(elf.get()) == ELF_K_ELF ? debug_build_of_elf(elf.get()) : "";
  close(descriptor);
  return how;
}

}  // namespace harness
