#include "harness/binary/wasm_object.h"

#include <algorithm>
#include <stdexcept>

namespace harness {
namespace {

// These are section IDs (WebAssembly core specification, 5.5.2), subsections of "linking", and symbol kinds and flags.
enum Section { custom = 0, type = 1, import = 2, function = 3, code = 10, data = 11 };
enum Linking { segment_info = 5, init_functions = 6, symbol_table = 8 };
enum SymbolKind { function_symbol = 0, data_symbol = 1, section_symbol = 3 };
enum SymbolFlag { local = 0x02, undefined = 0x10, exported = 0x20, explicit_name = 0x40 };

[[noreturn]] void throw_damaged_wasm() { throw std::runtime_error("is a damaged WebAssembly file"); }

// A sequential, bounds-checked reader.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : bytes_(bytes) {}
  bool is_at_end() const { return at_ == bytes_.size(); }
  std::size_t position() const { return at_; }

  std::uint8_t byte() {
    if (is_at_end()) throw_damaged_wasm();
    return std::uint8_t(bytes_[at_++]);
  }
  // Reads a LEB128 number. Signed numbers are sign-extended.
  std::uint64_t number(bool is_signed = false) {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      const std::uint8_t next = byte();
      value |= std::uint64_t(next & 0x7f) << shift;
      if ((next & 0x80) != 0) continue;
      if (is_signed && (next & 0x40) != 0 && shift + 7 < 64) value |= ~std::uint64_t(0) << (shift + 7);
      return value;
    }
    throw_damaged_wasm();
  }
  std::string_view take(std::uint64_t size) {
    if (size > bytes_.size() - at_) throw_damaged_wasm();
    at_ += size;
    return bytes_.substr(at_ - size, size);
  }
  std::string name() { return std::string(take(number())); }

 private:
  std::string_view bytes_;
  std::size_t at_ = 0;
};

std::vector<std::string> read_imported_functions(Reader& in) {
  std::vector<std::string> functions;
  const auto skip_limits = [&] {
    const bool has_maximum = (in.byte() & 1) != 0;
    in.number();
    if (has_maximum) in.number();
  };
  for (std::uint64_t remaining = in.number(); remaining > 0; --remaining) {
    in.name();
    const std::string name = in.name();
    switch (in.byte()) {
      case 0:
        in.number();
        functions.push_back(name);
        break;
      case 1:
        in.byte();
        skip_limits();
        break;
      case 2:
        skip_limits();
        break;
      case 3:
        in.take(2);
        break;
      case 4:
        in.byte();
        in.number();
        break;
      default:
        throw_damaged_wasm();
    }
  }
  return functions;
}

class ObjectReader {
 public:
  explicit ObjectReader(std::string_view bytes) {
    Reader file(bytes);
    if (file.take(wasm_start.size()) != wasm_start || file.take(4) != std::string_view("\1\0\0\0", 4))
      throw_damaged_wasm();
    for (std::uint32_t section_index = 0; !file.is_at_end(); ++section_index) {
      const std::uint8_t id = file.byte();
      const std::string_view content = file.take(file.number());
      read_section(id, content, section_index);
    }
    if (!is_linkable_) throw std::runtime_error("is a linked WebAssembly module, whose functions have no names");
    for (const auto& [section, relocations] : relocations_) apply_relocations(section, relocations);
  }

  WasmObject object;

 private:
  // The functions of the code section or the segments of the data section, with their offsets in it.
  struct Pieces {
    std::uint32_t section = UINT32_MAX;
    std::size_t first = 0;
    std::vector<std::uint64_t> offsets = {};
  };

  void read_section(std::uint8_t id, std::string_view content, std::uint32_t section_index) {
    Reader in(content);
    if (id == type) {
      read_types(in);
    } else if (id == import) {
      imported_ = read_imported_functions(in);
    } else if (id == code) {
      code_ = {section_index, object.pieces.size(), {}};
      for (std::uint64_t remaining = in.number(); remaining > 0; --remaining) read_piece(in, code_, true);
    } else if (id == data) {
      read_data(in, section_index);
    } else if (id == custom) {
      const std::string name = in.name();
      if (name == "linking") read_linking(in);
      if (name.starts_with("reloc.")) {
        const auto section = std::uint32_t(in.number());
        relocations_.emplace_back(section, content.substr(in.position()));
      }
    }
  }

