#include "workloads/runtime/signatures/digest.h"

#include <nettle/sha2.h>
#include <nettle/version.h>

#include <cstdint>

namespace workloads::daa::crypto {

Bytes32 digest_of(std::string_view message) {
  sha256_ctx context;
  sha256_init(&context);
  sha256_update(&context, message.size(), reinterpret_cast<const std::uint8_t*>(message.data()));
  Bytes32 digest;
#if NETTLE_VERSION_MAJOR >= 4
  sha256_digest(&context, digest.data());
#else
  sha256_digest(&context, digest.size(), digest.data());
#endif
  return digest;
}

}  // namespace workloads::daa::crypto
