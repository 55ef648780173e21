#include "harness/layouts/layouts.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <regex>

#include "harness/layouts/function_order.h"
#include "harness/layouts/go_offsets.h"
#include "harness/layouts/libraries.h"
#include "harness/layouts/linked_code.h"
#include "harness/layouts/ninja_folder.h"
#include "harness/layouts/pack_link.h"
#include "harness/process/process.h"
#include "harness/process/starting/shell.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr int layout_count = 48;  // 12 pairs of four parts have layouts of their own on either side
constexpr int links_at_once = 4;  // each reads all of the program into memory
constexpr const char* inputs_ending = ".link.tar";
constexpr const char* go_inputs_ending = ".link.go";

// Whether a response file that the command reads (@FILE) is not there: Ninja deletes them after each command.
bool lacks_response_file(const std::string& command, const fs::path& folder) {
  for (const std::string& argument : split_arguments(command)) {
    if (argument.starts_with("@") && !fs::exists(folder / argument.substr(1))) return true;
  }
  return false;
}

// Has Ninja link `target` once more, and keep them. Returns why that did not work, or "".
std::string keep_response_files(const fs::path& folder, const std::string& target) {
  const fs::path linked = folder / target, aside = linked.string() + ".aside";
  fs::rename(linked, aside);
  const ShellResult again = shell(fmt::format("ninja -d keeprsp {}", quoted(target)), folder);
  if (again.exit == 0 && fs::exists(linked)) {
    fs::remove(aside);
    return "";
  }
  fs::rename(aside, linked);
  const std::string said = again.output + again.errors;
  return "its link command uses a response file, and linking it again failed: " + said.substr(said.rfind('\n') + 1);
}

// What can be done depends on who else built it.
std::string why_not_by_ninja(const fs::path& executable) {
  for (fs::path folder = executable.parent_path(); folder != folder.root_path(); folder = folder.parent_path()) {
    if (fs::exists(folder / "CMakeCache.txt"))
      return "it was not built by Ninja (add -G Ninja to the cmake command in bench.toml)";
  }
  const std::string bytes = whole_file(executable.string()).value_or("");
  const auto has = [&](std::string_view mark) { return bytes.find(mark) != std::string::npos; };
  if (has("\xff Go buildinf:")) return "Go's linker has only one order before Go 1.23";
  if (shell("command -v ld.lld").exit != 0) return "lld is not installed (apt-get install lld)";
  return "that takes a program that Ninja, make or cargo links";
}

std::string layout_name(const std::string& kept, int number) { return fmt::format("{}.layout-{:02}", kept, number); }

// The shell's commands that link once more, where the inputs lie. $0 is the number of the order, and $1 the new file.
// Debug information would double the time, and nothing reads it from a layout.
constexpr const char* by_lld = R"(exec ld.lld --strip-debug @response.txt "@layout-$0" -o "$1")";
constexpr const char* by_go =
    R"(export order="$0" to="$1"; cd $((($0 - 1) % 2 * 32)) && exec xargs -0 -a arguments sh -c 'exec "$0" "$@" -w "-randlayout=$order" -o "$to" -importcfg importcfg main.a')";

// A layout has its own copies of the project's shared libraries in this folder.
std::string libraries_of_layout(const std::string& layout) { return layout + ".libraries"; }

// Returns lld's options for the run path of a copy of `original` that looks in `first` before anywhere else.
std::string run_path_options(const fs::path& original, const std::string& first) {
  RunPath path = fs::exists(original) ? run_path_of(original) : RunPath();
  if (!first.empty()) {
    // The copy of a library lies in another folder than the original.
    static const std::regex origin(R"(\$ORIGIN|\$\{ORIGIN\})");
    const std::string theirs = std::regex_replace(path.folders, origin, original.parent_path().string());
    path.folders = theirs.empty() ? first : first + ':' + theirs;
  }
  if (path.folders.empty()) return "";
  return fmt::format("--{}-new-dtags\n-rpath \"{}\"\n", path.is_inherited ? "disable" : "enable", path.folders);
}

// One file of a layout: the program, or one of its libraries.
struct LayoutFile {
  int number;
  std::string path;
  std::string libraries = {};  // the folder in which it looks for libraries first
};

