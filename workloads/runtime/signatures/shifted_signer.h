// A dishonest signer for tests: it shifts R, the key or both by a point of small order. Cofactorless verifiers reject
// such signatures, but batch verifiers that check a sum accept them.
#pragma once

#include "workloads/runtime/signatures/libsodium.h"
#include "workloads/runtime/signatures/multi_scalar.h"

namespace workloads::daa::crypto {

class ShiftedSigner {
 public:
  // The key is shifted if `shifts_key` is set, and each signature's R if `shifts_r` is set.
  ShiftedSigner(const Scalar& secret, bool shifts_key, bool shifts_r)
      : secret_(sum(secret, Scalar{})), shifts_r_(shifts_r), open_(encode(times_base(secret_, shifts_key))) {}
  const PublicKey& open() const { return open_; }
  Signature sign(Message message) const {
    const Scalar r = hash_to_scalar({secret_, message});
    const Bytes32 commitment = encode(times_base(r, shifts_r_));
    const Scalar s = sum(r, product(hash_to_scalar({commitment, open_, message}), secret_));
    Signature signature;
    std::copy(commitment.begin(), commitment.end(), signature.begin());
    std::copy(s.begin(), s.end(), signature.begin() + 32);
    return signature;
  }

 private:
  static Point times_base(const Scalar& scalar, bool shifts) {
    constexpr std::size_t multiples = 8;
    constexpr Bytes32 order_eight_point = {0xc7, 0x17, 0x6a, 0x70, 0x3d, 0x4d, 0xd8, 0x4f, 0xba, 0x3c, 0x0b,
                                           0x76, 0x0d, 0x10, 0x67, 0x0f, 0x2a, 0x20, 0x53, 0xfa, 0x2c, 0x39,
                                           0xcc, 0xc6, 0x4e, 0xc7, 0xfd, 0x77, 0x92, 0xac, 0x03, 0x7a};
    const std::vector<Addend> base = odd_multiples(base_point(), multiples),
                              small = odd_multiples(*decode(order_eight_point), multiples);
    Scalar once{};
    once[0] = 1;
    MultiScalar terms;
    terms.add(base, scalar);
    if (shifts) terms.add(small, once);
    return terms.sum();
  }

  Scalar secret_;
  bool shifts_r_;
  PublicKey open_;
};

}  // namespace workloads::daa::crypto
