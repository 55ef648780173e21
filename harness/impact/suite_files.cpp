#include "harness/impact/suite_files.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/binary/code_record.h"
#include "harness/binary/debug_sections.h"
#include "harness/binary/elf_file.h"
#include "harness/binary/trapped_copy.h"
#include "harness/builds/committed_programs.h"
#include "harness/git/artefacts.h"
#include "harness/git/git.h"
#include "harness/impact/script_comments.h"
#include "harness/impact/wasm_host_modules.h"
#include "harness/layouts/layouts.h"
#include "harness/process/language.h"
#include "harness/process/starting/started_program.h"
#include "harness/source/comments.h"
#include "harness/source/file_kinds.h"
#include "harness/support/hash_text.h"
#include "harness/support/limited_json.h"
#include "harness/support/script_files.h"
#include "harness/support/whole_file.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Whether the path is that of another file plus an extension.
bool extends_another_file_name(const fs::path& folder, const std::string& path) {
  for (std::size_t dot = path.rfind('.'); dot != std::string::npos && dot > 0; dot = path.rfind('.', dot - 1)) {
    if (fs::is_regular_file(folder / path.substr(0, dot))) return true;
  }
  return false;
}

// Whether a tool generated this file next to the artefacts, so that it adds no information. Python caches bytecode with
// the source's timestamp, pytest records its last run, pytest-benchmark its results, and pip the hashes of installed
// files.
bool is_generated_sidecar(const fs::path& folder, const std::string& path) {
  static const std::set<std::string> tool_caches = {".benchmarks", ".pytest_cache", "__pycache__"};
  for (const fs::path& part : fs::path(path).parent_path()) {
    if (tool_caches.contains(part.string())) return true;
  }
  if (path.ends_with(".dist-info/RECORD")) return true;
  const bool has_sidecar_name = path.ends_with(code_ending) || path.ends_with(".no-layouts") ||
                                path.ends_with(".wasm.link") || is_for_layouts(path) ||
                                path.find(trapped_ending) != std::string::npos;
  return has_sidecar_name && extends_another_file_name(folder, path);
}

// Lists a folder recursively. A symlink to a folder counts as a file, because its target may differ between versions.
std::set<std::string> files_in(const std::string& folder) {
  std::set<std::string> found;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder)) {
    const std::string path = entry.path().lexically_relative(folder);
    if ((entry.is_symlink() || !entry.is_directory()) && !is_generated_sidecar(folder, path)) found.insert(path);
  }
  return found;
}

// For an in-place build, the suites may read the same artefacts that a build of a commit would keep.
std::set<std::string> artefacts_of(const InPlaceBuild& build, const std::string& start) {
  std::set<std::string> found;
  for (const fs::path& path : named_by(build.artefacts, {build.root, start})) {
    const std::string relative_path = path.lexically_relative(build.root);
    if (!fs::is_directory(path)) {
      found.insert(relative_path);
      continue;
    }
    for (const std::string& file : files_in(path)) found.insert((fs::path(relative_path) / file).lexically_normal());
  }
  return found;
}

// Without a list of artefacts, suites may read their programs and every file in git, except for compiled sources.
// Compiled sources count, too, if a suite doesn't start machine code, because a script may load code that was compiled
// from them.
std::set<std::string> programs_and_data(const Version& version, const std::string& root) {
  const bool are_all_compiled = std::ranges::all_of(version.suites, [](const SuiteSpec& suite) {
    std::error_code ignored;
    return is_machine_code(fs::weakly_canonical(fs::path(suite.folder) / program_path(suite.command), ignored));
  });
  std::set<std::string> found;
  for (const std::string& file : split_at_nul(git("ls-files -z", root, {}, 60, Command::Keep::whole).output)) {
    if (!(are_all_compiled && is_compiled_source(file)) && !is_document(file)) found.insert(file);
  }
  for (const SuiteSpec& suite : version.suites) {
    for (const std::string& word : suite.command) {
      const fs::path path = (fs::path(suite.folder) / word).lexically_normal();
      std::error_code ignored;
      if (lies_in(root, path) && fs::is_regular_file(path, ignored)) found.insert(path.lexically_relative(root));
    }
  }
  return found;
}

