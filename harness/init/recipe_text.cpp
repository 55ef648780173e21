#include "harness/init/recipe_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/process/language.h"

namespace setup {
namespace {

using harness::SuiteKind;

std::string toml_string(const std::string& text) {
  std::string quoted = nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  for (std::size_t at = 0; (at = quoted.find('\x7f', at)) != std::string::npos;) quoted.replace(at, 1, "\\u007f");
  return quoted;
}

std::string toml_list(const std::vector<std::string>& items) {
  std::string out = "[";
  for (const std::string& item : items)
    out += (items.size() > 1 ? "\n  " : "") + toml_string(item) + (items.size() > 1 ? "," : "");
  return out + (items.size() > 1 ? "\n]" : "]");
}

// Replaces control characters, so that any output of a program fits into a one-line comment.
std::string as_single_line(const std::string& text) {
  std::string out;
  for (const char c : text) out += static_cast<unsigned char>(c) < ' ' || c == '\x7f' ? ' ' : c;
  return out;
}

std::string commented_out(const std::string& text) {
  std::string out;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) out += "# " + line + "\n";
  return out;
}

// Returns the `better` setting for the printed metrics. If there are several metrics, only those listed in the setting
// are measured.
std::string better_line(std::vector<harness::PrintedNumbers::Number> numbers) {
  const auto has_no_direction = [](const harness::PrintedNumbers::Number& number) { return !number.better; };
  const bool is_single_metric = numbers.size() < 2,
             lack_all_directions = std::all_of(numbers.begin(), numbers.end(), has_no_direction);
  if (!lack_all_directions) std::erase_if(numbers, has_no_direction);
  std::string setting;
  for (const auto& [name, better] : numbers) {
    const std::string direction = toml_string(harness::text_of(better.value_or(harness::Better::less)));
    setting += is_single_metric ? direction
                                : fmt::format("{}{} = {}", setting.empty() ? "" : ", ", toml_string(name), direction);
  }
  if (!is_single_metric) setting = "{ " + setting + " }";
  return lack_all_directions ? "# better = " + setting + "        # or \"more\"; needed for a verdict"
                             : "better = " + setting;
}

std::string script_settings(const FoundSuite& suite) {
  const std::string text = suite.result_file.empty() ? "" : "\nfile = " + toml_string(suite.result_file);
  // With a single figure of unknown direction, one word is enough, because the others keep that of their unit.
  return suite.numbers.empty() ? text : text + "\n" + better_line(suite.numbers);
}

std::string figure_line(const harness::PrintedNumbers::Figure& figure) {
  const std::string name = toml_string(figure.name), unit = toml_string(figure.unit);
  if (!figure.place && !figure.better) return name + " = " + unit;
  const auto place = figure.place.value_or(harness::PrintedNumbers::Place());
  std::vector<std::string> keys, headings(place.under.size());
  const auto add = [&](const char* key, const std::string& text) {
    if (!text.empty()) keys.push_back(fmt::format("{} = {}", key, toml_string(text)));
  };
  add("unit", figure.unit);
  add("better", figure.better ? harness::text_of(*figure.better) : "");
  add("line", place.line);
  add("column", place.column);
  std::ranges::transform(place.under, headings.begin(), toml_string);
  if (!headings.empty()) keys.push_back(fmt::format("under = [{}]", fmt::join(headings, ", ")));
  add("until", place.until);
  add("prefer", place.prefer);
  if (place.of > 0) keys.push_back(fmt::format("nth = [{}, {}]", place.nth, place.of));
  return fmt::format("{} = {{ {} }}", name, fmt::join(keys, ", "));
}

// A table ends only at the next heading, so this has to be the suite's last part.
std::string figures_section(const FoundSuite& suite) {
  std::string text =
      "\n\n# Only these results of the script are compared. Add a line for each new scenario.\n[suite.figures]";
  for (const auto& figure : suite.figures) text += "\n" + figure_line(figure);
  for (const auto& [figure, reason] : suite.optional_figures)
    text += fmt::format("\n# {}  # left out, because {}", figure_line(figure), reason);
  return suite.figures.empty() ? "" : text;
}

// If there are several suites, each gets its own commands, because an older commit may lack one of the suites.
void move_builds_to_suites(Recipe& recipe) {
  const auto is_usable = [](const FoundSuite& suite) { return suite.problem.empty(); };
  const bool has_several = std::count_if(recipe.suites.begin(), recipe.suites.end(), is_usable) > 1;
  for (FoundSuite& suite : recipe.suites) {
    if ((!has_several && suite.built_by.empty()) || !is_usable(suite)) suite.build.clear();
    // Keep only the commands that are in the recipe, because --build may have replaced the suite's commands.
    std::erase_if(suite.build, [&](const std::string& command) { return std::erase(recipe.commands, command) == 0; });
  }
}

constexpr const char* no_suite_comment =
    R"(# TO CHANGE: nothing can be measured yet. Name your benchmark script, or a program whose run time matters:
# swarmperf init --force --suite 'COMMAND'
)";