  void read_piece(Reader& in, Pieces& to, bool is_function) {
    const std::uint64_t size = in.number();
    to.offsets.push_back(in.position());
    object.pieces.push_back({.bytes = std::string(in.take(size)), .name = "", .is_function = is_function});
  }

  void read_types(Reader& in) {
    for (std::uint64_t remaining = in.number(); remaining > 0; --remaining) {
      std::string text(1, char(in.byte()));
      for (int list = 0; list < 2; ++list) text += std::string(in.take(in.number())) + ';';
      object.types.push_back(text);
    }
  }

  void read_data(Reader& in, std::uint32_t section_index) {
    data_ = {section_index, object.pieces.size(), {}};
    for (std::uint64_t remaining = in.number(); remaining > 0; --remaining) {
      const std::uint64_t flags = in.number();
      if (flags == 2) in.number();
      if (flags != 1) {  // Skip the offset expression: "i32.const OFFSET; end"
        if (in.byte() != 0x41) throw_damaged_wasm();
        in.number(true);
        if (in.byte() != 0x0b) throw_damaged_wasm();
      }
      read_piece(in, data_, false);
    }
  }

  void read_linking(Reader& in) {
    is_linkable_ = true;
    in.number();  // version
    while (!in.is_at_end()) {
      const std::uint8_t kind = in.byte();
      Reader part(in.take(in.number()));
      if (kind == segment_info) {
        const std::uint64_t count = part.number();
        if (count > data_.offsets.size()) throw_damaged_wasm();
        for (std::uint64_t i = 0; i < count; ++i) {
          object.pieces[data_.first + i].name = part.name();
          part.number(), part.number();  // alignment, flags
        }
      } else if (kind == init_functions) {
        for (std::uint64_t remaining = part.number(); remaining > 0; --remaining) {
          part.number();  // priority
          object.constructors.push_back(std::uint32_t(part.number()));
        }
      } else if (kind == symbol_table) {
        for (std::uint64_t remaining = part.number(); remaining > 0; --remaining)
          object.symbols.push_back(read_symbol(part));
      }
    }
    for (const std::uint32_t symbol : object.constructors) {
      if (symbol >= object.symbols.size()) throw_damaged_wasm();
    }
  }

  WasmSymbol read_symbol(Reader& in) const {
    const std::uint8_t kind = in.byte();
    const std::uint64_t flags = in.number();
    const bool is_defined = (flags & undefined) == 0;
    WasmSymbol symbol;
    symbol.is_local = (flags & local) != 0;
    symbol.is_exported = (flags & exported) != 0;
    symbol.is_code = kind == function_symbol || kind == data_symbol;
    if (kind == data_symbol) {
      symbol.name = in.name();
      if (!is_defined) return symbol;
      const std::uint64_t segment = in.number();
      symbol.offset = in.number();
      in.number();  // size
      if (segment >= data_.offsets.size()) throw_damaged_wasm();
      symbol.piece = std::int64_t(data_.first + segment);
      return symbol;
    }
    const std::uint64_t index = in.number();
    if (kind == section_symbol) return symbol;
    if (is_defined || (flags & explicit_name) != 0) symbol.name = in.name();
    if (kind != function_symbol) return symbol;
    if (!is_defined) {
      if (index >= imported_.size()) throw_damaged_wasm();
      if (symbol.name.empty()) symbol.name = imported_[index];
      return symbol;
    }
    if (index < imported_.size() || index - imported_.size() >= code_.offsets.size()) throw_damaged_wasm();
    symbol.piece = std::int64_t(code_.first + index - imported_.size());
    return symbol;
  }

