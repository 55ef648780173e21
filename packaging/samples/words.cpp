// The program that show_gate.sh makes slower. It hashes words, again and again.
#include <cctype>
#include <cstdint>
#include <cstdio>
#include <string>

std::uint64_t hash_word(std::string word, std::uint64_t hash) {  // NOLINT: The slower version edits the copy.
  for (const char letter : word) hash = (hash ^ std::uint64_t(letter)) * 1099511628211ULL;  // FNV-1a
  return hash;
}

int main() {
  const std::string words[] = {"Benchmarks", "tell", "whether", "a", "change", "is", "slower"};
  std::uint64_t hash = 0;
  for (int round = 0; round < 200'000; ++round) {
    for (const std::string& word : words) hash = hash_word(word, hash);
  }
  std::puts(std::to_string(hash).c_str());
}
