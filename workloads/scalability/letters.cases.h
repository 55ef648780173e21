// The shared case for messages between two agents. One operation is 20,000 messages back and forth, each with an
// eight-byte number. Every runtime has one thread for its agents, plus one thread that waits for the end. The
// benchmarks `asks` and `starts` use the same count: 10,000 requests with their replies, and 20,000 agents.
#pragma once

#include "harness/bench/bench.h"

namespace cases {

inline constexpr std::uint64_t letters = 20'000;

// `play(count)` makes two agents exchange `count` messages, and returns how many arrived.
template <class Play>
std::unique_ptr<bench::Work> letters_case(Play play) {
  return bench::op([play] { return play(letters); })
      .items(double(letters))
      .expect([](std::uint64_t received) -> std::string {
        return received == letters ? "" : std::to_string(received) + " of " + std::to_string(letters) + " have come";
      });
}

inline bench::Spec letters_spec(std::string impl,
                                std::function<std::unique_ptr<bench::Work>(const bench::Params&)> make) {
  return {.name = "scalability/letters", .clock = bench::Clock::wall, .impl = std::move(impl), .make = std::move(make)};
}

}  // namespace cases
