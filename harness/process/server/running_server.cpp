#include "harness/process/server/running_server.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <regex>
#include <sstream>
#include <utility>

#include "harness/process/errors/last_words.h"
#include "harness/process/server/load_tools.h"
#include "harness/process/starting/private_folders.h"
#include "harness/support/secrets.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

constexpr std::size_t max_quoted_line_length = 200;
constexpr const char* port_usage_advice = "use {port} in its command, or let it read PORT from the environment";

double monotonic_s() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

std::string with_each_replaced(std::string text, const std::string& from, const std::string& to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
  return text;
}

// Returns the newest line that names an exception or a panic. A server may go on printing after it.
std::string last_exception_line(const std::vector<std::string>& lines) {
  static const std::regex exception(R"(^\s*(Caused by: )?[\w.$]*(Error|Exception)( \[\w+\])?(: |$)|\bpanic serving )");
  const auto found = std::find_if(lines.rbegin(), lines.rend(), [](const std::string& line) {
    return std::regex_search(line.substr(0, max_quoted_line_length), exception);
  });
  return found == lines.rend() ? "" : *found;
}

// Returns the line that names an error, or else the last three lines.
std::string last_output_lines(const std::string& output) {
  constexpr std::size_t max_lines = 3;
  std::vector<std::string> lines;
  std::istringstream text(output);
  for (std::string line; std::getline(text, line);) {
    line = quotable_line(line);
    if (line.find_first_not_of(" \t-=~^") != std::string::npos) lines.push_back(std::move(line));
  }
  const std::string exception = last_exception_line(lines), error = last_words(output);
  if (!exception.empty()) {
    lines = {exception};
  } else if (!lines.empty() && error != lines.back() && error.find_first_not_of(" \t-=~^") != std::string::npos) {
    lines = {error};
  }
  lines.erase(lines.begin(), lines.end() - std::ptrdiff_t(std::min(lines.size(), max_lines)));
  for (std::string& line : lines) line = line.substr(line.find_first_not_of(" \t"), max_quoted_line_length);
  return fmt::format("{}", fmt::join(lines, " | "));
}

// Returns why the command failed, or "". curl prints the bodies of the earlier responses, which show nothing
// about the failure, and curl's own message follows them on the same line.
std::string client_failure(Outcome outcome, const std::vector<std::string>& command) {
  std::string output = std::exchange(outcome.errors, "");
  if (const std::size_t message = output.rfind("curl: ("); message != std::string::npos) {
    output = output.substr(message, output.find('\n', message) - message);
  } else if (command[0].ends_with("curl")) {
    output.clear();
  }
  const std::string lines = last_output_lines(output), ended = how_it_ended(outcome);
  return ended.empty() || lines.empty() ? ended : ended + ": " + lines;
}

std::pair<Outcome, LoadReport> run_load(const ServerLoad& load, int port, const std::vector<int>& cores) {
  const TemporaryFolder folder;
  Command command = client_command(*load.suite, load.load->command, port);
  command.cores = cores;
  const std::string k6_export = command.added["K6_SUMMARY_EXPORT"] = folder.path + "/summary.json";
  const Outcome outcome =
      run(command, {.seconds = load.suite->limit_s, .watched_file = "", .from = load.suite->limit_from});
  return {outcome, read_load_output(outcome.output, load.suite->server.pattern, whole_file(k6_export).value_or(""))};
}

Command command_with_port(const SuiteSpec& suite, const std::vector<std::string>& arguments, int port) {
  Command command;
  for (const std::string& word : arguments)
    command.arguments.push_back(with_each_replaced(word, "{port}", std::to_string(port)));
  command.folder = suite.folder;
  command.added["PORT"] = std::to_string(port);
  command.measured = command.without_terminal = true;
  return command;
}

}  // namespace

Command server_command(const SuiteSpec& suite, int port) {
  Command command = command_with_port(suite, suite.command, port);
  use_own_folders(command, suite);
  return command;
}

Command client_command(const SuiteSpec& suite, const std::vector<std::string>& arguments, int port) {
  Command command = command_with_port(suite, arguments, port);
  command.output = Command::Keep::with_errors;
  command.added["K6_NO_USAGE_REPORT"] = "true";  // k6 would wait up to 3 s for its report to Grafana
  return command;
}

std::optional<Loopback> open_address(int port) {
  for (const Loopback address : {Loopback::ipv4, Loopback::ipv6}) {
    if (accepts_connections(address, port)) return address;
  }
  return std::nullopt;
}

