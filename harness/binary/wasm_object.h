// Parses an unlinked WebAssembly object file into functions, data and their symbolic references (WebAssembly tool
// conventions, Linking.md). A linked module can't be analysed: its functions are only numbered, and have been optimised
// together.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

inline constexpr std::string_view wasm_start{"\0asm", 4};

struct WasmReference {
  std::uint64_t place = 0;   // offset within its piece
  std::uint8_t type = 0;     // relocation type
  std::uint32_t symbol = 0;  // index into WasmObject::symbols, or into `types` for a function type
  std::int64_t addend = 0;
};

struct WasmPiece {    // a function or a data segment
  std::string bytes;  // Relocated fields are zeroed.
  std::string name;   // Only segments have a name.
  bool is_function = false;
  std::vector<WasmReference> references = {};
};

struct WasmSymbol {
  std::string name;
  bool is_local = false;
  bool is_exported = false;
  std::int64_t piece = -1;   // index of its definition; -1 if that's in another object, or if `is_code` is false
  bool is_code = false;      // a function or data, as opposed to a global, table or section
  std::uint64_t offset = 0;  // within the piece
};

struct WasmObject {
  std::vector<WasmPiece> pieces;
  std::vector<WasmSymbol> symbols;
  std::vector<std::string> types;           // function signatures
  std::vector<std::uint32_t> constructors;  // symbol indices
};

inline constexpr std::uint8_t wasm_type_reference = 6;  // R_WASM_TYPE_INDEX_LEB

// Throws std::runtime_error with the reason if the file is damaged or already linked.
WasmObject read_wasm_object(std::string_view bytes);

// The bytes of a module's parts, by their names. Only a module with a section "name" has those of its functions.
struct WasmSizes {
  std::map<std::string, std::uint64_t> sections, functions;
};

// Also reads a linked module. Throws std::runtime_error if it's damaged.
WasmSizes read_wasm_sizes(std::string_view bytes);

}  // namespace harness
