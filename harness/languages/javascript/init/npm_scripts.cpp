#include "harness/languages/javascript/init/npm_scripts.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <regex>

#include "harness/discovery/project_files.h"
#include "harness/languages/javascript/init/npm_package.h"
#include "harness/languages/javascript/init/npm_workspace.h"
#include "harness/process/starting/shell.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/script_files.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

using harness::SuiteKind;
namespace fs = std::filesystem;

bool is_script(const std::string& file) {
  return harness::is_javascript_file(file) || harness::is_typescript_file(file);
}

// Node can run TypeScript from version 22.18 on.
bool node_runs_typescript() {
  static const bool strips_types =
      harness::shell("node -p process.features.typescript | grep -Eq 'strip|transform'").exit == 0;
  return strips_types;
}

std::optional<SuiteKind> tool_in(const std::string& script) {
  static const std::regex loads(R"re((from|import|require\s*\(|import\s*\()\s*["'](tinybench|mitata|benchmark)["'])re");
  std::smatch found;
  if (!std::regex_search(script, found, loads)) return std::nullopt;
  if (found[2] == "tinybench") return SuiteKind::tinybench;
  return found[2] == "mitata" ? SuiteKind::mitata : SuiteKind::benchmarkjs;
}

// Returns whether the text has the file's name in quotes, with or without a path and an extension.
bool mentions_file(const std::string& text, const fs::path& file) {
  const std::string stem = file.stem();
  for (std::size_t at = text.find(stem); at != std::string::npos; at = text.find(stem, at + 1)) {
    std::size_t end = at + stem.size();
    if (text.compare(end, file.extension().string().size(), file.extension()) == 0)
      end += file.extension().string().size();
    const auto is_one_of = [&](std::size_t position, std::string_view set) {
      return position < text.size() && set.find(text[position]) != std::string_view::npos;
    };
    if (at > 0 && is_one_of(at - 1, "/\"'`") && is_one_of(end, "\"'`")) return true;
  }
  return false;
}

}  // namespace

bool is_for_vitest(const std::string& file) {
  static const std::regex extension(R"(\.(bench|benchmark)\.[cm]?[jt]sx?$)");
  return std::regex_search(file, extension);
}

std::string installed_program(const std::string& name, const std::string& folder, const std::string& from) {
  const fs::path here = fs::current_path(), root = workspace_root_above();
  const fs::path top = root.empty() ? here : fs::canonical(root), start = fs::weakly_canonical(here / from);
  for (fs::path at = fs::weakly_canonical(here / folder);; at = at.parent_path()) {
    const fs::path program = at / "node_modules/.bin" / name;
    if (fs::exists(program) || at == top || !at.has_relative_path())
      return harness::quoted(program.lexically_relative(start));
  }
}

std::vector<std::pair<std::string, std::string>> scripts_by_preference() {
  const nlohmann::json package = package_in(".");
  std::vector<std::pair<std::string, std::string>> found;
  if (!package.is_object() || !package.contains("scripts")) return found;
  for (const auto& script : package["scripts"].items()) {
    if (script.value().is_string()) found.emplace_back(script.key(), script.value().get<std::string>());
  }
  std::ranges::stable_sort(found, {}, [](const auto& script) { return script.first.size(); });
  return found;
}