// Unpacks lld's tar file into `folder`, and adds the options of each layout.
ShellResult prepare_for_lld(const std::string& inputs, const std::string& original,
                            const std::vector<LayoutFile>& files, const fs::path& folder) {
  // lld names the folder in its tar file after that file. Its run path lacks the first slash, and is that of the build
  // folder; the original has the right one. A value of "/", as in --sysroot=/, becomes empty, so that the option would
  // swallow the next one.
  ShellResult result =
      shell(fmt::format("tar -x --strip-components=1 -f {} && sed -i -E '/^--?rpath[ =]|^-[^ ]+ $/d' response.txt",
                        quoted(inputs)),
            folder);
  if (result.exit != 0) return result;
  LinkedFunctions functions = linked_functions(whole_file(original).value_or(""));
  if (functions.names.empty()) {
    result =
        shell("grep -v -x -E -e '-s|--?strip-all' response.txt > unstripped.txt; ld.lld @unstripped.txt -o unstripped",
              folder);
    if (result.exit != 0) return result;
    functions = linked_functions(whole_file(folder / "unstripped").value_or(""));
  }
  for (const LayoutFile& file : files) {
    const std::string options = fmt::format("layout-{}", file.number);
    write_function_order(functions, std::size_t(file.number - 1), folder, options);
    std::ofstream(folder / options, std::ios::app) << run_path_options(original, file.libraries);
  }
  return result;
}

// Copies the linker's inputs into one subfolder of `folder` for each offset. The linker reports what's missing.
void prepare_for_go(const std::string& inputs, const fs::path& folder) {
  std::error_code removed;  // Another process may have linked the last layout meanwhile.
  for (const fs::directory_entry& file : fs::directory_iterator(inputs, removed)) {
    const std::string bytes = whole_file(file.path()).value_or("");
    for (const std::uint32_t offset : {0U, 32U}) {
      const fs::path copy = folder / std::to_string(offset) / file.path().filename();
      fs::create_directory(copy.parent_path());
      std::ofstream(copy, std::ios::binary) << with_go_functions_at(offset, bytes);
    }
  }
}

// Links copies of `original`. Each appears under its name only when it's complete.
ShellResult link_copies(const std::string& inputs, Linker linker, const std::string& original,
                        const std::vector<LayoutFile>& files) {
  const TemporaryFolder unpacked;
  const bool is_go = linker == Linker::go;
  if (is_go) {
    prepare_for_go(inputs, unpacked.path);
  } else if (ShellResult prepared = prepare_for_lld(inputs, original, files, unpacked.path); prepared.exit != 0) {
    return prepared;
  }
  // Containers that share a cache may link at once: each under names of its own.
  const std::string own = "." + fs::path(unpacked.path).filename().string();
  std::string numbers;
  for (const LayoutFile& file : files) {
    fs::create_directories(fs::path(file.path).parent_path());
    numbers += fmt::format(" {} {}", file.number, quoted(file.path + own));
  }
  ShellResult linked = shell(fmt::format("printf '%s\\0'{} | xargs -0 -n 2 -P {} sh -c {}", numbers, links_at_once,
                                         quoted(is_go ? by_go : by_lld)),
                             unpacked.path);
  if (linked.exit != 0) return linked;
  for (const LayoutFile& file : files) fs::rename(file.path + own, file.path);
  return linked;
}

// Links the project's shared libraries for these layouts of the program, and makes the layouts look for them.
ShellResult link_libraries(const std::string& original, const std::string& kept, std::vector<LayoutFile>& programs) {
  if (!fs::exists(library_inputs_of(kept))) return {};
  for (const fs::path& library : loaded_by(original)) {
    const fs::path inputs = library_inputs_of(kept) / library.filename();
    if (!fs::exists(inputs)) continue;
    std::vector<LayoutFile> copies;
    for (LayoutFile& program : programs) {
      const fs::path folder = libraries_of_layout(program.path);
      program.libraries = "$ORIGIN" / folder.filename();
      copies.push_back({program.number, folder / library.filename(), "$ORIGIN"});
    }
    if (ShellResult linked = link_copies(inputs, Linker::lld, library, copies); linked.exit != 0) return linked;
  }
  return {};
}

// The part of a line such as `: && c++ a.o -o bench && strip bench` that writes the program.
std::string link_step(const std::string& line, std::size_t output_at) {
  const std::size_t before = line.rfind(" && ", output_at), after = line.find(" && ", output_at);
  const std::size_t begin = before == std::string::npos ? 0 : before + 4;
  return line.substr(begin, after == std::string::npos ? after : after - begin);
}

// Links the first `count` layouts of `original` from what keep_link() left, which is needed until all `most` are there.
void link_first(const std::string& original, const std::string& kept, int count, int most) {
  const Linker linker = fs::exists(link_inputs_of(kept, Linker::go)) ? Linker::go : Linker::lld;
  const std::string inputs = link_inputs_of(kept, linker);
  if (!fs::exists(inputs)) return;
  std::vector<LayoutFile> missing;
  for (int i = 1; i <= std::min(count, most); ++i) {
    if (!fs::exists(layout_name(kept, i))) missing.push_back({i, layout_name(kept, i)});
  }
  if (missing.empty()) return;
  ShellResult linked = link_libraries(original, kept, missing);
  if (linked.exit == 0) linked = link_copies(inputs, linker, original, missing);
  const bool is_done_by_another = !fs::exists(inputs);
  if (linked.exit != 0 && !is_done_by_another) {
    throw Error(Exit::build,
                fmt::format("{} cannot be linked with another code layout: {}", fs::path(kept).filename().string(),
                            linked.errors.substr(0, linked.errors.find('\n'))));
  }
  if (linked.exit != 0 || count < most) return;
  fs::remove_all(inputs);
  fs::remove_all(library_inputs_of(kept));
}

