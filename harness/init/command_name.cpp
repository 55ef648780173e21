#include "harness/init/command_name.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <regex>
#include <set>
#include <string_view>
#include <utility>

#include "harness/process/process.h"
#include "harness/support/error.h"

namespace setup {
namespace {

namespace fs = std::filesystem;

// A wrapper program or shell builtin that may precede the actual command.
struct CommandWrapper {
  std::set<std::string> value_options = {};  // options whose value is the next word
  std::size_t operand_count = 0;             // its positional arguments: the cores for taskset, "run" for uv
};

// Returns whether an option's value is the next word, as after -o and -euo, but not after -oL.
bool takes_next_word(const CommandWrapper& wrapper, const std::string& option) {
  if (option.starts_with("--")) return wrapper.value_options.contains(option);
  const auto flag_with_value = std::ranges::find_if(option, [&](char flag) {
    return wrapper.value_options.contains(std::string{'-', flag});
  });
  return flag_with_value != option.end() && flag_with_value + 1 == option.end();
}

// Returns the first command in the argument of `sh -c`, or nothing if the argument begins with a loop or a condition.
std::vector<std::string> first_command_in_script(std::string text) {
  static const std::set<std::string> keywords = {"case", "for", "if", "test", "until", "while"};
  std::ranges::replace_if(
      text, [](char c) { return std::string_view(";&|()<>`").find(c) != std::string_view::npos; }, ' ');
  try {
    // The command may begin by setting variables.
    std::vector<std::string> words = strip_wrappers(harness::split_arguments("env " + text)).arguments;
    const bool is_name =
        std::ranges::any_of(words[0], [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; });
    if (is_name && !keywords.contains(words[0])) return words;
  } catch (const harness::Error&) {
    // An apostrophe in a comment looks like an open quote.
  }
  return {};
}

}  // namespace

harness::StartedCommand strip_wrappers(std::vector<std::string> words) {
  static const std::map<std::string, CommandWrapper> wrappers = {
      {"cd", {{}, 1}},
      {"chrt", {{"-D", "-P", "-T"}, 1}},
      {"exec", {}},
      {"export", {}},
      {"ionice", {{"-c", "-n"}, 0}},
      {"nice", {{"-n"}, 0}},
      {"nohup", {}},
      {"npm", {{}, 1}},
      {"npx", {{"-p"}, 0}},
      {"numactl", {{"-C", "-N", "-i", "-m"}, 0}},
      {"pipenv", {{}, 1}},
      {"pnpm", {{}, 1}},
      {"poetry", {{}, 1}},
      {"set", {{"-o"}, 0}},
      {"setsid", {}},
      {"stdbuf", {{"-e", "-i", "-o"}, 0}},
      {"taskset", {{}, 1}},
      {"time", {{"-f", "-o"}, 0}},
      {"timeout", {{"-k", "-s"}, 1}},
      {"uv", {{"-p", "--extra", "--group", "--python", "--with"}, 1}},
  };
  harness::StartedCommand command = {.arguments = std::move(words)};
  for (;;) {
    if (harness::StartedCommand started = harness::without_env_prefix(command.arguments); !started.arguments.empty()) {
      command.arguments = std::move(started.arguments);
      if (!started.entered.empty()) command.entered /= started.entered;
      command.is_split = command.is_split || started.is_split;
    }
    std::vector<std::string>& remaining = command.arguments;
    const fs::path program = remaining[0];  // ./time is the project's program, not the wrapper
    const auto wrapper = wrappers.find(program.is_absolute() ? program.filename() : program);
    if (wrapper == wrappers.end()) return command;
    std::size_t at = 1, operand_count = wrapper->second.operand_count;
    for (; at < remaining.size(); ++at) {
      if (remaining[at].starts_with('-') || remaining[at].starts_with('+')) {  // `set +e` turns an option off
        if (takes_next_word(wrapper->second, remaining[at])) ++at;
      } else if (remaining[at].find('=') == std::string::npos) {
        if (operand_count == 0) break;
        --operand_count;
      }
    }
    if (at >= remaining.size()) return command;
    remaining.erase(remaining.begin(), remaining.begin() + std::ptrdiff_t(at));
  }
}

std::string suite_name_from_command(const std::vector<std::string>& words) {
  static const std::regex interpreter(
      "(Rscript|bash|bun|dash|deno|java|julia|lua|node|nodejs|perl|php|pypy|python|ruby|sh|tsx|zsh)[0-9.]*");
  // Scripts are recognised by their extension, because after `env -C` or `cd`, the path isn't relative to the current
  // folder.
  static const std::regex script(R"([^-=][^=]*\.(R|[cm]?[jt]s|jl|lua|php|pl|py|rb|sh))");
  static const std::regex command_option("-[a-z]*c");
  const std::vector<std::string> command = strip_wrappers(words).arguments;
  const fs::path program = fs::path(command[0]).filename();
  if (!std::regex_match(program.string(), interpreter))
    return std::regex_match(program.string(), script) ? program.stem() : program;
  for (std::size_t i = 1; i < command.size(); ++i) {
    if (command[i - 1] == "-m") return command[i];
    if (program.string().ends_with("sh") && std::regex_match(command[i - 1], command_option)) {
      const std::vector<std::string> inner = first_command_in_script(command[i]);
      return inner.empty() ? program.string() : suite_name_from_command(inner);
    }
    std::error_code ignored_error;
    if (fs::is_regular_file(command[i], ignored_error) || std::regex_match(command[i], script))
      return fs::path(command[i]).stem();
  }
  return program;
}

}  // namespace setup