RunningServer::RunningServer(const SuiteSpec& suite) : suite_(suite), command_(server_command(suite, port_.number())) {
  if (const std::string failure = run_prepare(suite, command_); !failure.empty()) fail(failure, false);
}

void RunningServer::fail(std::string why, bool with_output) {
  const std::string output = with_output ? process_->output() : "", lines = last_output_lines(output);
  // An exception explains the load's failure, so it comes first: a headline may cut off the rest.
  if (!lines.empty() && !last_exception_line({lines}).empty()) {
    why = fmt::format("the server printed {}; {}", lines, why);
  } else if (!lines.empty()) {
    why += "; the server's last output: " + lines;
  }
  // Go names the client's port, which differs each time.
  why = std::regex_replace(why, std::regex(R"(panic serving \S+ )"), "panic: ");
  ServerFailure failure(with_each_replaced(masked(why), std::to_string(port_.number()), "{port}"));
  failure.output = output;
  throw failure;
}

void RunningServer::fail_if_ended(const char* when, int wait_ms) {
  if (!process_->has_ended(wait_ms)) return;
  const Outcome outcome = process_->outcome();
  if (!outcome.failure.empty()) fail(outcome.failure);
  if (outcome.exit < 0) fail(fmt::format("the server was ended by {} {}", signal_name(-outcome.exit), when));
  fail(fmt::format("the server exited with code {} {}{}", outcome.exit, when,
                   outcome.exit == 0 ? "; it has to stay in the foreground, and not become a daemon" : ""));
}

RunningServer::OwnPorts RunningServer::own_ports() const {
  const std::vector<ListeningSocket> listening = listening_sockets();
  const auto inodes = sockets_of_tree(process_->id());
  OwnPorts ports;
  for (const ListeningSocket& socket : listening) {
    const bool is_own = inodes && inodes->contains(socket.inode);
    if (socket.port == port_.number()) {
      (is_own || !inodes ? ports.has_given : ports.is_given_foreign) = true;
      ports.is_given_public |= !socket.is_loopback;
    } else if (is_own && std::ranges::count(ports.others, socket.port) == 0) {
      ports.others.push_back(socket.port);
    }
  }
  return ports;
}

void RunningServer::fail_for_other_port(const OwnPorts& ports) {
  fail(fmt::format("the server listens on port {}, and not on the one that swarmperf chose; {}",
                   fmt::join(ports.others, " and "), port_usage_advice),
       false);
}

void RunningServer::wait_until_ready() {
  // A server may open other ports first. It has probably finished starting once it has been idle for this long.
  constexpr double check_interval_s = 3, idle_cpu_s = 0.02;
  const std::vector<std::string>& ready_command = suite_.server.ready;
  const double start_s = monotonic_s();
  double last_check_s = start_s;
  std::string ready_failure;
  while (true) {
    const double left_s = start_s + suite_.limit_s - monotonic_s();
    if (!ready_command.empty()) {
      const Outcome outcome = run(client_command(suite_, ready_command, port_.number()),
                                  {.seconds = std::max(1.0, left_s), .watched_file = ""});
      if (!outcome.failure.empty() && !outcome.took_too_long) fail("its ready command: " + outcome.failure, false);
      ready_failure = client_failure(outcome, ready_command);
    }
    address_ = open_address(port_.number());
    if (ready_command.empty() ? address_.has_value() : ready_failure.empty()) break;
    fail_if_ended("before it was ready", ready_command.empty() ? 5 : 50);
    if (left_s > 0 && monotonic_s() < last_check_s + check_interval_s) continue;
    last_check_s = monotonic_s();
    process_->output();
    const TreeUsage before = std::exchange(usage_, usage_of_tree(process_->id()));
    const bool is_idle = !usage_.is_busy && 1e-9 * double(usage_.cpu_ns - before.cpu_ns) < idle_cpu_s;
    const OwnPorts ports = own_ports();
    if ((is_idle || left_s <= 0) && !ports.has_given && !ports.others.empty()) fail_for_other_port(ports);
    if (left_s > 0) continue;
    const std::string within = fmt::format("within {:g} s ({})", suite_.limit_s, suite_.limit_from);
    if (!ready_command.empty()) fail(fmt::format("its ready command didn't succeed {}: {}", within, ready_failure));
    fail(fmt::format("the server didn't listen on 127.0.0.1:{{port}} {}; {}", within, port_usage_advice));
  }
  fail_if_ended("before it was ready");
  const OwnPorts ports = own_ports();
  if (ports.is_given_foreign && !ports.has_given) {
    fail(
        "a process that its command didn't start listens on {port}, so the server's CPU time can't be measured; start "
        "the server directly, not in a container or as a service",
        false);
  }
  if (!ports.has_given && !address_ && !ports.others.empty()) fail_for_other_port(ports);
  listens_beyond_loopback_ = ports.is_given_public;
}

