#include "harness/layouts/linked_code.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <regex>
#include <set>
#include <sstream>
#include <vector>

#include "harness/binary/debug_sections.h"
#include "harness/binary/elf_file.h"
#include "harness/git/artefacts.h"
#include "harness/layouts/ninja_folder.h"
#include "harness/process/process.h"
#include "harness/process/starting/shell.h"
#include "harness/support/archive.h"
#include "harness/support/hash_text.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

std::set<std::string> dynamic_names(const std::string& file) {
  const std::string bytes = bytes_of(file);
  const ElfFile elf(bytes);
  std::set<std::string> names;
  for (const ElfSymbol& symbol : elf.symbols(SHT_DYNSYM)) names.emplace(symbol.name);
  names.erase("");
  return names;
}

// Returns the dynamic symbols that the executable has in common with its libraries. A library then uses the
// executable's definition, as with a project's own operator new.
std::set<std::string> symbols_shared_with_libraries(const std::string& executable,
                                                    const std::vector<fs::path>& libraries) {
  const std::set<std::string> exported = dynamic_names(executable);
  std::set<std::string> shared_symbols;
  for (const fs::path& library : libraries) {
    const std::set<std::string> library_symbols = dynamic_names(library);
    std::set_intersection(exported.begin(), exported.end(), library_symbols.begin(), library_symbols.end(),
                          std::inserter(shared_symbols, shared_symbols.end()));
  }
  return shared_symbols;
}

// Resolves `word`, such as -lz, to a static library of this build, by searching the folders of the -L options. Returns
// the library's path relative to `folder`, or "" if there is none. Shared libraries are handled later, with the other
// libraries that the program loads.
std::string static_library(const std::string& word, const std::vector<std::string>& words, const std::string& folder,
                           const std::string& root) {
  const bool is_file = word.starts_with("-l:");
  const std::string name = is_file ? word.substr(3) : "lib" + word.substr(2) + ".a";
  const bool may_be_shared = !is_file && std::ranges::none_of(words, [](const std::string& other) {
    return other.find("static") != std::string::npos;  // as in -static and -Wl,-Bstatic
  });
  for (const std::string& other : words) {
    if (!other.starts_with("-L")) continue;
    const fs::path library_folder = fs::weakly_canonical(fs::path(folder) / other.substr(2));
    if (!lies_in(root, library_folder)) continue;
    if (may_be_shared && fs::exists((library_folder / name).replace_extension(".so"))) return "";
    if (fs::exists(library_folder / name)) return (library_folder / name).lexically_relative(folder).string();
  }
  return "";
}

// Whether an option hands a library or its folder straight to the linker, as -Wl,-lz and -Wl,--whole-archive,libz.a do.
bool passes_library_to_linker(const std::string& word) {
  static const std::regex library(R"(,(-l|-L|--library|[^-,][^,]*\.a(,|$)))");
  return word.starts_with("-Wl,") && std::regex_search(word, library);
}

// Resolves the graph's symbols once all objects are added, and records the project's own shared libraries.
void finish_record(CodeRecord& record, const std::string& executable, const std::string& root) {
  const std::vector<fs::path> libraries = loaded_by(executable);
  record.graph.join(symbols_shared_with_libraries(executable, libraries));
  for (const fs::path& path : libraries) {
    if (lies_in(root, path))
      record.libraries[path.lexically_relative(root)] =
          hash_without_debug_information(whole_file(path.string()).value_or(""));
  }
}

// lld lists one option on each line. The names of the output and of temporary files differ each time, and are dropped.
std::string stable_link_options(const std::string& response) {
  std::string options;
  std::istringstream lines(response);
  for (std::string line; std::getline(lines, line);) {
    const bool is_stable = !line.starts_with("-o ") && !line.starts_with("-L ") && !line.starts_with("-plugin");
    if (line.starts_with("-") && is_stable) options += line + ' ';
  }
  return options;
}

}  // namespace