std::string command_lines(const FoundSuite& suite) {
  if (suite.built_by.empty()) return "command = " + toml_string(suite.command);
  return (suite.folder == "." ? "" : "folder = " + toml_string(suite.folder) + "\n") +
         "built_by = " + toml_string(suite.built_by);
}

std::string suites_text(const Recipe& recipe) {
  std::string text = recipe.sure ? "" : no_suite_comment;
  for (const FoundSuite& suite : recipe.suites) {
    const std::string kind =
        suite.kind == SuiteKind::benchmark ? "" : fmt::format("kind = \"{}\"\n", suite.kind.text());
    std::string entry = fmt::format("[[suite]]\nname = {}\n{}{}", toml_string(suite.name), kind, command_lines(suite));
    if (!suite.load.empty()) entry += "\nload = " + toml_string(suite.load);
    if (!suite.prefix.empty())
      entry +=
          fmt::format("\nprefix = {}  # another suite has benchmarks of the same names", toml_string(suite.prefix));
    if (suite.limit_s > 0) entry += fmt::format("\nlimit = \"{:.0f}s\"", suite.limit_s);
    if (suite.kind == SuiteKind::metric)
      entry += suite.figures.empty() ? "\n" + better_line(suite.numbers) : script_settings(suite);
    if (!suite.build.empty() && suite.built_by.empty()) entry += "\nbuild = " + toml_list(suite.build);
    entry += figures_section(suite);
    text += text.empty() ? "" : "\n";
    if (suite.problem.empty()) {
      text += entry + "\n";
      continue;
    }
    text += fmt::format("# Left out: {}\n", as_single_line(suite.problem)) + commented_out(entry);
  }
  return text;
}

std::string checks_text(const OwnTests& tests) {
  if (tests.commands.empty()) return "";
  const std::string entry = fmt::format("[try]\nchecks = {}\n", toml_list(tests.commands));
  return "\n" + (tests.can_run()
                     ? "# swarmperf try keeps a change only if these tests pass.\n" + entry
                     : fmt::format("# Left out: {}\n", as_single_line(tests.problem)) + commented_out(entry));
}

bool takes_compiler_flags(const FoundSuite& suite) { return harness::language_of(suite.kind).takes_compiler_flags; }

std::string build_text(const Recipe& recipe, const std::vector<std::string>& data, bool separate_folders) {
  if (recipe.commands.empty() && recipe.artefacts.empty() && data.empty() && !separate_folders) return "";
  std::string text = "[build]\n";
  if (!recipe.commands.empty()) {
    text = fmt::format("# Each version is built with these commands, in a clean checkout{}.\n[build]\ncommands = {}\n",
                       std::ranges::any_of(recipe.suites, takes_compiler_flags)
                           ? ", and with compiler flags that align functions"
                           : "",
                       toml_list(recipe.commands));
  }
  if (!data.empty())
    text += "# Git ignores these, so both versions get them from your folder.\ndata = " + toml_list(data) + "\n";
  if (separate_folders) text += "separate_folders = true  # the benchmarks use the folder that they were built in\n";
  if (!recipe.artefacts.empty()) text += "artefacts = " + toml_list(recipe.artefacts) + "\n";
  return text + "\n";
}

}  // namespace

std::string config_text(const Recipe& recipe) { return config_text(recipe, {}); }

std::string config_text(const Recipe& found, const std::vector<std::string>& data, bool separate_folders) {
  Recipe recipe = found;
  move_builds_to_suites(recipe);
  // Without a suite, only these show that there's something to measure.
  if (!std::ranges::contains(recipe.suites, "", &FoundSuite::problem)) append_new(recipe.artefacts, recipe.modules);
  return fmt::format(R"(# Settings for swarmperf. The page bench-toml.md of its manual describes all keys.
schema = 1

{}{}
[gate]
tolerance = "5%"  # a confirmed slowdown of this size or more fails the gate
fail_on = ["slower", "failed"]  # [] only reports; "missing", "incomparable" and "unsure" can fail it, too
allow_accept = true  # a change may accept its own slowdown, with swarmperf accept
{})",
                     build_text(recipe, data, separate_folders), suites_text(recipe), checks_text(recipe.tests));
}

}  // namespace setup
