#include "harness/formats/unsupported_exports.h"

#include <sstream>

namespace harness {
namespace {

struct UnsupportedExport {
  const char *header_prefix, *advice;
};
constexpr UnsupportedExport unsupported_exports[] = {
    {"command,mean,stddev",
     "this is hyperfine's CSV, which has no individual runs; export JSON: hyperfine --export-json FILE"},
    {"| Command | Mean",
     "this is hyperfine's Markdown, which has no individual runs; export JSON: hyperfine --export-json FILE"},
    {"\"Benchmark\",\"Mode\"", "this is JMH's CSV, which has no individual forks; write JSON: -rf json"},
    {"name,iterations,real_time,cpu_time", "this is Google Benchmark's CSV; write JSON: --benchmark_out_format=json"},
};

// These tables have several statistics in each row, which must not be taken for a script's lines.
struct ConsoleTable {
  const char *titles, *advice;  // The titles have no spaces, because their widths vary.
};
constexpr ConsoleTable console_tables[] = {
    {"ModeCntScore", "this is JMH's table, which has no individual forks; write JSON: -rf json"},
    {"namehzminmax",
     "this is Vitest's table; write JSON: vitest bench --outputJson FILE, or --reporter=json since Vitest 5"},
};

}  // namespace

std::string export_format_advice(const std::string& text) {
  for (const UnsupportedExport& unsupported : unsupported_exports) {
    if (const std::size_t at = text.find(unsupported.header_prefix); at == 0 || (at < 4096 && text[at - 1] == '\n'))
      return unsupported.advice;
  }
  for (const ConsoleTable& table : console_tables) {
    std::istringstream lines(text.substr(0, 1 << 16));
    for (std::string line; std::getline(lines, line);) {
      std::erase(line, ' ');
      if (line.find(table.titles) != std::string::npos) return table.advice;
    }
  }
  return "";
}

}  // namespace harness