std::vector<fs::path> loaded_by(const std::string& executable) {
  std::vector<fs::path> libraries;
  std::istringstream lines(shell("ldd " + quoted(executable)).output);  // <tab>NAME => PATH (ADDRESS)
  for (std::string line; std::getline(lines, line);) {
    const std::size_t begin = line.find('/'), end = line.rfind(" (0x");
    if (begin == std::string::npos || end == std::string::npos || end < begin) continue;
    libraries.push_back(fs::path(line.substr(begin, end - begin)).lexically_normal());
  }
  return libraries;
}

CodeRecord code_of(const std::string& named_executable, const std::string& root) {
  const std::string executable = linked_file(named_executable);
  CodeRecord record;
  const auto fail = [&](const std::string& problem) {
    record.obstacle = problem;
    record.graph = {};
    return record;
  };
  const std::string folder = ninja_folder(executable);
  if (folder.empty()) return fail("it was not built by Ninja, or by make or cargo with lld installed");
  record.graph = CodeGraph(folder);
  const std::string target = fs::path(executable).lexically_relative(folder).string();
  const ShellResult commands =
      shell(fmt::format("ninja -C {} -t commands {} | tail -n 1", quoted(folder), quoted(target)));
  if (commands.exit != 0 || (commands.output + ' ').find(" -o " + target + " ") == std::string::npos)
    return fail("its link command is not known to Ninja");
  const fs::file_time_type link_time = fs::last_write_time(executable);
  const std::vector<std::string> words = split_arguments(commands.output);
  for (const std::string& argument : words) {
    const std::string library = argument.starts_with("-l") ? static_library(argument, words, folder, root) : "";
    const std::string& word = library.empty() ? argument : library;
    const std::string extension = fs::path(word).extension().string();
    const bool is_input = !word.starts_with("-") && (extension == ".o" || extension == ".obj" || extension == ".a");
    if (word.starts_with("@")) return fail("its link command uses a response file");
    if (word == "-L" || word == "-l" || passes_library_to_linker(word))
      return fail("its link command names a library in another way than by its path or -LFOLDER -lNAME");
    if (!is_input) {
      if (word != target) record.link_flags += (record.link_flags.empty() ? "" : " ") + word;
      // This may be a linker script, or a tool that post-processes the executable.
      std::error_code ignored;
      const fs::path referenced_file = fs::weakly_canonical(fs::path(folder) / word, ignored);
      if (referenced_file != executable && lies_in(root, referenced_file) &&
          fs::is_regular_file(referenced_file, ignored))
        record.link_flags += " " + hash_text(whole_file(referenced_file.string()).value_or(""));
      continue;
    }
    const fs::path input = fs::path(folder) / word;
    const auto bytes = whole_file(input.string());
    if (!bytes) return fail(word + " no longer exists");
    if (fs::last_write_time(input) > link_time) return fail(word + " is newer than it");
    if (const std::string problem = record.graph.add(word, *bytes); !problem.empty()) return fail(problem);
  }
  finish_record(record, executable, root);
  return record;
}

CodeRecord code_in(const std::string& inputs, const std::string& executable, const std::string& root) {
  CodeRecord record;
  record.graph = CodeGraph(fs::path(executable).parent_path());
  const std::string tar = whole_file(inputs).value_or("");
  std::string problem;
  const bool is_read = read_archive(tar, tar.size(), [&](const std::string& path, const std::string& bytes) {
    const auto head = ElfFile(bytes).head();
    const bool is_shared_library = head && head->e_type == ET_DYN;
    if (is_shared_library || !problem.empty()) return;
    const std::string name = fs::path(path).filename();
    if (name == "response.txt") {
      record.link_flags += stable_link_options(bytes);
    } else if (bytes.find('\0') == std::string::npos) {  // a linker script
      record.link_flags += hash_text(bytes) + ' ';
    } else {
      problem = record.graph.add(name, bytes);
    }
  });
  if (!is_read) problem = "the linker's copy of its inputs is damaged";
  if (!problem.empty()) return {.obstacle = problem};
  finish_record(record, executable, root);
  return record;
}

}  // namespace harness
