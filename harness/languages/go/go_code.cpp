#include "harness/languages/go/go_code.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/binary/hasher.h"
#include "harness/binary/symbol_roles.h"
#include "harness/binary/symbols.h"
#include "harness/process/starting/shell.h"
#include "harness/support/hash_text.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// Reads the functions and data that Go's compiler lists, each with its bytes and its references.

struct GoSymbol {
  std::string name = {};
  bool is_function = false;
  std::string own = {};  // its bytes and the positions of its relocations
  std::vector<std::string> targets = {};
};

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

// Reads the output of `go build -gcflags=-S`, and leaves out debugging information and the main package that `go test`
// writes. `linked` holds the functions that are linked into the program.
//
// Each type is returned twice: once as its layout alone, and once with its methods, as interfaces see it. Most code
// only needs the layout, so adding a method doesn't count as a change to that code.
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

namespace fs = std::filesystem;

constexpr double listing_limit_s = 600;

// Matches "x.Map[go.shape.int]". Go's generated functions for comparing and hashing arrays also have brackets, as in
// "type..eq.[2]string", and only some of them are linked under their own names.
bool is_generic(const std::string& function) {
  return function.find('[') != std::string::npos && !function.starts_with("type.") && !function.starts_with("type:");
}

// Returns "example.org/x" for both "example.org/x.(*T).Parse" and "example.org/x.Map[go.shape.int]".
std::string package_of(const std::string& function) {
  const std::string path = function.substr(0, function.find_first_of("(["));
  return path.substr(0, path.find('.', path.rfind('/') + 1));
}

// Whether the program contains one of the `listed` generic functions under a name that the compiler didn't list, which
// happens if the linker uses different names. If the compiler inlined all of these functions, the program contains none
// of them.
bool has_unlisted_generic(const std::set<std::string>& linked, const std::set<std::string>& listed) {
  const auto stem_of = [](const std::string& name) { return name.substr(0, name.find('[') + 1); };
  std::set<std::string> stems;
  for (const std::string& name : listed) stems.insert(stem_of(name));
  return std::ranges::any_of(linked, [&](const std::string& name) {
    return is_generic(name) && !listed.contains(name) && stems.contains(stem_of(name));
  });
}

// Serialises Go symbols in the format of CodeGraph::read(). Any function may be called in ways that these references
// don't show, such as through an interface, so all of them are marked as called back.
class GraphText {
 public:
  explicit GraphText(const std::vector<const GoSymbol*>& symbols) {
    std::set<CodeHash> seen_hashes;
    for (const GoSymbol* symbol : symbols) {
      std::string all = symbol->name + '\n' + symbol->own;
      for (const std::string& target : symbol->targets) all += '\n' + target;
      if (!seen_hashes.insert(hash_of(all)).second) continue;  // Several packages have the same symbol.
      indices_[symbol->name].push_back(symbols_.size());
      symbols_.push_back(symbol);
    }
  }

  std::string text() {
    std::string out;
    for (const GoSymbol* symbol : symbols_) {
      const CodeHash own = hash_of(symbol->own);
      out += fmt::format("{:x} {:x} {} {}", own.high, own.low, symbol->is_function ? "10010" : "00000",
                         symbol->is_function ? name_in_record(symbol->name) : "-");
      for (const std::string& target : symbol->targets) out += fmt::format(" {:x}", index_of(target));
      out += '\n';
    }
    for (const std::string& name : joints_) {
      const CodeHash own = hash_of(name);
      const auto definitions = indices_.find(name);
      out += fmt::format("{:x} {:x} 00001 {}", own.high, own.low,
                         definitions == indices_.end() ? name_in_record(name) : "-");
      if (definitions != indices_.end()) {
        for (const std::size_t index : definitions->second) out += fmt::format(" {:x}", index);
      }
      out += '\n';
    }
    return out + "0 0 10000 main\n";  // the entry point, which refers to nothing that could change
  }

 private:
  static CodeHash hash_of(const std::string& text) {
    Hasher hasher;
    hasher.add(text);
    return hasher.hash();
  }

  // Go compiles a package again for its tests, with different data under the same names. A reference to such a name
  // refers to all of its definitions. Symbols that aren't listed are identified by name alone.
  std::size_t index_of(const std::string& name) {
    const auto definitions = indices_.find(name);
    if (definitions != indices_.end() && definitions->second.size() == 1) return definitions->second[0];
    const auto [joint, is_new] = joint_indices_.try_emplace(name, symbols_.size() + joints_.size());
    if (is_new) joints_.push_back(name);
    return joint->second;
  }

