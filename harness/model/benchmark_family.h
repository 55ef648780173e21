// A family is one benchmark function with its parameters, such as BM_Scan/16 and BM_Scan/32.
#pragma once

#include <cstddef>
#include <string>

namespace harness {

// With fewer members, their own rows are as short as a summary.
inline constexpr std::size_t min_family_size = 3;

// Returns the name with a * in place of its parameters: "BM_Scan/*" or "test_scan[*]". A parameter is what stands in
// brackets at the end, or a part after a slash that is a number, ends with one after - or _, or has = or a colon.
std::string family_pattern(const std::string& benchmark);

}  // namespace harness
