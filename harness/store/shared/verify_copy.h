// Verifies a copied database by comparing the counts and sums of each finished session, and the rows of derived tables.
#pragma once

#include <string>
#include <vector>

namespace harness {

// Checks that `to` has everything that `from` has. Each is a file or an address. Returns a sentence for each
// difference, or only the first few if there are many.
std::vector<std::string> differences(const std::string& from, const std::string& to);

}  // namespace harness