void RunningServer::wait_until_idle(double limit_s) {
  const double end_s = monotonic_s() + limit_s;
  int wait_ms = 1;
  while ((usage_ = usage_of_tree(process_->id())).is_busy && monotonic_s() < end_s) {
    fail_if_ended("under load", wait_ms);
    wait_ms = std::min(2 * wait_ms, 16);  // on a single core, each check takes time from the server
  }
  fail_if_ended("under load");
  process_->output();
}

std::optional<Traffic> RunningServer::count_traffic(const ServerLoad& load, const std::vector<int>& cores) {
  std::optional<Traffic> traffic;
  const std::int64_t cpu_before_ns = usage_of_tree(process_->id()).cpu_ns;
  double wall_s = 0;
  if (address_) {
    TrafficCounter counter(*address_, port_.number());
    const auto [outcome, report] = run_load(load, counter.port(), cores);
    wall_s = 1e-9 * double(outcome.elapsed_ns);
    traffic = counter.finish();
    error_status_ = traffic->error_status;
    if (outcome.took_too_long) fail("the load failed: " + outcome.failure + "; let it send fewer requests");
    // A failure may be due to going through the relay's port. If it isn't, the next turn reports it.
    const bool has_succeeded = outcome.exit == 0 && report.errors.empty() && traffic->is_complete;
    was_missed_by_load_ = traffic->connections == 0 && traffic->is_complete && outcome.failure.empty();
    if (has_succeeded && was_missed_by_load_)
      fail(fmt::format("the load never connected to the server; {}", port_usage_advice), false);
    traffic->requests = std::max<std::int64_t>(1, report.requests);
    if (!has_succeeded) traffic.reset();
  }
  wait_until_idle(0.1);
  if (address_) first_load_ = ServerTurn{.wall_s = wall_s, .cpu_s = 1e-9 * double(usage_.cpu_ns - cpu_before_ns)};
  return traffic;
}

ServerTurn RunningServer::take_turn(const ServerLoad& load, const std::vector<int>& cores) {
  constexpr int exit_wait_ms = 300;  // a server that crashes closes its connections before it's seen to have ended
  const TreeUsage before = usage_;
  const double start_s = monotonic_s();
  const auto [outcome, report] = run_load(load, port_.number(), cores);
  const std::string& pattern = load.suite->server.pattern;
  if (const std::string failure = client_failure(outcome, load.load->command);
      !failure.empty() || !report.errors.empty()) {
    fail_if_ended("under load", exit_wait_ms);
    std::string why = failure.empty() ? "the load reports errors: " + report.errors : "the load failed: " + failure;
    if (why.find(error_status_) == std::string::npos) why += "; the server answered with status " + error_status_;
    fail(was_missed_by_load_ ? fmt::format("{}; it never connected to 127.0.0.1:{{port}}", why) : why);
  }
  if (!report.has_summary && only_prints_errors(load.load->command))
    fail(
        "the load printed no summary, so failed requests would go unnoticed; remove the option that changes its output",
        false);
  if (!pattern.empty() && report.requests <= 0)
    fail("the pattern finds no number of requests in the load's output: " + last_output_lines(outcome.errors), false);
  if (pattern.empty() && std::exchange(requests_, report.requests).value_or(report.requests) != report.requests) {
    fail(
        "the load sends another number of requests each time, as if it ran for a fixed time; give it a fixed number, "
        "or add a pattern that reads the number from its output",
        false);
  }
  const double wall_s = 1e-9 * double(outcome.elapsed_ns);
  wait_until_idle(std::clamp(wall_s, 0.02, 1.0));
  const ServerTurn turn{.wall_s = wall_s,
                        .cpu_s = 1e-9 * double(usage_.cpu_ns - before.cpu_ns),
                        .is_cpu_coarse = usage_.reaped_ns != before.reaped_ns || usage_.cpu_ns <= before.cpu_ns,
                        .load_cpu_s = 1e-9 * double(outcome.user_ns + outcome.system_ns),
                        .requests = std::max<std::int64_t>(1, report.requests),
                        .when = {start_s, monotonic_s()}};
  if (!first_load_) first_load_ = turn;
  return turn;
}

void RunningServer::ask_to_end() {
  if (process_) process_->ask_to_end();
}

}  // namespace harness