bool has_substring(const std::string& text, std::string_view word) { return text.find(word) != std::string::npos; }

// Whether the text contains a script's file extension. Rust and Go don't NUL-terminate strings, so any characters may
// follow, except for the rest of ".json".
bool has_script_ending(const std::string& text) {
  for (std::size_t at = text.find(".js"); at != std::string::npos; at = text.find(".js", at + 1)) {
    if (text.compare(at + 3, 2, "on") != 0) return true;
  }
  return has_substring(text, ".mjs") || has_substring(text, ".cjs");
}

// Whether the argument ends with the name of a folder that contains the file, as "--data=pages" does for
// pages/old/a.js.
bool names_folder_of(const std::string& word, const fs::path& file) {
  const fs::path folder = file.parent_path();
  return std::any_of(folder.begin(), folder.end(), [&](const fs::path& part) {
    return word.ends_with(part.string()) || word.ends_with(part.string() + "/");
  });
}

// Removes the fields that only people, publishers and package managers read. Installed packages are compared
// separately.
std::string without_package_metadata(const std::string& text) {
  auto package = json_or_discarded(text);
  if (!package.is_object()) return text;
  for (const char* field :
       {"author", "bugs", "contributors", "description", "devDependencies", "files", "funding", "homepage", "keywords",
        "license", "maintainers", "packageManager", "publishConfig", "repository", "scripts", "version"})
    package.erase(field);
  return package.dump();
}

bool is_node_source(const std::string& file) { return is_script(file) || is_typescript_file(file); }

}  // namespace

bool names_file(const std::string& text, const std::string& name) {
  for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name, at + 1)) {
    const char before = at == 0 ? ' ' : text[at - 1];
    const std::size_t end = at + name.size();
    const char after = end == text.size() ? ' ' : text[end];
    const bool continues = std::isalnum(static_cast<unsigned char>(after)) != 0 ||
                           (after != '\0' && std::string("_-./:").find(after) != std::string::npos);
    if ((before == '/' || before == '"' || before == '\'' || before == '`') && !continues) return true;
  }
  return false;
}

bool is_module(const std::string& path) { return path.ends_with(".wasm"); }
bool is_script(const std::string& path) { return is_javascript_file(path); }

bool is_library(const std::string& path) {
  const std::string name = fs::path(path).filename();
  const std::size_t at = name.rfind(".so");
  return at != std::string::npos && name.find_first_not_of(".0123456789", at + 3) == std::string::npos;
}

SuiteFiles::SuiteFiles(const Version& version, const InPlaceBuild& in_place) {
  if (version.suites.empty()) return;
  const bool is_in_place = !in_place.root.empty();
  const fs::path folder = is_in_place          ? in_place.root
                          : version.footprints ? version.footprints->folders().root
                                               : version.suites[0].folder;
  if (!fs::is_directory(folder)) return;
  folder_ = folder;
  inside_ = fs::path(version.suites[0].folder).lexically_relative(folder);
  if (is_in_place) {
    files_ = in_place.artefacts.empty() ? programs_and_data(version, folder_)
                                        : artefacts_of(in_place, version.suites[0].folder);
  } else if (version.footprints) {
    for (const auto& [path, entry] : version.footprints->manifest()) {
      if (entry.type != ManifestEntry::Type::folder) files_.insert(files_.end(), path);
    }
  } else {
    files_ = files_in(folder_);
  }
  for (const SuiteSpec& suite : version.suites) {
    const std::string program = program_of(suite);
    if (program.empty()) {
      starts_others_ = true;
    } else {
      programs_.insert(program);
    }
  }
}

