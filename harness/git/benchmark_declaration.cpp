#include "harness/git/benchmark_declaration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <vector>

#include "harness/git/git.h"

namespace harness {
namespace {

constexpr double limit_s = 2;  // for one search; a line number isn't worth waiting for in a huge repository
constexpr std::size_t max_benchmark_name_length = 300;

// Escapes text for an extended regular expression.
std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (std::string_view(R"(.[\()*+?{|^$)").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

bool is_identifier(std::string_view text) {
  if (text.empty() || std::isdigit(static_cast<unsigned char>(text[0])) != 0) return false;
  return text.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == text.npos;
}

std::string_view text_before(std::string_view text, std::string_view end) { return text.substr(0, text.find(end)); }
std::string_view after_last(std::string_view text, std::string_view separator) {
  const std::size_t at = text.rfind(separator);
  return at == text.npos ? text : text.substr(at + separator.size());
}

// Returns a pattern for a name that is passed as a string, as in bench("split words", …) or BENCHMARK("split words").
std::string string_literal_pattern(std::string_view name) {
  return R"((bench|BENCHMARK|add|run|test|name)[A-Za-z_!]*[ .:=(]*["'`])" + escaped(name) + R"(["'`])";
}

// Returns search patterns, the likeliest first. A name often ends with parameters that its declaration doesn't have.
std::vector<std::string> declaration_patterns(std::string_view name) {
  std::vector<std::string> regexes;
  // Google Benchmark: BM_Parse<int>/1024, and Fixture/Method for BENCHMARK_F(Fixture, Method).
  const std::string_view first = text_before(text_before(name, "/"), "<");
  const std::string_view rest = name.substr(std::min(name.size(), text_before(name, "/").size() + 1));
  if (is_identifier(first)) {
    const std::string_view second = text_before(text_before(rest, "/"), "<");
    if (is_identifier(second)) {
      regexes.push_back(R"(BENCHMARK_(TEMPLATE_)?(DEFINE_)?F\( *)" + escaped(first) + " *, *" + escaped(second) +
                        R"(\b)");
      regexes.push_back(R"(BENCHMARK_CAPTURE\( *)" + escaped(first) + " *, *" + escaped(second) + R"(\b)");
    }
    regexes.push_back(R"(BENCHMARK[A-Z0-9_]*\( *)" + escaped(first) + R"( *[,)<])");
  }
  // Go: pkg.BenchmarkParse/small-8
  const std::size_t go_name_at = name.find("Benchmark");
  if (go_name_at != name.npos) {
    const std::string_view function = text_before(text_before(name.substr(go_name_at), "/"), "-");
    if (is_identifier(function)) regexes.push_back(R"(^func )" + escaped(function) + R"(\()");
  }
  // pytest: tests/test_parse.py::TestParse::test_words[3]
  const std::string_view test = text_before(after_last(name, "::"), "[");
  if (is_identifier(test) && test.starts_with("test")) regexes.push_back("def " + escaped(test) + R"(\()");
  // Vitest: "group > name". criterion: group/name/parameter
  for (const std::string_view text :
       {name, after_last(name, " > "), after_last(name, "/"),
        text_before(after_last(text_before(name, "/"), " > "), "/"), text_before(rest, "/")}) {
    if (!text.empty()) regexes.push_back(string_literal_pattern(text));
  }
  return regexes;
}

}  // namespace

std::string declaration_of(const std::string& benchmark, const std::string& folder, const std::string& commit) {
  if (benchmark.empty() || benchmark.size() > max_benchmark_name_length || benchmark.find('\n') != benchmark.npos)
    return "";
  // With LC_ALL=C, git compares bytes, which is several times faster than comparing characters.
  const auto search = [&](const std::string& arguments) {
    return git("grep --full-name --line-number -I --extended-regexp" + arguments + " " + commit + " -- ':/'", folder,
               {{"LC_ALL", "C"}}, limit_s);
  };
  std::vector<std::string> pattern_options;
  for (const std::string& pattern : declaration_patterns(benchmark))
    pattern_options.push_back(" -e " + quoted(pattern));
  ShellResult found = search(fmt::format("{}", fmt::join(pattern_options, "")));
  const auto is_unique = [&] { return found.exit == 0 && found.output.find('\n') == found.output.npos; };
  // If several lines match, use the most likely pattern that has any match.
  for (std::size_t i = 0; i < pattern_options.size() && found.exit == 0 && !is_unique(); ++i) {
    const ShellResult matches = search(pattern_options[i]);
    if (matches.exit == 1) continue;
    found = matches;
    break;
  }
  if (!is_unique()) return "";  // no match, an ambiguous one, or a timeout
  const std::string_view line = std::string_view(found.output).substr(commit.empty() ? 0 : commit.size() + 1);
  const std::size_t path_end = line.find(':'), number_end = line.find(':', path_end + 1);
  return number_end == line.npos ? "" : std::string(line.substr(0, number_end));
}

}  // namespace harness
