#include "harness/layouts/link_recorder.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>

#include "harness/config/config.h"
#include "harness/layouts/layout_flags.h"
#include "harness/layouts/layouts.h"
#include "harness/layouts/linked_code.h"
#include "harness/layouts/pack_link.h"
#include "harness/process/language.h"
#include "harness/process/starting/shell.h"
#include "harness/process/starting/started_program.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// The go tool starts each of its tools through this script (`go help build`, -toolexec). The linker reads a list of
// packages, which are in the cache or in a folder that is about to be deleted. The program is identified by the first
// part of its build ID, which stays the same when the go tool writes the final ID into the file. The linker's arguments
// are saved together with the environment variables that it reads.
//
// Only the original program is aligned to 64 bytes. Layouts get their offsets from go_offsets.h.
constexpr const char* go_script = R"(#!/bin/sh
keep() {
  id= packages= left=$#
  while [ "$left" -gt 1 ]; do
    argument=$1 left=$((left - 1))
    shift
    case $argument in
      -importcfg) packages=$1 left=$((left - 1)) && shift && continue ;;
      -o) left=$((left - 1)) && shift && continue ;;
      -buildid=*) id=${argument#-buildid=} ;;
    esac
    set -- "$@" "$argument"
  done
  main=$1
  shift
  [ "$id" ] && [ "$packages" ] || return
  into=${0%/*}/programs/${id%%/*}
  rm -rf "$into"  # its files may be those of Go's own cache
  mkdir -p "$into"
  { printf 'env\0'; env -0 | grep -z '^GO[A-Z0-9]*='; printf '%s\0' "$@"; } > "$into/arguments"
  ln "$main" "$into/main.a" || cp "$main" "$into/main.a"
  number=0
  set --
  while read -r line; do
    case $line in
      packagefile\ *-d)  # Files of the cache have unique names, so one process can link all of them.
        set -- "$@" "${line#*=}"
        line=${line%%=*}=${line##*/} ;;
      packagefile\ *)
        number=$((number + 1)) file=${line#*=}
        ln "$file" "$into/$number.a" || cp "$file" "$into/$number.a"
        line=${line%%=*}=$number.a ;;
    esac
    printf '%s\n' "$line"
  done < "$packages" > "$into/importcfg"
  ln "$@" "$into" || cp "$@" "$into"
}
case $1 in
  */link)
    linker=$1
    shift
    (keep "$linker" "$@") 2> /dev/null
    if "$linker" -help 2>&1 | grep -q -e -funcalign; then set -- -funcalign=64 "$@"; fi  # since Go 1.25
    set -- "$linker" "$@" ;;
esac
exec "$@"
)";

// make calls compilers by name, and so does rustc when it links, so these wrappers come first in PATH. They ignore
// programs that are only part of the build: the tests of configure scripts, and Rust's build scripts and macros.
constexpr const char* compiler_script = R"(here=${0%/*} name=${0##*/}
PATH=:$PATH  # in which Rust's compiler puts folders of its own before this one
PATH=${PATH%%":$here:"*}:${PATH#*":$here:"}
PATH=${PATH#:}
case " $* " in *" -DPIC "*) set -- -falign-functions=64 "$@" ;; esac  # libtool's libraries get no layouts
set -- $SWARMPERF_CFLAGS "$@"
"$name" "$@" || exit
output=a.out previous=
for argument; do
  [ "$previous" = -o ] && output=$argument
  case $argument in -c | -E | -S | -M | -MM | -r | --version | -v | -print* | -dump*) exit 0 ;; esac
  previous=$argument
