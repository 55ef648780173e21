// Earlier names for the declarations of the header below.
#pragma once

#include "harness/binary/symbol_roles.h"

namespace harness {

using Takes = BenchmarkSignature;
inline BenchmarkSignature taken_by(std::string_view symbol) { return benchmark_signature(symbol); }
inline bool is_of_google_benchmark(std::string_view symbol) { return is_google_benchmark_symbol(symbol); }

}  // namespace harness
