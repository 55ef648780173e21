// man: the manual pages, one of the whole and one per verb, made from the command tree.
#include <fmt/format.h>

#include <filesystem>
#include <memory>
#include <sstream>

#include "harness/cli/command_tree.h"
#include "harness/cli/help.h"
#include "harness/text/file_writer.h"

namespace cli::man_verb {
namespace {

namespace fs = std::filesystem;

struct ExitText {
  Exit exit;
  const char* text;
};
// docs/commands.md has them from here (scripts/reference.py).
constexpr ExitText exit_texts[] = {
    {Exit::ok, "done; gate: nothing was shown to be slower, somebody accepted it, or fail_on only reports it"},
    {Exit::regression,
     "gate: a benchmark became slower; targets --check: a tier-1 target is "
     "missed; try: the idea was dropped"},
    {Exit::usage, "wrong option, argument or configuration"},
    {Exit::no_verdict,
     "no verdict: too much is unsure, bisect found no single commit, dependencies can't be installed, or the "
     "self-check failed; the message says which"},
    {Exit::incomparable,
     "not comparable: a benchmark is missing, its version, clock or metric changed, the old commit has no benchmarks, "
     "or the machines differ"},
    {Exit::benchmark, "a benchmark crashed, hung, or computed a wrong result"},
    {Exit::build, "a commit did not build"},
    {Exit::store, "the database is locked, damaged or from a newer swarmperf, or the disk is full"},
    {Exit::internal, "internal error of swarmperf"},
    {Exit::interrupted, "interrupted; finished measurements are kept"},
    {Exit::unread, "the program that read the output closed it, as head does"},
    {Exit::terminated, "terminated; finished measurements are kept"}};

// Text that means nothing to roff: a backslash, a dash that is one, a dot or quote at the beginning of a line.
std::string roff(const std::string& text) {
  std::string out;
  for (const char c : text) {
    if (c == '\\') {
      out += "\\e";
    } else if (c == '-') {
      out += "\\-";
    } else {
      out += c == '\n' ? ' ' : c;
    }
  }
  return out.starts_with('.') || out.starts_with('\'') ? "\\&" + out : out;
}

std::string head(const std::string& name, const std::string& what) {
  return fmt::format(".TH {} 1 \"\" \"swarmperf {}\" \"User Commands\"\n.SH NAME\n{} \\- {}\n.SH SYNOPSIS\n",
                     roff(name), SWARMPERF_VERSION, roff(name), roff(what));
}

std::string option_text(const OptionText& option) {
  std::string flags;
  if (!option.short_name.empty()) flags = "\\fB\\-" + roff(option.short_name) + "\\fR";
  if (!option.long_name.empty())
    flags += (flags.empty() ? "" : ", ") + ("\\fB\\-\\-" + roff(option.long_name)) + "\\fR";
  if (flags.empty())
    flags = "\\fI" + roff(option.name) + "\\fR";
  else if (option.takes_value)
    flags += " \\fI" + roff(option.value_name) + "\\fR";
  std::string text = ".TP\n" + flags + "\n" + roff(option.help);
  if (!option.words.empty()) {
    text += ": one of";
    for (const std::string& word : option.words) text += " " + roff(word);
  }
  return text + "\n";
}

struct Usage {
  std::string synopsis = "[options]", operands, options;
};
Usage usage_of(const CLI::App& command) {
  Usage usage;
  for (const OptionText& option : options_of(command)) {
    const bool positional = !option.name.empty();
    if (positional) usage.synopsis += " [\\fI" + roff(option.name) + "\\fR]";
    (positional ? usage.operands : usage.options) += option_text(option);
  }
  return usage;
}

// Lines that stay as they are.
std::string as_written(const std::string& text) {
  if (text.empty()) return "";
  std::istringstream lines(text);
  std::string page = ".PP\n.nf\n";
  for (std::string line; std::getline(lines, line);) page += roff(line) + "\n";
  return page + ".fi\n";
}

std::string verb_page(const CLI::App& command) {
  std::string page = head("swarmperf-" + command.get_name(), command.get_description());
  const Usage usage = usage_of(command);
  const std::string name = ".B swarmperf " + command.get_name();
  std::string synopsis, parts;
  for (const CLI::App* part : parts_of(command)) {
    const Usage of_part = usage_of(*part);
    synopsis += name + " " + roff(part->get_name()) + "\n" + of_part.synopsis + "\n.br\n";
    parts += ".SS " + roff(part->get_name()) + "\n" + roff(part->get_description()) + ".\n" + of_part.operands +
             of_part.options;
  }
  if (parts.empty()) synopsis = name + "\n" + usage.synopsis + "\n";
  page += synopsis + ".SH DESCRIPTION\n" + roff(command.get_description()) + ".\n" +
          as_written(details_of(command.get_name()));
  if (!usage.operands.empty()) page += ".SH OPERANDS\n" + usage.operands;
  page += ".SH OPTIONS\n" + (parts.empty() ? usage.options : parts);
  return page + ".SH SEE ALSO\n\\fBswarmperf\\fR(1)\n";
}

std::string main_page(const CommandTree& tree) {
  std::string page = head("swarmperf", "did this change make the program slower?");
  page += ".B swarmperf\n\\fIcommand\\fR [options]\n.SH DESCRIPTION\n";
  page +=
      "swarmperf lets two versions of a program share one core and take turns, so that the noise of a shared "
      "machine affects both alike. It answers slower, faster, same or unsure. It stores every measurement and writes "
      "reports.\n";
  page += ".SH COMMANDS\n";
  for (const auto& [command, action] : tree.commands) {
    page += fmt::format(".TP\n\\fB{}\\fR\n{}; see \\fBswarmperf\\-{}\\fR(1)\n", roff(command->get_name()),
                        roff(command->get_description()), roff(command->get_name()));
  }
  page += ".SH EXIT STATUS\n";
  for (const ExitText& exit : exit_texts) page += fmt::format(".TP\n\\fB{}\\fR\n{}\n", int(exit.exit), roff(exit.text));
  page +=
      ".SH ENVIRONMENT\n.TP\nSWARMPERF_DB\nthe database, if \\-\\-db is not given\n.TP\nNO_COLOR\nprint no "
      "colours\n.SH FILES\n.TP\nbench.toml\nthe benchmarks, how a commit is built, and the rules of the gate\n";
  return page;
}

VERB("man", "Print a manual page (roff)", [](App app) {
  struct Options {
    std::string verb, out;
  };
  auto options = std::make_shared<Options>();
  app.add_option("command", options->verb, "the command whose page to print (default: the page of swarmperf)");
  app.add_option("-o,--out", options->out, "write all pages to this folder, such as ~/.local/share/man/man1");
  return [options] {
    const CommandTree tree = command_tree();
    if (!options->out.empty()) {
      std::error_code failed;
      fs::create_directories(options->out, failed);
      harness::write_file(fs::path(options->out) / "swarmperf.1", main_page(tree));
      for (const auto& [command, action] : tree.commands) {
        harness::write_file(fs::path(options->out) / ("swarmperf-" + command->get_name() + ".1"), verb_page(*command));
      }
      fmt::print("{} pages in {}\n", tree.commands.size() + 1, options->out);
      return Exit::ok;
    }
    if (options->verb.empty()) {
      fmt::print("{}", main_page(tree));
      return Exit::ok;
    }
    for (const auto& [command, action] : tree.commands) {
      if (command->get_name() != options->verb) continue;
      fmt::print("{}", verb_page(*command));
      return Exit::ok;
    }
    throw Error(Exit::usage, fmt::format("'{}' is not a command; list them: swarmperf --help", options->verb));
  };
});

}  // namespace
}  // namespace cli::man_verb
