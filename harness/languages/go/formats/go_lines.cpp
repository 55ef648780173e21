#include "harness/languages/go/formats/go_lines.h"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <optional>
#include <sstream>

#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/model/notices.h"

namespace harness {
namespace {

constexpr std::string_view go_benchmark_prefix = "Benchmark";

// Settings that apply to the lines below them. Other lines such as "word: ..." may be a program's own output, and Go
// prints "go: ..." when it downloads something.
constexpr std::string_view known_settings[] = {"commit", "branch",    "note",       "cpu", "goos",
                                               "goarch", "toolchain", "gomaxprocs", "gogc"};

// Parses "  100000  993 ns/op  512 B/op". Returns nothing if any other text is mixed in.
std::optional<GoLine> parse_measurements(const std::string& text) {
  std::istringstream fields(text);
  GoLine line;
  std::string number, unit;
  if (!(fields >> line.iterations) || line.iterations < 1) return std::nullopt;
  while (fields >> number >> unit) {
    char* end = nullptr;
    const double value = std::strtod(number.c_str(), &end);
    if (*end != 0) return std::nullopt;
    line.values.emplace_back(value, unit);
  }
  return line.values.empty() ? std::nullopt : std::optional(line);
}

// Accepts "BenchmarkParse/size-10-8", but not a table's "Benchmark;Value". In Go, "Benchmark" is never followed by a
// lower-case letter, but in other tools it may be, and "Benchmark" alone is a valid name in Go. Such names only count
// on a complete line, so that "Benchmarking 3 files" isn't taken for a result.
std::string name_in(const std::string& line) {
  std::string name = line.substr(0, line.find_first_of(" \t"));
  if (!name.starts_with(go_benchmark_prefix)) return "";
  const auto next = static_cast<unsigned char>(name[go_benchmark_prefix.size()]);  // 0 at the end of the string
  if (std::isupper(next) != 0 || std::isdigit(next) != 0 || next == '_' || next == '/' || next >= 0x80) return name;
  const bool may_be_benchmark = next == 0 || next == '-' || std::islower(next) != 0;
  return may_be_benchmark && parse_measurements(line.substr(name.size())) ? name : "";
}

// Parses the numbers at the end of a line that has other output, such as "50 %...   9805\t2600 ns/op". Go writes
// the count in eight columns, a tab, and then tab-separated pairs of value and unit.
std::optional<GoLine> parse_trailing_measurements(const std::string& text) {
  constexpr std::size_t max_tabs = 20;  // limits the search in a long log line
  std::size_t tab = text.find('\t');
  for (std::size_t count = 0; tab != std::string::npos && count < max_tabs; ++count) {
    std::size_t begin = tab;
    while (begin > 0 && text[begin - 1] >= '0' && text[begin - 1] <= '9') --begin;
    if (begin < tab) {
      if (auto found = parse_measurements(text.substr(begin))) return found;
    }
    tab = text.find('\t', tab + 1);
  }
  return std::nullopt;
}

GoUnit unit_in(std::istringstream& fields) {
  GoUnit unit;
  for (std::string field; fields >> field;) {
    if (field == "better=higher") unit.better = Better::more;
    if (field == "better=lower") unit.better = Better::less;
    if (field == "assume=exact") unit.is_exact = true;
  }
  return unit;
}

class Reader {
 public:
  GoOutput read(const std::string& text) {
    std::istringstream all(text);
    std::string line;
    for (line_number_ = 1; std::getline(all, line); ++line_number_) parse_line(line);
    abandon_pending_result();
    return std::move(output_);
  }

 private:
  void parse_line(const std::string& line) {
    if (line.starts_with("pkg: ")) package_ = line.substr(5);
    for (const std::string_view setting : known_settings) {
      if (line.starts_with(setting) && line.compare(setting.size(), 2, ": ") == 0)
        output_.settings[std::string(setting)] = line.substr(setting.size() + 2);
    }
    if (line.starts_with("gomaxprocs: ")) output_.processors = std::atoi(line.c_str() + 12);
    if (line.starts_with("Unit ")) {
      std::istringstream fields(line.substr(5));
      std::string name;
      if (fields >> name) output_.units[name] = unit_in(fields);
    }
    if (const std::size_t at = line.find("--- FAIL: Benchmark"); at != std::string::npos)
      return report_failure(line.substr(at + 10));
    if (line == "PASS" || line == "FAIL" || line.starts_with("ok  \t")) return abandon_pending_result();
    const std::string name = name_in(line);
    if (name.empty()) {
      if (!pending_name_.empty()) complete_result(parse_trailing_measurements(line));
      return;
    }
    abandon_pending_result();
    pending_name_ = name;
    pending_line_ = line_number_;
    const std::string rest = line.substr(name.size());
    if (rest.find("--- SKIP") != std::string::npos) return pending_name_.clear();
    const std::size_t next = rest.find_first_not_of(' ');
    has_started_measuring_ =
        rest.find('\t') != std::string::npos || (next != std::string::npos && std::isdigit(rest[next]) != 0);
    const std::optional<GoLine> whole = parse_measurements(rest);
    complete_result(whole ? whole : parse_trailing_measurements(rest));
  }

  void complete_result(std::optional<GoLine> found) {
    if (!found) return;
    found->package = package_;
    found->name = pending_name_;
    found->number = pending_line_;
    found->settings = output_.settings;
    output_.lines.push_back(std::move(*found));
    pending_name_.clear();
  }

  // Reports a result that is incomplete. Go writes a tab after the name before it measures, while -v prints
  // the name alone. An editor may have replaced the tabs with spaces.
  void abandon_pending_result() {
    if (!pending_name_.empty() && has_started_measuring_)
      output_.findings.push_back(notices::torn_result(pending_name_));
    pending_name_.clear();
  }

  void report_failure(const std::string& rest) {
    pending_name_.clear();
    output_.findings.push_back(notices::failed_in_go(rest.substr(0, rest.find_first_of(" \t"))));
  }

  GoOutput output_;
  std::string package_, pending_name_;  // pending_name_ is still waiting for its numbers
  std::size_t line_number_ = 0, pending_line_ = 0;
  bool has_started_measuring_ = false;
};

}  // namespace

GoOutput read_go_lines(const std::string& text) { return Reader().read(text); }

bool is_wrapped_go_output(const std::string& text) { return looks_like(text, '{', {"\"Action\"", "\"Package\""}); }

std::string unwrapped_go_output(const std::string& text) {
  std::vector<std::pair<std::string, std::string>> packages;  // in order of first appearance
  std::size_t number = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string_view line = std::string_view(text).substr(at, end - at);
    at = end + 1, ++number;
    if (line.empty() || line[0] != '{') continue;  // output of the build
    json event;
    try {
      event = parse_json(line);
    } catch (const BadFormat& error) {
      throw BadFormat("line " + std::to_string(number) + ": " + error.what());
    }
    if (event.value("Action", std::string()) != "output") continue;
    const std::string package = event.value("Package", std::string());
    auto known =
        std::find_if(packages.begin(), packages.end(), [&](const auto& entry) { return entry.first == package; });
    if (known == packages.end()) known = packages.emplace(packages.end(), package, "pkg: " + package + "\n");
    known->second += event.value("Output", std::string());
  }
  std::string all;
  for (const auto& [package, output] : packages) all += output + "\n";
  return all;
}

}  // namespace harness
