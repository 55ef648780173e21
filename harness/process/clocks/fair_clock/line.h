// Appends a line of numbers to a file. It uses a single write, so that lines from several processes don't interleave.
#pragma once

#include <cstdint>
#include <initializer_list>

namespace fair_clock {

void add_line(const char* file, std::initializer_list<std::int64_t> numbers);

}  // namespace fair_clock