std::string SuiteFiles::program_of(const SuiteSpec& suite) const {
  const fs::path path = (fs::path(inside_) / program_path(suite.command)).lexically_normal();
  return files_.contains(path) ? path.string() : "";
}

bool SuiteFiles::is_machine_code(const std::string& file) { return ElfFile(text_of(file)).head().has_value(); }

const std::vector<std::string>& SuiteFiles::read_by(const SuiteSpec& suite) {
  const auto [found, is_new] = read_.try_emplace(suite.command);
  if (!is_new) return found->second;
  for (const std::string& file : files_) {
    if (file != program_of(suite) && may_read(suite, file)) found->second.push_back(file);
  }
  return found->second;
}

// Any file next to a suite may be its data, unless the file's type shows that it's the code of another suite.
bool SuiteFiles::may_read(const SuiteSpec& suite, const std::string& file) {
  const std::string program = program_of(suite), name = fs::path(file).filename();
  const std::string& program_word = suite.command[program_index(suite.command)];
  const auto is_named = [&](const std::string& word) {
    // The path of another file may contain a program's name by chance, as suite.mjs contains suite.
    const std::string path = (fs::path(inside_) / word).lexically_normal();
    const bool is_other_file = programs_.contains(file) && path != file && files_.contains(path);
    return &word != &program_word && !is_other_file && has_substring(word, name);
  };
  if (std::any_of(suite.command.begin(), suite.command.end(), is_named)) return true;
  const bool is_native = !program.empty() && is_machine_code(program);
  if (programs_.contains(file)) {
    // A suite that starts another suite's program contains that program's name.
    if (is_native) return names_file(text_of(program), name);
    return std::any_of(files_.begin(), files_.end(), [&](const std::string& other) {
      return !programs_.contains(other) && !is_module(other) && names_file(text_of(other), name);
    });
  }
  if (!is_native || !(is_module(file) || is_script(file))) return true;
  // If no suite could execute the file, it must be data.
  const bool is_code = starts_others_ || std::any_of(programs_.begin(), programs_.end(),
                                                     [&](const std::string& other) { return !is_machine_code(other); });
  const auto names_folder = [&](const std::string& word) {
    return &word != &program_word && names_folder_of(word, file);
  };
  if (!is_code || std::any_of(suite.command.begin(), suite.command.end(), names_folder)) return true;
  return std::any_of(files_.begin(), files_.end(), [&](const std::string& other) {
    return (other == program || is_library(other)) && may_use_module(other, file);
  });
}

// A WebAssembly module or a script is code for an engine. A native program that embeds an engine, or reads such files
// as data, contains their extension or WebAssembly's magic number. Any other program can only find them by listing a
// folder, either recursively or by that folder's name.
bool SuiteFiles::may_use_module(const std::string& program, const std::string& file) {
  using namespace std::string_view_literals;
  const auto has = [&](std::string_view word) { return has_substring(text_of(program), word); };
  const auto [found, is_new] = uses_.try_emplace(program);
  Uses& uses = found->second;
  if (is_new) {
    uses.lists_all = has("recursive_directory_iterator") || has("\0nftw"sv) || has("\0ftw"sv) || has("fts_open");
    uses.lists_folders = has("readdir") || has("directory_iterator") || has("\0glob"sv);
    uses.modules = has("wasm") || has("\0asm"sv);
    uses.scripts = has_script_ending(text_of(program));
  }
  if (uses.lists_all || (is_module(file) ? uses.modules : uses.scripts)) return true;
  if (!uses.lists_folders) return false;
  const fs::path folder = fs::path(file).parent_path();
  const std::string folder_name = (folder.parent_path().filename() / folder.filename()).string();
  return folder_name.empty() || has(folder_name);
}