std::string command_run_by(const std::vector<std::string>& words) {
  static const std::set<std::string> programs = {"bun", "npm", "pnpm", "yarn"};
  static const std::regex build_first(R"(^\s*(bun run|npm run|pnpm|pnpm run|yarn|yarn run) build\s*&&)");
  // Shells and make may call programs from installed packages, which are only in PATH if npm starts the script.
  static const std::regex shell_or_make(R"((.*/)?(ba|da|z)?sh|make|.*\.sh)");
  const std::size_t name_index = words.size() > 1 && words[1] == "run" ? 2 : 1;
  const nlohmann::json package = package_in(".");
  if (name_index >= words.size() || !programs.contains(words[0]) || !package.is_object()) return "";
  const nlohmann::json scripts = package.value("scripts", nlohmann::json::object());
  const auto script = [&](const std::string& name) {
    const auto found = scripts.find(name);
    return found != scripts.end() && found->is_string() ? found->get<std::string>() : "";
  };
  const std::string pre_script = script("pre" + words[name_index]);
  // init builds the package anyway.
  const std::string line =
      std::regex_replace((pre_script.empty() ? "" : pre_script + " && ") + script(words[name_index]), build_first, "");
  if (line.find_first_of("&|;<>()[$`*?~#\n") != std::string::npos || !script("post" + words[name_index]).empty())
    return "";
  std::vector<std::string> command = harness::split_arguments(line);
  const auto program =
      std::ranges::find_if(command, [](const std::string& word) { return word.find('=') == std::string::npos; });
  if (program == command.end() || std::regex_match(*program, shell_or_make)) return "";
  const auto extra_arguments = words.begin() + std::ptrdiff_t(name_index) + 1,
             end = std::find(extra_arguments, words.end(), "--");
  // npm consumes the options before "--" itself, such as --workspace.
  if (words[0] == "npm" &&
      std::any_of(extra_arguments, end, [](const std::string& word) { return word.starts_with('-'); }))
    return "";
  // A program that isn't found may be provided by a package that hasn't been installed yet.
  if (program->find('/') == std::string::npos) {
    const std::string installed = harness::split_arguments(installed_program(*program))[0];
    if (fs::exists(installed) || harness::found_in_path(*program).empty()) *program = installed;
  }
  if (program != command.begin()) command.insert(command.begin(), "env");
  for (auto word = extra_arguments; word != words.end(); ++word) {
    if (word != end) command.push_back(*word);
  }
  std::string text;
  for (const std::string& word : command) text += (text.empty() ? "" : " ") + harness::quoted(word);
  return text;
}

std::vector<Script> measuring_scripts(const std::set<std::string>& files) {
  std::vector<Script> scripts;
  for (const std::string& file : files) {
    if (!is_script(file)) continue;
    if (const auto kind = tool_in(harness::whole_file(file).value_or(""))) scripts.push_back({file, *kind});
  }
  return scripts;
}

FoundSuite suite_of(const Script& script, bool has_tsx) {
  FoundSuite suite = {fs::path(script.file).stem(), "node " + harness::quoted(script.file), "", script.kind};
  // The project's own script may add flags or variables, such as --env-file.
  for (const auto& [name, line] : scripts_by_preference()) {
    if (line.find(fs::path(script.file).filename()) == std::string::npos) continue;
    const std::string command = command_run_by({"npm", "run", name});
    const std::vector<std::string> words = harness::without_env_prefix(harness::split_arguments(command)).arguments;
    const auto is_file = [&](const fs::path& word) { return word.lexically_normal() == script.file; };
    if (std::ranges::any_of(words, is_file) && (words[0] == "node" || words[0].ends_with("/tsx"))) {
      suite.command = command;
      return suite;
    }
  }
  if (harness::is_typescript_file(script.file) && (has_tsx || !node_runs_typescript())) {
    suite.command = installed_program("tsx", folder_of(script.file)) + " " + harness::quoted(script.file);
    if (!has_tsx)
      suite.problem = "this Node can't run TypeScript: npm install --save-dev tsx; or use Node 22.18 or newer";
  }
  return suite;
}

std::vector<Script> users_of(const Script& script, const std::set<std::string>& files) {
  std::vector<Script> users;
  for (const std::string& file : files) {
    if (file == script.file || !is_script(file) || folder_of(file) != folder_of(script.file)) continue;
    if (mentions_file(harness::whole_file(file).value_or(""), script.file)) users.push_back({file, script.kind});
  }
  return users;
}

bool imports(const std::string& script, const std::string& other) {
  static const std::regex path(R"re((from|import|require\s*\(|import\s*\()\s*["'](\.[^"']+)["'])re");
  static const std::regex entry_point_check(R"(\bmain\b|argv|isMainThread|workerData)");
  const std::string text = harness::whole_file(script).value_or("");
  for (std::sregex_iterator at(text.begin(), text.end(), path), end; at != end; ++at) {
    fs::path imported = (fs::path(folder_of(script)) / (*at)[2].str()).lexically_normal();
    if (is_script(imported)) imported.replace_extension();
    if (imported == fs::path(other).replace_extension())
      return !std::regex_search(harness::whole_file(other).value_or(""), entry_point_check);
  }
  return false;
}

}  // namespace setup