  // Returns the size of a relocation's field, and whether it has an addend (Linking.md, "Relocation Sections").
  static std::pair<std::size_t, bool> relocation_format(std::uint8_t kind) {
    switch (kind) {
      case 0:
      case 1:
      case 6:
      case 7:
      case 10:
      case 12:
      case 20:
        return {5, false};
      case 2:
      case 13:
        return {4, false};
      case 3:
      case 4:
      case 11:
      case 21:
        return {5, true};
      case 5:
      case 8:
      case 9:
      case 23:
        return {4, true};
      default:
        throw std::runtime_error("refers to something in a way that is not known here (64-bit memory?)");
    }
  }

  void apply_relocations(std::uint32_t section, std::string_view relocations) {
    const Pieces* const section_pieces = section == code_.section   ? &code_
                                         : section == data_.section ? &data_
                                                                    : nullptr;
    if (section_pieces == nullptr) return;  // debug information
    Reader in(relocations);
    for (std::uint64_t remaining = in.number(); remaining > 0; --remaining) {
      WasmReference reference;
      reference.type = in.byte();
      const std::uint64_t place = in.number();
      reference.symbol = std::uint32_t(in.number());
      const auto [size, has_addend] = relocation_format(reference.type);
      if (has_addend) reference.addend = std::int64_t(in.number(true));
      const std::size_t index_limit =
          reference.type == wasm_type_reference ? object.types.size() : object.symbols.size();
      const auto after = std::upper_bound(section_pieces->offsets.begin(), section_pieces->offsets.end(), place);
      if (reference.symbol >= index_limit || after == section_pieces->offsets.begin()) throw_damaged_wasm();
      const std::size_t at = std::size_t(after - section_pieces->offsets.begin()) - 1;
      WasmPiece& piece = object.pieces[section_pieces->first + at];
      reference.place = place - section_pieces->offsets[at];
      if (reference.place > piece.bytes.size() || piece.bytes.size() - reference.place < size) throw_damaged_wasm();
      piece.bytes.replace(reference.place, size, size, '\0');
      piece.references.push_back(reference);
    }
  }

  Pieces code_, data_;
  std::vector<std::string> imported_;                                    // functions
  std::vector<std::pair<std::uint32_t, std::string_view>> relocations_;  // by section index
  bool is_linkable_ = false;
};

// Reads the custom section "name", and returns the names of functions by their indices.
std::map<std::uint64_t, std::string> read_function_names(Reader& in) {
  constexpr std::uint8_t function_names = 1;
  std::map<std::uint64_t, std::string> names;
  while (!in.is_at_end()) {
    const std::uint8_t id = in.byte();
    Reader part(in.take(in.number()));
    for (std::uint64_t remaining = id == function_names ? part.number() : 0; remaining > 0; --remaining) {
      const std::uint64_t index = part.number();
      names[index] = part.name();
    }
  }
  return names;
}

}  // namespace

WasmSizes read_wasm_sizes(std::string_view bytes) {
  Reader file(bytes);
  if (file.take(wasm_start.size()) != wasm_start) throw_damaged_wasm();
  file.take(4);  // the version
  WasmSizes sizes;
  std::size_t imported_functions = 0;
  std::vector<std::uint64_t> bodies;
  std::map<std::uint64_t, std::string> names;
  while (!file.is_at_end()) {
    const std::uint8_t id = file.byte();
    const std::string_view content = file.take(file.number());
    Reader in(content);
    const std::string section = id == code ? "code" : id == data ? "data" : id == custom ? in.name() : "tables";
    sizes.sections[section] += content.size();
    if (id == import) imported_functions = read_imported_functions(in).size();
    if (id == custom && section == "name") names = read_function_names(in);
    for (std::uint64_t remaining = id == code ? in.number() : 0; remaining > 0; --remaining)
      bodies.push_back(in.take(in.number()).size());
  }
  for (const auto& [index, name] : names) {
    if (index >= imported_functions && index - imported_functions < bodies.size())
      sizes.functions[name] += bodies[index - imported_functions];
  }
  return sizes;
}

WasmObject read_wasm_object(std::string_view bytes) { return std::move(ObjectReader(bytes).object); }

}  // namespace harness
