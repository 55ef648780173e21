#include "harness/languages/cpp/init/cmake_api.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>
#include <string_view>

#include "harness/discovery/trial_build.h"
#include "harness/git/artefacts.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"
#include "harness/text/file_writer.h"

namespace setup {
namespace {

using namespace harness;
using nlohmann::json;
namespace fs = std::filesystem;

constexpr const char* file_api_client = "client-swarmperf";
constexpr double configure_limit_s = 1800;  // configuring may download and build dependencies

json read_reply(const fs::path& folder, const std::string& name) {
  return json::parse(whole_file((folder / name).string()).value_or("{}"), nullptr, false);
}

// Returns the name of the newest index file, which lists the files of CMake's reply.
std::string newest_index_in(const fs::path& replies) {
  std::string newest;
  std::error_code ignored_error;
  for (const fs::directory_entry& entry : fs::directory_iterator(replies, ignored_error)) {
    const std::string name = entry.path().filename().string();
    if (name.starts_with("index-")) newest = std::max(newest, name);
  }
  return newest;
}

bool links_google_benchmark(const json& target) {
  static const std::regex library(R"((^|/|-l)(lib)?benchmark(_main)?d?(\.(a|so[.0-9]*|dylib|lib))?$)");
  if (!target.contains("link")) return false;
  for (const json& part : target.at("link").value("commandFragments", json::array())) {
    std::istringstream words(part.value("fragment", ""));
    for (std::string word; words >> word;) {
      if (part.value("role", "") == "libraries" && std::regex_search(word, library)) return true;
    }
  }
  return false;
}

// Concatenates the strings under `key` in all elements of the array `list`.
std::string concatenate_values(const json& from, const char* list, const char* key) {
  std::string text;
  for (const json& part : from.value(list, json::array())) text += " " + part.value(key, "");
  return text;
}

// Returns the compiler options of one of the target's sources, or "" for a header.
std::string options_of(const json& source, const json& target) {
  if (!source.contains("compileGroupIndex")) return "";
  const json& group = target.at("compileGroups").at(source.at("compileGroupIndex").get<std::size_t>());
  return concatenate_values(group, "compileCommandFragments", "fragment") +
         concatenate_values(group, "defines", "define") + concatenate_values(group, "includes", "path");
}

// The compiler heeds the last -O.
bool optimises(const json& compile_group) {
  const std::string options = concatenate_values(compile_group, "compileCommandFragments", "fragment") + " ";
  const std::size_t at = options.rfind(" -O");
  if (at == std::string::npos || options.find(" -fsanitize=") != std::string::npos) return false;
  return options[at + 3] != '0' && options[at + 3] != 'g';
}

// CMake lists the indirect dependencies of a target, too.
bool is_optimised(const json& target, const json& configuration, const fs::path& replies) {
  const auto optimises_all = [](const json& one) {
    const json groups = one.value("compileGroups", json::array());
    return std::all_of(groups.begin(), groups.end(),
                       [](const json& group) { return group.value("language", "") == "ASM" || optimises(group); });
  };
  if (!optimises_all(target)) return false;
  for (const json& dependency : target.value("dependencies", json::array())) {
    for (const json& entry : configuration.at("targets")) {
      if (entry.at("id") == dependency.at("id") && !optimises_all(read_reply(replies, entry.at("jsonFile"))))
        return false;
    }
  }
  return true;
}

// Returns whether a source folder belongs to a dependency: it's downloaded into the build folder, is inside a nested
// repository, or is outside the project.
bool is_third_party(const fs::path& root, const fs::path& build, fs::path folder) {
  if (folder == ".") return false;
  folder = (root / folder).lexically_normal();
  if (!lies_in(root, folder) || lies_in(build, folder)) return true;
  std::error_code ignored_error;
  for (; folder != root && lies_in(root, folder); folder = folder.parent_path()) {
    if (fs::exists(folder / ".git", ignored_error)) return true;
  }
  return false;
}

// Returns whether a project is a copy of Google Benchmark. Other projects may be named "benchmark", too.
bool is_google_benchmark_copy(const json& configuration, std::size_t project, const fs::path& root) {
  const json& entry = configuration.at("projects").at(project);
  if (entry.value("name", "") != "benchmark") return false;
  const json& folders = entry.at("directoryIndexes");
  return std::any_of(folders.begin(), folders.end(), [&](const json& index) {
    const auto folder = configuration.at("directories").at(index.get<std::size_t>()).at("source").get<std::string>();
    std::error_code ignored_error;
    return fs::exists(root / folder / "include/benchmark/benchmark.h", ignored_error);
  });
}

std::vector<CMakeExecutable> executables_in(const json& model, const fs::path& replies) {
  const fs::path root = model.at("paths").at("source").get<std::string>();
  const fs::path build = model.at("paths").at("build").get<std::string>();
  const json& configuration = model.at("configurations").at(0);
  std::vector<CMakeExecutable> found;
  for (const json& entry : configuration.at("targets")) {
    const json target = read_reply(replies, entry.at("jsonFile"));
    if (target.value("type", "") != "EXECUTABLE" || !target.contains("artifacts")) continue;
    const std::size_t project = entry.value("projectIndex", std::size_t(0));
    if (project != 0 && is_google_benchmark_copy(configuration, project, root)) continue;  // its own tests link it, too
    if (is_third_party(root, build, target.at("paths").at("source").get<std::string>())) continue;
    const fs::path path = (build / target.at("artifacts").at(0).at("path").get<std::string>()).lexically_normal();
    CMakeExecutable executable = {target.at("name"), path.lexically_relative(build).string(),
                                  links_google_benchmark(target)};
    for (const json& source : target.value("sources", json::array())) {
      const fs::path path_in_project = source.at("path").get<std::string>();
      if (executable.sources.empty()) executable.folder = path_in_project.parent_path().string();
      executable.sources.push_back((root / path_in_project).string());
      executable.inputs.insert(executable.sources.back() + options_of(source, target));
    }
    if (target.contains("link"))
      executable.link_options = concatenate_values(target.at("link"), "commandFragments", "fragment");
    executable.is_optimised = is_optimised(target, configuration, replies);
    found.push_back(std::move(executable));
  }
  return found;
}

std::vector<CMakeEntry> entries_in(const json& cache) {
  std::vector<CMakeEntry> found;
  for (const json& entry : cache.value("entries", json::array())) {
    const std::string type = entry.value("type", "");
    if (type != "INTERNAL" && type != "STATIC") found.push_back({entry.at("name"), entry.at("value")});
  }
  return found;
}

// Parses lines such as "X_WITH_SSL:BOOL=ON" from CMakeCache.txt. A failed configuration gives no file API reply.
std::vector<CMakeEntry> bool_options_in(const std::string& cache_file) {
  constexpr std::string_view type = ":BOOL=";
  std::vector<CMakeEntry> found;
  std::istringstream lines(cache_file);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t at = line.find(type);
    if (at != std::string::npos) found.push_back({line.substr(0, at), line.substr(at + type.size())});
  }
  return found;
}

}  // namespace

