#include "harness/process/server/load_tools.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>
#include <string_view>

#include "harness/process/errors/last_words.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/limited_json.h"

namespace harness {
namespace {

// The expression applies from the first line that contains `start`. Its groups are counts. If it has no groups, a match
// counts as 1.
struct OutputRule {
  std::string_view start;
  std::regex line;
  const char* advice = "";
};

const std::vector<OutputRule>& request_rules() {
  static const std::vector<OutputRule> rules = {
      {"Complete requests:", std::regex(R"(^Complete requests: (\d+))")},                    // ab
      {"Status code distribution:", std::regex(R"(^\[\d+\] (\d+) responses)")},              // hey, oha
      {"iterations...", std::regex(R"(^iterations\.+: (\d+))")},                             // k6
      {" started, ", std::regex(R"(^requests: \d+ total, \d+ started, (\d+) done)")},        // h2load
      {" requests in ", std::regex(R"(^(\d+) requests in \S+, \S+ read)")},                  // wrk
      {"actually processed", std::regex(R"(^number of transactions actually \w+: (\d+))")},  // pgbench
      {" requests completed in ", std::regex(R"(^(\d+) requests completed in )")}};          // redis-benchmark
  return rules;
}

const std::vector<OutputRule>& error_rules() {
  static const std::vector<OutputRule> rules = {
      // ab, wrk
      {"Non-2xx", std::regex(R"(^Non-2xx (?:or 3xx )?responses: (\d+))")},
      {"Failed requests:", std::regex(R"(^(?:Failed requests|Write errors): (\d+))"),
       "; ab also counts responses whose length varies, unless it gets -l"},
      {"Socket errors:", std::regex(R"(^Socket errors: connect (\d+), read (\d+), write (\d+), timeout (\d+))")},
      // hey, oha
      {"Status code distribution:", std::regex(R"(^\[[45]\d\d\] (\d+) responses)")},
      {"Error distribution:", std::regex(R"(^\[(\d+)\] (?!\d+ responses|aborted due to deadline))")},
      // k6, both before and since version 1. A threshold puts a mark in front of the name.
      {"_failed...", std::regex(R"(\b(?:http_req|checks)_failed\.+: (?:\S+% )?(?:✓ )?(\d+))")},
      {"checks...", std::regex(R"(\bchecks\.+: (?:\S+% ✓ \d+ ✗ (\d+)))")},
      {"checks...", std::regex(R"(\bchecks\.+: \d\d?\.\d+% \d+ out of)")},
      {"source=stacktrace", std::regex("source=stacktrace")},
      // h2load
      {" started, ", std::regex(R"(^requests: .* succeeded, (\d+) failed, (\d+) errored, (\d+) timeout)")},
      // pgbench
      {"number of failed", std::regex(R"(^number of failed transactions: (\d+))")},
      // redis-benchmark
      {"Error from server", std::regex("Error from server")}};
  return rules;
}

// Calls `on_match` for each matching line, passing the line with its whitespace collapsed, and the sum of its counts.
void for_each_count(const std::string& output, const OutputRule& rule, const auto& on_match) {
  const std::size_t start = output.find(rule.start);
  if (start == std::string::npos) return;
  std::istringstream lines(output.substr(output.rfind('\n', start) + 1));
  for (std::string raw; std::getline(lines, raw);) {
    std::istringstream words(without_escapes(raw));  // also truncates lines that are too long for std::regex
    std::string line;
    for (std::string word; words >> word;) line += (line.empty() ? "" : " ") + word;
    std::smatch match;
    if (!std::regex_search(line, match, rule.line)) continue;
    std::int64_t count = match.size() == 1 ? 1 : 0;
    for (std::size_t i = 1; i < match.size(); ++i) count += std::atoll(match.str(i).c_str());
    on_match(line, count);
  }
}

// Rewrites the JSON of oha as the text that it prints by default. Other output stays as it is.
std::string with_json_as_text(const std::string& output) {
  if (output.find("\"statusCodeDistribution\"") == std::string::npos) return output;
  const auto summary = json_or_discarded(output);
  if (!summary.is_object()) return output;
  const auto format_counts = [&](const char* key, fmt::string_view format) {
    const nlohmann::json counts = summary.value(key, nlohmann::json::object());
    std::string text;
    for (const auto& entry : counts.items())
      text += fmt::format(fmt::runtime(format), entry.key(), entry.value().dump());
    return text;
  };
  return "Status code distribution:\n" + format_counts("statusCodeDistribution", "[{0}] {1} responses\n") +
         "Error distribution:\n" + format_counts("errorDistribution", "[{1}] {0}\n");
}

// Rewrites the file of k6's --summary-export as the text that k6 prints by default.
std::string k6_export_as_text(const std::string& exported) {
  const auto summary = json_or_discarded(exported);
  const auto count = [&](const std::string& path) {
    const nlohmann::json::json_pointer pointer("/metrics/" + path);
    return summary.contains(pointer) && summary[pointer].is_number() ? summary[pointer].get<std::int64_t>() : 0;
  };
  if (count("iterations/count") == 0) return "";
  // http_req_failed is a rate, whose "passes" are the requests for which it was true.
  return fmt::format("\niterations...: {}\nhttp_req_failed...: {}\nchecks_failed...: {}\n", count("iterations/count"),
                     count("http_req_failed/passes"), count("checks/fails"));
}

std::string load_tool_name(const std::vector<std::string>& command) {
  return std::filesystem::path(program_path(command)).filename();
}

}  // namespace

LoadReport read_load_output(const std::string& output, const std::string& pattern, const std::string& k6_export) {
  std::string text = with_json_as_text(output);
  if (text.find("iterations...") == std::string::npos) text += k6_export_as_text(k6_export);
  std::ranges::replace(text, '\r', '\n');  // progress lines overwrite each other
  LoadReport report;
  for (const OutputRule& rule : request_rules())
    for_each_count(text, rule, [&](const std::string&, std::int64_t count) { report.requests += count; });
  report.has_summary = report.requests > 0;
  if (!pattern.empty()) {
    report.requests = 0;
    const std::regex expression(pattern);
    std::istringstream lines(output);
    std::smatch match;
    for (std::string line; std::getline(lines, line);) {
      line = without_escapes(line);
      if (!std::regex_search(line, match, expression)) continue;
      std::string digits = match.str(1);
      std::erase(digits, ',');  // as in "1,234 requests"
      report.requests += std::atoll(digits.c_str());
    }
  }
  for (const OutputRule& rule : error_rules()) {
    for_each_count(text, rule, [&](const std::string& line, std::int64_t count) {
      if (count > 0 && report.errors.empty()) report.errors = line + rule.advice;
    });
  }
  return report;
}

bool only_prints_errors(const std::vector<std::string>& command) {
  constexpr std::string_view tools[] = {"ab", "hey", "oha", "k6", "h2load", "wrk"};
  return std::ranges::count(tools, load_tool_name(command)) > 0;
}

std::string load_problem(const std::vector<std::string>& command, bool has_pattern) {
  struct TimeFlag {
    std::string_view tool, flag, replacement;
  };
  constexpr TimeFlag flags[] = {{"ab", "-t", "-n 200"},
                                {"hey", "-z", "-n 200"},
                                {"oha", "-z", "-n 200"},
                                {"k6", "-d", "--iterations 200"},
                                {"k6", "--duration", "--iterations 200"},
                                {"k6", "-s", "--iterations 200"},
                                {"k6", "--stage", "--iterations 200"},
                                {"h2load", "-D", "-n 200"},
                                {"h2load", "--duration", "-n 200"},
                                {"pgbench", "-T", "-t 200"},
                                {"pgbench", "--time", "-t 200"},
                                {"redis-benchmark", "-l", "-n 2000"}};
  const std::string program = load_tool_name(command);
  const auto has_flag = [&](std::string_view flag) {
    return std::ranges::any_of(command, [&](const std::string& word) {
      if (!word.starts_with(flag)) return false;
      const char next = word.c_str()[flag.size()];
      return next == 0 || next == '=' || (next >= '0' && next <= '9');
    });
  };
  const auto runs_for_fixed_time = [](const std::string& advice) {
    return "runs for a fixed time, so a slower server would just get fewer requests; " + advice +
           ", or add a pattern that reads the number of requests from its output";
  };
  if (program == "redis-benchmark" && has_flag("--threads"))
    return "only ends in steps of 250 ms, so its time would hide a slower server; remove --threads";
  if (has_pattern) return "";
  if (program == "wrk") return runs_for_fixed_time("wrk always does, so use another tool, such as hey -n 200");
  if (program == "k6" && (has_flag("-i") || has_flag("--iterations"))) return "";  // the duration is only a limit
  for (const auto& [tool, flag, replacement] : flags) {
    if (program == tool && has_flag(flag))
      return runs_for_fixed_time(fmt::format("replace {} with {}", flag, replacement));
  }
  return "";
}

}  // namespace harness