// Packs the inputs of a file that Ninja linked in `folder` into `tar`. Returns why that didn't work, or "".
std::string pack_ninja_link(const std::string& folder, const std::string& file, const std::string& tar) {
  const std::string target = fs::path(file).lexically_relative(folder).string();
  const ShellResult commands =
      shell(fmt::format("ninja -C {} -t commands {} | tail -n 1", quoted(folder), quoted(target)));
  const std::string output = " -o " + target + " ";
  const std::string link = commands.output + ' ';
  const std::size_t at = link.find(output);
  if (commands.exit != 0 || at == std::string::npos) return "its link command is not known to Ninja";
  if (lacks_response_file(commands.output, folder)) {
    if (const std::string problem = keep_response_files(folder, target); !problem.empty()) return problem;
  }
  const std::string line = fmt::format("{}pack_link {} {}", pack_link_function, quoted(tar), link_step(link, at));
  if (const ShellResult linked = shell(line, folder); linked.exit != 0) {
    fs::remove(tar);
    const char* advice = shell("command -v ld.lld").exit == 0 ? "" : " (apt-get install lld)";
    return fmt::format("lld cannot link it{}: {}", advice, linked.errors.substr(0, linked.errors.find('\n')));
  }
  return "";
}

}  // namespace

std::string link_inputs_of(const std::string& kept, Linker linker) {
  return kept + (linker == Linker::go ? go_inputs_ending : inputs_ending);
}

std::string library_inputs_of(const std::string& kept) { return kept + ".layout-libraries"; }

bool is_for_layouts(const std::string& path) {
  return path.find(".layout-") != std::string::npos || path.ends_with(inputs_ending) ||
         path.find(go_inputs_ending) != std::string::npos;
}

std::string keep_link(const std::string& named, const std::string& kept, const std::string&, const std::string&) {
  remove_layouts(kept);
  const std::string executable = linked_file(named);
  const std::string folder = ninja_folder(executable);
  if (folder.empty()) return why_not_by_ninja(executable);
  std::string problem = pack_ninja_link(folder, executable, link_inputs_of(kept, Linker::lld));
  if (!problem.empty()) return problem;
  for (const fs::path& library : loaded_by(executable)) {
    std::error_code none;
    const fs::path file = fs::weakly_canonical(library, none);
    if (ninja_folder(file) != folder) continue;
    // A library that Ninja didn't link, such as a downloaded one, keeps its only layout.
    fs::create_directories(library_inputs_of(kept));
    pack_ninja_link(folder, file, library_inputs_of(kept) / library.filename());
  }
  return "";
}

void remove_layouts(const std::string& kept) {
  for (const Linker linker : {Linker::lld, Linker::go}) fs::remove_all(link_inputs_of(kept, linker));
  fs::remove_all(library_inputs_of(kept));
  for (int i = 1; i <= layout_count; ++i) {
    fs::remove(layout_name(kept, i));
    fs::remove_all(libraries_of_layout(layout_name(kept, i)));
  }
  fs::remove(layouts_checked_file(kept));
}

std::string missing_library(const std::string& program) {
  const std::string listed = shell("ldd " + quoted(program)).output;  // <tab>NAME => not found
  const std::size_t end = listed.find(" => not found"), begin = listed.rfind('\t', end) + 1;
  return end == std::string::npos ? "" : listed.substr(begin, end - begin);
}

std::string layouts_checked_file(const std::string& kept) { return kept + ".layout-checked"; }

std::vector<std::string> layout_names(const std::string& kept) {
  std::vector<std::string> names;
  const bool will_be_linked =
      fs::exists(link_inputs_of(kept, Linker::lld)) || fs::exists(link_inputs_of(kept, Linker::go));
  for (int i = 1; i <= layout_count; ++i) {
    if (will_be_linked || fs::exists(layout_name(kept, i))) names.push_back(layout_name(kept, i));
  }
  return names;
}

void link_layouts(const std::string& kept) { link_layouts(kept, layout_count); }
void link_layouts(const std::string& kept, int count) { link_first(kept, kept, count, layout_count); }

}  // namespace harness
