// Finds the line of the project that allocates what a benchmark leaks, or what it holds at its peak.
#pragma once

#include <string>

#include "harness/process/memory/allocation_counter.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct RetainingLine {
  std::string place = {};         // such as "shop.cpp:4"; "" if no line explains a large part
  double requested_fraction = 1;  // malloc rounds sizes up, but people look for the size that their code asks for
};

RetainingLine find_retaining_line(const Retention& base, const Retention& head, const VersionPair& sides);

}  // namespace harness