done
case $output in */deps/*.so | *.o | *conftest* | *build_script* | /dev/null) exit 0 ;; esac
[ -f "$output" ] && command -v ld.lld > /dev/null || exit 0
inputs=${here%/*}/programs/$$
if pack_link "$inputs" "$name" "$@" > /dev/null 2>&1; then
  sum=$(sha256sum < "$output")
  mv "$inputs" "${here%/*}/programs/${sum%% *}"
else
  rm -f "$inputs"
fi
exit 0
)";

// Cargo calls Rust's compiler through this script, and then through the user's own wrapper, such as sccache. RUSTFLAGS
// isn't used because it would replace the flags in a project's .cargo/config.toml. Only the project's own crates get
// line tables, unless they already have debug information, are stripped, or are only used during the build. Cargo
// strips debug information by default.
constexpr const char* rust_script = R"(#!/bin/sh
case $SWARMPERF_CFLAGS:$* in
  *align-all-functions*) ;;
  *-falign-functions=64:*) set -- "$@" -C llvm-args=-align-all-functions=6 ;;  # 64 bytes
esac
case $SWARMPERF_CFLAGS:$CARGO_MANIFEST_DIR:" $* " in
  *::" "* | */registry/src/*:" "* | */git/checkouts/*:" "* | *" debuginfo="[!0]* | *" strip=symbols "*) ;;
  *" build_script_"* | *"-type proc-macro "* | *"--target wasm"*) ;;
  "-g1 "*) set -- "$@" -C debuginfo=1 -C strip=none ;;
esac
exec ${SWARMPERF_RUSTC_WRAPPER:+"$SWARMPERF_RUSTC_WRAPPER"} "$@"
)";

void write_script(const fs::path& file, const std::string& text) {
  fs::create_directories(file.parent_path());
  std::ofstream(file) << text;
  fs::permissions(file, fs::perms::owner_all);
}

std::string search_path() {
  const char* const path = std::getenv("PATH");
  return path == nullptr ? "/usr/local/bin:/usr/bin:/bin" : path;
}

// Finds the compilers in PATH, including names such as gcc-12 or aarch64-linux-gnu-g++. A configure script uses the
// first compiler that it finds, so a wrapper for a missing compiler would mislead it.
std::set<std::string> installed_compilers() {
  static const std::regex compiler_name(R"((.+-)?(cc|c\+\+|gcc|g\+\+|clang|clang\+\+)(-[\d.]+)?)");
  std::set<std::string> compilers;
  std::istringstream folders(search_path());
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::error_code ignored;
    for (const fs::directory_entry& entry : fs::directory_iterator(folder, ignored)) {
      const std::string name = entry.path().filename();
      if (std::regex_match(name, compiler_name)) compilers.insert(name);
    }
  }
  return compilers;
}

bool calls_program(const std::string& command, const char* name) {
  return std::regex_search(command, std::regex(std::string(R"((^|[^-\w./]))") + name + R"((?![-\w./=]))"));
}

bool calls_go(const std::string& command) { return calls_program(command, "go"); }

// CMake and Meson would cache the paths of our wrappers. They use Ninja, and add their own flags to CFLAGS.
bool calls_cmake_or_meson(const std::string& command) {
  return calls_program(command, "cmake") || calls_program(command, "meson");
}

bool calls_compilers(const std::string& command) {
  return (calls_program(command, "cargo") || calls_program(command, "make")) && !calls_cmake_or_meson(command);
}

// Returns the ID under which the scripts stored a program's link inputs.
std::string link_inputs_id(const std::string& program, Linker linker) {
  const bool is_go = linker == Linker::go;
  const std::string output = shell((is_go ? "go tool buildid " : "sha256sum < ") + quoted(program)).output;
  return output.substr(0, output.find(is_go ? '/' : ' '));
}

// Whether layouts.h can determine the build's link commands. A CMake preset usually chooses Ninja.
bool exposes_link_commands(const std::vector<std::string>& commands, const std::string& cmake_generator) {
  static const std::regex uses_ninja(R"(\b([Nn]inja|meson|preset)\b|-GNinja)");
  return std::ranges::any_of(commands, [&](const std::string& command) {
    return calls_compilers(command) || std::regex_search(command, uses_ninja) ||
           (calls_program(command, "cmake") && cmake_generator.starts_with("Ninja"));
  });
}

// Whether the suite starts an interpreter or a script, neither of which has layouts.
bool starts_interpreter(const SuiteSpec& suite) {
  static const std::regex script(R"([^/]*|/.*|.*\.(sh|py|m?js))");
  return !language_of(suite.kind).is_linked || std::regex_match(program_path(suite.command), script);
}

}  // namespace

void align_unless_relinked(std::map<std::string, std::string>& variables, const Config& config) {
  const auto generator = variables.find("CMAKE_GENERATOR");
  // `init` builds before it knows the suites.
  const bool starts_programs = config.suites.empty() || !std::ranges::all_of(config.suites, starts_interpreter);
  if (starts_programs &&
      exposes_link_commands(config.build.commands, generator == variables.end() ? "" : generator->second))
    return;
  for (auto& [name, flags] : variables) {
    if ((name == "CFLAGS" || name == "CXXFLAGS") && flags.ends_with(section_flags))
      flags.replace(flags.rfind(section_flags), std::string::npos, fixed_alignment_flags);
  }
}

bool LinkRecorder::serves(const std::vector<std::string>& commands) {
  return std::ranges::any_of(commands, calls_go) || std::ranges::any_of(commands, calls_compilers);
}

LinkRecorder::LinkRecorder(const fs::path& source, const std::vector<std::string>& commands)
    : folder_(source.string() + ".links"), begun_(fs::file_time_type::clock::now()) {
  // Before 1.23, Go's linker could only use one function order.
  has_go_ = std::ranges::any_of(commands, calls_go) && folder_.string().find(' ') == std::string::npos &&
            shell("go tool link -help 2>&1 | grep -q -e -randlayout").exit == 0;
  has_compilers_ = std::ranges::any_of(commands, calls_compilers);
  if (has_go_ || has_compilers_) fs::create_directories(folder_ / "programs");
  if (has_go_) write_script(folder_ / "go", go_script);
  if (!has_compilers_) return;
  write_script(folder_ / "rustc", rust_script);
  fs::remove_all(folder_ / "bin");
  const std::string script = fmt::format("#!/bin/sh{}{}", pack_link_function, compiler_script);
  for (const std::string& name : installed_compilers()) write_script(folder_ / "bin" / name, script);
}

void LinkRecorder::add_to(std::map<std::string, std::string>& variables, const std::string& command) const {
  if (has_go_) {
    std::string& flags = variables["GOFLAGS"];
    if (flags.find("-toolexec") == std::string::npos)
      flags += (flags.empty() ? "" : " ") + std::string("-toolexec=") + (folder_ / "go").string();
  }
  if (!has_compilers_ || calls_cmake_or_meson(command)) return;
  variables["PATH"] = (folder_ / "bin").string() + ":" + search_path();
  const std::string& flags = variables["CFLAGS"];
  variables["SWARMPERF_CFLAGS"] = std::string(flags.starts_with(line_tables_flag) ? line_tables_flag : "") +
                                  (flags.ends_with(fixed_alignment_flags) ? fixed_alignment_flags : section_flags);
  if (const char* const user_wrapper = std::getenv("RUSTC_WRAPPER"))
    variables["SWARMPERF_RUSTC_WRAPPER"] = user_wrapper;
  variables["RUSTC_WRAPPER"] = folder_ / "rustc";
  for (const char* name : {"CFLAGS", "CXXFLAGS"}) variables.erase(name);
}

bool LinkRecorder::keep(const std::string& program, const std::string& kept) const {
  for (const Linker linker : {Linker::go, Linker::lld}) {
    if (linker == Linker::go ? !has_go_ : !has_compilers_) continue;
    const auto inputs_of = [&](const std::string& file) {
      const std::string name = link_inputs_id(file, linker);
      const fs::path inputs = folder_ / "programs" / name;
      return !name.empty() && fs::exists(inputs) ? inputs : fs::path();
    };
    const auto save_inputs = [](const fs::path& inputs, const fs::path& copy) {
      fs::create_directories(copy.parent_path());
      fs::copy(inputs, copy, fs::copy_options::create_hard_links | fs::copy_options::recursive);
      fs::last_write_time(inputs, fs::file_time_type::clock::now());
    };
    const fs::path inputs = inputs_of(program);
    if (inputs.empty()) continue;
    remove_layouts(kept);
    save_inputs(inputs, link_inputs_of(kept, linker));
    if (linker == Linker::go) return true;
    for (const fs::path& library : loaded_by(program)) {
      if (const fs::path library_inputs = inputs_of(library); !library_inputs.empty())
        save_inputs(library_inputs, library_inputs_of(kept) / library.filename());
    }
    return true;
  }
  return false;
}

void LinkRecorder::forget_unused(const std::vector<fs::path>& programs) const {
  if (!has_go_ && !has_compilers_) return;
  std::set<std::string> forgotten;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder_ / "programs")) {
    if (entry.last_write_time() >= begun_) continue;
    forgotten.insert(entry.path().filename());
    fs::remove_all(entry.path());
  }
  for (const fs::path& program : programs) {
    if (!forgotten.empty() && forgotten.contains(link_inputs_id(program, Linker::lld))) fs::remove(program);
  }
}

}  // namespace harness