  std::vector<const GoSymbol*> symbols_;
  std::map<std::string, std::vector<std::size_t>> indices_;
  std::vector<std::string> joints_;
  std::map<std::string, std::size_t> joint_indices_;
};

// Returns the lines of `text` that begin with `prefix`.
std::string lines_with_prefix(std::string_view text, std::string_view prefix) {
  std::string lines;
  for (std::size_t at = text.find(prefix); at != std::string_view::npos; at = text.find(prefix, at + 1)) {
    if (at == 0 || text[at - 1] == '\n') lines.append(text.substr(at, text.find('\n', at) - at)).append("\n");
  }
  return lines;
}

// Returns the settings that `go version -m` shows, such as -ldflags, -tags, GOAMD64 and DefaultGODEBUG, but not those
// that only name the commit. Go stores them as text between two fixed markers.
std::string build_settings_in(const std::string& bytes) {
  const std::size_t begin = bytes.find("\x30\x77\xaf\x0c\x92\x74\x08\x02\x41\xe1\xc1\x07\xe6\xd6\x18\xe6path\t");
  if (begin == std::string::npos) return "";
  const std::size_t end = bytes.find("\xf9\x32\x43\x31\x86\x18\x20\x72", begin);
  static const std::regex commit_line("build\tvcs.*\n");
  return std::regex_replace(lines_with_prefix(std::string_view(bytes).substr(begin, end - begin), "build\t"),
                            commit_line, "");
}

// The linker stores the value of `-X name=value` under the symbol name.str, next to the symbol of the variable.
bool has_variable_set_by_linker(const std::string& bytes) {
  const std::string ending = std::string(".str") + '\0';
  for (std::size_t at = bytes.find(ending); at != std::string::npos; at = bytes.find(ending, at + 1)) {
    const std::size_t begin = bytes.rfind('\0', at) + 1;
    const std::string name = bytes.substr(begin, at - begin);
    if (name.find('.') == std::string::npos || name.starts_with("runtime.")) continue;
    if (name.starts_with('.')) continue;  // Clang calls its strings .L.str, and any program may contain the bytes ".L".
    if (bytes.find('\0' + name + '\0') != std::string::npos) return true;
  }
  return false;
}

// Returns the parts of a Go source that reach the linker or the C compiler, and so aren't in the listing.
std::string unlisted_parts_of(const std::string& source) {
  static const std::regex imports_c(R"((^|\n)(import)?[ \t(]*"C")");
  if (source.find("\"C\"") != std::string::npos && std::regex_search(source, imports_c)) return source;
  std::string directives;
  for (const char* name : {"//go:debug", "//go:linkname", "//go:cgo_", "//go:embed"})
    directives += lines_with_prefix(source, name);
  return directives;
}

// Scans the files that the compiler's listing doesn't cover.
class UnlistedGoFiles {
 public:
  explicit UnlistedGoFiles(const std::string& root) {
    std::error_code ignored;
    for (fs::recursive_directory_iterator at(root, ignored), end; at != end; at.increment(ignored)) {
      const std::string name = at->path().filename();
      if (at->is_directory(ignored)) {
        if (name == ".git" || name == "node_modules") at.disable_recursion_pending();
        continue;
      }
      if (at->is_regular_file(ignored)) add_file(at->path(), at->path().lexically_relative(root));
    }
  }

  std::vector<std::string> modules;

  std::string hash() const {
    std::string all;
    for (const auto& [path, file_hash] : uses_embed_ ? all_hashes_ : code_hashes_)
      all.append(path).append("\n").append(file_hash).append("\n");
    return hash_text(all);
  }

