// Fuzzes the parser of bench.toml, which must either accept the input or throw an Error with line and column.
#include "harness/config/config.h"

#include <cstdint>
#include <string>

#include "harness/support/error.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  try {
    harness::parse_config(std::string(reinterpret_cast<const char*>(data), size), "bench.toml", "/");
  } catch (const harness::Error&) {  // any other exception is a bug
  }
  return 0;
}
