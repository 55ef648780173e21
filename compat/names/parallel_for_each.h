// Earlier names for the declarations of the header below.
#pragma once

#include "harness/pairing/parallel_for_each.h"

namespace harness {

template <class Result>
bool side_by_side(std::size_t pieces, std::size_t cores, const std::function<bool()>& may_begin,
                  const std::function<Result(std::size_t piece, std::size_t core)>& work,
                  const std::function<void(std::size_t piece, Result)>& take) {
  return parallel_for_each<Result>(pieces, cores, may_begin, work, take);
}

}  // namespace harness
