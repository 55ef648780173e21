// Fuzzes the import and export formats. Each importer must parse or reject any file, because --format can force its
// use.
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "harness/formats/format.h"
#include "harness/formats/limits.h"
#include "harness/text/text_decoding.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  harness::Input input{"file", ""};
  try {
    input.text = harness::decode_text(std::string(reinterpret_cast<const char*>(data), size)).text;
    harness::check_nesting(input.text);
  } catch (const harness::BadFormat&) {
    return 0;
  }
  for (const harness::ImportFormat& format : harness::import_formats()) {
    try {
      format.fits(input);
      const auto records = format.read(input);
      harness::check_names(records);
      for (const harness::ExportFormat& other : harness::export_formats()) other.write(records);
    } catch (const harness::BadFormat&) {
    } catch (const nlohmann::json::exception&) {  // read_records() treats this as a bad format, too
    }
  }
  return 0;
}
