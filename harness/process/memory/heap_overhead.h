// How much more the kernel may count than the live bytes of a heap.
#pragma once

namespace harness {

// With its headers and gaps, a heap may need this many resident bytes for each live one.
inline constexpr double heap_overhead = 2;

}  // namespace harness
