#include "harness/formats/unsupported_exports.h"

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

}  // namespace

std::string export_format_advice(const std::string& text) {
  for (const UnsupportedExport& unsupported : unsupported_exports) {
    if (const std::size_t at = text.find(unsupported.header_prefix); at == 0 || (at < 4096 && text[at - 1] == '\n'))
      return unsupported.advice;
  }
  return "";
}

}  // namespace harness
