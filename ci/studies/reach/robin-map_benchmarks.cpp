// Exercises hash tables, whose code is all templates.
#include <string>

#include "benchmarks.h"
#include "tsl/robin_map.h"
#include "tsl/robin_set.h"

namespace {

struct SimpleHash {
  std::size_t operator()(std::uint64_t key) const { return key * 0x9e3779b97f4a7c15; }
  std::size_t operator()(const std::string& key) const {
    std::size_t hash = 7;
    for (const char c : key) hash = hash * 31 + std::size_t(c);
    return hash;
  }
};

void BM_numbers(benchmark::State& state) {
  tsl::robin_map<std::uint64_t, int, SimpleHash> map;
  for (std::uint64_t i = 0; i < 300; ++i) map[i * i % 211] += int(i);
  for (std::uint64_t i = 0; i < 50; ++i) state.take(map.erase(3 * i));
  for (const auto& [key, value] : map) state.take(key * std::uint64_t(value));
  state.take(map.bucket_count());
}
void BM_texts(benchmark::State& state) {
  tsl::robin_map<std::string, std::string, SimpleHash> map;
  for (int i = 0; i < 200; ++i) map.insert({std::to_string(i % 90), std::to_string(i)});
  for (int i = 80; i < 100; ++i) state.take(map.count(std::to_string(i)));
  map.rehash(1000);
  for (const auto& [key, value] : map) state.take(key + value);
}
void BM_prime_set(benchmark::State& state) {
  tsl::robin_pg_set<std::uint64_t, SimpleHash> set;
  set.max_load_factor(0.6f);
  for (std::uint64_t i = 0; i < 400; ++i) set.insert(i * 7919 % 503);
  auto copy = set;
  copy.erase(copy.begin(), copy.find(101));
  for (const std::uint64_t key : copy) state.take(key);
  state.take(set.bucket_count() + copy.size());
}

const Named all[] = {{"BM_numbers", BM_numbers}, {"BM_texts", BM_texts}, {"BM_prime_set", BM_prime_set}};

}  // namespace

int main(int arguments, char** values) { return run_named(all, arguments, values); }
