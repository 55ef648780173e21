#include "harness/cli/help.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/cli/command_tree.h"
#include "harness/text/text.h"

namespace cli {
namespace {

constexpr std::size_t option_column = 26;
constexpr std::size_t max_help_width = 100;  // longer lines are hard to read

std::size_t help_width() { return std::min(harness::screen_width(), max_help_width); }

// Formats a term and its description in two columns. A long term gets its own line.
std::string format_help_entry(const std::string& term, const std::string& text, std::size_t column) {
  std::string out = "  " + term;
  const std::size_t used = harness::width(out);
  out += used + 2 <= column ? std::string(column - used, ' ') : "\n" + std::string(column, ' ');
  const std::vector<std::string> lines = harness::wrapped(text, help_width() - column);
  return fmt::format("{}{}\n", out, fmt::join(lines, "\n" + std::string(column, ' ')));
}

const CLI::App* find_subcommand(const CLI::App& app, const std::string& name) {
  const std::vector<const CLI::App*> commands = parts_of(app);
  const auto found =
      std::find_if(commands.begin(), commands.end(), [&](const CLI::App* c) { return c->get_name() == name; });
  return found == commands.end() ? nullptr : *found;
}

struct Example {
  std::string command;
  std::string arguments;  // typical arguments
};
// Commands that help with one task.
struct CommandGroup {
  std::string title;
  std::vector<Example> examples;  // the most common command first
};
// A command that no group lists is shown under "More".
const std::vector<CommandGroup>& command_groups() {
  static const std::vector<CommandGroup> all = {
      {"Start here", {{"ab", "./old_bench ./new_bench"}, {"init", ""}, {"gate", ""}}},
      {"If something is slower",
       {{"profile", "BM_Parse --base main"}, {"bisect", "BM_Parse v1.2 HEAD"}, {"accept", "--reason 'bounds checks'"}}},
      {"Make it faster, idea by idea", {{"try", "--idea 'use a table'"}, {"tries", ""}}},
      {"Measure one build", {{"list", ""}, {"run", "--filter BM_Parse"}, {"watch", ""}, {"compare", "@prev @last"}}},
      {"Follow the history",
       {{"backfill", "v1.2..HEAD"},
        {"trend", ""},
        {"regressions", ""},
        {"log", ""},
        {"report", "--out report.html"},
        {"serve", ""}}},
      {"Set targets", {{"targets", "--check"}, {"baseline", "bless"}}},
      {"Exchange and keep results", {{"import", "results.json"}, {"export", "@last --format csv"}, {"db", "check"}}},
      {"Check this machine and the tool", {{"doctor", "--measure"}, {"explain", "W201"}, {"validate", "--statistics"}}},
      {"Set up your shell", {{"completion", "bash"}, {"man", "gate | man -l -"}}},
      {"Evaluate patches for issues", {{"swebench", "compare old.json new.json"}}},
  };
  return all;
}

std::string group_text(const std::string& title, const std::vector<Example>& examples, const CLI::App& app) {
  constexpr std::size_t column = 39;
  std::string out;
  for (const Example& e : examples) {
    const CLI::App* command = find_subcommand(app, e.command);
    if (command != nullptr)
      out += format_help_entry(e.command + (e.arguments.empty() ? "" : " " + e.arguments), command->get_description(),
                               column);
  }
  return out.empty() ? "" : "\n" + title + "\n" + out;
}

std::string overview_help(const CLI::App& app) {
  std::string out = app.get_description() + "\n\nUsage: swarmperf COMMAND [OPTIONS]\n";
  std::vector<Example> others;
  for (const CLI::App* command : parts_of(app)) {
    if (example_of(command->get_name()).empty()) others.push_back({command->get_name(), ""});
  }
  for (const CommandGroup& group : command_groups()) out += group_text(group.title, group.examples, app);
  if (!others.empty()) out += group_text("More", others, app);
  return out + "\nThe arguments are examples. All options of a command: swarmperf COMMAND --help\n" +
         "Version: swarmperf --version\n";
}

std::string term_of(const OptionText& option) {
  if (!option.name.empty()) return option.name;
  const std::string value = option.words.empty() ? option.value_name : fmt::format("{}", fmt::join(option.words, "|"));
  std::string term = option.short_name.empty() ? "" : "-" + option.short_name;
  if (!option.long_name.empty()) term += (term.empty() ? "--" : ", --") + option.long_name;
  return option.takes_value ? term + " " + value : term;
}

std::string option_entry(const OptionText& option) {
  std::string term = term_of(option);
  const bool is_too_long = harness::width(term) + 2 > help_width();  // then its choices move to the description
  if (is_too_long) {
    OptionText without_choices = option;
    without_choices.words.clear();
    term = term_of(without_choices);
  }
  const bool lists_choices = (!option.name.empty() || is_too_long) && !option.words.empty();
  return format_help_entry(
      term, option.help + (lists_choices ? fmt::format(" ({})", fmt::join(option.words, ", ")) : ""), option_column);
}

struct OptionGroup {
  std::string title;
  std::vector<std::string> long_names;
};
// Only `gate` and `ab` have so many options that they need groups. The first group has those that most people need.
std::vector<OptionGroup> option_groups(const std::string& command) {
  if (command != "gate" && command != "ab") return {};
  return {
      {"Common options",
       {"base", "filter", "tolerance", "budget", "all", "explain", "json", command == "ab" ? "kind" : "markdown"}},
      {"Versions", {"head", "release", "pair", "head-files", "base-build", "head-build", "base-suite", "head-suite"}},
      {"What to measure", {"metrics", "tags", "platforms"}},
      {"How to measure",
       {"timeout", "precision", "fail-fast", "fail-on", "strict", "no-cause", "resume", "cores", "pairing", "layout",
        "seed"}},
      {"Commands and servers", {"kind", "better", "prepare", "load", "ready", "pattern", "warm-up"}},
      {"Output", {command == "ab" ? "markdown" : "summary", "annotations", "junit", "sarif", "ci", "db", "quiet"}},
      {"Several machines", {"shard", "join"}}};
}

std::string options_text(const CLI::App& command) {
  std::vector<OptionText> options = options_of(command);
  std::string out;
  const auto section = [&](const std::string& title, const std::string& entries) {
    if (!entries.empty()) out += "\n" + title + "\n" + entries;
  };
  // Formats the options that match, and removes them, so that each is listed once.
  const auto take = [&](const auto& matches) {
    std::string entries;
    for (const OptionText& option : options) entries += matches(option) ? option_entry(option) : "";
    std::erase_if(options, matches);
    return entries;
  };
  section("Arguments", take([](const OptionText& option) { return !option.name.empty(); }));
  const std::vector<OptionGroup> groups = option_groups(command.get_name());
  for (const OptionGroup& group : groups) {
    std::string entries;
    for (const std::string& name : group.long_names)
      entries += take([&](const OptionText& option) { return option.long_name == name; });
    section(group.title, entries);
  }
  section(groups.empty() ? "Options" : "Other options", take([](const OptionText&) { return true; }));
  return out;
}

std::string command_help(const CLI::App& command, const std::string& invocation) {
  std::string usage = invocation;
  for (const OptionText& option : options_of(command)) {
    if (!option.name.empty()) usage += " [" + option.name + "]";
  }
  const std::vector<const CLI::App*> actions = parts_of(command);
  // An action can have the same name as a command, as in `baseline list`.
  const bool is_action = command.get_parent()->get_parent() != nullptr;
  const std::string example = is_action ? "" : example_of(command.get_name());
  const std::vector<std::string> description = harness::wrapped(command.get_description(), help_width());
  std::string out = fmt::format("{}", fmt::join(description, "\n")) + "\n\nUsage: " + usage +
                    (actions.empty() ? "" : " ACTION") + " [OPTIONS]\n";
  if (!example.empty()) out += "Example: " + example + "\n";
  if (const std::string details = details_of(command.get_name()); !details.empty()) out += "\n" + details;
  if (actions.empty()) return out + options_text(command);
  out += "\nActions\n";
  for (const CLI::App* action : actions)
    out += format_help_entry(action->get_name(), action->get_description(), option_column);
  return out + "\nAll options of an action: " + invocation + " ACTION --help\n";
}

}  // namespace

std::string example_of(const std::string& command) {
  for (const CommandGroup& group : command_groups()) {
    for (const Example& e : group.examples) {
      if (e.command == command) return "swarmperf " + command + (e.arguments.empty() ? "" : " " + e.arguments);
    }
  }
  return "";
}

std::string details_of(const std::string& command) {
  if (command == "gate") {
    return R"(Builds your files and the commit where your branch started, and compares their
benchmarks. First run swarmperf init, once, and commit what it writes.

  exit code 0  pass: nothing was shown to be slower, or somebody accepted it
  exit code 1  a benchmark is slower
  exit code 2  wrong option, argument or configuration
  exit code 3  no verdict, for example because too many benchmarks are unsure
  exit code 4  not comparable: a benchmark was deleted or redefined, and fail_on
               blocks that; as init sets it up, it doesn't
  exit code 5  a benchmark failed
  exit code 6  a commit didn't build
)";
  }
  if (command == "ab") {
    return R"(Measures like gate, but only reports. To fail a job on a slowdown, use gate.

  exit code 0  compared, even if a benchmark is slower or unsure
  exit code 2  wrong option, argument or configuration
  exit code 4  not comparable, for example because a benchmark was deleted
  exit code 5  a benchmark failed
  exit code 6  a commit didn't build
)";
  }
  if (command != "try") return "";
  return R"(First run swarmperf init, once. It writes bench.toml, which says what to
measure, and how to run your tests. If it didn't find them, name them there.
Then commit it.

  [try]
  checks = ["make test"]

Change your files, and run swarmperf try. It builds them and compares them with
the best version so far, which at first is your last commit.

  kept       exit code 0       faster: it's the best version now
  dropped    exit code 1       not faster, or another benchmark became slower
  undecided  exit code 3       too close to tell
  broken     exit code 5 or 6  a check or benchmark failed (5), or the build (6)

The rules come from the best version. An idea that edits bench.toml, a benchmark
or a check is broken, unless you add --allow-edits. In [try], the lists editable
and protected say which other files ideas may change.

With --apply, what is kept is committed, and after any other answer your files
are the best version again, without new ones: first commit those that have to
stay. Every idea stays in git: swarmperf tries --all
)";
}

void use_our_help(CLI::App& app) {
  app.formatter_fn([](const CLI::App* requested, const std::string& invocation, CLI::AppFormatMode) {
    return requested->get_parent() == nullptr ? overview_help(*requested) : command_help(*requested, invocation);
  });
}

}  // namespace cli
