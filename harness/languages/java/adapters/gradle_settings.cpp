#include "harness/languages/java/adapters/gradle_settings.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <string>
#include <vector>

#include "harness/process/starting/started_program.h"
#include "harness/support/whole_file.h"

namespace harness::jmh_suite {
namespace {

struct JmhOption {
  std::string name, value;  // A pattern that selects benchmarks has no name.

  // -p may be given once for each parameter.
  std::string key() const { return name == "-p" ? value.substr(0, value.find('=')) : name; }
};

// Every option that runs benchmarks takes a value.
std::vector<JmhOption> jmh_options_in(const std::vector<std::string>& words) {
  static const std::regex option(R"(-?(-[A-Za-z]+)(?:=(.*)|(\d.*))?)");
  std::vector<JmhOption> options;
  for (std::size_t i = 0; i < words.size(); ++i) {
    std::smatch parts;
    if (!std::regex_match(words[i], parts, option)) {
      options.push_back({"", words[i]});
    } else if (parts[2].matched || parts[3].matched) {
      options.push_back({parts[1], parts.str(2) + parts.str(3)});
    } else if (i + 1 < words.size()) {
      options.push_back({parts[1], words[++i]});
    }
  }
  return options;
}

// swarmperf decides how long a benchmark runs, in which mode, and what is reported. Only single shots measure something
// else than the average time, and their warm-up decides whether the code is cold.
void keep_what_is_measured(std::vector<JmhOption>& options) {
  static const std::regex how(R"(-(bm|f|foe|i|o|prof|r|rf|rff|tu|v|w|wf|wi))"), single_shot("ss|SingleShotTime");
  const bool is_single_shot = std::ranges::any_of(options, [](const JmhOption& option) {
    return option.name == "-bm" && std::regex_match(option.value, single_shot);
  });
  std::erase_if(options, [&](const JmhOption& option) {
    return std::regex_match(option.name, how) && !(is_single_shot && (option.name == "-bm" || option.name == "-wi"));
  });
}

// JMH refuses most options if they're repeated.
std::vector<JmhOption> merged(std::vector<JmhOption> from_gradle, std::vector<JmhOption> own) {
  for (JmhOption& option : own) {
    const auto same = std::ranges::find(from_gradle, option.key(), &JmhOption::key);
    if (same != from_gradle.end() && option.name.starts_with("-jvmArgs")) option.value.insert(0, same->value + " ");
    if (option.name != "-e")
      std::erase_if(from_gradle, [&](const JmhOption& other) { return other.key() == option.key(); });
  }
  from_gradle.insert(from_gradle.end(), own.begin(), own.end());
  // An option that takes a list would swallow a pattern after it.
  std::stable_partition(from_gradle.begin(), from_gradle.end(),
                        [](const JmhOption& option) { return option.name.empty(); });
  return from_gradle;
}

}  // namespace

void add_gradle_settings(Command& command) {
  using Words = std::vector<std::string>;
  const StartedProgram java = started_program(command);
  Words& words = command.arguments;
  const auto main_class = std::ranges::find(words, "org.openjdk.jmh.Main");
  if (!java.program.string().starts_with("build/swarmperf/") || main_class == words.end()) return;
  const auto text = whole_file(java.folder / java.program.parent_path() / gradle_settings_file);
  const nlohmann::json settings = nlohmann::json::parse(text.value_or(""), nullptr, false);
  if (!settings.is_object()) return;
  std::vector<JmhOption> from_gradle = jmh_options_in(settings.value("jmh", Words()));
  keep_what_is_measured(from_gradle);
  const std::vector<JmhOption> own = jmh_options_in({main_class + 1, words.end()});
  words.erase(main_class, words.end());
  for (const std::string& option : settings.value("jvm", Words())) words.push_back(option);
  words.emplace_back("org.openjdk.jmh.Main");
  for (const auto& [name, value] : merged(from_gradle, own)) {
    if (!name.empty()) words.push_back(name);
    words.push_back(value);
  }
  const Words variables = settings.value("environment", Words());
  if (variables.empty()) return;
  if (words[0] != "env") words.insert(words.begin(), "env");
  words.insert(words.begin() + std::ptrdiff_t(program_index(words)), variables.begin(), variables.end());
}

}  // namespace harness::jmh_suite
