#include "harness/cli/command_tree.h"

#include <algorithm>

#include "harness/cli/help.h"

namespace cli {
namespace {

// CLI11 shows what IsMember allows as "TEXT:{a,b}".
std::vector<std::string> words_of(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  const std::size_t open = type.find('{'), close = type.find('}');
  std::vector<std::string> words;
  if (open == std::string::npos || close == std::string::npos) return words;
  for (std::size_t at = open + 1; at < close;) {
    const std::size_t end = std::min(type.find(',', at), close);
    words.push_back(type.substr(at, end - at));
    at = end + 1;
  }
  return words;
}

// Returns the name of an option's value. An option takes the same sort of value in every command.
std::string value_name_of(const std::string& long_name) {
  static const std::vector<std::pair<std::string, std::string>> options_by_value = {
      {"COMMAND", " base-suite build head-suite load prepare ready "},
      {"DURATION", " budget older-than timeout warm-up "},
      {"FILE", " annotations db file junit markdown sarif summary "},
      {"FOLDER", " base-build ci head-build "},
      {"I/N", " shard "},
      {"KIND", " kind "},
      {"LIST", " better fail-on metrics platforms tags "},
      {"N", " cores nights pairs points port processes regression seed sessions tier "},
      {"OLD,NEW", " pair "},
      {"PATH", " folded head-files out output "},
      {"PATTERN", " filter "},
      {"PERCENT", " least limit precision tolerance "},
      {"REF", " base commit head release "},
      {"REGEX", " pattern "},
      {"TEXT", " idea label note owner reason "},
      {"URL", " releases repository sources "}};
  const std::string word = " " + long_name + " ";
  for (const auto& [value, options] : options_by_value) {
    if (options.find(word) != std::string::npos) return value;
  }
  return "VALUE";
}

constexpr char name_mark = '\x1f';

void take_names_as_typed(CLI::App& verb) {
  for (CLI::Option* option : verb.get_options()) {
    if (option->get_positional()) option->transform(as_typed, "");
  }
  for (CLI::App* part : verb.get_subcommands({})) take_names_as_typed(*part);
}

}  // namespace

std::vector<std::string> words_to_parse(int argc, char** argv) {
  std::vector<std::string> words(argv + 1, argv + argc);
  const auto end = std::find(words.begin(), words.end(), "--");
  for (auto name = end; name != words.end(); ++name) {
    if (name->starts_with('-')) name->insert(name->begin(), name_mark);
  }
  if (end != words.end()) words.erase(end);
  std::reverse(words.begin(), words.end());
  return words;
}

std::string as_typed(std::string word) {
  if (word.starts_with(name_mark)) word.erase(0, 1);
  return word;
}

CommandTree command_tree() {
  CommandTree tree;
  tree.app = std::make_unique<CLI::App>("swarmperf: did this change make the program slower?", "swarmperf");
  // We don't use CLI11's configuration files. For their sake, its newer versions refuse more names as ambiguous.
  tree.app->option_defaults()->configurable(false);
  use_our_help(*tree.app);
  tree.app->set_version_flag("--version", std::string("swarmperf ") + SWARMPERF_VERSION);
  tree.app->allow_extras();
  std::sort(verbs().begin(), verbs().end(), [](const Verb& a, const Verb& b) { return a.name < b.name; });
  for (const Verb& verb : verbs()) {
    CLI::App* command = tree.app->add_subcommand(verb.name, verb.help);
    command->allow_extras();
    for (const std::string& name : verb.other_names) command->alias(name);
    tree.commands.emplace_back(command, verb.make(*command));
    take_names_as_typed(*command);
  }
  tree.app->require_subcommand(0, 1);
  return tree;
}

std::vector<OptionText> options_of(const CLI::App& command) {
  std::vector<OptionText> texts;
  for (const CLI::Option* option : command.get_options()) {
    OptionText text;
    if (!option->get_snames().empty()) text.short_name = option->get_snames()[0];
    if (!option->get_lnames().empty()) text.long_name = option->get_lnames()[0];
    if (text.short_name.empty() && text.long_name.empty()) text.name = option->get_name(true);
    text.help = option->get_description();
    text.takes_value = option->get_items_expected_max() > 0;
    text.value_name = value_name_of(text.long_name);
    text.words = words_of(*option);
    texts.push_back(std::move(text));
  }
  return texts;
}

std::vector<const CLI::App*> parts_of(const CLI::App& verb) {
  return verb.get_subcommands([](const CLI::App*) { return true; });
}

std::vector<OptionText> following(const CLI::App& verb) {
  std::vector<OptionText> texts = options_of(verb);
  OptionText names;
  names.name = "part";
  for (const CLI::App* part : parts_of(verb)) {
    names.words.push_back(part->get_name());
    for (OptionText& option : options_of(*part)) {
      const auto same = [&](const OptionText& known) { return known.long_name == option.long_name; };
      if (option.name.empty() && std::none_of(texts.begin(), texts.end(), same)) texts.push_back(std::move(option));
    }
  }
  if (!names.words.empty()) texts.push_back(std::move(names));
  return texts;
}

}  // namespace cli
