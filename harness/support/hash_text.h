// Hashes for keys, file names and records: 128 bits of XXH3, as 32 hexadecimal digits.
#pragma once

#include <fmt/format.h>
#include <xxhash.h>

#include <string>
#include <string_view>

namespace harness {

inline std::string hash_text(const XXH128_hash_t& hash) {
  return fmt::format("{:016x}{:016x}", hash.high64, hash.low64);
}
inline std::string hash_text(std::string_view bytes) { return hash_text(XXH3_128bits(bytes.data(), bytes.size())); }

}  // namespace harness
