#include "harness/support/inflate.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <memory>
#include <new>

namespace harness {

InflateStatus inflate_onto(std::string& text, std::string_view& packed, DeflateFormat kind, std::size_t most_bytes) {
  constexpr int with_gzip_header = MAX_WBITS + 16, without_header = -MAX_WBITS;
  z_stream stream{};
  if (inflateInit2(&stream, kind == DeflateFormat::gzip ? with_gzip_header : without_header) != Z_OK)
    throw std::bad_alloc();
  const std::unique_ptr<z_stream, int (*)(z_stream*)> cleanup(&stream, inflateEnd);
  std::array<char, 1 << 16> buffer;
  while (true) {
    // zlib's sizes are 32 bits wide.
    const std::size_t input_size = std::min<std::size_t>(packed.size(), 1 << 30);
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
    stream.avail_in = uInt(input_size);
    stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream.avail_out = uInt(buffer.size());
    const int result = inflate(&stream, Z_NO_FLUSH);
    packed.remove_prefix(input_size - stream.avail_in);
    text.append(buffer.data(), buffer.size() - stream.avail_out);
    if (text.size() > most_bytes) return InflateStatus::too_large;
    if (result == Z_STREAM_END) return InflateStatus::whole;
    if (result != Z_OK) return result == Z_BUF_ERROR ? InflateStatus::cut_short : InflateStatus::damaged;
  }
}

}  // namespace harness
