#include "harness/layouts/compiler_wrappers.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <regex>
#include <sstream>
#include <utility>

#include "harness/layouts/pack_link.h"
#include "harness/process/process.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Our flags come first, so that the project's own -g or -g0 wins. The script records no links of programs that are only
// part of the build: the tests of configure scripts, and Rust's build scripts and macros.
constexpr const char* compiler_script = R"(here=${0%/*} name=${0##*/}
if [ "$name" = swarmperf-launcher ]; then
  name=$1
  shift
  case ${name##*/} in emcc | em++) flags= ;; esac  # With line tables, Emscripten doesn't minify its JavaScript.
fi
PATH=:$PATH  # in which Rust's compiler puts folders of its own before this one
PATH=${PATH%%":$here:"*}:${PATH#*":$here:"}
PATH=${PATH#:}
case " $name $* " in
  *" -cc1"* | *" -c "*.[sS]" "* | *" -c "*.asm" "*) flags= ;;  # clang rejects them here, or warns about them
  *target[=\ ]wasm* | " wasm"*) flags= ;;  # The size of a module matters.
  *" -DPIC "*) flags="$flags -falign-functions=64" ;;  # libtool's libraries get no layouts
esac
set -- $flags "$@"
[ "$SWARMPERF_LINK_INPUTS" ] || exec "$name" "$@"
"$name" "$@" || exit
output=a.out previous=
for argument; do
  [ "$previous" = -o ] && output=$argument
  case $argument in -c | -E | -S | -M | -MM | -r | --version | -v | -print* | -dump*) exit 0 ;; esac
  previous=$argument
done
case $output in */deps/*.so | */build/*/????????????????/out/*.so | *.o | *conftest* | *build_script* | /dev/null) exit 0 ;; esac
[ -f "$output" ] && command -v ld.lld > /dev/null || exit 0
inputs=$SWARMPERF_LINK_INPUTS/$$
if pack_link "$inputs" "$name" "$@" > /dev/null 2>&1; then
  sum=$(sha256sum < "$output")
  mv "$inputs" "$SWARMPERF_LINK_INPUTS/${sum%% *}"
else
  rm -f "$inputs"
fi
exit 0
)";
constexpr const char* launcher_name = "swarmperf-launcher";

std::string wrappers_folder(const fs::path& source) { return source.string() + ".links/bin"; }

std::string search_path() {
  const char* const path = std::getenv("PATH");
  return path == nullptr ? "/usr/local/bin:/usr/bin:/bin" : path;
}

// Finds the compilers in PATH, including names such as gcc-12 or aarch64-linux-gnu-g++. A configure script uses the
// first compiler that it finds, so a wrapper for a missing compiler would mislead it.
std::map<std::string, fs::path> installed_compilers() {
  static const std::regex compiler_name(R"((.+-)?(cc|c\+\+|gcc|g\+\+|clang|clang\+\+)(-[\d.]+)?)");
  std::map<std::string, fs::path> compilers;
  std::istringstream folders(search_path());
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::error_code ignored;
    for (const fs::directory_entry& entry : fs::directory_iterator(folder, ignored)) {
      const std::string name = entry.path().filename();
      const bool may_be_compiler =
          name.find("cc") != name.npos || name.find("++") != name.npos || name.find("clang") != name.npos;
      if (may_be_compiler && std::regex_match(name, compiler_name)) compilers.try_emplace(name, entry.path());
    }
  }
  return compilers;
}

// ccache takes the script for the compiler, and recognises it by its time. So that time has to change with the flags
// and with the real compiler, and with nothing else.
void write_wrapper(const fs::path& file, const std::string& flags, const fs::path& compiler) {
  std::error_code ignored;
  const std::string text = fmt::format(
      "#!/bin/sh\n# The compiler's size and time: {} {}\nflags='{}'{}{}", fs::file_size(compiler, ignored),
      fs::last_write_time(compiler, ignored).time_since_epoch().count(), flags, pack_link_function, compiler_script);
  write_script(file, text);
  constexpr std::chrono::sys_seconds first_time = std::chrono::sys_days(std::chrono::January / 1 / 2000);
  const std::chrono::seconds offset(std::hash<std::string>()(text) % (1U << 29));
  fs::last_write_time(file, std::chrono::file_clock::from_sys(first_time + offset));
}

// CC=/usr/bin/clang would bypass the scripts, so it becomes CC=clang if that's the same program.
void call_compilers_by_name(std::map<std::string, std::string>& variables) {
  for (auto& [name, value] : variables) {
    if ((name != "CC" && name != "CXX") || !value.starts_with('/')) continue;
    const fs::path program = value.substr(0, value.find(' '));
    std::error_code ignored;
    if (fs::equivalent(program, installed_compilers()[program.filename()], ignored))
      value.erase(0, program.parent_path().native().size() + 1);
  }
}

// A variable, a preset or a toolchain file may give CMake the compiler's whole path.
bool may_bypass_wrappers(const std::string& command, const std::map<std::string, std::string>& variables) {
  for (const char* name : {"CC", "CXX"}) {
    if (variables.contains(name) && variables.at(name).starts_with('/')) return true;
  }
  static const std::regex chooses_compiler(R"(\bcmake\b.*(_COMPILER(:\w+)?=|--preset|--toolchain|_TOOLCHAIN_FILE))");
  return command.find("cmake") != std::string::npos && std::regex_search(command, chooses_compiler);
}

}  // namespace

void write_script(const fs::path& file, const std::string& text) {
  fs::create_directories(file.parent_path());
  std::ofstream(file) << text;
  fs::permissions(file, fs::perms::owner_all);
}

std::string without_wrappers(std::string text, const fs::path& source) {
  constexpr const char* name_characters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-._";
  const std::string folder = wrappers_folder(source) + "/";
  for (std::size_t at = text.find(folder); at != text.npos; at = text.find(folder, at)) {
    const std::size_t begin = at + folder.size();
    const std::string name = text.substr(begin, text.find_first_not_of(name_characters, begin) - begin);
    text.replace(at, folder.size() + name.size(), found_in_path(name == launcher_name ? "env" : name));
  }
  return text;
}

CompilerWrappers::CompilerWrappers(const fs::path& source, std::string flags)
    : folder_(wrappers_folder(source)), flags_(std::move(flags)) {
  fs::remove_all(folder_);
  for (const auto& [name, compiler] : installed_compilers()) write_wrapper(folder_ / name, flags_, compiler);
  write_wrapper(folder_ / launcher_name, flags_, "");
}

void CompilerWrappers::add_to(std::map<std::string, std::string>& variables, const std::string& command) const {
  variables["SWARMPERF_USERS_PATH"] = search_path();
  variables["PATH"] = folder_.string() + ":" + variables.try_emplace("PATH", search_path()).first->second;
  variables["SWARMPERF_CFLAGS"] = flags_;
  call_compilers_by_name(variables);
  if (!may_bypass_wrappers(command, variables)) return;
  for (const char* name : {"CMAKE_C_COMPILER_LAUNCHER", "CMAKE_CXX_COMPILER_LAUNCHER"}) {
    const char* const users_launcher = std::getenv(name);
    const bool has_own = users_launcher != nullptr && *users_launcher != 0;
    if (!has_own) variables[name] = folder_ / launcher_name;
  }
}

}  // namespace harness
