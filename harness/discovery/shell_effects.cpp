#include "harness/discovery/shell_effects.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <string_view>
#include <vector>

#include "harness/git/artefacts.h"
#include "harness/git/git.h"
#include "harness/support/c_files.h"

namespace setup {
namespace {

namespace fs = std::filesystem;
using ShellWords = std::vector<std::string>;
using WordList = std::initializer_list<std::string_view>;

bool is_listed(std::string_view word, WordList list) { return std::ranges::find(list, word) != list.end(); }

bool has_any_listed_word(const ShellWords& words, WordList list) {
  return std::ranges::any_of(words, [&](const std::string& word) { return is_listed(word, list); });
}

// Splits the line that starts at `at` into its simple commands, and moves `at` past it. ">" is a separate word.
std::vector<ShellWords> next_shell_line(const std::string& text, std::size_t& at) {
  std::vector<ShellWords> commands(1);
  std::string word;
  const auto end_word = [&] {
    if (!word.empty()) commands.back().push_back(word);
    word.clear();
  };
  for (char quote = 0; at < text.size() && text[at] != '\n'; ++at) {
    const char c = text[at];
    if (c == '\\' && at + 1 < text.size()) {
      if (text[++at] != '\n') word += text[at];
    } else if (quote != 0 ? c == quote : c == '\'' || c == '"') {
      quote = quote != 0 ? '\0' : c;
    } else if (quote != 0 || std::string_view(" \t>;&|()`").find(c) == std::string_view::npos) {
      word += c;
    } else {
      end_word();
      if (c == '>') {
        commands.back().emplace_back(">");
      } else if (c != ' ' && c != '\t') {
        commands.emplace_back();
      }
    }
  }
  end_word();
  ++at;
  return commands;
}

// Removes keywords, variables and wrappers in front of the program.
ShellWords without_command_prefix(ShellWords words) {
  const auto program = std::ranges::find_if(words, [](const std::string& word) {
    return word.find('=') == std::string::npos && !word.starts_with('-') &&
           !is_listed(word, {"!", "{", "cross-env", "do", "else", "env", "exec", "if", "nice", "npx", "then", "time"});
  });
  words.erase(words.begin(), program);
  return words;
}

bool is_compiler_call(const std::string& program, const ShellWords& words) {
  if (is_listed(program, {"c++", "cc", "clang", "clang++", "cmake", "g++", "gcc", "meson", "ninja"})) return true;
  // Other compilers are recognised by their arguments, because their names vary.
  return has_any_listed_word(words, {"-c", "-o"}) && std::ranges::any_of(words, [](const std::string& word) {
           return harness::is_c_translation_unit(word) || fs::path(word).extension() == ".o";
         });
}

bool installs_or_publishes(const std::string& program, const ShellWords& words) {
  if (is_listed(program, {"apk", "apt", "apt-get", "brew", "dnf", "doas", "docker", "ldconfig", "pacman", "podman",
                          "scp", "ssh", "su", "sudo", "systemctl", "twine", "yum"}))
    return true;
  if (program == "git") return has_any_listed_word(words, {"push", "--global", "--system"});
  if (is_listed(program, {"npm", "pnpm", "yarn"}))
    return has_any_listed_word(words, {"-g", "--global", "global", "link", "publish"});
  const bool is_installer =
      program.starts_with("pip") || program.starts_with("python") ||
      is_listed(program, {"cargo", "cmake", "conda", "corepack", "cypress", "gem", "go", "make", "mamba", "maturin",
                          "meson", "mvn", "ninja", "pdm", "playwright", "poetry", "pre-commit", "rustup", "uv"});
  // With a variable such as PREFIX=out, make may well install into the project. The dry run of that call shows where it
  // writes.
  if (program == "make" &&
      std::ranges::any_of(words, [](const std::string& word) { return word.find('=') != std::string::npos; }))
    return false;
  return is_installer && has_any_listed_word(words, {"--install", "deploy", "develop", "enable", "install", "publish",
                                                     "sync", "uninstall"});
}

ShellWords paths_written_by(const std::string& program, const ShellWords& words) {
  ShellWords written, operands;
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (words[i] == ">" || words[i].starts_with('-')) continue;
    const bool is_output = words[i - 1] == ">" || (words[i - 1] == "-o" && is_compiler_call(program, words));
    const bool is_descriptor = words[i].size() == 1 && i + 1 < words.size() && words[i + 1] == ">";
    if (!is_descriptor) (is_output ? written : operands).push_back(words[i]);
  }
  if (is_listed(program, {"mkdir", "rm", "tee", "touch"})) {
    written.insert(written.end(), operands.begin(), operands.end());
  } else if (operands.size() > 1 && is_listed(program, {"cp", "install", "ln", "mv", "rsync"})) {
    written.push_back(operands.back());
  }
  return written;
}

fs::path resolved_from(const fs::path& folder, const std::string& path) {
  const bool is_in_home = path.starts_with('~') || path.starts_with("$HOME") || path.starts_with("${HOME}");
  return is_in_home ? fs::path("/~") : (folder / path).lexically_normal();
}

}  // namespace

ShellEffects effects_of(const std::string& lines, const std::string& folder) {
  const std::string repository_root = harness::git("rev-parse --show-toplevel", "").output;
  const fs::path root = fs::canonical(repository_root.empty() ? "." : repository_root);
  std::vector<fs::path> folder_stack = {fs::weakly_canonical(fs::absolute(folder))};
  ShellEffects effects;
  for (std::size_t at = 0; at < lines.size();) {
    fs::path working_folder = folder_stack.back();
    const auto is_outside = [&](const std::string& path) {
      return !path.starts_with("/dev/") && !harness::lies_in(root, resolved_from(working_folder, path));
    };
    for (const ShellWords& command : next_shell_line(lines, at)) {
      const ShellWords words = without_command_prefix(command);
      if (words.empty()) continue;
      if (words[0].starts_with('#')) break;
      const std::string program = fs::path(words[0]).filename();
      if (words.size() == 4 && words[1] == "Entering") folder_stack.emplace_back(words[3]);
      if (words.size() == 4 && words[1] == "Leaving" && folder_stack.size() > 1) folder_stack.pop_back();
      if (program == "cd") working_folder = resolved_from(working_folder, words.size() > 1 ? words[1] : "~");
      effects.builds = effects.builds || is_compiler_call(program, words);
      effects.calls_make = effects.calls_make || program == "make" || program == "gmake";
      // An environment such as .venv belongs to the project.
      const bool is_project_venv = words[0].find("venv/bin/") != std::string::npos && !is_outside(words[0]);
      if (effects.outside_change.empty() && ((!is_project_venv && installs_or_publishes(program, words)) ||
                                             std::ranges::any_of(paths_written_by(program, words), is_outside)))
        effects.outside_change = fmt::format("{}", fmt::join(words, " "));
    }
  }
  return effects;
}

}  // namespace setup
