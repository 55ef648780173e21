// Demangles Rust symbols (the rustc book, "Symbol Mangling"). There are two schemes: legacy symbols end with a hash,
// and v0 symbols begin with "_R".
#pragma once

#include <string>
#include <string_view>

namespace harness {

// Turns "_ZN4core3fmt5write17h2f5c9d1a7b3e8064E" into "core::fmt::write". Returns "" for v0 symbols and for those of
// other languages.
std::string rust_name(std::string_view symbol);

// Returns the crate that defines a symbol, such as "core", or "" if the symbol doesn't contain it.
std::string_view crate_of(std::string_view symbol);

// Strips the ".llvm.NUMBER" suffix that the compiler adds if codegen units share a function. Any edit of the unit
// changes that number.
inline std::string_view without_llvm_suffix(std::string_view symbol) { return symbol.substr(0, symbol.find(".llvm.")); }

}  // namespace harness
