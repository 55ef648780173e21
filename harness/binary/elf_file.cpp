#include "harness/binary/elf_file.h"

#include <elfutils/libdwelf.h>
#include <gelf.h>

#include <algorithm>

namespace harness {

ElfFile::ElfFile(std::string_view bytes) {
  [[maybe_unused]] static const unsigned version = elf_version(EV_CURRENT);
  elf_.reset(elf_memory(const_cast<char*>(bytes.data()), bytes.size()), elf_end);
  Elf64_Ehdr head;
  if (gelf_getclass(elf_.get()) != ELFCLASS64 || gelf_getehdr(elf_.get(), &head) == nullptr) return;
  head_ = head;
  // A file with more than 65,279 sections has 0 here. It's left unread, because its symbols need a further table.
  Elf64_Shdr header;
  for (std::size_t i = 0; i < head.e_shnum && gelf_getshdr(elf_getscn(elf_.get(), i), &header) != nullptr; ++i) {
    const bool is_in_file = header.sh_type != SHT_NOBITS && header.sh_offset <= bytes.size();
    sections_.push_back({header, text_at(head.e_shstrndx, header.sh_name),
                         is_in_file ? bytes.substr(header.sh_offset, header.sh_size) : ""});
  }
}

std::string_view ElfFile::text_at(std::size_t table, std::size_t offset) const {
  const char* const text = elf_strptr(elf_.get(), table, offset);
  return text == nullptr ? "" : text;
}

template <class Entry>
std::vector<Entry> ElfFile::entries_of(const ElfSection& section) const {
  const Elf_Data* const data = elf_getdata(elf_getscn(elf_.get(), std::size_t(&section - sections_.data())), nullptr);
  std::vector<Entry> entries(data == nullptr || data->d_buf == nullptr ? 0 : data->d_size / sizeof(Entry));
  if (!entries.empty()) std::memcpy(entries.data(), data->d_buf, entries.size() * sizeof(Entry));
  return entries;
}

const ElfSection* ElfFile::section(std::string_view name) const {
  const auto found = std::ranges::find(sections_, name, &ElfSection::name);
  return found == sections_.end() ? nullptr : &*found;
}

std::vector<ElfSegment> ElfFile::segments() const {
  std::vector<ElfSegment> segments;
  Elf64_Phdr part;
  for (int i = 0; head_ && i < head_->e_phnum && gelf_getphdr(elf_.get(), i, &part) != nullptr; ++i) {
    if (part.p_type == PT_LOAD) segments.push_back({part.p_offset, part.p_filesz, part.p_vaddr});
  }
  return segments;
}

std::vector<ElfSymbol> ElfFile::symbols(Elf64_Word table_type) const {
  const auto table = std::ranges::find(sections_, table_type, &ElfSection::sh_type);
  std::vector<ElfSymbol> symbols;
  if (table == sections_.end()) return symbols;
  for (const Elf64_Sym& symbol : entries_of<Elf64_Sym>(*table))
    symbols.push_back({symbol, text_at(table->sh_link, symbol.st_name)});
  return symbols;
}

std::vector<Elf64_Rela> ElfFile::relocations(const ElfSection& section) const {
  return section.sh_type == SHT_RELA ? entries_of<Elf64_Rela>(section) : std::vector<Elf64_Rela>();
}

std::optional<std::string_view> ElfFile::dynamic_text(Elf64_Sxword tag) const {
  const auto table = std::ranges::find(sections_, Elf64_Word(SHT_DYNAMIC), &ElfSection::sh_type);
  if (table == sections_.end()) return std::nullopt;
  for (const Elf64_Dyn& entry : entries_of<Elf64_Dyn>(*table)) {
    if (entry.d_tag == tag) return text_at(table->sh_link, entry.d_un.d_val);
  }
  return std::nullopt;
}

std::string_view ElfFile::build_id() const {
  const void* id = nullptr;
  const ssize_t size = head_ ? dwelf_elf_gnu_build_id(elf_.get(), &id) : 0;
  return size > 0 ? std::string_view(static_cast<const char*>(id), std::size_t(size)) : "";
}

}  // namespace harness
