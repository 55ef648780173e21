// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/release_comparison.h"

namespace harness {

inline void judge_since(const Release& release, Tools& tools, ComparisonResult& result) {
  compare_with_release(release, tools, result);
}
inline void measure_since(const Release& release, const Shard& shard, Tools& tools, ComparisonResult& result) {
  measure_shard_against_release(release, shard, tools, result);
}
inline void add_since(ComparisonResult since, const std::string& release, ComparisonResult& result) {
  add_release_result(std::move(since), release, result);
}
inline void add_lost(const std::string& release, const Error& error, ComparisonResult& result) {
  add_release_error(release, error, result);
}

}  // namespace harness
