#include "harness/layouts/function_order.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <fstream>
#include <set>
#include <utility>

#include "harness/binary/elf_file.h"
#include "harness/layouts/layouts.h"
#include "harness/support/error.h"
#include "harness/support/hash_text.h"

namespace harness {
namespace {

constexpr std::size_t cache_line_bytes = 64;
constexpr std::size_t max_paddings_per_file = 60'000;  // because ELF numbers sections with 16 bits
constexpr std::uint64_t retained_section = 1U << 21;   // SHF_GNU_RETAIN, which --gc-sections respects

std::string padding_symbol(std::size_t number) { return fmt::format("swarmperf.padding.{}", number); }

template <class T>
void append_record(std::string& to, const T& record) {
  to.append(reinterpret_cast<const char*>(&record), sizeof record);
}

// Builds a relocatable ELF file (System V ABI, chapter 4).
class PaddingObject {
 public:
  PaddingObject() {
    add_section("", SHT_NULL, 0, "", 0);
    append_record(symbols_, Elf64_Sym{});
  }

  void add_padding(std::size_t number, std::size_t bytes) {
    // The number makes each section unique, because --icf would otherwise merge the sections.
    std::string content(bytes < sizeof number ? bytes + cache_line_bytes : bytes, '\0');
    std::memcpy(content.data(), &number, sizeof number);
    Elf64_Sym symbol{};
    symbol.st_name = add_name(padding_symbol(number));
    symbol.st_shndx = Elf64_Section(sections_.size());
    append_record(symbols_, symbol);
    add_section(".text.padding", SHT_PROGBITS, SHF_ALLOC | SHF_EXECINSTR | retained_section, content, cache_line_bytes);
  }

  std::string finish(const LinkedFunctions& program) {
    allow_branch_protection(program.machine);
    Elf64_Shdr& table = add_section(".symtab", SHT_SYMTAB, 0, symbols_, alignof(Elf64_Sym));
    table.sh_entsize = sizeof(Elf64_Sym);
    table.sh_info = Elf64_Word(symbols_.size() / sizeof(Elf64_Sym));  // All symbols are local.
    table.sh_link = Elf64_Word(sections_.size());
    add_section("", SHT_STRTAB, 0, names_, 1);

    Elf64_Ehdr header{};
    std::memcpy(header.e_ident, ELFMAG, SELFMAG);
    header.e_ident[EI_CLASS] = ELFCLASS64;
    header.e_ident[EI_DATA] = std::endian::native == std::endian::little ? ELFDATA2LSB : ELFDATA2MSB;
    header.e_ident[EI_VERSION] = EV_CURRENT;
    header.e_type = ET_REL;
    header.e_machine = program.machine;
    header.e_version = EV_CURRENT;
    header.e_flags = program.flags;
    header.e_ehsize = sizeof header;
    header.e_shoff = file_.size();
    header.e_shentsize = sizeof(Elf64_Shdr);
    header.e_shnum = Elf64_Half(sections_.size());
    header.e_shstrndx = Elf64_Half(sections_.size() - 1);
    std::memcpy(file_.data(), &header, sizeof header);
    for (const Elf64_Shdr& section : sections_) append_record(file_, section);
    return std::move(file_);
  }

 private:
  // lld turns a protection such as BTI off for the whole program if one object doesn't declare it.
  void allow_branch_protection(std::uint16_t machine) {
    if (machine != EM_X86_64 && machine != EM_AARCH64) return;
    constexpr std::uint32_t property_note_type = 5, x86_features = 0xc0000002, arm_features = 0xc0000000;
    std::string note;
    append_record(note, Elf64_Nhdr{4, 16, property_note_type});
    note.append("GNU", 4);
    append_record(note, std::array<std::uint32_t, 4>{machine == EM_X86_64 ? x86_features : arm_features, 4, ~0U, 0});
    add_section(".note.gnu.property", SHT_NOTE, SHF_ALLOC, note, 8);
  }

  Elf64_Word add_name(const std::string& name) {
    if (name.empty()) return 0;
    const auto at = Elf64_Word(names_.size());
    names_ += name + '\0';
    return at;
  }

  Elf64_Shdr& add_section(const std::string& name, Elf64_Word type, Elf64_Xword flags, const std::string& content,
                          Elf64_Xword alignment) {
    sections_.push_back({add_name(name), type, flags, 0, file_.size(), content.size(), 0, 0, alignment, 0});
    file_ += content;
    file_.append((8 - file_.size() % 8) % 8, '\0');
    return sections_.back();
  }

  std::string file_ = std::string(sizeof(Elf64_Ehdr), '\0'), names_ = std::string(1, '\0'), symbols_;
  std::vector<Elf64_Shdr> sections_;
};

void write_for_linker(const std::filesystem::path& file, const std::string& bytes) {
  if (std::ofstream(file, std::ios::binary) << bytes << std::flush) return;
  throw Error(Exit::build,
              fmt::format("cannot write {}; free some space, or set TMPDIR to another folder", file.string()));
}

}  // namespace

LinkedFunctions linked_functions(std::string_view program) {
  const ElfFile elf(program);
  if (elf.sections().empty()) return {};
  const auto is_text = [&](std::size_t at) {
    return at < elf.sections().size() && elf.sections()[at].name.starts_with(".text");
  };
  std::set<std::string> names;
  for (const ElfSymbol& symbol : elf.symbols(SHT_SYMTAB)) {
    if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC && is_text(symbol.st_shndx)) names.emplace(symbol.name);
  }
  return {{names.begin(), names.end()}, elf.head()->e_machine, elf.head()->e_flags};
}

std::size_t padding_bytes(std::size_t layout) {
  // Any four consecutive entries cover all offsets that a 4-byte-aligned function can have, as on arm64.
  constexpr std::array<std::size_t, 12> shift_by_round = {0, 10, 5, 15, 2, 8, 7, 13, 1, 11, 4, 14};
  const std::size_t offset = layout % alignment_count * (cache_line_bytes / alignment_count);
  return (cache_line_bytes + offset - shift_by_round[layout / alignment_count % shift_by_round.size()]) %
         cache_line_bytes;
}

void write_function_order(const LinkedFunctions& functions, std::size_t layout, const std::filesystem::path& folder,
                          const std::string& options) {
  std::vector<std::pair<std::uint64_t, std::string_view>> shuffled;
  for (const std::string& name : functions.names)
    shuffled.emplace_back(XXH3_64bits_withSeed(name.data(), name.size(), layout), name);
  std::ranges::sort(shuffled);
  // lld itself shuffles the code that has no name.
  std::string order, linker_options = fmt::format("--shuffle-sections=.text*={}\n", layout + 1);
  for (std::size_t first = 0; first < shuffled.size(); first += max_paddings_per_file) {
    PaddingObject object;
    for (std::size_t i = first; i < std::min(first + max_paddings_per_file, shuffled.size()); ++i) {
      object.add_padding(i, padding_bytes(layout));
      order += fmt::format("{}\n{}\n", padding_symbol(i), shuffled[i].second);
    }
    const std::string name = fmt::format("{}.{}.o", options, first);
    write_for_linker(folder / name, object.finish(functions));
    linker_options += name + '\n';
  }
  write_for_linker(folder / (options + ".order"), order);
  write_for_linker(
      folder / options,
      linker_options + fmt::format("--symbol-ordering-file={}.order\n--no-warn-symbol-ordering\n", options));
}

}  // namespace harness
