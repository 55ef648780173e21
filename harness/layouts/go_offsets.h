// Go's linker can shuffle functions, but can't put them at an offset in their cache lines. Each version would draw its
// own offsets, which makes pairs of equal code differ by 10 % and more. So the linker gets packages in which the
// functions' sizes and alignments lead to one offset, in any order.
#pragma once

#include <cstdint>
#include <string>

namespace harness {

// Returns the compiled package with its functions padded to begin at `offset`, which is 0 or 32. Objects for other
// processors than x86-64, or in an unknown format, stay as they are.
std::string with_go_functions_at(std::uint32_t offset, std::string archive);

}  // namespace harness
