#include "harness/profile/source_frames.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <fcntl.h>
#include <gelf.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>

#include "harness/binary/symbols.h"

namespace harness {

// Finds the debug information entry (DIE) that covers an address. libdw can only do that with .debug_aranges, which
// clang and Go don't write.
class DieIndex {
 public:
  void add(Dwarf_Die die) {
    Dwarf_Addr base = 0, begin = 0, end = 0;
    for (std::ptrdiff_t next = 0; (next = dwarf_ranges(&die, next, &base, &begin, &end)) > 0;) {
      // Linkers give the address 0 or 1 to functions that they discard.
      if (begin > 1 && end > begin) by_begin_[begin] = {end, die};
    }
  }
  std::optional<Dwarf_Die> at(Dwarf_Addr address) const {
    auto found = by_begin_.upper_bound(address);
    if (found == by_begin_.begin() || address >= (--found)->second.first) return std::nullopt;
    return found->second.second;
  }

 private:
  std::map<Dwarf_Addr, std::pair<Dwarf_Addr, Dwarf_Die>> by_begin_;
};

namespace {

void index_function_dies(Dwarf_Die parent, DieIndex& index) {
  Dwarf_Die child;
  for (int status = dwarf_child(&parent, &child); status == 0; status = dwarf_siblingof(&child, &child)) {
    const int tag = dwarf_tag(&child);
    if (tag == DW_TAG_subprogram) index.add(child);
    if (tag != DW_TAG_inlined_subroutine) index_function_dies(child, index);  // Lambdas are inside functions.
  }
}

// Appends the inlined calls around an address, outermost first.
void add_inlined_dies(Dwarf_Die parent, Dwarf_Addr address, std::vector<Dwarf_Die>& calls) {
  Dwarf_Die child;
  for (int status = dwarf_child(&parent, &child); status == 0; status = dwarf_siblingof(&child, &child)) {
    const int tag = dwarf_tag(&child);
    if ((tag != DW_TAG_inlined_subroutine && tag != DW_TAG_lexical_block) || dwarf_haspc(&child, address) != 1)
      continue;
    if (tag == DW_TAG_inlined_subroutine) calls.push_back(child);
    return add_inlined_dies(child, address, calls);
  }
}

std::string text_of_attribute(Dwarf_Die& die, unsigned name) {
  Dwarf_Attribute attribute;
  const char* const text = dwarf_formstring(dwarf_attr_integrate(&die, name, &attribute));
  return text == nullptr ? "" : text;
}

Dwarf_Word number_of_attribute(Dwarf_Die& die, unsigned name) {
  Dwarf_Attribute attribute;
  Dwarf_Word number = 0;
  return dwarf_formudata(dwarf_attr(&die, name, &attribute), &number) == 0 ? number : 0;
}

// Only the mangled name includes the class, but not all compilers write it.
std::string name_of_function_die(Dwarf_Die& die) {
  const std::string mangled = text_of_attribute(die, DW_AT_linkage_name);
  const std::string demangled = mangled.empty() ? "" : function_name(mangled);
  return demangled == mangled ? text_of_attribute(die, DW_AT_name) : demangled;
}

}  // namespace

class SourceFrames::Reader {
 public:
  explicit Reader(const std::string& file)
      : file_(open(file.c_str(), O_RDONLY | O_CLOEXEC)), dwarf_(dwarf_begin(file_, DWARF_C_READ)) {
    if (dwarf_ == nullptr) return;
    Dwarf_Off next = 0;
    std::size_t header_bytes = 0;
    for (Dwarf_Off at = 0; dwarf_nextcu(dwarf_, at, &next, &header_bytes, nullptr, nullptr, nullptr) == 0; at = next) {
      if (Dwarf_Die unit; dwarf_offdie(dwarf_, at + header_bytes, &unit) != nullptr) units_.add(unit);
    }
  }
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;
  ~Reader() {
    dwarf_end(dwarf_);
    if (file_ >= 0) close(file_);
  }

  const std::vector<SourceFrame>& at(std::uint64_t offset) {
    const auto [found, is_new] = frames_by_offset_.try_emplace(offset);
    if (is_new && dwarf_ != nullptr) found->second = frames_at(address_of(offset));
    return found->second;
  }

 private:
  Dwarf_Addr address_of(std::uint64_t offset) const {
    GElf_Phdr segment;
    for (int i = 0; gelf_getphdr(dwarf_getelf(dwarf_), i, &segment) != nullptr; ++i) {
      if (segment.p_type == PT_LOAD && offset >= segment.p_offset && offset - segment.p_offset < segment.p_filesz)
        return offset - segment.p_offset + segment.p_vaddr;
    }
    return 0;
  }

  std::vector<SourceFrame> frames_at(Dwarf_Addr address) {
    std::optional<Dwarf_Die> unit = units_.at(address);
    if (!unit) return {};
    const auto [functions, is_new] = functions_.try_emplace(dwarf_dieoffset(&*unit));
    if (is_new) index_function_dies(*unit, functions->second);
    const std::optional<Dwarf_Die> function = functions->second.at(address);
    if (!function) return {};
    std::vector<Dwarf_Die> calls = {*function};
    add_inlined_dies(*function, address, calls);

    const std::filesystem::path folder = text_of_attribute(*unit, DW_AT_comp_dir);
    const auto path_of = [&](const char* name) { return name == nullptr ? "" : (folder / name).string(); };
    SourceFrame frame;
    if (Dwarf_Line* const line = dwarf_getsrc_die(&*unit, address)) {
      frame.file = path_of(dwarf_linesrc(line, nullptr, nullptr));
      dwarf_lineno(line, &frame.line);
    }
    Dwarf_Files* files = nullptr;
    dwarf_getsrcfiles(&*unit, &files, nullptr);
    std::vector<SourceFrame> frames;
    for (auto call = calls.rbegin(); call != calls.rend(); ++call) {
      frame.function = name_of_function_die(*call);
      frames.push_back(frame);
      frame.file = path_of(dwarf_filesrc(files, number_of_attribute(*call, DW_AT_call_file), nullptr, nullptr));
      frame.line = int(number_of_attribute(*call, DW_AT_call_line));
    }
    return frames;
  }

  const int file_;
  Dwarf* const dwarf_;
  DieIndex units_;
  std::map<Dwarf_Off, DieIndex> functions_;  // by compilation unit
  std::map<std::uint64_t, std::vector<SourceFrame>> frames_by_offset_;
};

SourceFrames::SourceFrames(const std::string& file) : reader_(std::make_unique<Reader>(file)) {}
SourceFrames::~SourceFrames() = default;

const std::vector<SourceFrame>& SourceFrames::at(std::uint64_t offset) { return reader_->at(offset); }

}  // namespace harness
