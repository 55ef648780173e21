// The prompt prefixes that one agent has cached. A language model keeps what it computed for a prompt, and reuses it
// for a later prompt with the same prefix. A prompt is a sequence of blocks, as in paged key-value caches
// (W. Kwon et al., "Efficient Memory Management for Large Language Model Serving with PagedAttention", 2023).
// Equal block ids mean that two prompts are equal up to the end of that block.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <span>
#include <unordered_map>

namespace workloads::prompts {

using Block = std::uint64_t;

class Cache {
 public:
  explicit Cache(std::size_t blocks) : capacity_(blocks) {}

  // Returns the length of the prompt's cached prefix, in blocks.
  std::size_t remembered(std::span<const Block> prompt) const;
  // Caches the prompt. The least recently used blocks are evicted first, and the end of a prompt is evicted before its
  // start.
  void keep(std::span<const Block> prompt);
  void clear();
  std::size_t size() const { return places_.size(); }

 private:
  std::size_t capacity_;
  std::list<Block> newest_first_;
  std::unordered_map<Block, std::list<Block>::iterator> places_;
};

}  // namespace workloads::prompts