bool SuiteFiles::may_host_load(const SuiteSpec& suite, const std::string& module) {
  const auto [found, is_new] = modules_.try_emplace(suite.command);
  if (is_new) {
    // The host is the first script in the command. Without one, any module may be loaded.
    for (const std::string& word : suite.command) {
      const std::string path = (fs::path(inside_) / word).lexically_normal();
      if (!files_.contains(path) || !is_script(path)) continue;
      found->second = modules_of_host(path, files_,
                                      [this](const std::string& file) -> const std::string& { return text_of(file); });
      break;
    }
  }
  return !found->second || found->second->contains(module);
}

const std::string& SuiteFiles::text_of(const std::string& file) {
  const auto [found, is_new] = texts_.try_emplace(file);
  if (is_new) found->second = whole_file(folder_ + "/" + file).value_or("");
  return found->second;
}

const std::string& SuiteFiles::hash_of(const std::string& file) {
  const auto [found, is_new] = hashes_.try_emplace(file);
  if (is_new) {
    const fs::path path = folder_ + "/" + file;
    std::error_code ignored;
    const bool is_linked_folder = fs::is_directory(path, ignored);
    // Moving a line changes the debug information.
    const std::string bytes =
        is_linked_folder ? fs::read_symlink(path, ignored).string() : whole_file(path).value_or("");
    found->second = hash_without_debug_information(bytes);
  }
  return found->second;
}

const std::string& SuiteFiles::hash_for_node(const std::string& file) {
  const bool is_package = fs::path(file).filename() == "package.json";
  if (!is_node_source(file) && !is_package) return hash_of(file);
  const auto [found, is_new] = hashes_for_node_.try_emplace(file);
  if (is_new) {
    const std::string text = whole_file(folder_ + "/" + file).value_or("");
    found->second = hash_text(is_package ? without_package_metadata(text) : without_comment_lines(text));
  }
  return found->second;
}

const std::string& SuiteFiles::hash_for(SuiteKind kind, const std::string& file) {
  if (kind == SuiteKind::metric) {  // The suite may report the file's size, debug information included.
    const auto [whole, is_first] = hashes_by_language_.try_emplace(file + '\0');
    if (is_first) whole->second = hash_of(file) + hash_text(bytes_of(folder_ + "/" + file));
    return whole->second;
  }
  const Language& language = language_of(kind);
  if (std::ranges::none_of(language.hashed_endings, [&](std::string_view ending) { return file.ends_with(ending); }))
    return hash_of(file);
  const auto [found, is_new] = hashes_by_language_.try_emplace(file);
  if (is_new) found->second = language.hash(file, whole_file(folder_ + "/" + file).value_or(""));
  return found->second;
}

bool SuiteFiles::is_own_script(const std::string& file) {
  return is_node_source(file) && file.find("node_modules/") == std::string::npos;
}

bool SuiteFiles::may_run_package_scripts(const SuiteSpec& suite) {
  const std::string program = program_path(suite.command);
  return program != "node" && program != "npx" && !has_substring(program, "node_modules/.bin/") &&
         !is_node_source(program);
}

bool SuiteFiles::names_package(const std::string& file) {
  return is_own_script(file) && has_substring(text_of(file), "package.json");
}

bool SuiteFiles::names_sources(const std::string& file) {
  const bool is_settings = fs::path(file).filename().string().contains(".config.");  // They name the benchmarks' files.
  return is_own_script(file) && !is_settings && may_read_sources(text_of(file));
}

bool SuiteFiles::reads_text(const std::string& file) {
  if (!is_own_script(file)) return false;
  const auto [found, is_new] = reads_text_.try_emplace(file);
  if (is_new) {
    const std::string& text = text_of(file);
    // Vite imports the text of "parse.js?raw", and of all files that match a glob.
    for (const char* word : {"readFile", "ReadStream", "openSync", "?raw", "import.meta.glob"})
      found->second = found->second || has_substring(text, word);
  }
  return found->second;
}

}  // namespace harness
