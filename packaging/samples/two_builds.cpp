// A sample for `swarmperf ab`. It's built twice, once with a change that makes one benchmark 10 % slower.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/bench/bench.h"
#include "harness/bench/plain_host.h"

#ifdef SAMPLE_IS_SLOWER
constexpr std::size_t extra_percent = 10;
#else
constexpr std::size_t extra_percent = 0;
#endif

namespace {

using namespace bench;

std::vector<std::string> random_words(std::size_t count) {
  std::vector<std::string> words(count);
  std::uint32_t next = 1;
  for (std::string& word : words) {
    for (int i = 0; i < 8; ++i) word += char('a' + (next = next * 1664525 + 1013904223) % 26);
  }
  return words;
}

std::uint64_t hash_of(const std::vector<std::string>& words) {
  std::uint64_t hash = 14695981039346656037ULL;  // FNV-1a
  for (const std::string& word : words) {
    for (const char letter : word) hash = (hash ^ std::uint64_t(letter)) * 1099511628211ULL;
  }
  return hash;
}

BENCH({.name = "words/hash", .make = [](const Params&) -> std::unique_ptr<Work> {
         const auto words = random_words(1000 + 10 * extra_percent);
         return op([words] { return hash_of(words); }).expect([want = hash_of(words)](std::uint64_t got) {
           return got == want ? "" : "another hash than before";
         });
       }});

BENCH({.name = "words/longest", .make = [](const Params&) -> std::unique_ptr<Work> {
         return op([words = random_words(4000)] { return std::max_element(words.begin(), words.end())->size(); })
             .expect([](std::size_t letters) { return letters == 8 ? "" : "a word of another length"; });
       }});

}  // namespace

int main(int argc, char** argv) {
  const auto is_default = [](const std::string& name) { return name == "default"; };
  return plain_main(argc, argv, {{"default"}, is_default, [] { return std::string("default"); }});
}
