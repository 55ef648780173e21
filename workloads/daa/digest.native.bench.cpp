// The SHA-256 of one message, as a group's members compute it for each value.
#include "workloads/runtime/signatures/digest.h"

#include "harness/bench/bench.h"
#include "kernels/crypto/sha256.h"

namespace workloads::daa::crypto {
namespace {

Bytes32 digest_by_plain_loop(std::string_view message) {
  Bytes32 digest;
  kernels::naive::sha256(reinterpret_cast<const std::uint8_t*>(message.data()), message.size(), digest.data());
  return digest;
}

template <Bytes32 (*digest)(std::string_view)>
std::unique_ptr<bench::Work> digest_case(const bench::Params& params) {
  const std::string message(static_cast<std::size_t>(params["bytes"]), 'x');
  return bench::op([message] { return digest(message); })
      .bytes(double(message.size()))
      .expect([want = digest_by_plain_loop(message)](const Bytes32& got) {
        return got == want ? "" : "the digest is wrong";
      });
}

BENCH({.name = "daa/digest", .params = bench::grid("bytes", {100, 100'000}), .make = digest_case<digest_of>});
BENCH({.name = "daa/digest",
       .params = bench::grid("bytes", {100, 100'000}),
       .impl = "naive",
       .make = digest_case<digest_by_plain_loop>});

}  // namespace
}  // namespace workloads::daa::crypto
