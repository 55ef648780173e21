#include "harness/binary/code_graph.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>
#include <stdexcept>

#include "harness/binary/elf_file.h"
#include "harness/binary/hasher.h"
#include "harness/binary/instruction_set.h"
#include "harness/binary/wasm_object.h"

namespace harness {
namespace {

constexpr std::string_view archive_magic = "!<arch>\n", thin_archive_magic = "!<thin>\n";
constexpr std::uint32_t no_part = UINT32_MAX;

// A parsed view of one ELF object file.
class ObjectFile {
 public:
  explicit ObjectFile(std::string_view bytes) : file_(bytes), symbols_(file_.symbols(SHT_SYMTAB)) {
    const std::vector<ElfSection>& all = file_.sections();
    relocations_.resize(all.size());
    for (const ElfSection& section : all) {
      if (section.sh_type != SHT_RELA || section.sh_info >= all.size()) continue;
      relocations_[section.sh_info] = file_.relocations(section);
      std::ranges::sort(relocations_[section.sh_info], {}, &Elf64_Rela::r_offset);
    }
  }

  bool has_machine_code() const { return !file_.sections().empty() && file_.head()->e_type == ET_REL; }
  const std::vector<ElfSection>& sections() const { return file_.sections(); }
  const std::vector<ElfSymbol>& symbols() const { return symbols_; }
  const std::vector<Elf64_Rela>& relocations(std::size_t section) const { return relocations_[section]; }
  const ElfSymbol* symbol_of(const Elf64_Rela& relocation) const {
    const std::uint64_t index = ELF64_R_SYM(relocation.r_info);
    return index < symbols_.size() ? &symbols_[index] : nullptr;
  }

