#include "harness/refs/go_code.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <regex>
#include <set>

#include "harness/code/hasher.h"
#include "harness/code/names.h"
#include "harness/code/symbols.h"
#include "harness/hash_text.h"
#include "harness/refs/go_symbols.h"
#include "harness/refs/shell.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr double listing_limit_s = 600;

// "x.Map[go.shape.int]". The functions that Go itself writes to compare and hash arrays have brackets too, and only
// some of them are linked under their names: "type..eq.[2]string".
bool is_generic(const std::string& function) {
  return function.find('[') != std::string::npos && !function.starts_with("type.") && !function.starts_with("type:");
}

// "example.org/x" of "example.org/x.(*T).Parse" and of "example.org/x.Map[go.shape.int]".
std::string package_of(const std::string& function) {
  const std::string path = function.substr(0, function.find_first_of("(["));
  return path.substr(0, path.find('.', path.rfind('/') + 1));
}

// Whether the program has one of these generic functions by a name that the compiler didn't list, because the linker
// uses other names. If the compiler inlined all of them, the program has none.
bool has_unlisted_generic(const std::set<std::string>& linked, const std::set<std::string>& listed) {
  const auto stem_of = [](const std::string& name) { return name.substr(0, name.find('[') + 1); };
  std::set<std::string> stems;
  for (const std::string& name : listed) stems.insert(stem_of(name));
  return std::ranges::any_of(linked, [&](const std::string& name) {
    return is_generic(name) && !listed.contains(name) && stems.contains(stem_of(name));
  });
}

// As a record has it (code_graph.h). Every function may be called by any other way than these references, such as by an
// interface; so all of them count as called back.
class GraphText {
 public:
  explicit GraphText(const std::vector<const GoSymbol*>& symbols) {
    std::set<CodeHash> known;
    for (const GoSymbol* one : symbols) {
      std::string all = one->name + '\n' + one->own;
      for (const std::string& target : one->targets) all += '\n' + target;
      if (!known.insert(hash_of(all)).second) continue;  // several packages have the same
      places_[one->name].push_back(symbols_.size());
      symbols_.push_back(one);
    }
  }

  std::string text() {
    std::string out;
    for (const GoSymbol* one : symbols_) {
      const CodeHash own = hash_of(one->own);
      out += fmt::format("{:x} {:x} {} {}", own.high, own.low, one->is_function ? "10010" : "00000",
                         one->is_function ? name_in_record(one->name) : "-");
      for (const std::string& target : one->targets) out += fmt::format(" {:x}", place_of(target));
      out += '\n';
    }
    for (const std::string& name : joints_) {
      const CodeHash own = hash_of(name);
      const auto here = places_.find(name);
      out += fmt::format("{:x} {:x} 00001 {}", own.high, own.low, here == places_.end() ? name_in_record(name) : "-");
      if (here != places_.end()) {
        for (const std::size_t place : here->second) out += fmt::format(" {:x}", place);
      }
      out += '\n';
    }
    return out + "0 0 10000 main\n";  // where a program begins; it refers to nothing that could change
  }

 private:
  static CodeHash hash_of(const std::string& text) {
    Hasher hasher;
    hasher.add(text);
    return hasher.hash();
  }

  // Go compiles a package once more for its tests, with other data by the same names. Whatever refers to such a name
  // refers to all of them. Symbols that aren't listed are known by their names.
  std::size_t place_of(const std::string& name) {
    const auto here = places_.find(name);
    if (here != places_.end() && here->second.size() == 1) return here->second[0];
    const auto [joint, is_new] = places_of_joints_.try_emplace(name, symbols_.size() + joints_.size());
    if (is_new) joints_.push_back(name);
    return joint->second;
  }

  std::vector<const GoSymbol*> symbols_;
  std::map<std::string, std::vector<std::size_t>> places_;
  std::vector<std::string> joints_;
  std::map<std::string, std::size_t> places_of_joints_;
};

// What the listing of Go's own files leaves out.
class Rest {
 public:
  explicit Rest(const std::string& root) {
    std::error_code none;
    for (fs::recursive_directory_iterator at(root, none), end; at != end; at.increment(none)) {
      const std::string name = at->path().filename();
      if (at->is_directory(none)) {
        if (name == ".git" || name == "node_modules") at.disable_recursion_pending();
        continue;
      }
      if (at->is_regular_file(none)) take(at->path(), at->path().lexically_relative(root));
    }
  }

