// Finds the verb, runs it, prints what went wrong in one or two lines, and returns the exit code.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <filesystem>
#include <functional>
#include <new>
#include <sstream>
#include <system_error>

#include "harness/cli/command_tree.h"
#include "harness/cli/error_flags.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/compare/conclusion.h"
#include "harness/config/config.h"
#include "harness/process/machine/machine.h"
#include "harness/process/starting/interrupt.h"
#include "harness/store/busy_handler.h"
#include "harness/store/shared/address.h"
#include "harness/support/secrets.h"
#include "harness/support/temporary.h"
#include "harness/text/json.h"
#include "harness/text/printable_text.h"

namespace cli {
namespace {

int fail(Exit exit, const std::string& text) {
  std::fputs(fmt::format("swarmperf: {}\n", harness::visible_lines(harness::masked(text))).c_str(), stderr);
  return int(exit);
}

constexpr const char* out_of_memory = "memory ran out; split large input files, or allow swarmperf more memory";

// This function doesn't allocate.
int fail_without_memory() {
  std::fprintf(stderr, "swarmperf: %s\n", out_of_memory);
  return int(Exit::usage);
}

// The destructor of a JSON value allocates, so running out of memory can end in std::terminate despite every handler.
void report_lack_of_memory_on_terminate() {
  static const std::terminate_handler usual = std::set_terminate([] {
    try {
      if (std::current_exception()) std::rethrow_exception(std::current_exception());
    } catch (const std::bad_alloc&) {
      std::_Exit(fail_without_memory());
    } catch (...) {
      usual();
    }
    usual();
  });
}

// What was printed may not have arrived. Who closed a pipe, as head does, has read what he wanted.
int output_failed(int error) {
  if (error == EPIPE) return int(Exit::unread);
  const bool is_full = error == ENOSPC || error == EDQUOT;
  return fail(is_full ? Exit::store : Exit::usage,
              fmt::format("cannot write to standard output: {}{}", std::strerror(error),
                          is_full ? "; free some space, or write to another disk" : ""));
}

// The number in "#9", as `log` shows a session; commands that are about sessions get it without the sign, too. Else "".
std::string session_in(const std::string& word, const std::string& command) {
  const bool is_marked = word.starts_with('#'), is_plain = command == "log" || command == "report";
  const std::string number = word.substr(is_marked ? 1 : 0);
  const bool is_number = !number.empty() && number.find_first_not_of("0123456789") == std::string::npos;
  return is_number && (is_marked || is_plain) ? number : "";
}

// What CLI11 did not understand, with the option that was probably meant.
std::string advice(const CLI::App& app, const std::vector<std::string>& unknown) {
  const CLI::App* where = &app;
  for (const CLI::App* chosen : app.get_subcommands()) where = chosen;
  std::vector<std::string> names;
  for (const CLI::Option* option : where->get_options()) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  if (where == &app) {
    for (const Verb& verb : verbs()) names.push_back(verb.name);
  }
  std::string word = unknown.empty() ? "" : as_typed(unknown.front());
  word = word.substr(0, word.find('='));
  const std::string near = harness::did_you_mean(word, names);
  if (near == word && where != &app) {
    return fmt::format("'{}' has to follow the command: swarmperf {} {} ...", word, where->get_name(), word);
  }
  if (const std::string session = session_in(word, where->get_name()); !session.empty())
    return fmt::format("'{0}' is not a known argument; to see session {1}: swarmperf report --session {1}", word,
                       session);
  const std::string help = where == &app ? "swarmperf --help" : "swarmperf " + where->get_name() + " --help";
  return fmt::format("'{}' is not a known {}; {}", word,
                     word.starts_with("-") ? "option"
                     : where == &app       ? "command"
                                           : "argument",
                     near.empty() ? "see " + help : "did you mean '" + near + "'?");
}

// "" unless a verb was named whose parts are to be named too, and none was.
std::string missing_part(const CLI::App& app) {
  for (const CLI::App* verb : app.get_subcommands()) {
    std::vector<std::string> parts;
    for (const CLI::App* part : parts_of(*verb)) parts.push_back(part->get_name());
    if (parts.empty() || !verb->get_subcommands().empty()) continue;
    const std::vector<std::string> unknown = verb->remaining();
    const std::string word = unknown.empty() ? "" : unknown.front(), near = harness::did_you_mean(word, parts);
    const std::string all = fmt::format("{}", fmt::join(parts, ", "));
    if (word.empty()) return fmt::format("no action was given; {} has: {}", verb->get_name(), all);
    return fmt::format("'{}' is not an action of {}; {}", word, verb->get_name(),
                       near.empty() ? "it has: " + all : "did you mean '" + near + "'?");
  }
  return "";
}

Exit orient() {
  const std::string project = harness::find_project(".");
  fmt::print("swarmperf {}: did this change make the program slower?\n\n", SWARMPERF_VERSION);
  if (project.empty()) {
    fmt::print(
        "Compare two commands, or two Google Benchmark executables:\n  swarmperf ab 'sleep 0.05' 'sleep 0.1'\n"
        "  swarmperf ab ./old_bench ./new_bench\n\nOr set up the project in "
        "this folder, to compare its commits:\n  swarmperf init\n\nAll commands: swarmperf --help\n");
    return Exit::ok;
  }
  const auto config = harness::read_config(project, harness::WithoutSuites::accepted);
  fmt::print("project   {}\nsuites   ", project);
  if (config->suites.empty()) fmt::print(" none yet; name one: swarmperf init --force --suite 'COMMAND'");
  for (const auto& suite : config->suites) fmt::print(" {}", suite.name);
  const std::string db = store_name({});
  const bool is_there = harness::is_shared(db) || std::filesystem::exists(db);
  fmt::print("\ndatabase  {}{}\n\nnext\n", harness::shown_address(db), is_there ? "" : " (none yet)");
  fmt::print(
      "  swarmperf gate     is your change slower than the main branch?\n  swarmperf run      measure your last build "
      "and "
      "store the result\n  swarmperf report   write report.html\n\nAll commands: swarmperf --help\n");
  return Exit::ok;
}

// What a verb was interrupted in can often be gone on with, and then it is the next thing to know.
Error with_next_step(const CLI::App& command, const Error& error) {
  const bool was_stopped = error.is_interrupt();
  if (!was_stopped || command.get_option_no_throw("--resume") == nullptr) return error;
  return {error.exit, std::string(error.what()) + "; to continue, run the same command with --resume"};
}

// Of the verb, or of the part of it that was named.
bool wants_json(const CLI::App& command) {
  const CLI::Option* json = command.get_option_no_throw("--json");
  if (json != nullptr && json->count() > 0) return true;
  const auto named = command.get_subcommands();
  return std::any_of(named.begin(), named.end(), [](const CLI::App* part) { return wants_json(*part); });
}

// Who wants JSON gets an object in any case.
Exit act(const CLI::App& command, const std::function<Exit()>& action) {
  const auto tell = [&](Exit exit, const char* what) {
    if (!wants_json(command) || std::ferror(stdout) != 0) return;
    nlohmann::json out = harness::json_head(harness::this_machine());
    out["exit"] = int(exit);
    out["result"] = harness::text_of(harness::result_of(exit));
    out["error"] = harness::masked(what);
    fmt::print("{}", harness::json_text(out));
  };
  try {
    return action();
  } catch (const Error& thrown) {
    const Error error = with_next_step(command, {thrown.exit, with_flag(thrown)});
    tell(error.exit, error.what());
    throw error;
  } catch (const std::bad_alloc&) {
    tell(Exit::usage, out_of_memory);
    throw;
  } catch (const std::exception& error) {
    tell(Exit::internal, error.what());
    throw;
  }
}

struct SendsResults {
  ~SendsResults() { send_results(); }
};

int run(int argc, char** argv) {
  const CommandTree tree = command_tree();
  CLI::App& app = *tree.app;
  try {
    app.parse(words_to_parse(argc, argv));
  } catch (const CLI::Success& success) {
    return app.exit(success);
  } catch (const CLI::ParseError& error) {
    const std::string part = missing_part(app);
    return fail(Exit::usage, part.empty() ? error.what() : part);
  }
  if (const auto unknown = app.remaining(true); !unknown.empty()) return fail(Exit::usage, advice(app, unknown));
  for (const auto& [command, action] : tree.commands) {
    if (!command->parsed()) continue;
    const SendsResults whatever_happens;
    return int(act(*command, action));
  }
  return int(orient());
}

}  // namespace

std::vector<Verb>& verbs() {
  static std::vector<Verb> all;
  return all;
}

VerbRegistration::VerbRegistration(const std::string& names, std::string help,
                                   std::function<std::function<Exit()>(App)> make) {
  std::istringstream words(names);
  Verb verb;
  verb.help = std::move(help);
  verb.make = std::move(make);
  words >> verb.name;
  for (std::string name; words >> name;) verb.other_names.push_back(name);
  verbs().push_back(std::move(verb));
}

}  // namespace cli

int main(int argc, char** argv) {
  cli::report_lack_of_memory_on_terminate();
  harness::watch_interrupts();
  harness::remember_secrets_in(fmt::format("{}", fmt::join(argv, argv + argc, " ")));
  harness::remove_abandoned_folders();
  harness::BusyHandler::say = [](const std::string& text) { cli::fail(harness::Exit::ok, text); };
  harness::allowed_cores();  // as given to us, before the harness leaves one of them
  int code = 0;
  try {
    code = cli::run(argc, argv);
  } catch (const harness::Error& error) {
    code = cli::fail(error.exit, error.what());
  } catch (const std::bad_alloc&) {
    code = cli::fail_without_memory();
  } catch (const std::exception& error) {
    const auto* failed = dynamic_cast<const std::system_error*>(&error);
    if (failed != nullptr && std::ferror(stdout) != 0) return cli::output_failed(failed->code().value());
    code = cli::fail(harness::Exit::internal, cli::internal_error_text(error));
  }
  return std::fflush(stdout) == 0 ? code : cli::output_failed(errno);
}
