// Fuzzes the parsers of a suite's output: its results, its declaration, and the JSON of plain Google Benchmark suites.
#include <cstdint>
#include <exception>
#include <string>

#include "harness/process/protocol/declaration.h"
#include "harness/process/protocol/gbench_json.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  harness::Listing listing;
  try {
    const harness::SuiteOutput output = harness::parse_gbench_json(text);
    if (!output.declaration.empty()) harness::read_declaration(output.declaration, listing);
  } catch (const std::exception&) {  // a rejection, which the caller would report
  }
  try {
    harness::read_declaration(text, listing);
  } catch (const std::exception&) {
  }
  return 0;
}