 private:
  void add_file(const fs::path& file, const std::string& path) {
    const std::string name = file.filename(), extension = file.extension();
    const bool is_vendored = path.starts_with("vendor/") || path.find("/vendor/") != std::string::npos;
    static const std::set<std::string> compiled_extensions = {".s",  ".S",   ".c",    ".h", ".cc", ".cpp", ".cxx",
                                                              ".hh", ".hpp", ".syso", ".m", ".f",  ".pgo"};
    const std::string text = whole_file(file.string()).value_or("");
    if (extension == ".go" && !is_vendored) {
      uses_embed_ = uses_embed_ || text.find("//go:embed") != std::string::npos;
      if (const std::string parts = unlisted_parts_of(text); !parts.empty())
        all_hashes_[path] = code_hashes_[path] = hash_text(parts);
      return;
    }
    static const std::regex module(R"((?:^|\n)module\s+"?([^\s"]+))");
    if (std::smatch found; name == "go.mod" && !is_vendored && std::regex_search(text, found, module))
      modules.push_back(found[1]);
    if (file.extension() == ".test") return;  // a build output
    const bool is_module_file = name == "go.mod" || name == "go.sum" || name == "go.work" || name == "go.work.sum";
    all_hashes_[path] = hash_text(text);
    if (is_module_file || is_vendored || compiled_extensions.contains(extension))
      code_hashes_[path] = all_hashes_[path];
  }

  bool uses_embed_ = false;
  std::map<std::string, std::string> all_hashes_, code_hashes_;
};

}  // namespace

GoListing list_go_code(const std::string& root, const std::string& folder, const std::vector<std::string>& commands,
                       std::map<std::string, std::string> variables) {
  const auto sets_gcflags = [](const std::string& text) { return text.find("gcflags") != std::string::npos; };
  std::string& flags = variables["GOFLAGS"];
  if (sets_gcflags(flags) || std::any_of(commands.begin(), commands.end(), sets_gcflags)) return {};
  const UnlistedGoFiles unlisted_files(root);
  if (unlisted_files.modules.empty()) flags += " -gcflags=./...=-S";
  for (const std::string& module : unlisted_files.modules) flags += " -gcflags=" + module + "/...=-S";
  std::string line;
  for (const std::string& command : commands) line += (line.empty() ? "{ " : " && { ") + command + "\n}";
  const std::string file = root + ".listing";
  const ShellResult listed =
      shell_for_build("{ " + line + "\n} > " + quoted(file) + " 2>&1", folder, variables, listing_limit_s);
  GoListing listing;
  if (listed.exit == 0) listing = {whole_file(file).value_or(""), unlisted_files.hash()};
  std::error_code ignored;
  fs::remove(file, ignored);
  return listing;
}

CodeRecord go_code_of(const std::string& executable, const GoListing& listing) {
  CodeRecord record;
  const std::set<std::string> linked = Symbols(executable).names();
  const std::vector<GoSymbol> symbols = go_symbols(listing.text, linked);
  std::vector<const GoSymbol*> included;
  std::set<std::string> listed, generic, packages;
  for (const GoSymbol& symbol : symbols) {
    if (symbol.is_function) {
      if (is_generic(symbol.name)) {
        generic.insert(symbol.name);
      } else {
        packages.insert(package_of(symbol.name));
      }
      // Any other function was inlined into a listed function, or is never called. TestMain's caller isn't listed.
      if (!linked.contains(symbol.name) && !symbol.name.ends_with(".TestMain")) continue;
      listed.insert(symbol.name);
    }
    included.push_back(&symbol);
  }
  // Third-party packages instantiate functions such as slices.Sort with their own types, and those instantiations
  // aren't listed.
  std::erase_if(generic, [&](const std::string& name) { return !packages.contains(package_of(name)); });
  if (listed.empty() || has_unlisted_generic(linked, generic)) {
    record.obstacle = "Go's compiler didn't list its functions";
    return record;
  }
  // Third-party packages may start threads when they're initialised, or register something that a benchmark uses.
  std::vector<GoSymbol> external;
  for (const std::string& name : linked) {
    if ((runs_first_in_go(name) || name == go_starter) && !listed.contains(name))
      external.push_back({.name = name, .is_function = true, .own = name});
  }
  for (const GoSymbol& symbol : external) included.push_back(&symbol);
  const std::string bytes = whole_file(executable).value_or(""), settings = build_settings_in(bytes);
  // With -trimpath, or before 1.18, Go doesn't record the linker's flags.
  if (settings.find("-ldflags=") == std::string::npos && has_variable_set_by_linker(bytes)) {
    record.obstacle = "the linker sets a variable, and Go didn't record its value";
    return record;
  }
  record.link_flags = listing.the_rest + hash_text(settings);
  record.graph = CodeGraph::read(GraphText(included).text());
  return record;
}

}  // namespace harness
