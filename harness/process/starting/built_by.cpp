#include "harness/process/starting/built_by.h"

#include <algorithm>
#include <filesystem>

#include "harness/process/language.h"
#include "harness/process/starting/shell.h"
#include "harness/support/error.h"

namespace harness {

SuiteCommands expand_built_by(SuiteKind kind, const BuiltBy& built_by) {
  std::filesystem::path folder = (std::filesystem::path(built_by.folder) / "").lexically_normal();
  if (!folder.has_filename()) folder = folder.parent_path();
  if (folder.empty() || folder.is_absolute() || *folder.begin() == "..")
    throw Error(Exit::usage, "folder has to be the folder of bench.toml or one below it, such as \"parser\"");
  const std::vector<std::string> words = split_arguments(built_by.command);
  const auto separator = std::ranges::find(words, "--");
  const std::vector<std::string> tool_words(words.begin(), separator);
  const auto expand = language_of(kind).built_by;
  if (expand == nullptr)
    throw Error(Exit::usage, "built_by works only with the kinds criterion, divan and jmh; use build and command");
  SuiteCommands commands = expand(tool_words, folder, built_by.suite);
  if (folder != ".") commands.start.insert(0, "env -C " + harness::quoted(folder.string()) + " ");
  for (auto word = separator; word != words.end(); ++word) {
    if (word != separator) commands.start += " " + harness::quoted(*word);
  }
  return commands;
}

}  // namespace harness