  std::vector<std::string> modules;

  std::string hash() const {
    std::string all;
    for (const auto& [path, sum] : embeds_ ? all_ : code_) all.append(path).append("\n").append(sum).append("\n");
    return hash_text(all);
  }

 private:
  void take(const fs::path& file, const std::string& path) {
    const std::string name = file.filename(), extension = file.extension();
    const bool is_of_vendor = path.starts_with("vendor/") || path.find("/vendor/") != std::string::npos;
    static const std::set<std::string> compiled = {".s",   ".S",  ".c",   ".h",    ".cc", ".cpp",
                                                   ".cxx", ".hh", ".hpp", ".syso", ".m",  ".f"};
    const std::string text = whole_file(file.string()).value_or("");
    if (extension == ".go" && !is_of_vendor) {
      embeds_ = embeds_ || text.find("//go:embed") != std::string::npos;
      return;
    }
    static const std::regex module(R"((?:^|\n)module\s+"?([^\s"]+))");
    if (std::smatch found; name == "go.mod" && !is_of_vendor && std::regex_search(text, found, module))
      modules.push_back(found[1]);
    if (file.extension() == ".test") return;  // what the build made
    const bool is_list = name == "go.mod" || name == "go.sum" || name == "go.work" || name == "go.work.sum";
    all_[path] = hash_text(text);
    if (is_list || is_of_vendor || compiled.contains(extension)) code_[path] = all_[path];
  }

  bool embeds_ = false;
  std::map<std::string, std::string> all_, code_;
};

}  // namespace

GoListing list_go_code(const std::string& root, const std::string& folder, const std::vector<std::string>& commands,
                       std::map<std::string, std::string> variables) {
  const auto has_own = [](const std::string& text) { return text.find("gcflags") != std::string::npos; };
  std::string& flags = variables["GOFLAGS"];
  if (has_own(flags) || std::any_of(commands.begin(), commands.end(), has_own)) return {};
  const Rest rest(root);
  if (rest.modules.empty()) flags += " -gcflags=./...=-S";
  for (const std::string& module : rest.modules) flags += " -gcflags=" + module + "/...=-S";
  std::string line;
  for (const std::string& command : commands) line += (line.empty() ? "{ " : " && { ") + command + "\n}";
  const std::string file = root + ".listing";
  const ShellResult listed =
      shell_for_build("{ " + line + "\n} > " + quoted(file) + " 2>&1", folder, variables, listing_limit_s);
  GoListing listing;
  if (listed.exit == 0) listing = {whole_file(file).value_or(""), rest.hash()};
  std::error_code none;
  fs::remove(file, none);
  return listing;
}

CodeRecord go_code_of(const std::string& executable, const GoListing& listing) {
  CodeRecord record;
  const std::set<std::string> linked = Symbols(executable).names();
  const std::vector<GoSymbol> symbols = go_symbols(listing.text, linked);
  std::vector<const GoSymbol*> there;
  std::set<std::string> listed, generic, packages;
  for (const GoSymbol& one : symbols) {
    if (one.is_function) {
      if (is_generic(one.name)) {
        generic.insert(one.name);
      } else {
        packages.insert(package_of(one.name));
      }
      // Any other function was inlined into a listed one, or nobody calls it. TestMain's caller isn't listed.
      if (!linked.contains(one.name) && !one.name.ends_with(".TestMain")) continue;
      listed.insert(one.name);
    }
    there.push_back(&one);
  }
  // Packages of others use functions such as slices.Sort with types of their own, which aren't listed.
  std::erase_if(generic, [&](const std::string& name) { return !packages.contains(package_of(name)); });
  if (listed.empty() || has_unlisted_generic(linked, generic)) {
    record.obstacle = "Go's compiler didn't list its functions";
    return record;
  }
  // Other people's packages may start threads when they're initialised, or register what a benchmark uses.
  std::vector<GoSymbol> of_others;
  for (const std::string& name : linked) {
    if ((runs_first_in_go(name) || name == go_starter) && !listed.contains(name))
      of_others.push_back({.name = name, .is_function = true, .own = name});
  }
  for (const GoSymbol& one : of_others) there.push_back(&one);
  record.link_flags = listing.the_rest;
  record.graph = CodeGraph::read(GraphText(there).text());
  return record;
}

}  // namespace harness
