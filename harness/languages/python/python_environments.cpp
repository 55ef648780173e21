#include "harness/languages/python/python_environments.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <regex>
#include <set>
#include <sstream>

#include "harness/config/toml_reader.h"
#include "harness/languages/python/hooks/sources.h"
#include "harness/process/build_errors.h"
#include "harness/process/shell.h"
#include "harness/process/started_program.h"
#include "harness/process/temporary.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr double install_limit_s = 3600;

// Describes how a suite's command starts Python.
struct PythonStart {
  std::vector<std::string> python = {"python3"};  // starts the interpreter that the suite would use
  std::size_t runner_words = 0;                   // 2 for `poetry run`
  bool has_own_environment = false;               // The build or `uv run` creates it in the version's tree.
  bool names_interpreter = false;                 // The program is a script whose shebang line has Python's path.
};

bool is_python_name(const fs::path& program) {
  static const std::regex name(R"((python|pypy)[\d.]*t?)");
  return std::regex_match(program.filename().string(), name);
}

std::string read_script_head(const fs::path& file) {
  std::string text(16 << 10, '\0');
  std::ifstream in(file, std::ios::binary);
  in.read(text.data(), std::streamsize(text.size()));
  text.resize(std::size_t(in.gcount()));
  return text.find('\0') == std::string::npos ? text : "";
}

bool mentions_python(const std::string& text) {
  static const std::regex word(R"(\b(python[\d.]*|pytest|pyenv)\b)");
  return std::regex_search(text, word);
}

// Returns nothing for a suite that doesn't start Python.
std::optional<PythonStart> python_start_of(const SuiteSpec& suite) {
  const bool is_python = suite.kind == SuiteKind::pytest || suite.kind == SuiteKind::asv;
  if (!is_python && !is_whole_program(suite.kind) && suite.kind != SuiteKind::benchmark) return std::nullopt;
  const StartedCommand started = without_env_prefix(suite.command);
  const std::vector<std::string>& words = started.arguments;
  if (words.empty()) return std::nullopt;
  const fs::path program = words[0], folder = suite.folder / started.entered;
  const fs::path file = program.has_parent_path() ? folder / program : fs::path(found_in_path(program));
  const auto has_word = [&](const char* word) { return std::ranges::find(words, word) != words.end(); };
  if (program.filename() == "uv" && has_word("run")) {
    const bool syncs = !has_word("--no-sync") && !has_word("--active") && !has_word("--no-project");
    if (syncs || words[1] != "run") return PythonStart{.python = {"python3"}, .has_own_environment = syncs};
    const auto first = std::find_if(words.begin() + 2, words.end(), [](const auto& w) { return !w.starts_with('-'); });
    PythonStart start{.python = {words.begin(), first}, .runner_words = std::size_t(first - words.begin())};
    start.python.emplace_back("python");
    return start;
  }
  static const std::set<std::string> runners = {"hatch", "pdm", "pipenv", "poetry"};
  if (runners.contains(program.filename()) && words.size() > 2 && words[1] == "run")
    return PythonStart{.python = {program, "run", "python"}, .runner_words = 2};
  const bool is_in_tree = program.is_relative() && program.has_parent_path();
  if (is_in_tree && fs::exists(file.parent_path() / "../pyvenv.cfg")) return PythonStart{.has_own_environment = true};
  if (is_python_name(program)) return PythonStart{.python = {file.empty() ? program : file}};
  const std::string script = read_script_head(file);
  if (const fs::path first = script.substr(0, script.find_first_of(" \n"));
      script.starts_with("#!/") && is_python_name(first))
    return PythonStart{.python = {first.string().substr(2)}, .names_interpreter = true};
  const bool is_shell = program.filename() == "sh" || program.filename() == "bash";
  const auto starts_python = [&](const std::string& word) {
    return mentions_python(word) || (is_shell && mentions_python(read_script_head(folder / word)));
  };
  if (is_python || mentions_python(script) || std::ranges::any_of(words, starts_python)) return PythonStart{};
  return std::nullopt;
}

