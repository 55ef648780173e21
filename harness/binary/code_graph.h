// The reference graph of an executable: the functions, constants and data of its object files, each with a hash of its
// own bytes. A benchmark's measured code can only depend on the parts that it can reach in this graph.
#pragma once

#include <xxhash.h>

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/binary/line_numbers.h"

namespace harness {

struct CodeHash {
  std::uint64_t high = 0, low = 0;
  bool operator==(const CodeHash&) const = default;
  auto operator<=>(const CodeHash&) const = default;
};

struct CodePart {
  CodeHash own;      // hash of its bytes and relocations; local symbol names aren't included
  std::string name;  // mangled; "" if the part has no name or several; a joint only has one if it's undefined
  bool is_function = false;
  bool is_writable = false;
  bool runs_before_main = false;  // a table of constructors
  bool is_called_back = false;    // Shared libraries may call it by name.
  bool is_joint = false;          // This part is a global symbol, and its targets are all of its definitions.
  std::vector<std::uint32_t> targets = {};
};

// Whether the text looks like a value of __FILE__ or std::source_location.
bool is_source_path(std::string_view text);
// Returns the name of the part that represents a source path embedded in the code. The name contains no spaces,
// because they separate the fields of a record.
std::string name_of_source(std::string path);
// Escapes spaces, which separate the fields of a record. Go has functions such as "type:.eq.struct { A string }".
std::string name_in_record(std::string name);

class CodeGraph {
 public:
  CodeGraph() = default;
  // `folder` is where the objects were compiled; their source paths are relative to it.
  explicit CodeGraph(const std::string& folder) : lines_(folder) {}
  // Adds an ELF or WebAssembly object file, or every member of an archive. Returns the reason why its code can't be
  // analysed, or "".
  std::string add(const std::string& name, std::string_view bytes);
  // Resolves references to global symbols. Call it once, after the last add(). `called_back` are the symbols that
  // shared libraries may import from the executable.
  void join(const std::set<std::string>& called_back = {});

  const std::vector<CodePart>& parts() const { return parts_; }

  // Serialises the graph, one line for each part. read() parses this format, and throws std::runtime_error on malformed
  // text.
  std::string text() const;
  static CodeGraph read(std::string_view text);

 private:
  struct Defined {
    std::uint32_t part;
    std::uint64_t value;
  };
  std::string add_object(std::string_view bytes);
  std::string add_module(std::string_view bytes);
  void count_callers();

  SourceLines lines_;
  std::vector<CodePart> parts_;
  std::vector<std::uint32_t> inlined_later_;  // functions that an optimiser can still inline after linking
  std::map<std::string, std::vector<Defined>, std::less<>> defined_;  // global symbols
  std::vector<std::pair<std::uint32_t, std::string>> wanted_;         // unresolved references: part and symbol
};

}  // namespace harness
