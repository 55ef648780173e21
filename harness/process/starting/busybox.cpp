#include "harness/process/starting/busybox.h"

#include <filesystem>
#include <string>
#include <vector>

namespace harness {

Command for_busybox_env(Command command) {
  std::vector<std::string>& words = command.arguments;
  if (words.size() < 4 || words[0] != "env" || words[1] != "-C") return command;
  std::error_code ignored;
  if (std::filesystem::canonical(found_in_path("env"), ignored).filename() != "busybox") return command;
  command.folder = std::filesystem::path(command.folder) / words[2];
  words.erase(words.begin() + 1, words.begin() + 3);
  return command;
}

}  // namespace harness
