// Fuzzes the frames that processes exchange. Any input must either be rejected or yield messages, and a written frame
// must survive a round trip.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <vector>

#include "workloads/scalability/wire/frame.h"

namespace wire = workloads::swarm::wire;

namespace {

std::vector<wire::Bytes> payloads_of(wire::View bytes, std::size_t piece) {
  wire::FrameReader reader;
  std::vector<wire::Bytes> payloads;
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    reader.feed(bytes.subspan(at, std::min(piece, bytes.size() - at)));
    for (wire::Letter letter; reader.next(letter) == wire::FrameReader::State::letter;)
      payloads.emplace_back(letter.payload.begin(), letter.payload.end());
  }
  return payloads;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  wire::Bytes bytes(reinterpret_cast<const std::byte*>(data), reinterpret_cast<const std::byte*>(data) + size);
  // A valid checksum lets the fuzzer reach more of the reader.
  if (size >= wire::head_bytes) {
    const std::uint64_t checksum = wire::frame_checksum(bytes);
    for (std::size_t i = 0; i < 8; ++i) bytes[16 + i] = std::byte(checksum >> (8 * i));
  }
  const auto whole = payloads_of(bytes, std::max<std::size_t>(size, 1)), pieces = payloads_of(bytes, 7);
  if (whole != pieces) std::abort();

  wire::FrameWriter writer;
  const wire::View sent = std::as_bytes(std::span(data, size));
  if (!writer.add({.from = 1, .to = 2, .kind = 3, .payload = sent})) return 0;
  wire::Bytes frame;
  writer.finish(frame, 0);
  const auto read_back = payloads_of(frame, frame.size());
  if (read_back.size() != 1 || !std::equal(read_back[0].begin(), read_back[0].end(), sent.begin(), sent.end()))
    std::abort();
  return 0;
}
