// Decompresses deflate data, as in gzip files and jars.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace harness {

enum class DeflateFormat { gzip, bare };
enum class InflateStatus { whole, too_large, cut_short, damaged };

// Decompresses the stream at the beginning of `packed`, removes it from `packed`, and appends the result to `text`.
// Stops once `text` is longer than `most_bytes`.
InflateStatus inflate_onto(std::string& text, std::string_view& packed, DeflateFormat kind, std::size_t most_bytes);

}  // namespace harness
