// Hashes one message. kernels/crypto/sha256.h is for many messages at once, and is much slower for a single one.
#pragma once

#include <string_view>

#include "workloads/runtime/signatures/field25519.h"

namespace workloads::daa::crypto {

// Returns the SHA-256 of the message. Nettle uses the processor's SHA instructions if it has them.
Bytes32 digest_of(std::string_view message);

}  // namespace workloads::daa::crypto