std::string configure_command(const CMakeRequest& request) {
  std::string line = fmt::format("{}cmake -S {} -B {}", request.uses_emscripten ? "emcmake " : "",
                                 harness::quoted(request.source), harness::quoted(request.build));
  for (const std::string& argument : request.arguments) line += " " + harness::quoted(argument);
  return line;
}

std::string build_command(const CMakeRequest& request, const std::vector<std::string>& targets) {
  // Without a number, make would start all compilers at once.
  std::string line = fmt::format("cmake --build {} --parallel{}{}", harness::quoted(request.build),
                                 uses_ninja(request) ? "" : " \"$(nproc)\"", targets.empty() ? "" : " --target");
  for (const std::string& target : targets) line += " " + harness::quoted(target);
  return line;
}

// The generator is given as "-G Ninja" or "-GNinja". The last one wins, and the user may have added it.
bool uses_ninja(const CMakeRequest& request) {
  std::string generator;
  for (std::size_t i = 0; i < request.arguments.size(); ++i) {
    const std::string& argument = request.arguments[i];
    if (!argument.starts_with("-G")) continue;
    const bool has_separate_value = argument == "-G" && i + 1 < request.arguments.size();
    generator = has_separate_value ? request.arguments[i + 1] : argument.substr(2);
  }
  return generator.starts_with("Ninja");
}

CMakeProject query_cmake(const CMakeRequest& request) {
  const fs::path build = request.build, api = build / ".cmake/api/v1";
  std::error_code ignored_error;
  fs::remove(build / "CMakeCache.txt", ignored_error);
  fs::remove_all(build / "CMakeFiles", ignored_error);
  fs::remove_all(api, ignored_error);
  fs::create_directories(api / "query" / file_api_client, ignored_error);
  for (const char* kind : {"codemodel-v2", "cache-v2"}) write_file(api / "query" / file_api_client / kind, "");

  CMakeProject project;
  const ShellResult result = run_build_command(configure_command(request), configure_limit_s);
  if (result.exit != 0) {
    project.error = error_in(result.output);
    project.cache = bool_options_in(whole_file((build / "CMakeCache.txt").string()).value_or(""));
    return project;
  }
  const fs::path replies = api / "reply";
  try {
    const json reply = read_reply(replies, newest_index_in(replies)).at("reply").at(file_api_client);
    project.executables = executables_in(read_reply(replies, reply.at("codemodel-v2").at("jsonFile")), replies);
    project.cache = entries_in(read_reply(replies, reply.at("cache-v2").at("jsonFile")));
  } catch (const json::exception&) {
    project.error = "this CMake cannot describe the project; CMake 3.14 or newer is needed";
  }
  return project;
}

}  // namespace setup