 private:
  ElfFile file_;
  std::vector<ElfSymbol> symbols_;
  std::vector<std::vector<Elf64_Rela>> relocations_;
};

bool is_local(const ElfSymbol& symbol) { return ELF64_ST_BIND(symbol.st_info) == STB_LOCAL; }
// Whether this is an absolute symbol: a named number defined in assembly.
bool is_constant(const ElfSymbol& symbol) {
  const int type = ELF64_ST_TYPE(symbol.st_info);
  return symbol.st_shndx == SHN_ABS && type != STT_FILE && type != STT_SECTION;
}
bool is_defined(const ElfSymbol& symbol) { return symbol.st_shndx != SHN_UNDEF && symbol.st_shndx < SHN_LORESERVE; }

// Returns the constant at an offset in a mergeable section. The linker may move it, so only its value matters. On
// x86-64, the offset is relative to the end of the instruction, and an immediate operand skews it, as in "cmppd $1,
// .LC0(%rip)". If the offset points between two constants, both are returned.
std::string_view constant_at(const ElfSection& section, std::int64_t offset) {
  const std::string_view data = section.bytes;
  const std::uint64_t size = std::max<std::uint64_t>(section.sh_entsize, 1);
  std::uint64_t begin = std::uint64_t(std::max<std::int64_t>(offset, 0)) / size * size;
  if (begin >= data.size()) return {};
  const bool is_exact = offset >= 0 && begin == std::uint64_t(offset);
  if ((section.sh_flags & SHF_STRINGS) == 0) return data.substr(begin, is_exact || offset < 0 ? size : 2 * size);
  const auto end_of = [&](std::uint64_t at) {  // finds the terminator; characters may be several bytes wide
    while (at < data.size() && data.substr(at, size).find_first_not_of('\0') != std::string_view::npos) at += size;
    return std::min<std::uint64_t>(at, data.size());
  };
  return data.substr(begin, end_of(begin) - begin);
}

// Rust refers to a string by address and length. Returns the string if it's the path of a Rust source, or else "".
std::string_view rust_source_at(const ObjectFile& object, std::size_t section, const Elf64_Rela& relocation) {
  const ElfSymbol* symbol = object.symbol_of(relocation);
  const auto length =
      value_at<std::uint64_t>(object.sections()[section].bytes, relocation.r_offset + sizeof(std::uint64_t));
  if (symbol == nullptr || !is_defined(*symbol) || symbol->st_shndx >= object.sections().size() || !length) return {};
  const std::string_view target = object.sections()[symbol->st_shndx].bytes;
  const std::uint64_t begin = symbol->st_value + std::uint64_t(relocation.r_addend);
  const std::string_view text = target.substr(std::min<std::uint64_t>(begin, target.size()), *length);
  return text.size() == *length && text.ends_with(rust_ending) ? text : std::string_view();
}

// Returns the reason why the references of the object's code and data can't all be followed, or "".
std::string relocation_problem(const ObjectFile& object, const InstructionSet& instructions) {
  constexpr std::uint32_t compact_relocations = 0x40000014;  // LLVM's SHT_CREL
  for (std::size_t at = 0; at < object.sections().size(); ++at) {
    const ElfSection& section = object.sections()[at];
    if (section.sh_type == SHT_REL || section.sh_type == compact_relocations)
      return "has relocations in a format that swarmperf can't read";
    if ((section.sh_flags & SHF_ALLOC) == 0) continue;
    for (const Elf64_Rela& relocation : object.relocations(at)) {
      const std::uint32_t type = ELF64_R_TYPE(relocation.r_info);
      if (instructions.kind_of(type) == RelocationKind::unknown)
        return fmt::format("has a relocation of type {}, which swarmperf doesn't know", type);
    }
  }
  return "";
}

// Returns the offset in `code` of the instruction that a relocation at `offset` belongs to, if that's a direct call.
std::optional<std::uint64_t> call_at(std::string_view code, std::uint64_t offset, std::uint16_t machine) {
  if (machine == EM_AARCH64) {
    const bool is_bl = value_at<std::uint32_t>(code, offset).value_or(0) >> 26 == 0x25;
    return is_bl ? std::optional(offset) : std::nullopt;
  }
  return value_at<std::uint8_t>(code, offset - 1) == 0xe8 ? std::optional(offset - 1) : std::nullopt;
}

// The exception table of one function. The records in .eh_frame map functions to ranges of these tables.
struct ExceptionTableRange {
  std::size_t table;  // index of the section
  std::uint64_t begin, end;
};
std::multimap<std::size_t, ExceptionTableRange> exception_tables_of(const ObjectFile& object) {  // by code section
  std::multimap<std::size_t, ExceptionTableRange> ranges;
  std::map<std::size_t, std::set<std::uint64_t>> table_starts;  // by table
  for (std::size_t at = 0; at < object.sections().size(); ++at) {
    if (object.sections()[at].name != ".eh_frame") continue;
    const std::string_view frames = object.sections()[at].bytes;
    const std::vector<Elf64_Rela>& relocations = object.relocations(at);
    std::size_t next = 0;
    for (std::size_t record = 0; record + 4 <= frames.size();) {
      const std::uint32_t size = *value_at<std::uint32_t>(frames, record);
      if (size == 0 || size == UINT32_MAX) break;
      const std::size_t end = record + 4 + size;
      std::optional<std::size_t> function;
      for (; next < relocations.size() && relocations[next].r_offset < end; ++next) {
        const ElfSymbol* symbol = object.symbol_of(relocations[next]);
        if (symbol == nullptr || !is_defined(*symbol) || symbol->st_shndx >= object.sections().size()) continue;
        const bool is_code = (object.sections()[symbol->st_shndx].sh_flags & SHF_EXECINSTR) != 0;
        if (is_code && !function) {
          function = symbol->st_shndx;
        } else if (function && !is_code) {
          const auto offset = symbol->st_value + std::uint64_t(relocations[next].r_addend);
          ranges.insert({*function, {symbol->st_shndx, offset, 0}});
          table_starts[symbol->st_shndx].insert(offset);
        }
      }
      record = end;
    }
  }
  // A table ends where the next one of its section begins.
  for (auto& [function, entry] : ranges) {
    const auto next = table_starts[entry.table].upper_bound(entry.begin);
    entry.end = next == table_starts[entry.table].end() ? object.sections()[entry.table].sh_size : *next;
  }
  return ranges;
}

}  // namespace

bool is_source_path(std::string_view text) {
  const std::size_t dot = text.rfind('.');
  if (dot == std::string_view::npos) return false;
  // This list is deliberately separate from the one in c_files.h: every extension added here could hide a change to a
  // string.
  for (const std::string_view ending :
       {".cpp", ".cc", ".cxx", ".c", ".C", ".c++", ".h", ".hpp", ".hh", ".hxx", ".inc"}) {
    if (text.substr(dot) == ending) return true;
  }
  return false;
}

std::string name_of_source(std::string path) {
  std::replace_if(
      path.begin(), path.end(), [](char c) { return c == ' ' || c == '\n'; }, '_');
  return "source:" + path;
}

std::string name_in_record(std::string name) {
  std::replace(name.begin(), name.end(), ' ', '\t');
  return name;
}

std::string CodeGraph::add(const std::string& name, std::string_view bytes) {
  if (bytes.starts_with(thin_archive_magic)) return name + " is a thin archive";
  if (!bytes.starts_with(archive_magic)) {
    const std::string problem = add_object(bytes);
    return problem.empty() ? "" : name + " " + problem;
  }
  // Each member starts at an even offset, with a 60-byte header that has its decimal size at offset 48 (ar(5)).
  for (std::size_t at = archive_magic.size(); at + 60 <= bytes.size();) {
    std::size_t size = 0;
    const std::string_view digits = bytes.substr(at + 48, 10);
    if (std::from_chars(digits.data(), digits.data() + digits.size(), size).ec != std::errc())
      return name + " is a damaged archive";
    const std::string_view member = bytes.substr(at + 60, size), member_name = bytes.substr(at, 16);
    // Skip the archive's index and rustc's metadata.
    const bool is_metadata = member_name.starts_with("/ ") || member_name.starts_with("//") ||
                             member_name.starts_with("/SYM64/") || member_name.starts_with("lib.rmeta/");
    if (!is_metadata) {
      if (const std::string problem = add_object(member); !problem.empty()) return fmt::format("{} {}", name, problem);
    }
    at += 60 + size + size % 2;
  }
  return "";
}

std::string CodeGraph::add_object(std::string_view bytes) {
  if (bytes.starts_with(wasm_start)) return add_module(bytes);
  const ObjectFile object(bytes);
  if (!object.has_machine_code()) return "holds no machine code (link-time optimisation?)";
  const InstructionSet* const instructions = instruction_set_of(bytes);
  if (instructions == nullptr) return "holds code for a processor other than x86-64 and arm64";
  if (std::string problem = relocation_problem(object, *instructions); !problem.empty()) return problem;
  std::vector<std::uint32_t> part_of(object.sections().size(), no_part);
  for (std::size_t at = 0; at < object.sections().size(); ++at) {
    const ElfSection& section = object.sections()[at];
    const std::string name(section.name);
    if (name.starts_with(".gnu.lto_")) return "was made for link-time optimisation";
    const bool is_metadata = name == ".eh_frame" || name.starts_with(".gcc_except_table") || name.starts_with(".note");
    if ((section.sh_flags & SHF_ALLOC) == 0 || is_metadata) continue;
    part_of[at] = std::uint32_t(parts_.size());
    CodePart part;
    part.is_function = (section.sh_flags & SHF_EXECINSTR) != 0;
    part.is_writable = (section.sh_flags & SHF_WRITE) != 0 && !name.starts_with(".data.rel.ro");
    part.runs_before_main =
        name.starts_with(".init_array") || name.starts_with(".preinit_array") || name.starts_with(".ctors");
    parts_.push_back(std::move(part));
  }
  std::map<std::uint32_t, std::set<std::uint64_t>> symbol_offsets;  // the distinct symbol offsets in each part
  for (const ElfSymbol& symbol : object.symbols()) {
    if (is_constant(symbol) && !is_local(symbol)) {
      Hasher hasher;
      hasher.add(symbol.st_value);
      const std::string name(symbol.name);
      defined_[name].push_back({std::uint32_t(parts_.size()), symbol.st_value});
      parts_.push_back({.own = hasher.hash(), .name = name});
    }
    if (!is_defined(symbol) || symbol.st_shndx >= part_of.size() || part_of[symbol.st_shndx] == no_part) continue;
    const int type = ELF64_ST_TYPE(symbol.st_info);
    if (type == STT_SECTION || type == STT_FILE) continue;
    const std::string name(symbol.name);
    if (is_local(symbol) && is_mapping_symbol(name)) continue;
    CodePart& part = parts_[part_of[symbol.st_shndx]];
    if (part.name.empty() || !is_local(symbol)) part.name = name;
    if (!is_local(symbol)) defined_[name].push_back({part_of[symbol.st_shndx], symbol.st_value});
    symbol_offsets[part_of[symbol.st_shndx]].insert(symbol.st_value);
  }
  // Without -ffunction-sections or -fdata-sections, a part holds several symbols, and no single name describes it.
  for (const auto& [part, offsets] : symbol_offsets) {
    if (offsets.size() > 1) parts_[part].name.clear();
  }
  // Returns the constant that a relocation points to, if the target section is mergeable.
  const auto constant_of = [&](const Elf64_Rela& relocation, std::size_t from) -> std::optional<std::string_view> {
    const ElfSymbol* symbol = object.symbol_of(relocation);
    if (symbol == nullptr || !is_defined(*symbol) || symbol->st_shndx >= part_of.size()) return std::nullopt;
    const ElfSection& target = object.sections()[symbol->st_shndx];
    if ((target.sh_flags & SHF_MERGE) == 0) return std::nullopt;
    const bool is_section = ELF64_ST_TYPE(symbol->st_info) == STT_SECTION;
    const RelocationKind kind = instructions->kind_of(ELF64_R_TYPE(relocation.r_info));
    const bool is_after_field = kind == RelocationKind::after_field;
    // Offsets in data are relative to the start of a table, which is unknown, so any constant may be the target.
    const bool is_code = (object.sections()[from].sh_flags & SHF_EXECINSTR) != 0;
    if (is_section && (kind == RelocationKind::difference || (is_after_field && !is_code))) return target.bytes;
    const std::int64_t offset =
        is_section ? relocation.r_addend + (is_after_field ? 4 : 0) : std::int64_t(symbol->st_value);
    return constant_at(target, offset);
  };
  // Returns the bytes of a section, with line numbers replaced by hashes of their source lines.
  const auto normalised_bytes = [&](std::size_t at, std::uint64_t begin, std::uint64_t end) {
    const std::string_view whole = object.sections()[at].bytes;
    // In a corrupt file, the range may begin outside of its section.
    const std::string_view part = whole.substr(std::min<std::uint64_t>(begin, whole.size()), end - begin);
    const bool is_code = (object.sections()[at].sh_flags & SHF_EXECINSTR) != 0;
    std::vector<PathReference> paths;
    std::vector<std::uint64_t> calls;
    for (const Elf64_Rela& relocation : object.relocations(at)) {
      if (relocation.r_offset < begin || relocation.r_offset >= end) continue;
      if (const ElfSymbol* callee = object.symbol_of(relocation); is_code && !paths.empty() && callee != nullptr) {
        const auto call = call_at(part, relocation.r_offset - begin, instructions->machine);
        if (call && takes_line_number(std::string(callee->name))) calls.push_back(*call);
      }
      const auto constant = constant_of(relocation, at);
      const std::string_view path = constant && is_source_path(*constant) ? *constant
                                    : is_code                             ? std::string_view()
                                                                          : rust_source_at(object, at, relocation);
      if (!path.empty()) paths.push_back({relocation.r_offset - begin, std::string(path)});
    }
    if (paths.empty()) return std::string(part);
    return is_code ? code_without_lines(part, paths, lines_, calls, instructions->machine)
                   : data_without_lines(part, paths, lines_);
  };
  // Hashes the bytes from `begin` to `end` of a section, and adds their relocation targets to a part.
  const auto hash_range = [&](Hasher& hasher, std::uint32_t part_index, std::size_t at, std::uint64_t begin,
                              std::uint64_t end) {
    const ElfSection& section = object.sections()[at];
    if (section.sh_type == SHT_NOBITS) hasher.add(section.sh_size);
    hasher.add(normalised_bytes(at, begin, end));
    const std::vector<Elf64_Rela>& all = object.relocations(at);
    const auto first = std::lower_bound(all.begin(), all.end(), begin,
                                        [](const Elf64_Rela& r, std::uint64_t offset) { return r.r_offset < offset; });
    for (auto next = first; next != all.end() && next->r_offset < end; ++next) {
      const Elf64_Rela& relocation = *next;
      const std::uint32_t type = ELF64_R_TYPE(relocation.r_info);
      hasher.add(relocation.r_offset - begin);
      hasher.add(std::uint64_t(type));
      const ElfSymbol* symbol = object.symbol_of(relocation);
      if (symbol == nullptr) continue;
      if (is_constant(*symbol)) hasher.add(symbol->st_value);
      const bool is_defined_here = is_defined(*symbol) && symbol->st_shndx < part_of.size();
      if (const auto constant = constant_of(relocation, at)) {
        if (ELF64_ST_TYPE(symbol->st_info) != STT_SECTION) hasher.add(std::uint64_t(relocation.r_addend));
        hasher.add(*constant);
        if (is_source_path(*constant)) wanted_.emplace_back(part_index, name_of_source(std::string(*constant)));
      } else if (is_defined_here && is_local(*symbol)) {
        hasher.add(symbol->st_value + std::uint64_t(relocation.r_addend));
        if (part_of[symbol->st_shndx] != no_part) parts_[part_index].targets.push_back(part_of[symbol->st_shndx]);
      } else {
        hasher.add(std::uint64_t(relocation.r_addend));
        wanted_.emplace_back(part_index, std::string(symbol->name));
      }
    }
  };
  const auto exception_tables = exception_tables_of(object);
  for (std::size_t at = 0; at < part_of.size(); ++at) {
    if (part_of[at] == no_part) continue;
    Hasher hasher;
    hash_range(hasher, part_of[at], at, 0, object.sections()[at].sh_size);
    const auto [from, until] = exception_tables.equal_range(at);
    for (auto entry = from; entry != until; ++entry)
      hash_range(hasher, part_of[at], entry->second.table, entry->second.begin, entry->second.end);
    parts_[part_of[at]].own = hasher.hash();
  }
  return "";
}

// Each global symbol becomes a part of its own, a "joint". If several objects define it, as with inline functions, the
// linker picks one. The joint refers to all definitions, so the linker's choice doesn't matter.
void CodeGraph::join(const std::set<std::string>& called_back) {
  std::map<std::string, std::uint32_t, std::less<>> joints;
  const auto joint_of = [&](const std::string& name) {
    const auto [joint, is_new] = joints.try_emplace(name, std::uint32_t(parts_.size()));
    if (!is_new) return joint->second;
    CodePart part;
    part.is_joint = true;
    Hasher hasher;
    const auto found = defined_.find(name);
    if (found == defined_.end()) {
      hasher.add(name);  // The symbol is from a shared library, which is the same in both versions.
      part.name = name;
    } else {
      std::set<std::uint64_t> values;  // Another copy of an inline function mustn't change the hash.
      for (const Defined& entry : found->second) {
        if (values.insert(entry.value).second) hasher.add(entry.value);
        part.targets.push_back(entry.part);
      }
    }
    part.own = hasher.hash();
    parts_.push_back(std::move(part));
    return joint->second;
  };
  for (const auto& [from, name] : wanted_) {
    const std::uint32_t joint = joint_of(name);
    parts_[from].targets.push_back(joint);
  }
  for (const std::string& name : called_back) {
    if (defined_.contains(name)) parts_[joint_of(name)].is_called_back = true;
  }
  wanted_.clear();
  count_callers();
}

std::string CodeGraph::text() const {
  std::string out;
  for (const CodePart& part : parts_) {
    out += fmt::format("{:x} {:x} ", part.own.high, part.own.low);
    for (const bool flag :
         {part.is_function, part.is_writable, part.runs_before_main, part.is_called_back, part.is_joint})
      out += flag ? '1' : '0';
    out += ' ' + (part.name.empty() ? "-" : name_in_record(part.name));
    for (const std::uint32_t target : part.targets) out += fmt::format(" {:x}", target);
    out += '\n';
  }
  return out;
}

CodeGraph CodeGraph::read(std::string_view text) {
  CodeGraph graph;
  const auto damaged = [] { return std::runtime_error("the record of its code is damaged"); };
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) throw damaged();
    std::string_view line = text.substr(0, end);
    text.remove_prefix(end + 1);
    const auto next_word = [&] {
      const std::size_t space = std::min(line.find(' '), line.size());
      const std::string_view found = line.substr(0, space);
      line.remove_prefix(std::min(space + 1, line.size()));
      return found;
    };
    const auto parse_hex = [&](std::string_view digits) {
      std::uint64_t value = 0;
      if (std::from_chars(digits.data(), digits.data() + digits.size(), value, 16).ec != std::errc()) throw damaged();
      return value;
    };
    CodePart part;
    part.own.high = parse_hex(next_word());
    part.own.low = parse_hex(next_word());
    const std::string_view flags = next_word();
    if (flags.size() != 5) throw damaged();
    part.is_function = flags[0] == '1';
    part.is_writable = flags[1] == '1';
    part.runs_before_main = flags[2] == '1';
    part.is_called_back = flags[3] == '1';
    part.is_joint = flags[4] == '1';
    part.name = next_word();
    std::replace(part.name.begin(), part.name.end(), '\t', ' ');
    if (part.name == "-") part.name.clear();
    while (!line.empty()) part.targets.push_back(std::uint32_t(parse_hex(next_word())));
    graph.parts_.push_back(std::move(part));
  }
  for (const CodePart& part : graph.parts_) {
    for (const std::uint32_t target : part.targets) {
      if (target >= graph.parts_.size()) throw damaged();
    }
  }
  return graph;
}

}  // namespace harness
