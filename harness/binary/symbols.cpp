#include "harness/binary/symbols.h"

#include <cxxabi.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/binary/elf_file.h"
#include "harness/binary/instruction_set.h"
#include "harness/binary/rust_names.h"

namespace harness {
namespace {

bool is_code(const Elf64_Sym& symbol, const std::vector<ElfSection>& sections) {
  const int type = ELF64_ST_TYPE(symbol.st_info);
  if (type != STT_FUNC && type != STT_GNU_IFUNC && type != STT_NOTYPE) return false;
  return symbol.st_shndx < sections.size() && (sections[symbol.st_shndx].sh_flags & SHF_EXECINSTR) != 0;
}

}  // namespace

Symbols::Symbols(const std::string& file) {
  const std::string contents = bytes_of(file);
  const ElfFile elf(contents);
  segments_ = elf.segments();
  read_functions(elf);
}

Symbols Symbols::of_debug_package(const std::string& file) {
  Symbols found;
  const std::string contents = bytes_of(file);
  const ElfFile elf(contents);
  std::string id;
  for (const char byte : elf.build_id()) id += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  if (id.empty()) return found;
  found.segments_ = elf.segments();  // The debug file contains no code.
  // Debian, Fedora, Arch and others name the files of debug packages this way.
  found.read_functions(ElfFile(bytes_of("/usr/lib/debug/.build-id/" + id.insert(2, "/") + ".debug")));
  return found;
}

void Symbols::read_functions(const ElfFile& elf) {
  for (const Elf64_Word table : {SHT_SYMTAB, SHT_DYNSYM}) {
    for (const ElfSymbol& symbol : elf.symbols(table)) {
      if (!is_code(symbol, elf.sections()) || is_mapping_symbol(symbol.name)) continue;
      const ElfSection& code = elf.sections()[symbol.st_shndx];
      functions_.push_back({symbol.st_value, symbol.st_size, code.sh_addr + code.sh_size, std::string(symbol.name)});
    }
    if (!functions_.empty()) break;
  }
  // at() takes the last of several names for one address. So symbols with a size are sorted last, and among those the
  // shortest name wins: people write malloc, not __libc_malloc.
  std::stable_sort(functions_.begin(), functions_.end(), [](const Function& a, const Function& b) {
    if (a.start != b.start) return a.start < b.start;
    return a.size != b.size ? a.size < b.size : a.name.size() > b.name.size();
  });
}

std::string Symbols::at(std::uint64_t offset) const {
  for (const ElfSegment& s : segments_) {
    if (offset < s.offset || offset - s.offset >= s.size) continue;
    const std::uint64_t address = offset - s.offset + s.address;
    const auto next = std::upper_bound(functions_.begin(), functions_.end(), address,
                                       [](std::uint64_t a, const Function& f) { return a < f.start; });
    if (next == functions_.begin()) return "";
    const Function& found = *std::prev(next);
    // Assembly functions may have no size. They extend to the next symbol of their section.
    return address < (found.size == 0 ? found.section_end : found.start + found.size) ? found.name : "";
  }
  return "";
}

std::optional<std::vector<FilePart>> Symbols::places_of(const std::set<std::string>& names) const {
  std::vector<FilePart> places;
  std::set<std::string> missing = names;
  for (const Function& function : functions_) {
    if (!names.contains(function.name)) continue;
    const auto segment = std::find_if(segments_.begin(), segments_.end(), [&](const ElfSegment& s) {
      return function.start >= s.address && function.start + function.size <= s.address + s.size;
    });
    if (function.size == 0 || segment == segments_.end()) return std::nullopt;
    places.push_back({function.start - segment->address + segment->offset, function.size});
    missing.erase(function.name);
  }
  if (!missing.empty()) return std::nullopt;
  return places;
}

std::set<std::string> Symbols::names() const {
  std::set<std::string> all;
  for (const Function& function : functions_) all.insert(function.name);
  return all;
}

std::string function_name(const std::string& symbol) {
  if (std::string name = rust_name(symbol); !name.empty()) return name;
  std::string original = symbol.starts_with("_Z") ? symbol.substr(0, symbol.find('.')) : symbol;
  int status = 0;
  const std::unique_ptr<char, decltype(&std::free)> demangled(
      abi::__cxa_demangle(original.c_str(), nullptr, nullptr, &status), &std::free);
  if (status != 0) return original;
  std::string name = demangled.get();
  for (const std::string_view end : {" const", " &", " &&", " volatile"}) {
    if (name.ends_with(end)) name.erase(name.size() - end.size());
  }
  if (!name.ends_with(')')) return name;
  int depth = 0;
  for (std::size_t i = name.size(); i-- > 0;) {
    depth += name[i] == ')' ? 1 : name[i] == '(' ? -1 : 0;
    if (depth == 0) return i == 0 ? name : name.substr(0, i);
  }
  return name;
}

}  // namespace harness
