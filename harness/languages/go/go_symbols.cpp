#include "harness/languages/go/go_symbols.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <regex>
#include <sstream>
#include <string_view>
#include <utility>

namespace harness {
namespace {

constexpr std::string_view size_field_marker = " size=", interface_view_suffix = " in an interface";

// A relocation such as "<tab>rel 35+4 t=7 example.org/x.Parse+0": offset, size, kind and target.
struct Reference {
  std::size_t offset = 0, size = 0;
  std::string kind = {}, target = {}, addend = {};
};

// A symbol in the listing: a header such as "example.org/x.Parse STEXT size=147 args=0x18", then tab-indented lines.
struct ListedSymbol {
  std::string name = {}, section = {};
  std::string bytes = {};  // hexadecimal, three characters for each byte
  std::vector<Reference> references = {};
};

std::optional<ListedSymbol> header_of(const std::string& line) {
  const std::size_t end = line.rfind(size_field_marker);
  if (line.empty() || line[0] == '\t' || line[0] == '#' || end == std::string::npos) return std::nullopt;
  static const std::regex kind(R"( (S[A-Z]+)( [a-z ]*)?$)");
  std::smatch found;
  const std::string head = line.substr(0, end);
  if (!std::regex_search(head, found, kind)) return std::nullopt;
  return ListedSymbol{.name = head.substr(0, std::size_t(found.position(0))), .section = found[1]};
}

// Returns the bytes of a line such as "<tab>0x0010 ff 00 ...  text". Instruction lines have five digits and their
// source position instead.
std::string bytes_in(const std::string& line) {
  constexpr std::size_t width = 48;  // 16 bytes
  const std::size_t begin = line.find(' ') + 1;
  return line.starts_with("\t0x") && line.size() > begin + 2 && line[begin + 2] == ' ' ? line.substr(begin, width) : "";
}

Reference reference_in(const std::string& line) {
  Reference found;
  std::istringstream words(line.substr(line.find(' ')));
  char plus = '+';
  words >> found.offset >> plus >> found.size >> found.kind >> std::ws;
  std::getline(words, found.target);
  const std::size_t end = std::min(found.target.rfind('+'), found.target.size());
  found.addend = found.target.substr(end);
  found.target.erase(end);
  return found;
}

// The main package that `go test` generates contains a list of all tests, so it changes whenever a test is added or
// removed.
bool is_generated_test_main(const std::string& package) { return package.ends_with(".test"); }

// Matches "type:example.org/x.T", or "type.example.org/x.T" before Go 1.20. A further dot marks a type's helper symbol,
// such as "type:.eq.example.org/x.T".
bool is_type(const std::string& name) {
  return (name.starts_with("type:") || name.starts_with("type.")) && name.size() > 5 && name[5] != '.';
}
bool is_itab(const std::string& name) { return name.starts_with("go:itab.") || name.starts_with("go.itab."); }

std::string interface_view_name(const std::string& name) {
  return is_type(name) || is_itab(name) ? name + std::string(interface_view_suffix) : name;
}

GoSymbol to_go_symbol(const ListedSymbol& listed) {
  GoSymbol symbol{.name = listed.name, .is_function = listed.section == "STEXT", .own = listed.section + listed.bytes};
  for (const Reference& entry : listed.references) {
    symbol.own += fmt::format("{}+{} {} {}\n", entry.offset, entry.size, entry.kind, entry.addend);
    // The compiler marks code that converts a value to an interface by a reference without bytes (R_USEIFACE).
    const bool converts = entry.size == 0 && entry.addend == "+0";
    symbol.targets.push_back(converts ? interface_view_name(entry.target) : entry.target);
  }
  return symbol;
}

// Counts a type's references before its method table, which comes last. Each method has a reference to its name,
// followed by three references of another kind: to its type, and to two functions (one for interfaces, one for
// reflection).
std::size_t references_before_methods(const std::vector<Reference>& all) {
  for (std::size_t i = all.size() % 4; i < all.size(); i += 4) {
    const Reference* const method = &all[i];
    bool is_method = method[0].kind != method[1].kind;
    for (std::size_t part = 1; part < 4; ++part)
      is_method =
          is_method && method[part].offset == method[0].offset + 4 * part && method[part].kind == method[1].kind;
    if (is_method) return i;
  }
  return all.size();
}

// Code only needs a type's layout to create values or to test a value's type. All pointer types have the same layout.
GoSymbol layout_of_type(ListedSymbol type, std::size_t before_methods) {
  if (type.name[5] == '*') return {.name = type.name, .own = type.name};
  if (before_methods < type.references.size())
    type.bytes.resize(std::min(type.bytes.size(), 3 * type.references[before_methods].offset));
  type.references.resize(before_methods);
  for (const Reference& entry : type.references) {
    // The package path is followed by two method counts of two bytes each.
    const std::size_t counts_offset = 3 * (entry.offset + 4);
    const bool is_path = entry.size == 4 && entry.target.find("importpath.") != std::string::npos;
    if (is_path && counts_offset < type.bytes.size()) type.bytes.erase(counts_offset, 12);
  }
  type.bytes.erase(type.bytes.find_last_not_of(' ') + 1);
  return to_go_symbol(type);
}

// With reflection, code can get from a value in an interface to its type, the types of its fields, and their methods.
GoSymbol interface_view_of(const ListedSymbol& type, std::size_t before_methods, const std::set<std::string>& linked) {
  GoSymbol view{.name = interface_view_name(type.name), .targets = {type.name}};
  const std::vector<Reference>& all = type.references;
  for (std::size_t i = 0; i < before_methods; ++i) view.targets.push_back(interface_view_name(all[i].target));
  for (std::size_t i = before_methods; i < all.size(); i += 4) {
    // Some code only checks whether there are exported methods, whose names end with a dot here.
    if (all[i].target.ends_with('.')) view.own = "exports methods";
    // The linker leaves out methods that no interface of the program has.
    if (!linked.contains(all[i + 2].target)) continue;
    for (std::size_t part = i; part < i + 4; ++part) view.targets.push_back(interface_view_name(all[part].target));
  }
  return view;
}

}  // namespace

std::vector<GoSymbol> go_symbols(const std::string& listing, const std::set<std::string>& linked) {
  std::vector<GoSymbol> symbols;
  ListedSymbol current;
  const auto finish_symbol = [&] {
    if (current.name.empty() || current.section.starts_with("SDWARF")) return;
    if (is_type(current.name) || is_itab(current.name)) {
      const std::size_t before_methods =
          is_type(current.name) ? references_before_methods(current.references) : current.references.size();
      symbols.push_back(interface_view_of(current, before_methods, linked));
      symbols.push_back(is_type(current.name) ? layout_of_type(std::move(current), before_methods)
                                              : to_go_symbol(current));
    } else {
      symbols.push_back(to_go_symbol(current));
    }
  };
  bool is_skipped = false;
  std::istringstream lines(listing);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("# ")) is_skipped = is_generated_test_main(line);
    if (is_skipped) continue;
    if (auto next = header_of(line)) {
      finish_symbol();
      current = std::move(*next);
    } else if (line.starts_with("\trel ")) {
      current.references.push_back(reference_in(line));
    } else {
      current.bytes += bytes_in(line);
    }
  }
  finish_symbol();
  // Types of other packages are identified by name alone.
  std::set<std::string_view> names;
  for (const GoSymbol& entry : symbols) names.insert(entry.name);
  for (GoSymbol& entry : symbols) {
    for (std::string& target : entry.targets) {
      if (target.ends_with(interface_view_suffix) && !names.contains(target))
        target.erase(target.size() - interface_view_suffix.size());
    }
  }
  return symbols;
}

}  // namespace harness
