// Makes a gate's source lines refer to the pull request, if the CI has measured a merge of it. The target branch may
// have moved those lines, but the author and GitHub's annotations only know the pull request's head.
#pragma once

#include <string>

#include "harness/model/comparison_result.h"

namespace harness {

// Call this before the headline is written, since that may quote a line. Throws only if the user interrupts it.
void refer_to_pull_request(ComparisonResult& result);

// Does the same for a message that has lines of `head`, such as "shop.go:8".
std::string with_lines_of_pull_request(std::string text, const Build& head);

}  // namespace harness
