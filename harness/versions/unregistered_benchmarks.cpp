#include "harness/versions/unregistered_benchmarks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <regex>

#include "harness/git/diff.h"
#include "harness/model/notices.h"
#include "harness/process/language.h"

namespace harness {
namespace {

// The syntax of a benchmark declaration in files with these extensions.
struct BenchmarkSyntax {
  std::vector<std::string> endings;
  DeclarationSyntax declaration;
  std::regex name;
};

const std::vector<BenchmarkSyntax>& benchmark_syntaxes() {
  static const std::vector<BenchmarkSyntax> all = [] {
    std::vector<BenchmarkSyntax> syntaxes;
    for (const Language& language : all_languages()) {
      std::vector<std::string> endings(language.source_endings.begin(), language.source_endings.end());
      if (!language.benchmark_ending.empty()) endings = {std::string(language.benchmark_ending)};
      syntaxes.push_back({endings, language.declaration, std::regex(std::string(language.declaration.name))});
    }
    return syntaxes;
  }();
  return all;
}

const BenchmarkSyntax* benchmark_syntax_for(const std::string& file) {
  for (const BenchmarkSyntax& syntax : benchmark_syntaxes()) {
    if (std::ranges::none_of(syntax.endings, [&](const std::string& ending) { return file.ends_with(ending); }))
      continue;
    return syntax.declaration.needs_bench_in_path && file.find("bench") == std::string::npos ? nullptr : &syntax;
  }
  return nullptr;
}

// Returns the benchmark that a line declares, or "". The declaration may continue on the following lines. std::regex
// recurses for every character, so its input is kept short.
std::string benchmark_declared_at(const std::string& text, std::size_t begin, const BenchmarkSyntax& syntax) {
  constexpr std::size_t max_length = 600;
  const std::string line = text.substr(begin, std::min(text.find('\n', begin) - begin, max_length));
  if (std::ranges::none_of(syntax.declaration.words,
                           [&](std::string_view word) { return line.find(word) != std::string::npos; }))
    return "";
  const std::string rest = text.substr(begin, max_length);
  std::smatch match;
  return std::regex_search(rest, match, syntax.name) && std::size_t(match.position()) < line.size() ? match[1].str()
                                                                                                    : "";
}

bool has_name(const Benchmark& benchmark, const std::string& name) {
  const std::size_t at = benchmark.name.find(name), end = at + name.size();
  if (at == std::string::npos) return false;
  return end == benchmark.name.size() ||
         !(std::isalnum(static_cast<unsigned char>(benchmark.name[end])) || benchmark.name[end] == '_');
}

// Another Go package may well have a benchmark with the same name.
bool suite_may_run_file(const SuiteSpec& suite, const std::string& file) {
  const std::string package = std::filesystem::path(file).parent_path();
  return !file.ends_with("_test.go") || std::ranges::any_of(suite.command, [&](const std::string& part) {
    return part.find(package) != std::string::npos || part.find("...") != std::string::npos;
  });
}

}  // namespace

std::string benchmark_source_pathspecs() {
  std::string patterns;
  for (const BenchmarkSyntax& syntax : benchmark_syntaxes()) {
    for (const std::string& ending : syntax.endings) patterns += " '*" + ending + "'";
  }
  return patterns;
}

std::map<std::string, std::vector<std::string>> added_benchmarks(std::string_view diff) {
  std::map<std::string, std::vector<std::string>> added;
  for (const auto& [old_path, path, hunks] : parse_diff(diff)) {
    std::string text;
    for (const DiffHunk& hunk : hunks) {
      for (const std::string& line : hunk.lines_with('+')) text += line + '\n';
    }
    const BenchmarkSyntax* const syntax = benchmark_syntax_for(path);
    for (std::size_t at = 0; syntax != nullptr && at < text.size(); at = text.find('\n', at) + 1) {
      if (std::string name = benchmark_declared_at(text, at, *syntax); !name.empty())
        added[path].push_back(std::move(name));
    }
  }
  return added;
}

std::vector<Finding> find_unregistered_benchmarks(const std::map<std::string, std::vector<std::string>>& added,
                                                  const std::vector<std::unique_ptr<Arm>>& head) {
  const auto is_run = [&](const std::string& file, const std::vector<std::string>& names) {
    return std::ranges::any_of(head, [&](const auto& arm) {
      return suite_may_run_file(arm->suite, file) &&
             std::ranges::any_of(arm->listing.benchmarks, [&](const Benchmark& b) {
               return std::ranges::any_of(names, [&](const std::string& name) { return has_name(b, name); });
             });
    });
  };
  std::vector<Finding> findings;
  for (const auto& [file, names] : added) {
    if (is_run(file, names)) continue;
    const std::string others = names.size() == 1 ? "" : fmt::format(" and {} more", names.size() - 1);
    findings.push_back(notices::unlisted(
        file, fmt::format("this change adds {}{}, but no suite of bench.toml runs the file; add it there", names[0],
                          others)));
  }
  return findings;
}

}  // namespace harness
