#include "harness/layouts/module_links.h"

#include <cstdlib>
#include <fstream>
#include <ranges>
#include <set>
#include <utility>

#include "harness/layouts/compiler_wrappers.h"
#include "harness/process/process.h"
#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// CMake and emmake call Emscripten by its whole path, which bypasses a script in PATH. But each of its programs starts
// the Python that EMSDK_PYTHON names. A record has the output's name, the hash of its script, and the words of the
// command. Each ends with NUL.
constexpr const char* python_script = R"(#!/bin/sh
python=${SWARMPERF_EMSDK_PYTHON:-python3}
case " $* " in
  *" -c "*) exec "$python" "$@" ;;
  *"/emcc.py "* | *"/em++.py "*) "$python" "$@" || exit ;;
  *) exec "$python" "$@" ;;
esac
output=a.out.js previous=
for argument; do
  [ "$previous" = -o ] && output=$argument
  previous=$argument
done
[ -f "${output%.*}.wasm" ] || exit 0
case $output in *.mjs) script=$output ;; *) script=${output%.*}.js ;; esac
sum=$(sha256sum < "${output%.*}.wasm") script_sum=$(cat "$script" 2> /dev/null | sha256sum)
{
  printf '%s\0' "${output##*/}" "${script_sum%% *}" env -C "$PWD"
  env -0 | grep -z -E '^EM(CC)?_'
  printf '%s\0' "$python" "$@"
} > "${0%/*}/commands/${sum%% *}"
exit 0
)";
constexpr const char* link_ending = ".link";

// Binaryen would otherwise merge a function into its only caller, which is often the benchmark.
constexpr const char* naming_options =
    "--profiling-funcs -sBINARYEN_EXTRA_PASSES=--one-caller-inline-max-function-size=0";

std::string sha256_of(const fs::path& file) {
  const std::string output = shell("sha256sum < " + quoted(file.string())).output;
  return output.substr(0, output.find(' '));
}

}  // namespace

ModuleLinks::ModuleLinks(fs::path source) : source_(std::move(source)), folder_(source_.string() + ".links/modules") {
  write_script(folder_ / "python", python_script);
  fs::create_directories(folder_ / "commands");
  // In conda's package, the programs in PATH are links to the Python files, which ignore EMSDK_PYTHON.
  fs::remove_all(folder_ / "bin");
  for (const char* name : {"emcc", "em++"}) {
    std::error_code is_missing;
    const fs::path program = fs::canonical(found_in_path(name), is_missing);
    if (program.extension() != ".py") continue;
    write_script(folder_ / "bin" / name, "#!/bin/sh\nexec " + quoted((folder_ / "python").string()) + " " +
                                             quoted(program.string()) + " \"$@\"\n");
  }
}

void ModuleLinks::add_to(std::map<std::string, std::string>& variables) const {
  const char* const users_python = std::getenv("EMSDK_PYTHON");
  // A build of another swarmperf may have started this one.
  const bool is_our_script = std::getenv("SWARMPERF_EMSDK_PYTHON") != nullptr;
  if (!is_our_script) variables["SWARMPERF_EMSDK_PYTHON"] = users_python != nullptr ? users_python : "python3";
  variables["EMSDK_PYTHON"] = folder_ / "python";
  const char* const users_path = std::getenv("PATH");
  if (users_path == nullptr || !fs::exists(folder_ / "bin")) return;
  variables.try_emplace("PATH", users_path).first->second.insert(0, (folder_ / "bin").string() + ":");
}

void ModuleLinks::keep(const std::vector<std::string>& modules, const fs::path& copy, const std::string& final) const {
  std::set<fs::path> used;
  for (const std::string& module : modules) {
    const fs::path record = folder_ / "commands" / sha256_of(source_ / module);
    if (!fs::is_regular_file(record)) continue;
    used.insert(record);
    const std::string command = whole_file(record).value_or("");
    std::ofstream(copy / (module + link_ending), std::ios::binary)
        << (command | std::views::split(source_.native()) | std::views::join_with(final) |
            std::ranges::to<std::string>());
  }
  for (const fs::directory_entry& record : fs::directory_iterator(folder_ / "commands")) {
    if (!used.contains(record.path())) fs::remove(record);
  }
}

bool has_recorded_link(const fs::path& module) { return fs::exists(module.string() + link_ending); }

void link_with_names(const fs::path& module, const fs::path& folder, double limit_s) {
  const std::string record = whole_file(module.string() + link_ending).value_or("");
  const auto words = record | std::views::split('\0') | std::ranges::to<std::vector<std::string>>();
  constexpr std::size_t command_start = 2;
  if (words.size() <= command_start) return;
  const std::string &output = words[0], &script_hash = words[1], name = sha256_of(module) + ".wasm";
  if (fs::exists(folder / name) || fs::exists(folder / script_hash / name)) return;

  const TemporaryFolder outputs;
  const fs::path linked = fs::path(outputs.path) / output;
  std::string line;
  for (std::size_t i = command_start; i + 1 < words.size(); ++i) line += quoted(words[i]) + " ";
  line += std::string(naming_options) + " -o " + quoted(linked.string());  // The last -o counts.
  if (shell(line, "", {}, limit_s).exit != 0) return;

  const fs::path script = fs::path(linked).replace_extension(linked.extension() == ".mjs" ? ".mjs" : ".js");
  const bool needs_own_script = fs::exists(script) && sha256_of(script) != script_hash;
  const fs::path destination = needs_own_script ? folder / script_hash : folder;
  if (needs_own_script) {
    fs::create_directories(destination);
    fs::copy_file(script, destination / "script", fs::copy_options::overwrite_existing);
  }
  fs::copy_file(fs::path(linked).replace_extension(".wasm"), destination / name);
}

}  // namespace harness
