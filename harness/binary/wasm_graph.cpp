// The part of CodeGraph that reads WebAssembly.
#include <algorithm>
#include <stdexcept>

#include "harness/binary/code_graph.h"
#include "harness/binary/hasher.h"
#include "harness/binary/wasm_object.h"

namespace harness {
namespace {

// Spaces and newlines separate the fields and lines of a serialised graph.
std::string without_separators(std::string name) {
  std::replace_if(
      name.begin(), name.end(), [](char c) { return c == ' ' || c == '\n'; }, '_');
  return name;
}

bool is_constant(const std::string& segment) { return segment.starts_with(".rodata"); }

}  // namespace

std::string CodeGraph::add_module(std::string_view bytes) {
  WasmObject object;
  try {
    object = read_wasm_object(bytes);
  } catch (const std::runtime_error& error) {
    return error.what();
  }
  const auto first = std::uint32_t(parts_.size());
  for (const WasmPiece& piece : object.pieces) {
    CodePart part;
    part.is_function = piece.is_function;
    part.is_writable = !piece.is_function && !is_constant(piece.name);
    parts_.push_back(std::move(part));
  }
  std::vector<std::size_t> name_counts(object.pieces.size());
  for (const WasmSymbol& symbol : object.symbols) {
    if (symbol.piece < 0) continue;
    const std::uint32_t at = first + std::uint32_t(symbol.piece);
    parts_[at].name = ++name_counts[std::size_t(symbol.piece)] == 1 ? without_separators(symbol.name) : "";
    if (!symbol.is_local) defined_[without_separators(symbol.name)].push_back({at, symbol.offset});
  }
  // Hashes one relocation, and adds its target to a part.
  const auto hash_reference = [&](Hasher& hasher, std::uint32_t from, const WasmReference& reference) {
    hasher.add(reference.place);
    hasher.add(std::uint64_t(reference.type));
    if (reference.type == wasm_type_reference) return hasher.add(object.types[reference.symbol]);
    const WasmSymbol& symbol = object.symbols[reference.symbol];
    if (symbol.piece >= 0 && symbol.is_local) {
      hasher.add(symbol.offset + std::uint64_t(reference.addend));
      parts_[from].targets.push_back(first + std::uint32_t(symbol.piece));
    } else {
      hasher.add(std::uint64_t(reference.addend));
      if (symbol.is_code) {
        wanted_.emplace_back(from, without_separators(symbol.name));
      } else {
        hasher.add(symbol.name);  // the stack pointer, or the function table
      }
    }
  };
  for (std::size_t i = 0; i < object.pieces.size(); ++i) {
    const WasmPiece& piece = object.pieces[i];
    const std::uint32_t at = first + std::uint32_t(i);
    Hasher hasher;
    hasher.add(piece.bytes);
    for (const WasmReference& reference : piece.references) hash_reference(hasher, at, reference);
    parts_[at].own = hasher.hash();
    if (piece.is_function) inlined_later_.push_back(at);
    const std::string_view text = std::string_view(piece.bytes).substr(0, piece.bytes.find('\0'));
    if (!piece.is_function && is_source_path(text)) wanted_.emplace_back(at, name_of_source(std::string(text)));
  }
  // Constructors run first. The exports, which the host calls, play the role of main in a module.
  CodePart constructor_table, host;
  constructor_table.runs_before_main = host.is_function = true;
  host.name = "main";
  const auto add_target = [&](CodePart& part, std::uint32_t at, const WasmSymbol& symbol) {
    if (symbol.piece >= 0)
      part.targets.push_back(first + std::uint32_t(symbol.piece));
    else
      wanted_.emplace_back(at, without_separators(symbol.name));
  };
  const auto at = std::uint32_t(parts_.size());
  for (const std::uint32_t symbol : object.constructors) add_target(constructor_table, at, object.symbols[symbol]);
  for (const WasmSymbol& symbol : object.symbols) {
    if (symbol.is_exported && symbol.is_code) add_target(host, at + 1, symbol);
  }
  parts_.push_back(std::move(constructor_table));
  if (!host.targets.empty()) parts_.push_back(std::move(host));
  return "";
}

// Binaryen optimises the linked module, and inlines every function that has a single caller. A change in one benchmark
// can add a second caller, and so change the machine code of another benchmark.
void CodeGraph::count_callers() {
  if (inlined_later_.empty()) return;
  std::vector<std::uint32_t> reachable;
  std::vector<bool> seen(parts_.size());
  std::vector<int> callers(parts_.size());
  const auto visit = [&](std::uint32_t part) {
    if (!seen[part]) reachable.push_back(part);
    seen[part] = true;
  };
  for (std::uint32_t i = 0; i < parts_.size(); ++i) {
    if (parts_[i].runs_before_main || parts_[i].name == "main") visit(i);
  }
  for (std::size_t i = 0; i < reachable.size(); ++i) {
    for (const std::uint32_t target : parts_[reachable[i]].targets) {
      visit(target);
      if (parts_[reachable[i]].is_joint) continue;
      ++callers[target];
      if (!parts_[target].is_joint) continue;
      for (const std::uint32_t defined : parts_[target].targets) ++callers[defined];
    }
  }
  for (const std::uint32_t part : inlined_later_) parts_[part].own.low ^= callers[part] == 1 ? 1 : 0;
}

}  // namespace harness
