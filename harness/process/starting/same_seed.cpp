#include "harness/process/starting/same_seed.h"

#include <cstdlib>

namespace harness {

void set_hash_seeds(Command& command, std::uint32_t seed) {
  for (const char* name : {"PYTHONHASHSEED", "PERL_HASH_SEED"}) {
    if (std::getenv(name) == nullptr) command.added[name] = std::to_string(seed);
  }
}

}  // namespace harness