void start_in_environment(SuiteSpec& suite, const PythonStart& start, const fs::path& environment,
                          const fs::path& borrowed) {
  std::vector<std::string>& command = suite.command;
  auto program = command.begin() + std::ptrdiff_t(program_index(command));
  program = command.erase(program, program + std::ptrdiff_t(start.runner_words));
  const fs::path original_program = *program, python = environment / "bin/python";
  const fs::path own_program = environment / "bin" / original_program.filename(),
                 borrowed_program = borrowed / "bin" / original_program.filename();
  const bool is_installed = original_program.is_absolute() || !original_program.has_parent_path();
  if (is_python_name(original_program)) {
    *program = python;
  } else if (is_installed && (fs::exists(own_program) || fs::exists(borrowed_program))) {
    *program = fs::exists(own_program) ? own_program : borrowed_program;
  } else if (start.names_interpreter) {
    *program = found_in_path(*program);
    command.insert(program, python);
  }
  const char* const path = std::getenv("PATH");
  command.insert(command.begin(),
                 {"env", "VIRTUAL_ENV=" + environment.string(), "SWARMPERF_BORROWED_PACKAGES=" + borrowed.string(),
                  fmt::format("PATH={}/bin:{}/bin:{}", environment.string(), borrowed.string(),
                              path == nullptr ? "/usr/bin:/bin" : path)});
}

// A requirements file can include another file with any name.
bool may_declare_packages(const fs::path& file) {
  static const std::set<std::string> names = {"pyproject.toml", "setup.cfg", "setup.py",    "uv.lock",
                                              "poetry.lock",    "pdm.lock",  "Pipfile.lock"};
  static const std::set<std::string> endings = {".in", ".pip", ".txt", ".whl"};
  return names.contains(file.filename()) || endings.contains(file.extension());
}

json pyproject_as_json(const fs::path& file) {
  try {
    std::ostringstream text;
    text << toml::json_formatter(parse_toml(whole_file(file.string()).value_or(""), file.string()));
    const json content = json::parse(text.str(), nullptr, false);
    return content.is_object() ? content : json::object();
  } catch (const Error&) {
    return json::object();  // pytest will report the syntax error.
  }
}

class PythonEnvironments {
 public:
  PythonEnvironments(VersionPair& sides, Repository& repository, Listener& listener)
      : versions_{&sides.base, &sides.head}, repository_(repository), listener_(listener) {}

  void apply_to_suites(const std::array<const Checkout*, 2>& checkouts) {
    const auto has_python = [](const Version* version) {
      return std::ranges::any_of(version->suites, [](const SuiteSpec& s) { return python_start_of(s).has_value(); });
    };
    if (!std::ranges::all_of(versions_, has_python) || !prepare_script_input(checkouts)) return;
    for (const std::size_t side : {0U, 1U}) {
      for (SuiteSpec& suite : versions_[side]->suites) {
        if (const std::optional<PythonStart> start = python_start_of(suite)) switch_to_environment(suite, *start, side);
      }
    }
  }

 private:
  fs::path root_of(std::size_t side) const { return repository_.build_folder(versions_[side]->build.key); }

  // Prepares the input for the Python script. Returns false if no relevant file differs.
  bool prepare_script_input(const std::array<const Checkout*, 2>& checkouts) {
    std::array<std::set<std::string>, 2> files;
    for (const std::size_t side : {0U, 1U}) {
      files[side] = repository_.files_of(*checkouts[side]);
      std::erase_if(files[side], [](const std::string& file) { return !may_declare_packages(file); });
    }
    const auto differs = [&](const std::string& file) {
      return whole_file((root_of(0) / file).string()) != whole_file((root_of(1) / file).string());
    };
    const auto changed = std::ranges::find_if(files[1], differs);
    const auto removed = std::ranges::find_if(files[0], [&](const auto& file) { return !files[1].contains(file); });
    if (changed == files[1].end() && removed == files[0].end()) return false;
    first_changed_ = changed != files[1].end() ? *changed : *removed;
    std::set<std::string> start_folders, named_paths;
    for (const std::size_t side : {0U, 1U}) {
      json pyprojects = json::object();
      for (const std::string& file : files[side]) {
        if (fs::path(file).filename() == "pyproject.toml") pyprojects[file] = pyproject_as_json(root_of(side) / file);
      }
      script_input_["versions"].push_back(
          {{"root", root_of(side)}, {"files", files[side]}, {"pyprojects", pyprojects}});
      for (const SuiteSpec& suite : versions_[side]->suites) {
        if (!python_start_of(suite)) continue;
        const fs::path start = (repository_.inside() / without_env_prefix(suite.command).entered).lexically_normal();
        start_folders.insert(start);
        for (const std::string& word : suite.command) named_paths.insert((start / word).lexically_normal());
      }
    }
    script_input_["starts"] = start_folders;
    script_input_["named"] = named_paths;
    script_input_["cache"] = fs::path(repository_.lock_file()).parent_path() / "python";
    return true;
  }

