#include "harness/layouts/link_recorder.h"

#include <algorithm>
#include <cstdlib>
#include <regex>
#include <set>
#include <string_view>

#include "harness/layouts/compiler_wrappers.h"
#include "harness/layouts/layouts.h"
#include "harness/layouts/linked_code.h"
#include "harness/process/starting/shell.h"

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

bool calls_program(const std::string& command, const char* name) {
  return std::regex_search(command, std::regex(std::string(R"((^|[^-\w./]))") + name + R"((?![-\w./=]))"));
}

bool calls_go(const std::string& command) { return calls_program(command, "go"); }

// These use Ninja, which reports its link commands, and they link many programs only to test the compiler.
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

}  // namespace

// A CMake preset usually chooses Ninja.
bool exposes_link_commands(const std::vector<std::string>& commands) {
  static const std::regex uses_ninja(R"(\b([Nn]inja|meson|preset)\b|-GNinja)");
  const char* const generator = std::getenv("CMAKE_GENERATOR");
  const bool is_ninja_default = generator != nullptr && std::string_view(generator).starts_with("Ninja");
  return std::ranges::any_of(commands, [&](const std::string& command) {
    return calls_compilers(command) || std::regex_search(command, uses_ninja) ||
           (calls_program(command, "cmake") && is_ninja_default);
  });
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
  if (has_compilers_) write_script(folder_ / "rustc", rust_script);
}

void LinkRecorder::add_to(std::map<std::string, std::string>& variables, const std::string& command) const {
  if (has_go_) {
    std::string& flags = variables["GOFLAGS"];
    if (flags.find("-toolexec") == std::string::npos)
      flags += (flags.empty() ? "" : " ") + std::string("-toolexec=") + (folder_ / "go").string();
  }
  if (!has_compilers_ || calls_cmake_or_meson(command)) return;
  variables[link_inputs_variable] = folder_ / "programs";
  if (const char* const user_wrapper = std::getenv("RUSTC_WRAPPER"))
    variables["SWARMPERF_RUSTC_WRAPPER"] = user_wrapper;
  variables["RUSTC_WRAPPER"] = folder_ / "rustc";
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
