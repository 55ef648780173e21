// Reads the functions and data that Go's compiler lists, each with its bytes and its references.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace harness {

struct GoSymbol {
  std::string name = {};
  bool is_function = false;
  std::string own = {};  // its bytes and the positions of its relocations
  std::vector<std::string> targets = {};
};

// Reads the output of `go build -gcflags=-S`, and leaves out debugging information and the main package that `go test`
// writes. `linked` holds the functions that are linked into the program.
//
// Each type is returned twice: once as its layout alone, and once with its methods, as interfaces see it. Most code
// only needs the layout, so adding a method doesn't count as a change to that code.
std::vector<GoSymbol> go_symbols(const std::string& listing, const std::set<std::string>& linked);

}  // namespace harness