  [[noreturn]] static void throw_install_error(const std::string& file, const std::string& why) {
    throw Error(
        Exit::no_verdict,
        fmt::format("{} changed, so each version needs its own Python packages, but they can't be installed: {}", file,
                    why));
  }

  json run_environment_script(const PythonStart& start) {
    const TemporaryFolder folder;
    write_python_hooks(folder.path);
    script_input_["has_own_environment"] = start.has_own_environment;
    std::ofstream(folder.path + "/question") << script_input_.dump(-1, ' ', false, json::error_handler_t::replace);
    std::string line;
    for (const std::string& word : start.python) line += quoted(word) + " ";
    const std::string log = folder.path + "/log";
    line += fmt::format("-B {0}/swarmperf_environment.py {0}/question {0}/answer > {1} 2>&1", quoted(folder.path),
                        quoted(log));
    // Poetry and pyenv choose the interpreter by the working directory.
    const std::string project = fs::path(repository_.root()) / repository_.inside();
    const ShellResult result =
        shell_for_build(line, project, {}, install_limit_s, log, [&](const std::string& text) { listener_.say(text); });
    const json answer = json::parse(whole_file(folder.path + "/answer").value_or(""), nullptr, false);
    const std::string printed = last_lines(whole_file(log).value_or("") + result.errors, 6);
    // With its own environment, a suite needs no Python in PATH.
    if (!answer.is_object() && start.has_own_environment) return {{"files", json::array({first_changed_})}};
    if (!answer.is_object()) throw_install_error(first_changed_, "\n" + printed);
    const std::string files = fmt::format("{}", fmt::join(answer["files"].get<std::vector<std::string>>(), ", "));
    if (answer.contains("error"))
      throw_install_error(files, answer["error"] == "" ? "\n" + printed : answer["error"].get<std::string>());
    if (answer.contains("environments"))
      listener_.remark(fmt::format("note: {} changed, so each version runs with its own Python packages", files));
    return answer;
  }

  void switch_to_environment(SuiteSpec& suite, const PythonStart& start, std::size_t side) {
    const auto [known, is_new] = answers_.try_emplace({start.python, start.has_own_environment});
    if (is_new) known->second = run_environment_script(start);
    const json& answer = known->second;
    if (answer["files"].empty()) return;
    if (start.has_own_environment) {
      // If the user has set this variable, `uv run` would use the same environment for both versions.
      const fs::path environment = suite.folder / without_env_prefix(suite.command).entered / ".venv";
      suite.command.insert(suite.command.begin(), {"env", "UV_PROJECT_ENVIRONMENT=" + environment.string()});
      return;
    }
    if (without_env_prefix(suite.command).is_split)
      throw_install_error(answer["files"][0], "suite " + suite.name + " uses env -S; write its command without that");
    start_in_environment(suite, start, answer["environments"][side].get<std::string>(),
                         answer["borrowed"][side].get<std::string>());
  }

  const std::array<Version*, 2> versions_;
  Repository& repository_;
  Listener& listener_;
  json script_input_;
  std::string first_changed_;
  std::map<std::pair<std::vector<std::string>, bool>, json> answers_;  // by interpreter
};

}  // namespace

bool suite_runs_python(const SuiteSpec& suite) {
  return suite.kind == SuiteKind::pytest || suite.kind == SuiteKind::asv ||
         std::ranges::any_of(suite.command, [](const fs::path& word) {
           return word.filename().string().starts_with("python") || word.extension() == ".py";
         });
}

void use_own_python_packages(VersionPair& sides, Repository& repository, const Checkout& base, const Checkout& head,
                             Listener& listener) {
  PythonEnvironments(sides, repository, listener).apply_to_suites({&base, &head});
}

}  // namespace harness
