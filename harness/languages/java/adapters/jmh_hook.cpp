#include "harness/languages/java/adapters/jmh_hook.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <set>

#include "harness/languages/java/hooks/sources.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/hash_text.h"
#include "harness/support/temporary.h"

namespace harness::jmh_suite {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view hook_profiler = "swarmperf.Hook:";

// This folder lasts for the session. It holds the compiled hook, and the warm-up that each benchmark needs.
const std::string& session_folder() {
  static const TemporaryFolder folder;
  return folder.path;
}

std::string class_path_of(const std::vector<std::string>& words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word.starts_with("--class-path=")) return word.substr(word.find('=') + 1);
    const bool names_it = word == "-jar" || word == "-cp" || word == "-classpath" || word == "--class-path";
    if (names_it && i + 1 < words.size()) return words[i + 1];
  }
  return "";
}

bool run_jdk_tool(const StartedProgram& java, std::vector<std::string> arguments) {
  std::error_code ignored;
  const fs::path program =
      java.program.has_parent_path() ? java.folder / java.program : fs::path(found_in_path(java.program));
  const fs::path sibling = fs::canonical(program, ignored).parent_path() / arguments[0];
  if (!ignored && fs::exists(sibling, ignored)) arguments[0] = sibling;
  Command command;
  command.arguments = std::move(arguments);
  command.folder = java.folder;
  const Outcome outcome = run(command, Limits());
  return outcome.failure.empty() && outcome.exit == 0;
}

// A benchmark's @Fork may name an older JVM, so the classes are for Java 8.
bool compile_hook(const StartedProgram& java, const std::string& class_path, const std::string& jar) {
  const TemporaryFolder folder;
  std::vector<std::string> javac = {"javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-source", "8", "-target", "8"};
  javac.insert(javac.end(), {"-implicit:none", "-cp", class_path, "-d", folder.path});
  for (const auto& [name, text] : java_hook_sources)
    std::ofstream(javac.emplace_back(folder.path + "/" + name)) << text;
  std::ofstream(folder.path + "/manifest") << "Premain-Class: swarmperf.Hook$Agent\n";
  return run_jdk_tool(java, javac) &&
         run_jdk_tool(java, {"jar", "cfm", jar, folder.path + "/manifest", "-C", folder.path, "swarmperf"});
}

// Returns the hook's jar, or "".
std::string compiled_hook(const Command& command) {
  static std::mutex mutex;
  static std::set<std::string> failed_class_paths;
  static bool is_compiled = false;
  const std::string class_path = class_path_of(command.arguments);
  if (class_path.empty()) return "";
  const std::lock_guard lock(mutex);
  const std::string jar = session_folder() + "/hook.jar";
  if (!is_compiled && !failed_class_paths.contains(class_path))
    is_compiled = compile_hook(started_program(command), class_path, jar);
  if (!is_compiled) failed_class_paths.insert(class_path);
  return is_compiled ? jar : "";
}

}  // namespace

void add_jvm_option(Command& command, const std::string& option) {
  constexpr const char* variable = "JAVA_TOOL_OPTIONS";
  const char* const inherited = std::getenv(variable);
  command.added.try_emplace(variable, inherited == nullptr ? "" : inherited).first->second += " " + option;
  for (std::string& word : command.arguments) {  // `env JAVA_TOOL_OPTIONS=...` would override ours.
    if (word.starts_with(std::string(variable) + "=")) word += " " + option;
  }
}

bool load_hook(const AdapterRequest& request, const std::vector<std::string>& users_options, Command& command) {
  const std::string jar = compiled_hook(command);
  if (jar.empty()) return false;
  const fs::path folder = fs::path(request.answer).parent_path();
  const std::string& name = request.benchmarks[0].suite_name;
  const std::string key = hash_text(fmt::format("{}\n{}\n{}", command.folder, fmt::join(command.arguments, " "), name));
  std::ofstream(folder / "request") << fmt::format("{}\n{}/{}\n{}\n{}\n", name, session_folder(), key,
                                                   fmt::join(users_options, " "), request.seconds);
  add_jvm_option(command, fmt::format("\"-javaagent:{}\"", jar));
  command.arguments.insert(command.arguments.end(), {"-prof", std::string(hook_profiler) + folder.string()});
  return true;
}

bool unload_hook(Command& command) {
  auto& words = command.arguments;
  const auto found = std::ranges::find_if(words, [](const std::string& w) { return w.starts_with(hook_profiler); });
  if (found == words.end()) return false;
  words.erase(found - 1, found + 1);
  return true;
}

std::string encoded_for_hook(const std::string& value) {
  std::string encoded = "swarmperf-encoded:";
  for (const char c : value) encoded += fmt::format("%{:02x}", static_cast<unsigned char>(c));
  return encoded;
}

bool hook_saw_unsteady_times(const AdapterRequest& request) {
  std::error_code ignored;
  return fs::exists(fs::path(request.answer).parent_path() / "unsteady", ignored);
}

}  // namespace harness::jmh_suite
